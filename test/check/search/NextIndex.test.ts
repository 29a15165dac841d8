/** A leader that sends from wherever it likes: what it sends, and what it shows, tell. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { checking } from '../corrupted.ts'

const plain: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }
const header: TraceHeader = { ...plain, accept: ['AppendEntries.nextIndex'] }

const divergence = async (of: TraceHeader, ...lines: readonly TraceLine[]) => {
  const verdict = checking(await raftSpecification())({ header: of, lines })
  return verdict.verdict === 'diverges' ? verdict.divergence.line : null
}

const request = (prevLogIndex: number, ...values: readonly string[]) =>
  ({
    ...{ type: 'AppendEntriesRequest', source: 's1', dest: 's2', term: 1 },
    ...{ prevLogIndex, prevLogTerm: Math.min(prevLogIndex, 1), leaderCommit: 0 },
    entries: values.map((value) => ({ term: 1, value })),
  }) as const

/** s1 leads, and has x and y. */
const leads: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout' },
  { server: 's2', state: { votedFor: 's1' } },
  { server: 's1', state: { role: 'Leader' } },
  { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [request(0, 'x')] },
]

test('without an answer a leader goes on, and goes back', async (t) => {
  const goesOn: TraceLine = {
    ...{ server: 's1', action: 'ClientRequest', args: { v: 'y' }, sent: [request(1, 'y')] },
    state: { nextIndex: { s2: 3 } },
  }
  const again: TraceLine = { server: 's1', action: 'AppendEntries', sent: [request(0, 'x', 'y')] }
  t.is(await divergence(header, ...leads, goesOn, again), null)
  t.is(await divergence(plain, ...leads, goesOn), 6)
})

test('from where it sent need not be shown, nor that it sent', async (t) => {
  const { prevLogIndex: _, prevLogTerm: __, ...anywhere } = request(1, 'y')
  const goesOn: TraceLine = { server: 's1', action: 'ClientRequest', args: { v: 'y' } }
  const receives: readonly TraceLine[] = [
    { server: 's2', message: request(0, 'x') },
    { server: 's2', message: request(1, 'y'), state: { lastLogIndex: 2 } },
  ]
  t.is(await divergence(header, ...leads, { ...goesOn, sent: [anywhere] }, ...receives), null)
  t.is(await divergence(header, ...leads, goesOn, ...receives), null)
  t.is(await divergence(header, ...leads, { ...goesOn, sent: [] }, ...receives), 8)
})

test('it stays behind what the peer is known to have', async (t) => {
  const moves = (nextIndex: number): TraceLine => ({
    ...{ server: 's1', action: 'AppendEntries', sent: [request(0, 'x')] },
    state: { nextIndex: { s2: nextIndex } },
  })
  t.is(await divergence(header, ...leads, moves(2)), null)
  t.is(await divergence(header, ...leads, moves(3)), 6)
})

test('etcd raft 3.5.0 moves nextIndex back to matchIndex, which the peer has', async (t) => {
  const text = readFileSync('traces/peers/etcd-3.5.0.ndjson', 'utf8')
  const [first, ...lines] = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown)
  const verdict = checking(await raftSpecification())({
    header: first as TraceHeader,
    lines: lines as readonly TraceLine[],
  })
  t.like(verdict, {
    verdict: 'diverges',
    divergence: {
      line: 90,
      property: { property: 'NextIndexAboveMatchIndex' },
    },
  })
})
