/**
 * Tests each intended difference between `spec/SafetyRules.tla` and the safety monitor. The runs are
 * in MCDifferences.tla. It and docs/internals/safety-monitor.md give the reason for each difference.
 */
import test from 'ava'
import type { SafetyRule } from '../../../src/safety/Rules.ts'
import type { State } from '../../../src/tla/Tla.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { loadRuleModel } from '../../spec/loadModel.ts'
import { readRun } from './RuleState.ts'
import { reportedRules, type RuleTrace, toTrace } from './toTrace.ts'

const CHANGES = 'Configurations <- RemovalOfS2'

/** Plays a script until it ends or a rule blocks it. `overrides` is added to the constants. */
const play = async (script: string, overrides = '') => {
  const model = await loadRuleModel(
    'MCDifferences',
    `SPECIFICATION ScriptSpec
     CONSTANTS Script <- ${script} Server = {"s1", "s2", "s3"} Nil = Nil Term = {1, 2} MaxLog = 2
       InitialConfiguration <- AllServers ConfigurationAppliedLate = FALSE ${overrides}`,
  )
  const states: State[] = model.initialStates()
  // The loop also visits the states that it appends.
  for (const state of states) states.push(...model.action('ScriptNext').run([], state).slice(0, 1))
  const isComplete = model.evaluate('IsFinished', [], states.at(-1)) === true
  return { isComplete, trace: toTrace(readRun(model, states)) }
}

for (const script of [
  'CommitUnderPreviousConfiguration',
  'RepeatedConfiguration',
  'LeaderLearnsOfCommit',
])
  test(`${script} is allowed by both the specification and the monitor`, async (t) => {
    const { isComplete, trace } = await play(script, CHANGES)
    t.true(isComplete)
    t.deepEqual(reportedRules(trace), [])
  })

const ONLY_THE_RULES_FORBID = [
  { script: 'InheritedEntryOnEveryServer', rule: 'CommitOwnTerm' },
  { script: 'FollowerCommitsFirst', rule: 'CommitIndexBound' },
  { script: 'CommitIndexPastLog', rule: 'CommitIndexBound' },
  { script: 'LoserOverstatesLog', rule: 'CandidateLogClaim' },
  {
    script: 'WinnerUnderstatesLog',
    rule: 'CandidateLogClaim',
    // This rule also forbids the candidate's own vote.
    constants: 'ElectionRestriction <- RuleDisabled',
  },
  { script: 'VoteAfterLeaderArrives', rule: 'ElectionRestriction' },
  { script: 'UncontradictedEntry', rule: 'EntriesFromLeader' },
  { script: 'AbandonedJointConfiguration', rule: 'ChangeAfterOwnCommit', constants: CHANGES },
]

for (const { script, rule, constants = '' } of ONLY_THE_RULES_FORBID)
  test(`${script} violates ${rule} in the specification, but not in the monitor`, async (t) => {
    t.false((await play(script, constants)).isComplete)
    const { isComplete, trace } = await play(script, `${constants} ${rule} <- RuleDisabled`)
    t.true(isComplete)
    t.deepEqual(reportedRules(trace), [])
  })

const endsWithRead = ({ lines }: RuleTrace): boolean => lines.at(-1)?.action === 'ServeLeaseRead'

for (const { script, rule } of [
  { script: 'CurrentReadWithoutQuorum', rule: 'ReadQuorum' },
  { script: 'ReadWithoutInheritedEntries', rule: 'ReadAfterOwnCommit' },
])
  test(`${script} violates ${rule} in the specification, but not in the monitor`, async (t) => {
    t.false(endsWithRead((await play(script)).trace))
    const { isComplete, trace } = await play(script, `${rule} <- RuleDisabled`)
    t.true(isComplete && endsWithRead(trace))
    t.deepEqual(reportedRules(trace), [])
  })

test('ChangeBeforeLearningOfCommit violates OneChangeAtATime in the monitor, but not in the specification', async (t) => {
  const { isComplete, trace } = await play('ChangeBeforeLearningOfCommit', CHANGES)
  t.true(isComplete)
  t.deepEqual(reportedRules(trace), ['OneChangeAtATime'])
})

test('VoteInEarlierTerm violates ElectionQuorum in the monitor only if messages are not logged', async (t) => {
  const { isComplete, trace } = await play('VoteInEarlierTerm')
  t.true(isComplete)
  t.deepEqual(reportedRules(trace), [])
  const lines = trace.lines.map(({ message: _message, sent: _sent, ...line }) => line)
  const header = { ...trace.header, complete: ['steps' as const] }
  t.deepEqual(reportedRules({ header, lines }), ['ElectionQuorum'])
})

test('LeaderLowersCommitIndex passes the monitor, even if the line of the change is lost', async (t) => {
  const { isComplete, trace } = await play('LeaderLowersCommitIndex', CHANGES)
  t.true(isComplete)
  t.deepEqual(reportedRules(trace), [])
  const lines = trace.lines.filter(({ action }) => action !== 'ChangeConfiguration')
  const header = { ...trace.header, mayLoseLines: true }
  t.deepEqual(reportedRules({ header, lines }), [])
})

/** The state of s2 at the end of OneCommit. */
const FOLLOWER: ObservedState = {
  currentTerm: 1,
  votedFor: 's1',
  role: 'Follower',
  log: [{ term: 1, value: 'x' }],
  lastLogIndex: 1,
  lastLogTerm: 1,
  commitIndex: 1,
}

const snapshotOf = (voters: readonly string[]) => ({
  lastIncludedIndex: 1,
  lastIncludedTerm: 1,
  configuration: { voters, newVoters: [] },
})

/** Further steps of s2 that change no variable of the specification, with or without a fault. */
const INVISIBLE_STEPS = {
  VoteRetention: (faulty) => [
    { action: 'Restart', state: { ...FOLLOWER, votedFor: faulty ? null : 's1' } },
  ],
  AcknowledgedEntriesDurable: (faulty) => [
    {
      state: { ...FOLLOWER, commitIndex: 0, durableIndex: faulty ? 0 : 1 },
      sent: [{ type: 'AppendEntriesResponse', dest: 's1', term: 1, success: true, matchIndex: 1 }],
    },
  ],
  ApplyOrder: (faulty) => [
    { state: { ...FOLLOWER, lastApplied: 1 } },
    { action: 'TakeSnapshot', state: { ...FOLLOWER, lastApplied: faulty ? 0 : 1 } },
  ],
  SnapshotConfiguration: (faulty) => [
    {
      action: 'TakeSnapshot',
      state: { ...FOLLOWER, log: [], snapshot: snapshotOf(faulty ? ['s2'] : ['s1', 's2', 's3']) },
    },
  ],
  StateMachineDigest: (faulty) => [
    { state: { ...FOLLOWER, lastApplied: 1 }, digest: 'a' },
    { action: 'Restart', state: { ...FOLLOWER, lastApplied: 1 }, digest: faulty ? 'b' : 'a' },
  ],
} satisfies Partial<Record<SafetyRule, (faulty: boolean) => readonly Omit<TraceLine, 'server'>[]>>

for (const [rule, steps] of Object.entries(INVISIBLE_STEPS))
  test(`the monitor reports ${rule} in a run that follows every rule of the specification`, async (t) => {
    const { isComplete, trace } = await play('OneCommit')
    t.true(isComplete)
    t.deepEqual(trace.lines.findLast(({ server }) => server === 's2')?.state, FOLLOWER)
    const reported = (faulty: boolean) => {
      const more = steps(faulty).map((step) => ({ server: 's2', ...step }))
      // These steps show variables whose earlier changes are not logged.
      const header = { ...trace.header, complete: ['steps', 'received'] } as const
      return reportedRules({ header, lines: [...trace.lines, ...more] })
    }
    t.deepEqual(reported(false), [])
    t.deepEqual(reported(true), [rule])
  })
