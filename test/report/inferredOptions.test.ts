/** Tests that Raft options are inferred from the trace lines when the header omits them. */
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { headerText, lineText } from '../../src/trace/Write.ts'
import { OPTIONS, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { createInferredOptions } from '../../src/trace/InferredOptions.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { validTrace } from '../check/TestTraces.ts'
import { isFullRun, sweepSize } from '../Sweep.ts'

/** Options that can change a run's behavior without leaving direct evidence in any trace line. */
const mayBeUndetected = ['ConfigurationAppliedLate'] as const

test('a learner that is not yet in effect implies ConfigurationAppliedLate, unless the header rules it out', (t) => {
  const log = [{ term: 1, configuration: { voters: ['s1'], learners: ['s2'] } }]
  const isInferred = (membership?: 'on-append') => {
    const inferred = createInferredOptions(membership)
    inferred.add({ server: 's1', state: { log, configuration: { voters: ['s1'], learners: [] } } })
    return inferred.names().includes('ConfigurationAppliedLate')
  }
  t.true(isInferred())
  t.false(isInferred('on-append'))
})

test('LeaderNoOp is inferred unless the first entry of a term follows the election', (t) => {
  const leader = { role: 'Leader', currentTerm: 1 } as const
  const noOp = { term: 1, value: null }
  const isInferred = (...states: readonly ObservedState[]) => {
    const inferred = createInferredOptions()
    for (const state of states) inferred.add({ server: 's1', state })
    return inferred.names().includes('LeaderNoOp')
  }
  t.false(isInferred({ ...leader, log: [] }, { log: [noOp] }))
  t.true(isInferred({ ...leader, lastLogIndex: 1 }, { log: [noOp] }))
  t.true(isInferred({ ...leader, log: [noOp] }, { log: [noOp, noOp] }))
  t.true(isInferred({ ...leader, log: [noOp] }, { ...leader, currentTerm: 2, log: [noOp] }))
})

test('simulated runs conform when their options are omitted from the header', async (t) => {
  const seen = new Set<string>()
  for (let seed = 1; seed <= sweepSize(36, 4); seed++) {
    const { header, lines } = validTrace(seed)
    const { options = [], ...plain } = header
    const shown = createInferredOptions()
    lines.forEach(shown.add)
    shown.names().forEach((name) => seen.add(name))
    t.deepEqual(
      shown.names().filter((name) => !options.includes(name)),
      [],
      `seed ${seed}`,
    )
    const { verdict, safety, conformance, explanation } = await checkTrace(
      [headerText(plain), ...lines.map(lineText)].join('\n'),
    )
    const isUndetected = mayBeUndetected.some(
      (name) => options.includes(name) && !shown.names().includes(name),
    )
    // Without CheckQuorum, a step-down is a benign deviation.
    const stepsDown = options.includes('CheckQuorum') && !shown.names().includes('CheckQuorum')
    const passes = stepsDown ? verdict === 'passed' : conformance === 'conforms'
    t.true(passes || isUndetected, `seed ${seed}: ${explanation.slice(0, 500)}`)
    t.is(safety, 'no violation found', `seed ${seed}`)
  }
  if (!isFullRun) return
  // Every option must be inferred at least once, except ClientSessions and CatchUp. These runs use
  // no sessions and are rarely long enough for a catch-up round. ProgressReset and Pipelining are
  // never inferred.
  t.deepEqual(
    OPTIONS.filter(
      (name) =>
        !seen.has(name) &&
        !['CatchUp', 'ClientSessions', 'ProgressReset', 'Pipelining'].includes(name),
    ),
    [],
  )
})

test('a single trace line is enough to infer an option', (t) => {
  const shownBy = (line: Omit<TraceLine, 'server'>) => {
    const shown = createInferredOptions()
    shown.add({ server: 's1', ...line })
    return shown.names()
  }
  t.deepEqual(shownBy({ action: 'StartRound' }), ['CatchUp'])
  t.deepEqual(shownBy({ state: { log: [{ term: 1, clientId: 1 }] } }), ['ClientSessions'])
  t.deepEqual(shownBy({ action: 'ServeLeaseRead' }), ['CheckQuorum', 'ReadIndex', 'LeaseRead'])
  t.deepEqual(shownBy({ action: 'AddLearner' }), ['SingleServerChanges'])
  t.deepEqual(shownBy({ actions: ['AddLearner', 'ChangeConfiguration'] }), ['JointConsensus'])
  t.deepEqual(shownBy({ action: 'LeaderContactLapsed' }), ['CheckQuorum'])
  t.deepEqual(shownBy({ actions: ['LeaderContactLapsed', 'BecomePreCandidate'] }), ['PreVote'])
  t.deepEqual(shownBy({ action: 'QuorumContactLapsed' }), [])
  t.deepEqual(shownBy({ state: { durableIndex: 0, log: [{}] } }), ['AsynchronousStorage'])
})

test('an initial state is rejected if it omits a variable that an inferred option requires', async (t) => {
  const initial = { s1: { currentTerm: 1, role: 'Leader', log: [], nextIndex: {}, matchIndex: {} } }
  const header = { format: 'raft-trace', version: 1, servers: ['s1'], initial }
  const { verdict, line, explanation } = await checkTrace(
    `${JSON.stringify(header)}\n{"server":"s1","action":"BeginReadRound"}`,
  )
  t.deepEqual([verdict, line], ['unusable', 1])
  t.regex(explanation, /is missing readRound/)
})

test('a log that does not start empty produces a hint to declare the initial state', async (t) => {
  const request = { type: 'RequestVoteRequest', source: 's1', dest: 's2', term: 1 }
  const sent = [{ ...request, lastLogIndex: 1, lastLogTerm: 1 }]
  const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2'], options: [] }
  const lines = [header, { server: 's1', actions: ['Timeout', 'RequestVote'], sent }]
  const { explanation } = await checkTrace(lines.map((line) => JSON.stringify(line)).join('\n'))
  t.regex(
    explanation,
    /If s1 starts with entries in its log, declare them in the header: "initial"/,
  )
})
