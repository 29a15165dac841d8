/** Reaching a limit makes a trace inconclusive, and garbage collection never changes a verdict. */
import test from 'ava'
import { createChecker } from '../../src/check/Checker.ts'
import {
  createCheckerState,
  statesOf,
  defaultLimits,
  type CheckLimits,
} from '../../src/check/state/CheckerState.ts'
import { loadInitialStates } from '../../src/check/state/InitialStates.ts'
import { compileRaftSpec } from '../../src/check/RaftModel.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checkedRunOf, firstFinding, validTrace } from './TestTraces.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const checkerWith = async (limits: Partial<CheckLimits>, of: TraceHeader = header) =>
  createChecker(compileRaftSpec(await raftSpecification(), of), of, {
    ...defaultLimits,
    ...limits,
  })

test('exceeding the per-line limit while matching a line is inconclusive', async (t) => {
  const checker = await checkerWith({ perLine: 1 })
  t.like(checker.advance({ line: { server: 's1' }, number: 2 }).stop, {
    server: 's1',
    line: 2,
    reason: 'reached the limit of 1 action instance per line',
  })
})

test('exceeding the per-line limit while listing unlogged sends is inconclusive', async (t) => {
  const checker = await checkerWith(
    { perLine: 3 },
    { ...header, servers: ['s1', 's2', 's3', 's4'] },
  )
  t.like(checker.advance({ line: { server: 's1', action: 'Timeout' }, number: 2 }).stop, {
    server: 's1',
    line: 2,
    reason:
      'reached the limit of 3 action instances while listing the messages that this line may have sent',
  })
})

test('exceeding the limit on possible states per server is inconclusive', async (t) => {
  const checker = await checkerWith({ states: 1 })
  t.is(firstFinding(checker, [{ server: 's1', action: 'Timeout' }]).conformance, 'conforms')
  t.like(checker.advance({ line: { server: 's2' }, number: 3 }).stop, {
    server: 's2',
    line: 3,
    reason: 'reached the limit of 1 possible state per server',
  })
})

test('the state limit bounds the number of initial states that are generated', async (t) => {
  const log = Array.from({ length: 100 }, () => ({ term: 1 }))
  const initial = { s1: { currentTerm: 1, role: 'Follower', log } } as const
  const of: TraceHeader = { ...header, initial }
  const spec = compileRaftSpec(await raftSpecification(), of)
  const checkerState = createCheckerState(spec, of, { ...defaultLimits, states: 10 })
  loadInitialStates(checkerState, of)
  // 11 values of commitIndex (0 to 10) times 4 values of votedFor (Nil or any server).
  t.is(statesOf(checkerState, 's1').length, 11 * 4)
  t.like(firstFinding(await checkerWith({ states: 10 }, of), [{ server: 's2' }]), {
    conformance: 'inconclusive',
    checked: { stop: { line: 1 } },
  })
})

test('a leader with an ambiguous entry may send either version, but sending both is inconclusive', async (t) => {
  const of: TraceHeader = { ...header, options: ['ClientSessions'] }
  const checker = await checkerWith({}, of)
  const vote = { source: 's2', dest: 's1', term: 1, voteGranted: true } as const
  const sends = { source: 's1', dest: 's2', term: 1, prevLogIndex: 0, prevLogTerm: 0 } as const
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    { server: 's2', action: 'HandleRequestVoteRequest' },
    {
      server: 's1',
      action: 'HandleRequestVoteResponse',
      message: { type: 'RequestVoteResponse', ...vote },
      state: { role: 'Leader' },
    },
    // The new entry could be a client command or a session registration.
    { server: 's1', state: { logLength: 1 } },
  ]
  const entries = [{ term: 1, value: 'x' }]
  const message = { type: 'AppendEntriesRequest', ...sends, entries, leaderCommit: 0 } as const
  const other = { ...message, dest: 's3', entries: [{ term: 1, registration: true }] } as const
  const receives = [
    { server: 's2', message },
    { server: 's3', message: other },
  ]
  t.like(firstFinding(checker, [...lines, ...receives]), {
    conformance: 'inconclusive',
    checked: { number: 7 },
  })
})

test('garbage collection of interned values does not change the verdict', async (t) => {
  for (const seed of [0, 1, 2]) {
    const trace = validTrace(seed)
    const checker = await checkerWith({ values: 1 }, trace.header)
    t.is(firstFinding(checker, trace.lines).conformance, 'conforms', `seed ${String(seed)}`)
  }
})

const request = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
  leadershipTransfer: false,
} as const
const handlesRequest: TraceLine = {
  server: 's2',
  action: 'HandleRequestVoteRequest',
  message: request,
}

test('a message with no known send is accepted and counted only if inFlight is unknown', async (t) => {
  t.is(firstFinding(await checkerWith({}), [handlesRequest]).checked?.divergence?.line, 2)
  const run = await checkedRunOf([{ ...header, inFlight: 'unknown' }, handlesRequest])
  t.like(run.conformance, { conformance: 'conforms', messagesBeforeTrace: 1 })
})

test('a server with several possible states raises mostStates', async (t) => {
  const mostStates = async (line: TraceLine) =>
    (await checkedRunOf([header, line])).conformance?.mostStates ?? 0
  t.is(await mostStates({ server: 's1', action: 'Timeout' }), 1)
  t.true((await mostStates({ server: 's1' })) > 1)
})

test('a partially logged message is found among more sent messages than the per-line limit', async (t) => {
  const checker = await checkerWith({ perLine: 100 })
  const campaigns = Array.from({ length: 300 }, (_, k): TraceLine => ({
    server: 's1',
    action: 'Timeout',
    sent: [{ ...request, term: k + 1 }],
  }))
  const message = { type: 'RequestVoteRequest', source: 's1', term: 5 } as const
  const receives: TraceLine = { server: 's2', message, state: { currentTerm: 5, votedFor: 's1' } }
  t.is(firstFinding(checker, [...campaigns, receives]).conformance, 'conforms')
})
