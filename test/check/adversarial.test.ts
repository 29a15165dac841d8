/** Traces are untrusted input. On extreme traces, the checker must finish or report a limit. */
import test from 'ava'
import { createChecker } from '../../src/check/Checker.ts'
import { compileRaftSpec } from '../../src/check/RaftModel.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { slowTest } from '../Sweep.ts'
import { checkLines, deviationsOf, firstFinding } from './TestTraces.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

/** Returns a short summary of the verdict, because a full verdict can contain a very long log. */
const verdictOn = async (of: TraceHeader, lines: readonly TraceLine[]): Promise<string> => {
  const checker = createChecker(compileRaftSpec(await raftSpecification(), of), of)
  const { conformance, checked } = firstFinding(checker, lines)
  if (checked === undefined) return conformance
  const where = checked.event === lines.length ? 'at the last line' : `at line ${checked.number}`
  return `${conformance} ${where}: ${checked.stop?.reason ?? deviationsOf(checked).join(', ')}`
}

const asksForVote = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
  leadershipTransfer: false,
} as const
const vote = {
  type: 'RequestVoteResponse',
  source: 's2',
  dest: 's1',
  term: 1,
  voteGranted: true,
} as const

/** Elects s1 as leader of term 1. */
const election: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout', sent: [asksForVote] },
  { server: 's2', action: 'HandleRequestVoteRequest', message: asksForVote, sent: [vote] },
  {
    server: 's1',
    action: 'HandleRequestVoteResponse',
    message: vote,
    sent: [],
    state: { role: 'Leader' },
  },
]

const requests = (count: number, line: Partial<TraceLine>): readonly TraceLine[] =>
  Array.from({ length: count }, () => ({ server: 's1', action: 'ClientRequest', ...line }))

slowTest('a line may send thousands of messages, up to the per-line limit', async (t) => {
  const sends = (count: number): readonly TraceLine[] => [
    { server: 's1', action: 'Timeout', sent: Array.from({ length: count }, () => asksForVote) },
  ]
  t.is(await verdictOn(header, sends(8_000)), 'conforms')
  t.is(
    await verdictOn(header, sends(11_000)),
    'inconclusive at the last line: reached the limit of 10000 action instances per line',
  )
})

slowTest('a leader with a long uncommitted log stays within the per-line limit', async (t) => {
  const long = [...election, ...requests(11_000, { sent: [] }), { server: 's1' }]
  t.is(await verdictOn({ ...header, options: ['JointConsensus'] }, long), 'conforms')
})

slowTest('thousands of pending writes do not overflow the stack', async (t) => {
  const of: TraceHeader = { ...header, options: ['AsynchronousStorage'] }
  t.is(await verdictOn(of, [...election, ...requests(5_000, {})]), 'conforms')
  const restarts: TraceLine = { server: 's1', action: 'Restart' }
  t.is(
    await verdictOn(of, [...election, ...requests(5_000, { sent: [] }), restarts]),
    'inconclusive at the last line: reached the limit of 10000 action instances per line',
  )
})

slowTest(
  'a leader with a long log and an unconstrained nextIndex stays within the per-line limit',
  async (t) => {
    const checker = createChecker(compileRaftSpec(await raftSpecification(), header), header)
    const pipelines = requests(1, { sent: [], state: { nextIndex: { s2: 2 } } })
    const lines = [...election, ...pipelines, ...requests(11_000, { sent: [] }), { server: 's1' }]
    const results = checkLines(checker, lines)
    t.deepEqual([...new Set(results.flatMap(deviationsOf))], ['next-index-moved'])
    t.is(results.at(-1)?.stop, undefined)
  },
)

test('an initial snapshot may cover hundreds of thousands of entries', async (t) => {
  const snapshot = { lastIncludedIndex: 300_000, lastIncludedTerm: 1 }
  const state: ObservedState = { currentTerm: 1, role: 'Follower', log: [], snapshot }
  const entry = { term: 1, value: 'x' }
  const leads: ObservedState = {
    ...state,
    role: 'Leader' as const,
    votedFor: 's1',
    log: [entry],
    commitIndex: 300_000,
    nextIndex: { s2: 300_001, s3: 300_001 },
    matchIndex: { s2: 0, s3: 0 },
  }
  const of: TraceHeader = { ...header, initial: { s1: leads, s2: { ...state, votedFor: 's1' } } }
  const request = {
    type: 'AppendEntriesRequest',
    source: 's1',
    dest: 's2',
    term: 1,
    readRound: 0,
    prevLogIndex: 300_000,
    prevLogTerm: 1,
    entries: [entry],
    leaderCommit: 300_000,
  } as const
  const receives: TraceLine = { server: 's2', message: request, state: { logLength: 300_001 } }
  const sends: TraceLine = { server: 's1', action: 'AppendEntries', sent: [request] }
  t.is(await verdictOn(of, [...Array.from({ length: 300 }, () => sends), receives]), 'conforms')
})
