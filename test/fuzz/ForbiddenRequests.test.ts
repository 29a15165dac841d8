/** Tests which requests count as forbidden. */
import test from 'ava'
import {
  isForbidden,
  isRedundant,
  requestForbiddenChanges,
} from '../../src/fuzz/ForbiddenRequests.ts'
import { handlerOf, type ScheduleView } from '../../src/fuzz/Schedule.ts'
import { createStepLines } from '../../src/fuzz/StepLines.ts'
import { createTranscript, headerOf } from '../../src/fuzz/Transcript.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { invariantViolated } from '../../src/raft/Invariant.ts'
import { appendConfiguration } from '../../src/raft/Membership.ts'
import type { AdapterInput } from '../../src/trace/Adapter.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import { coreAdapter } from './coreAdapter.ts'
import { replayOf, runOn, scriptOf } from './Runs.ts'

/** Returns the view of a leader in term 2 whose entries have the given terms. */
const leaderWith = (terms: readonly number[], commitIndex: number): ScheduleView => {
  const servers = ['s1', 's2', 's3']
  const header = headerOf({
    servers,
    options: ['ReadIndex', 'LeadershipTransfer', 'SingleServerChanges'],
  })
  return {
    ...createTranscript(header, { ready: true, does: [] }).view,
    latest: () => ({ state: { log: terms.map((term) => ({ term })), commitIndex }, sent: [] }),
    statusOf: () => ({
      role: 'Leader',
      currentTerm: 2,
      votedFor: 's1',
      heardFromLeader: false,
      end: [terms.at(-1) ?? 0, terms.length],
      configuration: { voters: servers, newVoters: [], learners: [] },
    }),
    isStatusKnown: () => true,
    isEnabled: () => false,
    hasPostponed: () => false,
  }
}

test('an early read is forbidden only while an entry from an earlier term is uncommitted', (t) => {
  const read = { server: 's1', action: 'BeginReadRound' } as const
  t.true(isForbidden(leaderWith([1, 1], 1), read))
  t.true(isForbidden(leaderWith([1, 1, 2], 1), read))
  // A leader may begin such reads without waiting for a commit in its own term.
  t.false(isForbidden(leaderWith([1, 1], 2), read))
  t.false(isForbidden(leaderWith([1, 1, 2], 2), read))
})

test('with leases, an early read is forbidden only if the state shows that the leader has no lease', (t) => {
  const read = { server: 's1', action: 'BeginReadRound' } as const
  const leader = leaderWith([1, 2], 0)
  const view = { ...leader, options: { ...leader.options, LeaseRead: true } }
  t.true(isForbidden(view, read))
  for (const state of [{ lastLogIndex: 2, commitIndex: 1 }, { log: [{ term: 1 }, { term: 2 }] }])
    t.false(isForbidden({ ...view, latest: () => ({ state, sent: [] }) }, read))
})

test('a membership change is forbidden during a transfer only if the leader reports the transfer', (t) => {
  const isForbiddenWith = (state: ObservedState) =>
    isForbidden(
      {
        ...leaderWith([2], 1),
        latest: () => ({ state: { log: [{ term: 2 }], commitIndex: 1, ...state }, sent: [] }),
        isEnabled: ({ action }) => action === 'AbortTransfer',
      },
      { server: 's1', action: 'RemoveServer', args: { j: 's3' } },
    )
  t.true(isForbiddenWith({ transferTarget: 's2' }))
  // A leader may end a transfer as soon as it has sent TimeoutNow.
  t.false(isForbiddenWith({}))
})

test('with ConfigurationAppliedLate, a change is forbidden while log or logTail shows an unapplied one', (t) => {
  const leader = leaderWith([2, 2, 2], 2)
  const isForbiddenWith = (state: ObservedState) =>
    isForbidden(
      {
        ...leader,
        options: { ...leader.options, ConfigurationAppliedLate: true },
        latest: () => ({ state, sent: [] }),
      },
      { server: 's1', action: 'RemoveServer', args: { j: 's3' } },
    )
  const entries = [{ term: 2, configuration: { voters: leader.servers } }, { term: 2 }]
  for (const state of [{ log: [{ term: 2 }, ...entries] }, { logTail: { from: 2, entries } }]) {
    t.true(isForbiddenWith({ ...state, lastApplied: 1 }))
    t.false(isForbiddenWith({ ...state, lastApplied: 2 }))
    // Without lastApplied, the leader may have applied the change, and may then accept another.
    t.false(isForbiddenWith(state))
  }
})

test('a request is redundant only if it adds a server in its present role, or removes a non-member', (t) => {
  const leader = leaderWith([2], 1)
  const configuration = { voters: ['s1'], newVoters: [], learners: ['s2'] }
  const view: ScheduleView = {
    ...leader,
    statusOf: (id) => ({ ...leader.statusOf(id), configuration }),
  }
  t.deepEqual(
    (['AddServer', 'AddLearner', 'RemoveServer', 'RemoveLearner'] as const).map((action) =>
      view.servers.filter((j) => isRedundant(view, { server: 's1', action, args: { j } })),
    ),
    [['s1'], ['s2'], ['s3'], ['s3']],
  )
})

test('a leader that is asked to add a voter again may repeat its configuration, but not list the voter twice', async (t) => {
  const outcomeWith = async (voters: readonly string[]) => {
    const rules: Rules = {
      AddServer: (constants, s) =>
        appendConfiguration(constants, s, { voters, newVoters: [], learners: [] }),
    }
    const options = ['LeaderNoOp', 'SingleServerChanges'] as const
    const plan = replayOf(options, [
      { server: 's1', action: 'Timeout' },
      { server: 's1', action: 'AddServer', args: { j: 's1' }, note: { forbidden: true } },
    ])
    const run = await runOn(coreAdapter({ grain: 'step', rules }), {
      ...plan,
      cluster: { servers: ['s1'], options },
    })
    return [run.lines.length, run.failure?.kind]
  }
  t.deepEqual(await outcomeWith(['s1']), [2, undefined])
  t.deepEqual(await outcomeWith(['s1', 's1']), [2, 'checked'])
})

test('a leader must not remove the last voter', async (t) => {
  const options = ['LeaderNoOp', 'SingleServerChanges'] as const
  const plan = replayOf(options, [
    { server: 's1', action: 'Timeout' },
    { server: 's1', action: 'RemoveServer', args: { j: 's1' }, note: { forbidden: true } },
  ])
  const runWith = (rules: Rules) =>
    runOn(coreAdapter({ grain: 'step', rules }), { ...plan, cluster: { servers: ['s1'], options } })
  t.like(await runWith({}), { skipped: 0, failure: undefined })
  const { failure } = await runWith({
    RemoveServer: (constants, s) =>
      appendConfiguration(constants, s, { voters: [], newVoters: [], learners: [] }),
  })
  t.deepEqual(failure, { kind: 'checked', names: ['entry-appended-without-cause'] })
})

test('with CatchUp, a change is forbidden unless it may only be waiting for a server to catch up', (t) => {
  const leader = leaderWith([2], 1)
  const configuration = { voters: ['s1', 's2'], newVoters: [], learners: ['s3'] }
  const forbiddenOf = (mayChange: boolean, ...changes: readonly Omit<AdapterInput, 'server'>[]) => {
    const view: ScheduleView = {
      ...leader,
      servers: [...leader.servers, 's4'],
      options: { ...leader.options, CatchUp: true },
      statusOf: (id) => ({ ...leader.statusOf(id), configuration }),
      isEnabled: ({ action }) => mayChange && action === 'RemoveLearner',
    }
    return changes.map((change) => isForbidden(view, { server: 's1', ...change }))
  }
  const add = (j: string) => ({ action: 'AddServer', args: { j } }) as const
  const change = (...newVoters: string[]) =>
    ({ action: 'ChangeConfiguration', args: { newVoters } }) as const
  t.deepEqual(forbiddenOf(false, change('s1'), add('s3'), change('s1', 's3')), [true, true, true])
  t.deepEqual(forbiddenOf(false, add('s4'), change('s1', 's3', 's4')), [false, false])
  t.deepEqual(forbiddenOf(true, add('s3'), change('s1', 's3')), [false, false])
})

test('with CatchUp, a leader that starts a joint change during another one is found', async (t) => {
  const impatient: Rules = {
    ChangeConfiguration: (constants, s, { newVoters }) =>
      appendConfiguration(constants, s, { voters: constants.servers, newVoters, learners: [] }),
  }
  const plan = scriptOf(['JointConsensus', 'CatchUp'], function* (view) {
    yield { server: 's1', action: 'Timeout' }
    for (const k of [0, 2])
      yield handlerOf(view.network.history()[k] ?? invariantViolated('not sent'))
    yield { server: 's1', action: 'ChangeConfiguration', args: { newVoters: ['s1', 's2'] } }
    yield* requestForbiddenChanges(view)
  })
  const failureWith = async (rules: Rules) =>
    (await runOn(coreAdapter({ grain: 'step', rules }), plan)).failure
  t.is(await failureWith({}), undefined)
  t.like(await failureWith(impatient), { names: ['OneChangeAtATime'] })
})

test('a rejected forbidden request is not logged as a failed command', (t) => {
  const { observeWithheld } = createStepLines(
    leaderWith([2], 1),
    () => false,
    () => [],
  )
  const input: AdapterInput = { server: 's1', action: 'ClientRequest', args: { v: 'a' } }
  const state = { log: [{ term: 2 }], commitIndex: 1 }
  const lineFor = (...failed: readonly string[]) =>
    observeWithheld(input, { state, sent: [], results: { failed } })
  t.is(lineFor('a'), undefined)
  t.deepEqual(lineFor('b', 'a', 'a'), { server: 's1', results: { failed: ['b', 'a'] } })
})
