/** Checks the tests of learners on several forms of each bug, and on designs that they were not written for. */
import test from 'ava'
import { type FaultyCore, faultyCores } from '../../../scripts/mutants/faultyCores.ts'
import { commitsIf, countingLearners } from '../../../scripts/mutants/Membership.ts'
import { mapMessages, mapStep, onlyIf } from '../../../scripts/mutants/Patch.ts'
import type { GallerySubject } from '../../../src/fuzz/gallery/GalleryBug.ts'
import { AdvanceCommitIndex } from '../../../src/raft/Commitment.ts'
import { membersOf } from '../../../src/raft/Configuration.ts'
import type { Constants, OptionName } from '../../../src/raft/Constants.ts'
import { beginElection, Timeout } from '../../../src/raft/LeaderElection.ts'
import { latestConfigurationIndex } from '../../../src/raft/Log.ts'
import { AppendEntries, HandleAppendEntriesResponse } from '../../../src/raft/LogReplication.ts'
import { BecomeCandidate, BecomePreCandidate, RequestPreVote } from '../../../src/raft/PreVote.ts'
import type { NoParameters, Rule } from '../../../src/raft/Rule.ts'
import type { Server } from '../../../src/raft/Server.ts'
import { configurationOf, configurationUpTo } from '../../../src/raft/ServerConfiguration.ts'
import type { AdapterTimer } from '../../../src/trace/Adapter.ts'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { CoreAdapterOptions } from '../coreAdapter.ts'
import { coreSubject, outcomesFor } from './coreSubject.ts'

const [COMMIT, ELECTION, CAMPAIGNS] = [
  'LearnerCountsTowardCommit',
  'LearnerCountsTowardElection',
  'LearnerCampaigns',
]

const faultOf = (bug: string): FaultyCore => faultyCores.find((it) => it.bug === bug)?.core ?? {}

const DESIGNS: readonly (readonly [readonly OptionName[], Partial<CoreAdapterOptions>])[] = [
  [['SingleServerChanges', 'CatchUp', 'AsynchronousStorage'], {}],
  [['JointConsensus', 'LeaderNoOp', 'ConfigurationAppliedLate'], { network: 'ordered' }],
  [['JointConsensus', 'PreVote', 'CheckQuorum'], { network: 'ordered', hasOneTimer: true }],
  [['SingleServerChanges', 'CheckQuorum', 'ReadIndex', 'LeaseRead'], {}],
]

const outcomesOnDesigns = async (bug: string, fault: FaultyCore) => {
  const outcomes = new Set<string>()
  for (const [options, design] of DESIGNS)
    outcomes.add(String(await outcomesFor(coreSubject({ ...design, ...fault }, options), bug)))
  return [...outcomes]
}

/** Returns a core whose learners campaign, without a pre-vote, whenever `isDue` holds. */
const campaigningIf = (isDue: (s: Server) => boolean): FaultyCore => {
  const orCampaign =
    (rule: Rule<NoParameters>): Rule<NoParameters> =>
    (constants, s, argument) =>
      configurationUpTo(s, s.log.length).learners.includes(s.id) && isDue(s)
        ? beginElection(s, false)
        : rule(constants, s, argument)
  return {
    rules: { Timeout: orCampaign(Timeout), BecomePreCandidate: orCampaign(BecomePreCandidate) },
  }
}

const isApplied = (s: Server): boolean => latestConfigurationIndex(s.log) <= s.lastApplied

test('every design passes the tests of learners', async (t) => {
  for (const bug of [COMMIT, ELECTION, CAMPAIGNS])
    t.deepEqual(await outcomesOnDesigns(bug, {}), ['not affected'], bug)
})

test('a learner is counted toward a commit whether or not it raises the size of the quorum', async (t) => {
  const ofVoters = commitsIf(
    (constants, s, holders) => holders.length * 2 > configurationOf(constants, s).voters.length,
  )
  for (const rule of [commitsIf(countingLearners), ofVoters])
    t.deepEqual(await outcomesOnDesigns(COMMIT, { rules: { AdvanceCommitIndex: rule } }), [
      'affected',
    ])
})

test('a leader that counts learners only when a voter responds is affected', async (t) => {
  let responder = ''
  const rules: FaultyCore['rules'] = {
    HandleAppendEntriesResponse: (constants, s, { m }) => {
      responder = m.source
      return HandleAppendEntriesResponse(constants, s, { m })
    },
    AdvanceCommitIndex: (constants, s, argument) =>
      (responder === 's2' ? commitsIf(countingLearners) : AdvanceCommitIndex)(
        constants,
        s,
        argument,
      ),
  }
  t.deepEqual(await outcomesFor(coreSubject({ rules }), COMMIT), ['affected'])
})

test('a leader that commits with half of the voters is not accused of counting a learner', async (t) => {
  const rules = { AdvanceCommitIndex: commitsIf(() => true) }
  t.regex(String(await outcomesFor(coreSubject({ rules }), COMMIT)), /committed an entry alone$/)
})

test('a candidate that counts a learner is affected in every design', async (t) => {
  t.deepEqual(await outcomesOnDesigns(ELECTION, faultOf(ELECTION)), ['affected'])
})

test('a candidate may ask a learner for a vote that it does not count', async (t) => {
  const { RequestVote } = faultOf(ELECTION).rules ?? {}
  t.deepEqual(
    await outcomesOnDesigns(ELECTION, { rules: { ...(RequestVote && { RequestVote }) } }),
    ['not affected'],
  )
})

test('a pre-candidate that counts a learner is affected', async (t) => {
  const withEveryVote = (constants: Constants, s: Server): Server =>
    s.role._tag === 'PreCandidate' && countingLearners(constants, s, s.role.votesGranted)
      ? { ...s, role: { ...s.role, votesGranted: membersOf(configurationOf(constants, s)) } }
      : s
  const rules: FaultyCore['rules'] = {
    RequestPreVote: mapStep(RequestPreVote, (step) => ({
      ...step,
      effects: [...step.effects, ...mapMessages(step, (m) => ({ ...m, dest: 's3' })).effects],
    })),
    BecomeCandidate: (constants, s) => BecomeCandidate(constants, withEveryVote(constants, s), {}),
  }
  t.deepEqual(await outcomesFor(coreSubject({ rules }, ['PreVote']), ELECTION), ['affected'])
})

test('a candidate whose learner does not vote is not tested', async (t) => {
  const rules = { ...faultOf(ELECTION).rules, ...faultOf('LearnerIgnoresVoteRequests').rules }
  t.regex(String(await outcomesFor(coreSubject({ rules }), ELECTION)), /s3 did not grant it$/)
})

test('a learner that campaigns only before, or only after, its entry takes effect is affected', async (t) => {
  for (const isDue of [isApplied, (s: Server) => !isApplied(s)])
    t.deepEqual(await outcomesOnDesigns(CAMPAIGNS, campaigningIf(isDue)), ['affected'])
})

test('the election timer of a learner fires unless the adapter shows that it has none', async (t) => {
  const outcomesWith = (timers: readonly AdapterTimer[]) => {
    const { begin, ask } = coreSubject(faultOf(CAMPAIGNS))
    const reporting: GallerySubject['ask'] = async (input) => ({ ...(await ask(input)), timers })
    return outcomesFor({ begin, ask: reporting }, CAMPAIGNS)
  }
  t.deepEqual(await outcomesWith(['election']), ['affected'])
  t.deepEqual(await outcomesWith([]), ['not affected'])
})

test('a leader that promotes its learners by itself is not tested', async (t) => {
  for (const bug of [COMMIT, ELECTION, CAMPAIGNS]) {
    const { begin, ask } = coreSubject()
    const promoting: GallerySubject['ask'] = (input) =>
      ask(input.action === 'AddLearner' ? { ...input, action: 'AddServer' } : input)
    t.regex(
      String(await outcomesFor({ begin, ask: promoting }, bug)),
      /s1 may have made it a voter$/,
      bug,
    )
  }
})

test('without configurations, a further entry counts as a possible promotion', async (t) => {
  const show = ({
    role,
    currentTerm,
    commitIndex,
    log,
  }: Required<Pick<ObservedState, 'log'>> & ObservedState) => ({
    role,
    currentTerm,
    commitIndex,
    log: log.map(({ term }) => ({ term })),
  })
  const { begin, ask } = coreSubject({ show }, ['JointConsensus'])
  const promoting: GallerySubject['ask'] = (input) =>
    ask(
      input.action === 'AddLearner'
        ? { ...input, action: 'ChangeConfiguration', args: { newVoters: ['s1', 's2', 's3'] } }
        : input,
    )
  t.regex(String(await outcomesFor({ begin, ask: promoting }, COMMIT)), /may have made it a voter$/)
  t.deepEqual(await outcomesFor(coreSubject({ ...faultOf(COMMIT), show }), COMMIT), ['affected'])
})

test('a learner is tested even if its leader sends it nothing before the commit', async (t) => {
  const lazy = onlyIf(AppendEntries, (s, { j }) =>
    membersOf(configurationUpTo(s, s.commitIndex)).includes(j),
  )
  const outcomesWith = ({ rules }: FaultyCore) =>
    outcomesFor(coreSubject({ rules: { ...rules, AppendEntries: lazy } }), CAMPAIGNS)
  t.deepEqual(await outcomesWith(faultOf(CAMPAIGNS)), ['affected'])
  t.deepEqual(await outcomesWith({}), ['not affected'])
})

test('a leader that counts learners only on a heartbeat is affected', async (t) => {
  const { begin, ask } = coreSubject(faultOf(COMMIT))
  let commitIndex = 0
  const ticking: GallerySubject['ask'] = async (input) => {
    const response = await ask(input)
    if (input.server !== 's1' || !('state' in response)) return response
    if (input.action === 'AppendEntries') commitIndex = response.state.commitIndex ?? 0
    return { ...response, state: { ...response.state, commitIndex } }
  }
  t.deepEqual(await outcomesFor({ begin, ask: ticking }, COMMIT), ['affected'])
})

test('a leader may need a second heartbeat to contact a new learner', async (t) => {
  let requests = 0
  const omits: FaultyCore['omits'] = ({ dest }) => dest === 's4' && ++requests <= 2
  const subject = coreSubject({ ...campaigningIf((s) => !isApplied(s)), omits, waitsFor: [] })
  t.deepEqual(await outcomesFor(subject, CAMPAIGNS), ['affected'])
})
