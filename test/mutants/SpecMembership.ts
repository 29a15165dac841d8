/**
 * Specification mutants for membership changes (§6) and the dissertation's election extensions.
 * Most of them harm availability and have no recorded violation of a safety property.
 */
import type { SpecMutant } from './SpecMutant.ts'

const configurations: readonly SpecMutant[] = [
  {
    name: 'NewVotersDecideAlone',
    catalogNumber: 36,
    describe: 'a majority of C-new alone counts as a joint quorum',
    section: '6',
    module: 'Configuration.tla',
    passage: `  /\\ IsMajority(servers, configuration.voters)
  /\\ IsJoint(configuration) => IsMajority(servers, configuration.newVoters)`,
    replacement: `  IsMajority(servers, IF IsJoint(configuration) THEN configuration.newVoters
                                                ELSE configuration.voters)`,
    breaks: { property: 'LeaderCompleteness', model: 'JointQuorums', depth: 15 },
  },
  {
    name: 'LearnersCountAsVoters',
    catalogNumber: 41,
    describe: 'learners count as voters',
    section: 'D 4.2',
    module: 'Configuration.tla',
    passage: 'Voters(configuration)  == configuration.voters',
    replacement: 'Voters(configuration)  == configuration.learners \\cup configuration.voters',
  },
  {
    name: 'UsesCommittedConfiguration',
    catalogNumber: 34,
    describe: 'a server uses its latest committed configuration instead of the latest in its log',
    section: '6',
    module: 'Configuration.tla',
    passage: 'ELSE LastIndex(i))',
    replacement: 'ELSE commitIndex[i])',
  },
  {
    name: 'LeavesJointBeforeItCommits',
    catalogNumber: 36,
    describe: 'a leader appends C-new before C-old,new is committed',
    section: '6',
    module: 'JointConsensus.tla',
    passage: `
  /\\ LatestIsCommitted(i)`,
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'JointQuorums', depth: 16 },
  },
  {
    name: 'IgnoresInheritedMembershipChange',
    catalogNumber: 36,
    describe: 'a leader does not complete a membership change that an earlier leader started',
    section: '6',
    module: 'JointConsensus.tla',
    passage: `
  /\\ LatestIsCommitted(i)`,
    replacement: `
  /\\ LatestIsCommitted(i)
  /\\ TermAt(i, LatestConfigurationIndex(i, LastIndex(i))) = currentTerm[i]`,
  },
  {
    name: 'StepsDownBeforeRemovalCommits',
    catalogNumber: 38,
    describe: 'a leader steps down before its own removal is committed',
    section: '6',
    module: 'Membership.tla',
    passage: `
  /\\ IsSettled(i)
  /\\ i \\notin`,
    replacement: `
  /\\ i \\notin`,
  },
  {
    name: 'NoReplicationToLearners',
    catalogNumber: 41,
    describe: 'a leader replicates only to voters',
    section: 'D 4.2',
    module: 'LogReplication.tla',
    passage: 'j \\in Members(ConfigurationOf(i)) \\ {i}',
    replacement: 'j \\in Voters(ConfigurationOf(i)) \\ {i}',
  },
  {
    name: 'ForgetsLastApplied',
    describe: 'a server that uses its applied configuration resets lastApplied on restart',
    section: 'D 4.1',
    module: 'Restart.tla',
    passage: 'THEN UNCHANGED commitVars',
    replacement: `THEN /\\ lastApplied' = [lastApplied EXCEPT ![i] = LastIncluded(i)]
          /\\ machine'     = [machine     EXCEPT ![i] = snapshot[i].machine]
          /\\ UNCHANGED commitIndex`,
  },
]

const elections: readonly SpecMutant[] = [
  {
    name: 'StopsCampaigningBeforeRemovalCommits',
    catalogNumber: 38,
    describe:
      'a server stops campaigning as soon as its log contains a configuration that excludes it',
    section: 'D 4.2',
    module: 'LeaderElection.tla',
    passage: `
           \\cup Voters(LatestConfiguration(i, commitIndex[i]))
           \\cup Voters(LatestConfiguration(i, Max(commitIndex[i], beforeLatest)))`,
    replacement: '',
  },
  {
    name: 'HandlesVoteRequestDespiteLeaderContact',
    catalogNumber: 39,
    describe: 'a server that is in contact with its leader does not disregard RequestVote requests',
    section: 'D 4.2',
    module: 'Terms.tla',
    passage: '/\\ HearsFromLeader(m.dest)',
    replacement: '/\\ FALSE',
  },
  {
    name: 'TransferVoteRequestDisregarded',
    catalogNumber: 40,
    describe: 'a server disregards a RequestVote request that is part of a leadership transfer',
    section: 'D 4.2',
    module: 'Terms.tla',
    passage: `
  /\\ ~m.leadershipTransfer`,
    replacement: '',
  },
  {
    name: 'PreVoteRequestTermAdopted',
    catalogNumber: 9,
    describe: 'a server adopts the term of a pre-vote request',
    section: 'D 9.6',
    module: 'Terms.tla',
    passage: '\\/ m.type = "PreVoteRequest"',
    replacement: '\\/ FALSE',
  },
  {
    name: 'PreVoteGrantedDespiteLeaderContact',
    catalogNumber: 10,
    describe: 'a server grants a pre-vote while it is in contact with its leader',
    section: 'D 9.6',
    module: 'PreVote.tla',
    passage: `
  /\\ ~HearsFromLeader(i)`,
    replacement: '',
  },
]

const transfers: readonly SpecMutant[] = [
  {
    name: 'CommandsDuringATransfer',
    catalogNumber: 40,
    describe: 'a leader accepts commands during a leadership transfer',
    section: 'D 3.10',
    module: 'LogReplication.tla',
    passage: `
  /\\ transferTarget[i] = Nil`,
    replacement: '',
  },
  {
    name: 'TimeoutNowBeforeTargetCatchesUp',
    catalogNumber: 40,
    describe: 'a leader sends TimeoutNow before the target has caught up',
    section: 'D 3.10',
    module: 'LeadershipTransfer.tla',
    passage: `
  /\\ matchIndex[i][transferTarget[i]] = LastIndex(i)`,
    replacement: '',
  },
]

export const membershipSpecMutants: readonly SpecMutant[] = [
  ...configurations,
  ...elections,
  ...transfers,
]
