/** Tests leaders that change nextIndex without waiting for a response. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { createTraceChecker } from '../testTraces.ts'

const strictHeader: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }
const header: TraceHeader = { ...strictHeader, accept: ['AppendEntries.nextIndex'] }

const divergence = async (of: TraceHeader, ...lines: readonly TraceLine[]) => {
  const verdict = createTraceChecker(await raftSpecification())({ header: of, lines })
  return verdict.verdict === 'diverges' ? verdict.divergence.line : null
}

const request = (prevLogIndex: number, ...values: readonly string[]) =>
  ({
    ...{ type: 'AppendEntriesRequest', source: 's1', dest: 's2', term: 1 },
    ...{ prevLogIndex, prevLogTerm: Math.min(prevLogIndex, 1), leaderCommit: 0 },
    entries: values.map((value) => ({ term: 1, value })),
  }) as const

/** Lines that elect s1 and have it append and send the command x. */
const election: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout' },
  { server: 's2', state: { votedFor: 's1' } },
  { server: 's1', state: { role: 'Leader' } },
  { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [request(0, 'x')] },
]

test('a leader may raise and lower nextIndex without a response if the deviation is accepted', async (t) => {
  const pipelines: TraceLine = {
    ...{ server: 's1', action: 'ClientRequest', args: { v: 'y' }, sent: [request(1, 'y')] },
    state: { nextIndex: { s2: 3 } },
  }
  const again: TraceLine = { server: 's1', action: 'AppendEntries', sent: [request(0, 'x', 'y')] }
  t.is(await divergence(header, ...election, pipelines, again), null)
  t.is(await divergence(strictHeader, ...election, pipelines), 6)
})

test('a pipelined request can be received even if its prevLogIndex or its send is not logged', async (t) => {
  const { prevLogIndex: _, prevLogTerm: __, ...anywhere } = request(1, 'y')
  const pipelines: TraceLine = { server: 's1', action: 'ClientRequest', args: { v: 'y' } }
  const receives: readonly TraceLine[] = [
    { server: 's2', message: request(0, 'x') },
    { server: 's2', message: request(1, 'y'), state: { lastLogIndex: 2 } },
  ]
  t.is(await divergence(header, ...election, { ...pipelines, sent: [anywhere] }, ...receives), null)
  t.is(await divergence(header, ...election, pipelines, ...receives), null)
  t.is(await divergence(header, ...election, { ...pipelines, sent: [] }, ...receives), 8)
})

test('nextIndex cannot exceed the last log index plus one', async (t) => {
  const moves = (nextIndex: number): TraceLine => ({
    ...{ server: 's1', action: 'AppendEntries', sent: [request(0, 'x')] },
    state: { nextIndex: { s2: nextIndex } },
  })
  t.is(await divergence(header, ...election, moves(2)), null)
  t.is(await divergence(header, ...election, moves(3)), 6)
})

test('etcd raft 3.5.0 lowers nextIndex to matchIndex, which is reported as NextIndexAboveMatchIndex', async (t) => {
  const text = readFileSync('traces/peers/etcd-3.5.0.ndjson', 'utf8')
  const [first, ...lines] = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown)
  const verdict = createTraceChecker(await raftSpecification())({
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
