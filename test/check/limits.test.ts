/** A limit that is reached leaves a trace undecided; what a check forgets does not change its verdict. */
import test from 'ava'
import { createChecker } from '../../src/check/Checker.ts'
import { createMemory, defaultLimits, type CheckLimits } from '../../src/check/known/Memory.ts'
import { createRaftMachine } from '../../src/check/RaftMachine.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { validTrace } from './corrupted.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const checkerWith = async (limits: Partial<CheckLimits>, of: TraceHeader = header) =>
  createChecker(createRaftMachine(await raftSpecification(), of), of, {
    ...defaultLimits,
    ...limits,
  })

test('more action instances than are allowed for one line leave the trace undecided', async (t) => {
  const checker = await checkerWith({ perLine: 1 })
  t.like(checker.line({ server: 's1' }, 2), {
    ...{ verdict: 'undecided', server: 's1', line: 2 },
    limit: '1 action instances for one line',
  })
})

test('so do more than are allowed of what it may have sent', async (t) => {
  const checker = await checkerWith(
    { perLine: 3 },
    { ...header, servers: ['s1', 's2', 's3', 's4'] },
  )
  t.like(checker.line({ server: 's1', action: 'Timeout' }, 2), {
    ...{ verdict: 'undecided', server: 's1', line: 2 },
    limit: '3 action instances that one line may have sent with',
  })
})

test('more states than are allowed of one server leave the trace undecided', async (t) => {
  const checker = await checkerWith({ states: 1 })
  t.is(checker.line({ server: 's1', action: 'Timeout' }, 2), undefined)
  t.like(checker.line({ server: 's2' }, 3), {
    ...{ verdict: 'undecided', server: 's2', line: 3 },
    limit: '1 states of one server',
  })
})

test('of the states that a server may start in, not many more are made than are allowed', async (t) => {
  const log = Array.from({ length: 100 }, () => ({ term: 1 }))
  const initial = { s1: { currentTerm: 1, role: 'Follower', log } } as const
  const of: TraceHeader = { ...header, initial }
  const machine = createRaftMachine(await raftSpecification(), of)
  const { started } = createMemory(machine, of, { ...defaultLimits, states: 10 })
  // Each commitIndex from 0 to 10, with a vote for nobody and for each server.
  t.deepEqual(
    started.map(({ states }) => states.length),
    [11 * 4],
  )
  t.like((await checkerWith({ states: 10 }, of)).line({ server: 's2' }, 2), {
    verdict: 'undecided',
    line: 1,
  })
})

test('a leader that may have appended one of several entries may send either; both do not conform', async (t) => {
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
    // A client's request, or a request for a session.
    { server: 's1', state: { logLength: 1 } },
  ]
  for (const [k, line] of lines.entries()) t.is(checker.line(line, k + 2), undefined)
  const entries = [{ term: 1, value: 'x' }]
  const message = { type: 'AppendEntriesRequest', ...sends, entries, leaderCommit: 0 } as const
  t.is(checker.line({ server: 's2', message }, 6), undefined)
  const other = { ...message, dest: 's3', entries: [{ term: 1, registration: true }] } as const
  t.like(checker.line({ server: 's3', message: other }, 7), { verdict: 'undecided', line: 7 })
})

test('dropping the values that nothing refers to changes no verdict', async (t) => {
  for (const seed of [0, 1, 2]) {
    const trace = validTrace(seed)
    const checker = await checkerWith({ values: 1 }, trace.header)
    for (const [k, line] of trace.lines.entries())
      t.is(checker.line(line, k + 2), undefined, `seed ${String(seed)}, line ${String(k + 2)}`)
    t.is(checker.report().events, trace.lines.length)
  }
})

const request = {
  ...{ type: 'RequestVoteRequest', source: 's1', dest: 's2', term: 1 },
  ...{ lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false },
} as const
const answers: TraceLine = { server: 's2', action: 'HandleRequestVoteRequest', message: request }

test('a message from before the trace is accepted where there may be such, and counted', async (t) => {
  t.is((await checkerWith({})).line(answers, 2)?.verdict, 'diverges')
  const checker = await checkerWith({}, { ...header, inFlight: 'unknown' })
  t.is(checker.line(answers, 2), undefined)
  t.is(checker.report().unchecked, 1)
})

test('of a server with several states the most are counted, and no property is held against it', async (t) => {
  const checker = await checkerWith({})
  t.is(checker.line({ server: 's1' }, 2), undefined)
  const { mostStates, properties } = checker.report()
  t.true(mostStates > 1)
  t.true(Object.values(properties).every((count) => count === 0))
})

test('a message that is shown in part is found among more than instances may be tried', async (t) => {
  const checker = await checkerWith({ perLine: 100 })
  for (let term = 1; term <= 300; term++) {
    const sent = [{ ...request, term }]
    t.is(checker.line({ server: 's1', action: 'Timeout', sent }, term + 1), undefined)
  }
  const message = { type: 'RequestVoteRequest', source: 's1', term: 5 } as const
  const receives: TraceLine = { server: 's2', message, state: { currentTerm: 5, votedFor: 's1' } }
  t.is(checker.line(receives, 302), undefined)
})
