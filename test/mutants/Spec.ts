/**
 * Mutants of the specification. Those with `breaks` show that the safety properties are not
 * vacuous, because changing one passage violates the named property. `npm run verify -- oracles`
 * checks that both TLC and the built-in model checker find each violation at the recorded depth.
 */
import { compactionSpecMutants } from './SpecCompaction.ts'
import { livenessSpecMutants } from './SpecLiveness.ts'
import { membershipSpecMutants } from './SpecMembership.ts'
import { pipeliningSpecMutants } from './SpecPipelining.ts'
import { readsSpecMutants } from './SpecReads.ts'
import { scriptedSpecMutants } from './SpecScripted.ts'
import { sessionSpecMutants } from './SpecSessions.ts'
import { storageSpecMutants } from './SpecStorage.ts'
import type { SpecMutant } from './SpecMutant.ts'

const elections: readonly SpecMutant[] = [
  {
    name: 'VotesTwice',
    catalogNumber: 52,
    describe: 'a server votes for several candidates in the same term',
    section: '5.2',
    module: 'LeaderElection.tla',
    passage: '/\\ votedFor[i] \\in {Nil, m.source}',
    replacement: '',
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 11 },
  },
  {
    name: 'CountsStaleVote',
    catalogNumber: 5,
    describe: 'a candidate counts a vote from an earlier term',
    section: '5.2',
    module: 'LeaderElection.tla',
    passage: `/\\ m.term = currentTerm[i]
                /\\ m.voteGranted`,
    replacement: '/\\ m.voteGranted',
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 14 },
  },
  {
    name: 'CountsDeniedVote',
    describe: 'a candidate counts a denial as a vote',
    section: '5.2',
    module: 'LeaderElection.tla',
    passage: `
                /\\ m.voteGranted`,
    replacement: '',
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 11 },
  },
  {
    name: 'LeadsWithoutMajority',
    describe: 'a candidate becomes leader without a quorum',
    section: '5.2',
    module: 'LeaderElection.tla',
    passage: '/\\ IsQuorum(votesGranted[i], ConfigurationOf(i))',
    replacement: '',
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 5 },
  },
  {
    name: 'VotesForStaleTermCandidate',
    describe: 'a server votes for a candidate from an earlier term',
    section: '5.1',
    module: 'LeaderElection.tla',
    passage: `/\\ m.term = currentTerm[i]
  /\\ UpToDate`,
    replacement: '/\\ UpToDate',
  },
  {
    name: 'KeepsVoteOfEarlierTerm',
    catalogNumber: 3,
    describe: 'a server keeps votedFor when it adopts a higher term',
    section: '5.1',
    module: 'Terms.tla',
    passage: "votedFor'    = [votedFor    EXCEPT ![i] = Nil]",
    replacement: "votedFor'    = votedFor",
  },
  {
    name: 'VotesForAnyLog',
    catalogNumber: 4,
    describe: 'a server grants its vote without the up-to-date check',
    section: '5.4.1',
    module: 'LeaderElection.tla',
    passage: '/\\ UpToDate(m, i)',
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'StateMachineSafety', depth: 19 },
  },
  {
    name: 'ComparesLogLengthsOnly',
    catalogNumber: 4,
    describe: 'a log that is at least as long counts as up-to-date, even if its last term is lower',
    section: '5.4.1',
    module: 'LeaderElection.tla',
    passage: `/\\ m.lastLogTerm = LastTerm(i)
     `,
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'LeaderCompleteness', depth: 29 },
  },
  {
    name: 'ForgetsVote',
    catalogNumber: 8,
    describe: 'a server loses votedFor when it restarts',
    section: '5.5',
    module: 'Restart.tla',
    passage: '/\\ UNCHANGED <<messages, currentTerm, votedFor, snapshot>>',
    replacement: `/\\ votedFor' = [votedFor EXCEPT ![i] = Nil]
  /\\ UNCHANGED <<messages, currentTerm, snapshot>>`,
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 13 },
  },
  {
    name: 'ForgetsTerm',
    catalogNumber: 8,
    describe: 'a server loses currentTerm when it restarts',
    section: '5.5',
    module: 'Restart.tla',
    passage: '/\\ UNCHANGED <<messages, currentTerm, votedFor, snapshot>>',
    replacement: `/\\ currentTerm' = [currentTerm EXCEPT ![i] = 0]
  /\\ UNCHANGED <<messages, votedFor, snapshot>>`,
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 14 },
  },
  {
    name: 'ForgetsLog',
    catalogNumber: 55,
    describe: 'a server loses its log when it restarts',
    section: '5.5',
    module: 'Restart.tla',
    passage: '/\\ RecoverLog(i)',
    replacement: `/\\ log' = [log EXCEPT ![i] = <<>>]
  /\\ UNCHANGED stored`,
    breaks: { property: 'LeaderCompleteness', model: 'Monotonicity', depth: 20 },
  },
]

const replication: readonly SpecMutant[] = [
  {
    name: 'IgnoresPrevLogTerm',
    describe: 'the consistency check ignores prevLogTerm',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: `
     /\\ TermAt(i, m.prevLogIndex) = m.prevLogTerm`,
    replacement: '',
    breaks: { property: 'LogMatching', model: 'LogMatching', depth: 27 },
  },
  {
    name: 'CountsStaleAcknowledgment',
    catalogNumber: 21,
    describe: 'a leader counts an acknowledgment from an earlier term',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'success  == counts /\\ m.success',
    replacement: 'success  == role[i] = "Leader" /\\ m.success',
    breaks: { property: 'LeaderCompleteness', model: 'StaleAcknowledgment', depth: 60 },
  },
  {
    name: 'KeepsConflictingSuffix',
    catalogNumber: 15,
    describe: 'a follower overwrites a conflicting entry but keeps the entries after it',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'SubSeq(m.entries, n + 1, Len(m.entries))',
    replacement: `SubSeq(m.entries, n + 1, Len(m.entries)) \\o
                           EntriesOf(i, m.prevLogIndex + Len(m.entries) + 1, LastIndex(i))`,
  },
  {
    name: 'TruncatesWithoutConflict',
    catalogNumber: 15,
    describe: 'a follower truncates its log after a request’s entries, even if they all match',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'IF HasAll(m, i) THEN log[i]',
    replacement: 'IF HasAll(m, i) THEN EntriesUpTo(i, m.prevLogIndex + Len(m.entries))',
    breaks: { property: 'TypeOK', model: 'Monotonicity', depth: 16 },
  },
  {
    name: 'TruncatesMatchingSuffix',
    catalogNumber: 15,
    describe:
      'a follower deletes uncommitted entries after a request’s entries, even if they all match',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'IF HasAll(m, i) THEN log[i]',
    replacement: `IF HasAll(m, i) /\\ m.prevLogIndex + Len(m.entries) < commitIndex[i] THEN log[i]
  ELSE IF HasAll(m, i) THEN EntriesUpTo(i, m.prevLogIndex + Len(m.entries))`,
    breaks: { property: 'LeaderCompleteness', model: 'OrderedLinks', depth: 21 },
  },
  {
    name: 'AcceptsStaleTermAppendEntries',
    describe: 'a server accepts an AppendEntries request from an earlier term',
    section: '5.1',
    module: 'LogReplication.tla',
    passage: 'success  == current /\\ LogMatches(m, i)',
    replacement: 'success  == LogMatches(m, i)',
    breaks: { property: 'LeaderAppendOnly', model: 'LeaderAppendOnly', depth: 17 },
  },
  {
    name: 'AcknowledgesOwnLastIndex',
    catalogNumber: 19,
    describe: 'a follower acknowledges its own last index instead of the request’s last index',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Acknowledged(i, lastNew)',
    replacement: "DurableUpTo(i, log'[i])",
    breaks: { property: 'LeaderCompleteness', model: 'LeaderCompleteness', depth: 26 },
  },
  {
    name: 'MatchIndexDecreases',
    catalogNumber: 19,
    describe: 'a delayed acknowledgment lowers matchIndex',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: '![i][j] = Max(@, m.matchIndex)]',
    replacement: '![i][j] = m.matchIndex]',
    breaks: { property: 'MatchIndexMonotonic', model: 'Monotonicity', depth: 14 },
  },
  {
    name: 'StaleAcknowledgmentLowersNextIndex',
    catalogNumber: 20,
    describe: 'a delayed acknowledgment lowers nextIndex',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: '![i][j] = Max(@, m.matchIndex + 1)]',
    replacement: '![i][j] = m.matchIndex + 1]',
    breaks: { property: 'NextIndexAboveMatchIndex', model: 'Monotonicity', depth: 14 },
  },
  {
    name: 'LowersNextIndexPastMatchIndex',
    catalogNumber: 20,
    describe: 'a delayed rejection lowers nextIndex to matchIndex or below',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Max(BackOff(m, i, @), matchIndex[i][j] + 1)]',
    replacement: 'BackOff(m, i, @)]',
    breaks: { property: 'NextIndexAboveMatchIndex', model: 'Monotonicity', depth: 17 },
  },
]

const commitment: readonly SpecMutant[] = [
  {
    name: 'CommitsEarlierTerm',
    catalogNumber: 17,
    describe: 'a leader commits an entry from an earlier term by counting replicas (Figure 8)',
    section: '5.4.2',
    module: 'Commitment.tla',
    passage: `
  /\\ TermAt(i, N) = currentTerm[i]`,
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'LeaderCompleteness', depth: 39 },
  },
  {
    name: 'CommitsWithoutQuorum',
    describe: 'a leader commits without a quorum',
    section: '5.3',
    module: 'Commitment.tla',
    passage: `
  /\\ IsQuorum({j \\in Server : ReplicatedTo(i, j) >= N}, ConfigurationOf(i))`,
    replacement: '',
    breaks: { property: 'StateMachineSafety', model: 'StateMachineSafety', depth: 18 },
  },
  {
    name: 'CommitsUpToOwnLastIndex',
    catalogNumber: 16,
    describe: 'a follower commits up to its own last index instead of the request’s last index',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Min(m.leaderCommit, lastNew)',
    replacement: "Min(m.leaderCommit, LastIncluded(i) + Len(log'[i]))",
    breaks: { property: 'StateMachineSafety', model: 'StateMachineSafety', depth: 23 },
  },
  {
    name: 'CommitIndexDecreases',
    catalogNumber: 16,
    describe: 'a delayed request lowers commitIndex',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Max(@, Min(m.leaderCommit, lastNew))',
    replacement: 'Min(m.leaderCommit, lastNew)',
    breaks: { property: 'CommitIndexMonotonic', model: 'Monotonicity', depth: 16 },
  },
  {
    name: 'AppliesUncommitted',
    describe: 'a server applies an entry before it is committed',
    section: '5.3',
    module: 'Commitment.tla',
    passage: '/\\ lastApplied[i] < commitIndex[i]',
    replacement: '/\\ lastApplied[i] < LastIndex(i)',
    breaks: { property: 'TypeOK', model: 'Monotonicity', depth: 9 },
  },
]

const membership: readonly SpecMutant[] = [
  {
    name: 'ChangesMembershipBeforeCommitInTerm',
    catalogNumber: 33,
    describe:
      'a leader adds or removes a server before it has committed an entry from its own term',
    section: 'D 4.1',
    module: 'Membership.tla',
    passage: `
  /\\ SingleServerChanges =>
       commitIndex[i] > 0 /\\ TermAt(i, commitIndex[i]) = currentTerm[i]`,
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'ChangeAfterOwnCommit', depth: 41 },
  },
  {
    name: 'UnionMajorityIsJointQuorum',
    catalogNumber: 36,
    describe: 'a majority of the union of C-old and C-new counts as a joint quorum',
    section: '6',
    module: 'Configuration.tla',
    passage: `/\\ IsMajority(servers, configuration.voters)
  /\\ IsJoint(configuration) => IsMajority(servers, configuration.newVoters)`,
    replacement: 'IsMajority(servers, Voters(configuration))',
    breaks: { property: 'ElectionSafety', model: 'Figure10', depth: 28 },
  },
  {
    name: 'NoJointConfiguration',
    catalogNumber: 36,
    describe: 'the cluster switches directly from C-old to C-new (Figure 10)',
    section: '6',
    module: 'JointConsensus.tla',
    passage: `[voters    |-> configuration.voters,
                             newVoters |-> newVoters,`,
    replacement: `[voters    |-> newVoters,
                             newVoters |-> {},`,
    breaks: { property: 'ElectionSafety', model: 'Figure10', depth: 28 },
  },
  {
    name: 'TwoMembershipChangesAtOnce',
    catalogNumber: 35,
    describe: 'a leader starts a membership change while another is uncommitted',
    section: 'D 4.1',
    module: 'Membership.tla',
    passage: `/\\ IsSettled(i)
  /\\ SingleServerChanges =>`,
    replacement: '/\\ SingleServerChanges =>',
    breaks: { property: 'ElectionSafety', model: 'OneAfterTheOther', depth: 29 },
  },
  {
    name: 'CampaignsBeforeApplyingConfiguration',
    catalogNumber: 58,
    describe:
      'a server that uses its applied configuration campaigns before applying a committed one',
    section: 'D 4.1',
    module: 'LeaderElection.tla',
    passage: `
  /\\ ConfigurationAppliedLate =>
       LatestConfigurationIndex(i, commitIndex[i]) <= lastApplied[i]`,
    replacement: '',
    breaks: { property: 'ElectionSafety', model: 'AppliedLateFigure10', depth: 44 },
  },
  {
    name: 'ForgetsConfigurationIsCommitted',
    catalogNumber: 58,
    describe: 'on restart, a server forgets that an unapplied configuration is committed',
    section: 'D 4.1',
    module: 'Restart.tla',
    passage: 'THEN UNCHANGED commitVars',
    replacement: `THEN /\\ commitIndex' = [commitIndex EXCEPT ![i] = lastApplied[i]]
          /\\ UNCHANGED <<lastApplied, machine>>`,
    breaks: { property: 'ElectionSafety', model: 'AppliedLateFigure10', depth: 45 },
  },
]

/** Mutants of PreVote, CheckQuorum, and leadership transfer (dissertation §9.6, §6.2, §3.10). */
const extensions: readonly SpecMutant[] = [
  {
    name: 'PreVotesCountAsVotes',
    catalogNumber: 9,
    describe: 'a candidate counts its pre-votes as real votes',
    section: 'D 9.6',
    module: 'LeaderElection.tla',
    passage: 'EXCEPT ![i] = {i}]',
    replacement: 'EXCEPT ![i] = @ \\cup {i}]',
    breaks: { property: 'LeaderCompleteness', model: 'PreVoteSafety', depth: 23 },
  },
  {
    name: 'VoteErasedOnQuorumLoss',
    catalogNumber: 7,
    describe: 'a leader clears votedFor when it steps down within its term',
    section: 'D 6.2',
    module: 'CheckQuorum.tla',
    passage: `/\\ BecomeFollower(i, FALSE)
  /\\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars>>`,
    replacement: `/\\ BecomeFollower(i, FALSE)
  /\\ votedFor' = [votedFor EXCEPT ![i] = Nil]
  /\\ UNCHANGED <<messages, currentTerm, logVars, snapshotVars, commitVars>>`,
    breaks: { property: 'ElectionSafety', model: 'CheckQuorumSafety', depth: 13 },
  },
  {
    name: 'TransferSkipsLogCheck',
    catalogNumber: 4,
    describe: 'servers skip the up-to-date check for the target of a leadership transfer',
    section: 'D 3.10',
    module: 'LeaderElection.tla',
    passage: '/\\ UpToDate(m, i)',
    replacement: '/\\ m.leadershipTransfer \\/ UpToDate(m, i)',
    breaks: { property: 'LeaderCompleteness', model: 'LeadershipTransferSafety', depth: 26 },
  },
]

export const specMutants: readonly SpecMutant[] = [
  ...elections,
  ...replication,
  ...commitment,
  ...membership,
  ...extensions,
  ...membershipSpecMutants,
  ...compactionSpecMutants,
  ...readsSpecMutants,
  ...sessionSpecMutants,
  ...storageSpecMutants,
  ...pipeliningSpecMutants,
  ...livenessSpecMutants,
  ...scriptedSpecMutants,
]
