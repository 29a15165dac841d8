/** Checks that an option which a Raft cannot turn off does not hide its bugs from the gallery. */
import test from 'ava'
import { none, orElse } from 'fp-ts/lib/Option.js'
import { type FaultyCore, faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import {
  mapStep,
  persistSeparately,
  withEffects,
  withoutPersist,
} from '../../../scripts/mutants/Patch.ts'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import type { Rules } from '../../../src/raft/Actions.ts'
import type { Constants, OptionName } from '../../../src/raft/Constants.ts'
import { beginElection } from '../../../src/raft/LeaderElection.ts'
import { BecomeCandidate } from '../../../src/raft/PreVote.ts'
import type { Rule } from '../../../src/raft/Rule.ts'
import { RemoveServer } from '../../../src/raft/SingleServerChanges.ts'
import { appendEntry } from '../../../src/raft/Storage.ts'
import type { CoreAdapterOptions } from '../coreAdapter.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'

const faultOf = (bug: string): FaultyCore => faultyCores.find((it) => it.bug === bug)?.core ?? {}

/** Returns the outcomes of a test on the core with a fault, and on the core without it. */
const outcomesOf = async (
  bug: string,
  fault: FaultyCore,
  options: readonly OptionName[],
  design: Partial<CoreAdapterOptions> = {},
) => [
  ...(await outcomesFor(coreSubject({ ...design, ...fault }, options), bug)),
  ...(await outcomesFor(coreSubject(design, options), bug)),
]

const FOUND = ['affected', 'not affected']

const tornWrite: Rules = {
  BecomeCandidate: mapStep(BecomeCandidate, (step) => {
    const { currentTerm, votedFor } = step.server
    return { ...step, effects: persistSeparately({ votedFor }, { currentTerm })(step.effects) }
  }),
}

test('with PreVote, a candidate that writes its term and vote separately is affected', async (t) => {
  const bug = 'TermAndVoteNotAtomicAtTimeout'
  const designs: readonly Partial<CoreAdapterOptions>[] = [
    {},
    { network: 'ordered', hasOneTimer: true },
    { waitsFor: ['RequestPreVote', 'RequestVote'] },
  ]
  for (const design of designs)
    t.deepEqual(await outcomesOf(bug, { rules: tornWrite }, ['PreVote'], design), FOUND)
})

test('with PreVote, a candidate that requests votes before it writes its own is affected', async (t) => {
  const bug = 'VotesRequestedBeforeOwnVoteOnDisk'
  const rules = {
    ...faultOf(bug).rules,
    BecomeCandidate: withEffects(BecomeCandidate, withoutPersist),
  }
  t.deepEqual(await outcomesOf(bug, { rules }, ['PreVote']), FOUND)
})

test('a pre-vote that does not start the election by itself leaves the test without a result', async (t) => {
  const subject = coreSubject({ waitsFor: ['BecomeCandidate'] }, ['PreVote'])
  const outcomes = await outcomesFor(subject, 'VotesRequestedBeforeOwnVoteOnDisk')
  t.regex(String(outcomes), /to take BecomeCandidate automatically/)
})

test('with leases, a server that grants its vote before it writes it is affected', async (t) => {
  const bug = 'VoteGrantedBeforeOnDisk'
  t.deepEqual(await outcomesOf(bug, faultOf(bug), ['CheckQuorum', 'ReadIndex', 'LeaseRead']), FOUND)
})

const LATE = 'ConfigurationAppliedLate'

/** Makes faulty rules use the latest configuration in the log, instead of the applied one. */
const usingLatestConfiguration = ({ rules = {} }: FaultyCore): FaultyCore => {
  const early = (constants: Constants): Constants => ({
    ...constants,
    options: { ...constants.options, [LATE]: false },
  })
  const altered = Object.entries<Rule<never>>(rules).map(([name, rule]): [string, Rule<never>] => [
    name,
    (constants, s, argument) => rule(early(constants), s, argument),
  ])
  return { rules: Object.fromEntries(altered) }
}

/** The bugs in the use of a configuration that has taken effect. */
const AFTER_APPLYING = [
  'ServerRemovedDuringAChange',
  'JointElectionByUnionMajority',
  'JointPreVoteByUnionMajority',
  'JointCommitByUnionMajority',
  'DemotedLeaderCommitsAlone',
  'NonVoterIgnoresVoteRequests',
]

/** The bugs that act on a configuration before it is committed. */
const BEFORE_COMMITTING = [
  'NewConfigurationBeforeJointCommits',
  'LeaderStepsDownBeforeRemovalCommits',
  'UncommittedRemovalStopsResponses',
  'UncommittedRemovalStopsCampaigns',
]

for (const bug of [...AFTER_APPLYING, ...BEFORE_COMMITTING])
  test(`with ${LATE}, the gallery finds ${bug}`, async (t) => {
    const fault = AFTER_APPLYING.includes(bug)
      ? faultOf(bug)
      : usingLatestConfiguration(faultOf(bug))
    const kinds = gallery.find(({ name }) => name === bug)?.optionSets ?? []
    t.true(kinds.length > 0)
    for (const kind of kinds) {
      const design = { waitsFor: [], network: 'ordered' } as const
      t.deepEqual(await outcomesOf(bug, fault, [...kind, LATE, 'LeaderNoOp'], design), FOUND)
    }
  })

test(`with ${LATE}, a server that has not applied C-old,new is not accused of ignoring it`, async (t) => {
  const subject = coreSubject({ waitsFor: [], rules: { ApplyEntry: () => none } }, [LATE])
  const bugs = ['JointElectionByUnionMajority', 'JointCommitByUnionMajority']
  for (const outcome of await outcomesFor(subject, ...bugs))
    t.regex(outcome, /to apply a membership change, but it did not$/)
})

test(`with ${LATE}, a removed server that campaigns and counts its own vote is affected`, async (t) => {
  const bug = 'RemovedServerCountsItsOwnVote'
  const campaigning: Rules = { Timeout: (_constants, s) => beginElection(s, false) }
  const fault = { rules: { ...faultOf(bug).rules, ...campaigning } }
  for (const kind of ['SingleServerChanges', 'JointConsensus'] as const)
    t.deepEqual(await outcomesOf(bug, fault, [kind, LATE], { waitsFor: ['StepDown'] }), FOUND)
})

test(`with ${LATE}, a leader that outlasts its removal and commits alone is affected`, async (t) => {
  const bug = 'DemotedLeaderCommitsAlone'
  const design = { waitsFor: ['StepDown', 'ApplyEntry'] } as const
  t.deepEqual(await outcomesOf(bug, faultOf(bug), [LATE], design), FOUND)
})

test(`with ${LATE}, an entry that does not show its voters is not taken for a change`, async (t) => {
  const rejectingWithNoOp: typeof RemoveServer = (constants, s, argument) =>
    orElse(RemoveServer(constants, s, argument), () =>
      appendEntry(constants, s, { term: s.currentTerm, value: null }),
    )
  const bugs = ['ServerRemovedDuringAChange', 'NewConfigurationBeforeJointCommits']
  for (const fields of [{}, { configuration: {} }]) {
    const core: FaultyCore = {
      rules: { RemoveServer: rejectingWithNoOp },
      show: (state) => ({ ...state, log: state.log.map(({ term }) => ({ term, ...fields })) }),
    }
    for (const outcome of await outcomesFor(coreSubject(core, [LATE, 'Compaction']), ...bugs))
      t.regex(outcome, /^the test needs the configuration in a log entry/)
  }
})
