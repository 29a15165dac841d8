/** Tests leaders that change nextIndex without waiting for a response. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { sweepSize } from '../../Sweep.ts'
import {
  checkedRunOf,
  createTraceChecker,
  failuresOf,
  findingsOf,
  pipelinedWithoutSends,
} from '../TestTraces.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }

const findings = async (...lines: readonly TraceLine[]) => {
  const run = await checkedRunOf([header, ...lines])
  return { ...findingsOf(run), stop: run.conformance?.stop }
}

const noFailure = { violations: [], unexplained: [], stop: undefined }

const request = (prevLogIndex: number, ...values: readonly string[]) =>
  ({
    type: 'AppendEntriesRequest',
    source: 's1',
    dest: 's2',
    term: 1,
    prevLogIndex,
    prevLogTerm: Math.min(prevLogIndex, 1),
    leaderCommit: 0,
    entries: values.map((value) => ({ term: 1, value })),
  }) as const

/** Lines that elect s1 and have it append and send the command x. */
const election: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout' },
  { server: 's2', state: { votedFor: 's1' } },
  { server: 's1', state: { role: 'Leader' } },
  { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [request(0, 'x')] },
]

test('raising and lowering nextIndex without a response are benign deviations', async (t) => {
  const pipelines: TraceLine = {
    server: 's1',
    action: 'ClientRequest',
    args: { v: 'y' },
    sent: [request(1, 'y')],
    state: { nextIndex: { s2: 3 } },
  }
  const again: TraceLine = { server: 's1', action: 'AppendEntries', sent: [request(0, 'x', 'y')] }
  const { conformance } = await checkedRunOf([header, ...election, pipelines, again])
  t.like(conformance, {
    deviations: { length: 1, 0: { name: 'next-index-moved', kind: 'benign', lines: 2 } },
    stop: undefined,
  })
})

test('a pipelined request can be received even if its prevLogIndex or its send is not logged', async (t) => {
  const { prevLogIndex: _, prevLogTerm: __, ...anywhere } = request(1, 'y')
  const pipelines: TraceLine = { server: 's1', action: 'ClientRequest', args: { v: 'y' } }
  const receives: readonly TraceLine[] = [
    { server: 's2', message: request(0, 'x') },
    { server: 's2', message: request(1, 'y'), state: { lastLogIndex: 2 } },
  ]
  t.deepEqual(await findings(...election, { ...pipelines, sent: [anywhere] }, ...receives), {
    ...noFailure,
    benign: ['next-index-moved at 6'],
  })
  t.deepEqual(await findings(...election, pipelines, ...receives), {
    ...noFailure,
    benign: ['next-index-moved at 8'],
  })
  const { unexplained } = await findings(...election, { ...pipelines, sent: [] }, ...receives)
  t.deepEqual(unexplained, ['AppendEntriesRequest.prevLogIndex-higher at 8'])
})

test('a pipelined request can be received if neither its position nor its send is logged', async (t) => {
  const { prevLogIndex: _, prevLogTerm: __, ...anywhere } = request(1, 'y')
  const found = await findings(
    ...election,
    { server: 's1', action: 'ClientRequest', args: { v: 'y' } },
    { server: 's2', message: request(0, 'x') },
    // The checker must not assume that the request ends with the leader's last entry.
    { server: 's1', action: 'ClientRequest', args: { v: 'y' } },
    { server: 's2', message: anywhere, state: { lastLogIndex: 2 } },
  )
  t.deepEqual(found, { ...noFailure, benign: ['next-index-moved at 9'] })
})

test('a nextIndex beyond the last log index plus one is suspicious', async (t) => {
  const moves = (nextIndex: number): TraceLine => ({
    server: 's1',
    action: 'AppendEntries',
    sent: [request(0, 'x')],
    state: { nextIndex: { s2: nextIndex } },
  })
  t.deepEqual(await findings(...election, moves(2)), {
    ...noFailure,
    benign: ['next-index-moved at 6'],
  })
  t.deepEqual((await findings(...election, moves(3))).suspicious, ['next-index-too-high at 6'])
})

test('etcd raft 3.5.0 lowers nextIndex to matchIndex, which is suspicious', async (t) => {
  const run = await checkedRunOf(readFileSync('traces/libraries/etcd-3.5.0.ndjson', 'utf8'))
  t.deepEqual(failuresOf(run), ['next-index-too-low at 90'])
  t.deepEqual(run.safety.violations, [])
})

test('a nextIndex that stays at matchIndex is reported only on the line that puts it there', async (t) => {
  const state = { commitIndex: 0, matchIndex: { s2: 1 }, nextIndex: { s2: 1 } }
  const { conformance } = await checkedRunOf([
    header,
    ...election,
    { server: 's2', message: request(0, 'x') },
    { server: 's1', action: 'HandleAppendEntriesResponse', state },
    { server: 's1', action: 'AppendEntries', sent: [request(1)], state },
  ])
  t.like(
    conformance?.deviations.filter(({ kind }) => kind !== 'benign'),
    { length: 1, 0: { name: 'next-index-too-low', lines: 1, first: { line: 7 } } },
  )
})

const pipelining: TraceHeader = { ...header, options: ['ConflictHint', 'Pipelining'] }

/** Returns the findings for lines that follow the election, in a trace that declares Pipelining. */
const pipelinedFindings = async (...lines: readonly TraceLine[]) => {
  const run = await checkedRunOf([pipelining, ...election, ...lines])
  return { ...findingsOf(run), stop: run.conformance?.stop }
}

const appends = (v: string): TraceLine => ({ server: 's1', action: 'ClientRequest', args: { v } })

test('with Pipelining, unlogged requests advance nextIndex', async (t) => {
  const evidence: readonly TraceLine[] = [
    { server: 's1', action: 'AppendEntries', state: { nextIndex: { s2: 4 } } },
    { server: 's1', action: 'AppendEntries', sent: [request(2, 'z')] },
    { server: 's2', message: request(2, 'z') },
  ]
  for (const line of evidence)
    t.deepEqual(await pipelinedFindings(appends('y'), appends('z'), line), {
      ...noFailure,
      benign: [],
    })
})

test('with Pipelining, a change of nextIndex that no request explains is still a deviation', async (t) => {
  const skips = { ...appends('z'), sent: [], state: { nextIndex: { s2: 4 } } }
  const rewinds = { ...appends('z'), state: { nextIndex: { s2: 1 } } }
  for (const line of [skips, rewinds])
    t.deepEqual(await pipelinedFindings(appends('y'), line), {
      ...noFailure,
      benign: ['next-index-moved at 7'],
    })
  const overshoots = { ...appends('y'), state: { nextIndex: { s2: 4 } } }
  t.like(await pipelinedFindings(overshoots), { suspicious: ['next-index-too-high at 6'] })
})

test('with Pipelining, requests of unknown length do not multiply the possible states', async (t) => {
  const { entries: _, ...anyLength } = request(1)
  const commands = Array.from({ length: 60 }, (_, k) => ({ ...appends(`v${k}`), sent: [] }))
  const toS3 = { ...anyLength, dest: 's3', prevLogIndex: 0, prevLogTerm: 0 }
  const sends = [anyLength, toS3, { ...anyLength, prevLogIndex: 50 }].map((m): TraceLine => ({
    server: 's1',
    action: 'AppendEntries',
    sent: [m],
  }))
  const run = await checkedRunOf([
    { ...pipelining, servers: ['s1', 's2', 's3'] },
    ...election,
    ...commands,
    ...sends,
  ])
  t.like(run.conformance, { conformance: 'conforms', deviations: { length: 0 } })
})

test('simulated runs with Pipelining conform without their sends', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (let seed = 0; seed < sweepSize(12, 1); seed++)
    t.is(check(pipelinedWithoutSends(seed, 200)).conformance, 'conforms', `seed ${seed}`)
})
