/** Mutants of quorums, learners, and removed servers (§6, dissertation chapter 4). */
import { map, none, type Option } from 'fp-ts/lib/Option.js'
import {
  type Configuration,
  isVoter,
  stable,
  votersOf,
  withServer,
} from '../../src/raft/Configuration.ts'
import { HandleRequestVoteRequest, RequestVote, Timeout } from '../../src/raft/LeaderElection.ts'
import { AppendEntries, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { AddLearner, StartRound } from '../../src/raft/Membership.ts'
import { BecomeCandidate } from '../../src/raft/PreVote.ts'
import { isQuorum } from '../../src/raft/Quorum.ts'
import { type Received, type Rule, type Step, taken } from '../../src/raft/Rule.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { follower, type Server } from '../../src/raft/Server.ts'
import { configurationOf, configurationUpTo } from '../../src/raft/ServerConfiguration.ts'
import { advanceIf, isFromCurrentTerm, replicas } from './Commitment.ts'
import { defineMutant } from './Define.ts'
import { electedIf } from './LeaderElection.ts'
import type { Mutant } from './Mutant.ts'
import { mapStep, withAlteredState, mapMessages, withOptions, withRole } from './Patch.ts'

const JointConsensus = { JointConsensus: true }
const CatchUp = { JointConsensus: true, CatchUp: true }

/** A replacement for the quorum check. Returns true if `servers` are sufficient. */
type QuorumCheck = (constants: Constants, s: Server, servers: readonly ServerId[]) => boolean

export const commitsIf = (enough: QuorumCheck) =>
  advanceIf(
    (constants, s, role, N) =>
      isFromCurrentTerm(s, N) && enough(constants, s, [s.id, ...replicas(constants, s, role, N)]),
  )

const byUnion: QuorumCheck = (constants, s, servers) =>
  isQuorum(stable(votersOf(configurationOf(constants, s))), servers)

const byCommitted: QuorumCheck = (constants, s, servers) =>
  isQuorum(configurationUpTo(s, s.commitIndex), servers)

/** Returns the configuration with `ids` added to its voters. */
const withVoters = (configuration: Configuration, ids: readonly ServerId[]): Configuration => ({
  ...configuration,
  voters: ids.reduce(withServer, configuration.voters),
})

export const countingLearners: QuorumCheck = (constants, s, servers) => {
  const configuration = configurationOf(constants, s)
  return isQuorum(withVoters(configuration, configuration.learners), servers)
}

const quorums: readonly Mutant[] = [
  defineMutant({
    name: 'JointElectionByUnionMajority',
    catalogNumber: 36,
    describe: 'a candidate wins with a majority of the union of C-old and C-new',
    section: '6',
    options: JointConsensus,
    replaces: { BecomeLeader: electedIf(byUnion) },
  }),
  defineMutant({
    name: 'JointCommitByUnionMajority',
    catalogNumber: 36,
    section: '6',
    options: JointConsensus,
    describe: 'a leader commits with a majority of the union of C-old and C-new',
    replaces: { AdvanceCommitIndex: commitsIf(byUnion) },
  }),
  defineMutant({
    name: 'JointPreVoteByUnionMajority',
    catalogNumber: 36,
    section: '6',
    options: { ...JointConsensus, PreVote: true },
    describe: 'a pre-candidate counts pre-votes over the union of C-old and C-new',
    replaces: {
      BecomeCandidate: (constants, s, argument) =>
        s.role._tag === 'PreCandidate' && byUnion(constants, s, s.role.votesGranted)
          ? BecomeCandidate(
              constants,
              { ...s, role: { ...s.role, votesGranted: constants.servers } },
              argument,
            )
          : none,
    },
  }),
  defineMutant({
    name: 'UncommittedConfigurationIgnored',
    catalogNumber: 34,
    describe: 'a server uses its latest committed configuration instead of the latest in its log',
    section: '6',
    options: JointConsensus,
    replaces: { BecomeLeader: electedIf(byCommitted), AdvanceCommitIndex: commitsIf(byCommitted) },
  }),
  defineMutant({
    name: 'LearnerCountsTowardCommit',
    catalogNumber: 41,
    section: 'D 4.2',
    options: CatchUp,
    describe: 'a leader counts learners toward the commit quorum',
    replaces: { AdvanceCommitIndex: commitsIf(countingLearners) },
  }),
  defineMutant({
    name: 'RemovedLeaderCountsItself',
    catalogNumber: 38,
    section: '6',
    options: JointConsensus,
    describe: 'a leader that is not in C-new counts its own copy of an entry',
    replaces: {
      AdvanceCommitIndex: commitsIf((constants, s, servers) => {
        const { voters, newVoters } = configurationOf(constants, s)
        const isMajority = (of: readonly ServerId[]): boolean =>
          servers.filter((id) => id === s.id || of.includes(id)).length * 2 > of.length
        return isMajority(voters) && (newVoters.length === 0 || isMajority(newVoters))
      }),
    },
  }),
]

const isOutside = (constants: Constants, s: Server): boolean =>
  !isVoter(configurationOf(constants, s), s.id)

/** Returns a handler that ignores messages while the server is not a voter in its configuration. */
const votersOnly =
  (rule: Rule<Received>): Rule<Received> =>
  (constants, s, received): Option<Step> =>
    isOutside(constants, s) && received.m.term <= s.currentTerm
      ? taken(s, [])
      : rule(constants, s, received)

/**
 * A faulty Timeout rule that starts an election even if a committed configuration has not been
 * applied yet.
 */
const timeoutBeforeApplying = withAlteredState(
  Timeout,
  (s) => ({ ...s, commitIndex: Math.min(s.commitIndex, s.lastApplied) }),
  ({ commitIndex }) => ({ commitIndex }),
)

const removals: readonly Mutant[] = [
  defineMutant({
    name: 'UncommittedRemovalStopsResponses',
    catalogNumber: 37,
    describe:
      'a server ignores requests as soon as its log contains a configuration that excludes it',
    section: '6',
    options: JointConsensus,
    replaces: {
      HandleRequestVoteRequest: votersOnly(HandleRequestVoteRequest),
      HandleAppendEntriesRequest: votersOnly(HandleAppendEntriesRequest),
    },
  }),
  defineMutant({
    name: 'UncommittedRemovalStopsCampaigns',
    catalogNumber: 38,
    section: 'D 4.2',
    options: JointConsensus,
    describe:
      'a server stops campaigning as soon as its log contains a configuration that excludes it',
    replaces: {
      Timeout: (constants, s, argument) =>
        isOutside(constants, s) ? none : Timeout(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'RemovedLeaderCannotCampaignAfterRestart',
    catalogNumber: 38,
    section: 'D 4.2',
    options: { SingleServerChanges: true },
    describe: 'a server that joined later and removed itself cannot campaign after a restart',
    replaces: {
      Timeout: (constants, s, argument) =>
        isOutside(constants, s) && !isVoter(configurationUpTo(s, s.commitIndex), s.id)
          ? none
          : Timeout(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'LeaderStepsDownBeforeRemovalCommits',
    catalogNumber: 38,
    describe: 'a leader steps down before its own removal is committed',
    section: '6',
    options: JointConsensus,
    replaces: {
      StepDown: (constants, s) =>
        s.role._tag === 'Leader' && isOutside(constants, s)
          ? taken({ ...s, role: follower }, [])
          : none,
    },
  }),
  defineMutant({
    name: 'RemovedLeaderNeverStepsDown',
    catalogNumber: 38,
    section: '6',
    options: JointConsensus,
    describe: 'a leader does not step down after its removal is committed',
    replaces: { StepDown: () => none },
  }),
  defineMutant({
    name: 'NonVoterCampaigns',
    section: 'D 4.2',
    options: JointConsensus,
    describe: 'a server that has never been a voter starts an election',
    replaces: {
      Timeout: (constants, s, argument) => {
        const configuration = stable(constants.servers)
        return withAlteredState(
          Timeout,
          ({ snapshot }) => ({ ...s, snapshot: { ...snapshot, configuration } }),
          ({ snapshot }) => ({ snapshot }),
        )(constants, s, argument)
      },
    },
  }),
  defineMutant({
    name: 'NonVoterIgnoresVoteRequests',
    catalogNumber: 37,
    section: 'D 4.2',
    options: JointConsensus,
    describe:
      'a server ignores vote requests unless it is a voter in its own, possibly stale, configuration',
    replaces: { HandleRequestVoteRequest: votersOnly(HandleRequestVoteRequest) },
  }),
  defineMutant({
    name: 'VoteDeniedOutsideConfiguration',
    catalogNumber: 37,
    section: 'D 4.1',
    options: JointConsensus,
    describe: 'a server denies its vote to candidates that are not voters in its own configuration',
    replaces: {
      HandleRequestVoteRequest: (constants, s, { m }) =>
        isVoter(configurationOf(constants, s), m.source)
          ? HandleRequestVoteRequest(constants, s, { m })
          : HandleRequestVoteRequest(constants, s, {
              m: m.type === 'RequestVoteRequest' ? { ...m, lastLogTerm: -1 } : m,
            }),
    },
  }),
]

/**
 * A faulty RequestVote rule that can also ask a learner for its vote. It builds the request for a
 * voter and then changes the destination to `j`.
 */
const requestVoteFromLearner: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  const voter = votersOf(configurationOf(constants, s)).find((id) => id !== s.id)
  if (voter === undefined) return none
  return map((step: Step) => mapMessages(step, (m) => ({ ...m, dest: j })))(
    RequestVote(constants, s, { j: voter }),
  )
}

const learners: readonly Mutant[] = [
  defineMutant({
    name: 'NoReplicationToLearners',
    catalogNumber: 41,
    section: 'D 4.2',
    options: CatchUp,
    describe: 'a leader replicates only to voters, so a new server never catches up',
    replaces: {
      AppendEntries: (constants, s, argument) =>
        isVoter(configurationOf(constants, s), argument.j)
          ? AppendEntries(constants, s, argument)
          : none,
    },
  }),
  defineMutant({
    name: 'LearnersAskedForVotes',
    catalogNumber: 41,
    section: 'D 4.2',
    options: CatchUp,
    describe: 'a candidate requests votes from learners',
    replaces: {
      RequestVote: (constants, s, argument) =>
        configurationOf(constants, s).learners.includes(argument.j)
          ? requestVoteFromLearner(constants, s, argument)
          : RequestVote(constants, s, argument),
    },
  }),
  defineMutant({
    name: 'RejoiningLearnerKeepsCatchUpRound',
    catalogNumber: 41,
    section: 'D 4.2',
    options: CatchUp,
    describe: 'a server that is added as a learner again keeps its earlier catch-up round',
    replaces: {
      AddLearner: mapStep(AddLearner, (step, { role }) =>
        role._tag === 'Leader' ? withRole(step, role) : step,
      ),
    },
  }),
  defineMutant({
    name: 'RejoiningServerKeepsProgress',
    section: 'D 4.2',
    options: { ...JointConsensus, ProgressReset: true },
    describe: 'a server that is removed and added again keeps its earlier matchIndex and nextIndex',
    replaces: { AddLearner: withOptions(AddLearner, { ProgressReset: false }) },
  }),
  defineMutant({
    name: 'CatchUpRoundRestartedEarly',
    catalogNumber: 41,
    section: 'D 4.2',
    options: CatchUp,
    describe: 'a leader restarts a catch-up round before the round is complete',
    replaces: {
      StartRound: withAlteredState(
        StartRound,
        (s, { j }) =>
          s.role._tag === 'Leader'
            ? { ...s, role: { ...s.role, roundEnd: { ...s.role.roundEnd, [j]: 0 } } }
            : s,
        () => ({}),
      ),
    },
  }),
]

export const membershipMutants: readonly Mutant[] = [
  ...quorums,
  ...removals,
  ...learners,
  defineMutant({
    name: 'CampaignsBeforeApplyingConfiguration',
    catalogNumber: 58,
    describe:
      'a server that uses its applied configuration campaigns before applying a committed one',
    section: 'D 4.1',
    options: { ...JointConsensus, ConfigurationAppliedLate: true },
    replaces: {
      Timeout: (constants, s, argument) =>
        (constants.options.ConfigurationAppliedLate ? timeoutBeforeApplying : Timeout)(
          constants,
          s,
          argument,
        ),
    },
  }),
]
