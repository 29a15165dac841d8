/**
 * Mutants of the specification. Those with `breaks` show that no property is vacuous: it rests on a
 * conjunct whose removal breaks it, by name. `npm run verify -- oracles` has TLC and the built-in engine find
 * each violation, at the depth that stands here.
 */
import { compactionSpecMutants } from './specCompaction.ts'
import { membershipSpecMutants } from './specMembership.ts'
import { readsSpecMutants } from './specReads.ts'
import { sessionSpecMutants } from './specSessions.ts'
import { storageSpecMutants } from './specStorage.ts'
import type { SpecMutant } from './SpecMutant.ts'

const elections: readonly SpecMutant[] = [
  {
    name: 'VotesTwice',
    describe: 'a server votes for every candidate of a term',
    section: '5.2',
    module: 'LeaderElection.tla',
    passage: '/\\ votedFor[i] \\in {Nil, m.source}',
    replacement: '',
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 11 },
  },
  {
    name: 'CountsStaleVote',
    describe: 'a candidate counts a vote of an earlier term',
    section: '5.2',
    module: 'LeaderElection.tla',
    passage: `/\\ m.term = currentTerm[i]
                /\\ m.voteGranted`,
    replacement: '/\\ m.voteGranted',
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 14 },
  },
  {
    name: 'CountsRefusal',
    describe: 'a candidate counts every response as a vote',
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
    name: 'GrantsInLaterTerm',
    describe: 'a server votes for a candidate of an earlier term',
    section: '5.1',
    module: 'LeaderElection.tla',
    passage: `/\\ m.term = currentTerm[i]
  /\\ UpToDate`,
    replacement: '/\\ UpToDate',
  },
  {
    name: 'KeepsVoteOfEarlierTerm',
    describe: 'a server that takes a later term keeps its vote of the earlier one',
    section: '5.1',
    module: 'Terms.tla',
    passage: "votedFor'    = [votedFor    EXCEPT ![i] = Nil]",
    replacement: "votedFor'    = votedFor",
  },
  {
    name: 'VotesForAnyLog',
    describe: 'a vote is granted without the up-to-date check',
    section: '5.4.1',
    module: 'LeaderElection.tla',
    passage: '/\\ UpToDate(m, i)',
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'StateMachineSafety', depth: 19 },
  },
  {
    name: 'ComparesLengthsOnly',
    describe: 'the longer log is more up to date, whatever its last term',
    section: '5.4.1',
    module: 'LeaderElection.tla',
    passage: `/\\ m.lastLogTerm = LastTerm(i)
     `,
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'LeaderCompleteness', depth: 29 },
  },
  {
    name: 'ForgetsVote',
    describe: 'the vote does not survive a crash',
    section: '5.5',
    module: 'Restart.tla',
    passage: '/\\ UNCHANGED <<messages, currentTerm, votedFor, snapshot>>',
    replacement: `/\\ votedFor' = [votedFor EXCEPT ![i] = Nil]
  /\\ UNCHANGED <<messages, currentTerm, snapshot>>`,
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 13 },
  },
  {
    name: 'ForgetsTerm',
    describe: 'the term does not survive a crash',
    section: '5.5',
    module: 'Restart.tla',
    passage: '/\\ UNCHANGED <<messages, currentTerm, votedFor, snapshot>>',
    replacement: `/\\ currentTerm' = [currentTerm EXCEPT ![i] = 0]
  /\\ UNCHANGED <<messages, votedFor, snapshot>>`,
    breaks: { property: 'ElectionSafety', model: 'ElectionSafety', depth: 14 },
  },
  {
    name: 'ForgetsLog',
    describe: 'the log does not survive a crash',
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
    describe: 'a follower accepts entries behind an entry of any term',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: `
     /\\ TermAt(i, m.prevLogIndex) = m.prevLogTerm`,
    replacement: '',
    breaks: { property: 'LogMatching', model: 'LogMatching', depth: 27 },
  },
  {
    name: 'KeepsConflictingSuffix',
    describe: 'a conflicting entry is overwritten, and what follows it is kept',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'ELSE EntriesUpTo(i, m.prevLogIndex) \\o Uncovered(m, i)',
    replacement: `ELSE EntriesUpTo(i, m.prevLogIndex) \\o Uncovered(m, i) \\o
                           EntriesOf(i, m.prevLogIndex + Len(m.entries) + 1, LastIndex(i))`,
  },
  {
    name: 'CutsWhatMatches',
    describe: 'a request removes what follows its entries, though they match',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'IF HasAll(m, i) THEN log[i]',
    replacement: 'IF FALSE THEN log[i]',
    breaks: { property: 'TypeOK', model: 'Monotonicity', depth: 16 },
  },
  {
    name: 'TruncatesMatchingSuffix',
    describe:
      'a request removes what follows its entries, though they match, unless that is committed',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'IF HasAll(m, i) THEN log[i]',
    replacement: 'IF HasAll(m, i) /\\ m.prevLogIndex + Len(m.entries) < commitIndex[i] THEN log[i]',
    breaks: { property: 'LeaderCompleteness', model: 'OrderedLinks', depth: 21 },
  },
  {
    name: 'ObeysEarlierLeader',
    describe: 'a request of an earlier term is accepted',
    section: '5.1',
    module: 'LogReplication.tla',
    passage: 'success  == current /\\ LogMatches(m, i)',
    replacement: 'success  == LogMatches(m, i)',
    breaks: { property: 'LeaderAppendOnly', model: 'LeaderAppendOnly', depth: 17 },
  },
  {
    name: 'AcknowledgesItsOwnLog',
    describe: 'a follower acknowledges its last index, not that of the request',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Acknowledged(i, lastNew)',
    replacement: "DurableUpTo(i, log'[i])",
    breaks: { property: 'LeaderCompleteness', model: 'LeaderCompleteness', depth: 26 },
  },
  {
    name: 'MatchIndexGoesBack',
    describe: 'a late response lowers matchIndex',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: '![i][j] = Max(@, m.matchIndex)]',
    replacement: '![i][j] = m.matchIndex]',
    breaks: { property: 'MatchIndexMonotonic', model: 'Monotonicity', depth: 14 },
  },
  {
    name: 'NextIndexGoesBack',
    describe: 'a late response lowers nextIndex',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: '![i][j] = Max(@, m.matchIndex + 1)]',
    replacement: '![i][j] = m.matchIndex + 1]',
    breaks: { property: 'NextIndexAboveMatchIndex', model: 'Monotonicity', depth: 14 },
  },
  {
    name: 'BacksOffTooFar',
    describe: 'a late refusal takes nextIndex back to what is known to be replicated',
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
    describe: 'an entry of an earlier term is committed by counting replicas (Figure 8)',
    section: '5.4.2',
    module: 'Commitment.tla',
    passage: `
  /\\ TermAt(i, N) = currentTerm[i]`,
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'LeaderCompleteness', depth: 39 },
  },
  {
    name: 'CommitsAlone',
    describe: 'a leader commits without a quorum',
    section: '5.3',
    module: 'Commitment.tla',
    passage: `
  /\\ IsQuorum({j \\in Server : ReplicatedTo(i, j) >= N}, ConfigurationOf(i))`,
    replacement: '',
    breaks: { property: 'StateMachineSafety', model: 'StateMachineSafety', depth: 18 },
  },
  {
    name: 'CommitsItsOwnLog',
    describe: 'a follower commits up to its own last index, not that of the request',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Min(m.leaderCommit, lastNew)',
    replacement: "Min(m.leaderCommit, LastIncluded(i) + Len(log'[i]))",
    breaks: { property: 'StateMachineSafety', model: 'StateMachineSafety', depth: 23 },
  },
  {
    name: 'CommitIndexGoesBack',
    describe: 'a late request lowers commitIndex',
    section: '5.3',
    module: 'LogReplication.tla',
    passage: 'Max(@, Min(m.leaderCommit, lastNew))',
    replacement: 'Min(m.leaderCommit, lastNew)',
    breaks: { property: 'CommitIndexMonotonic', model: 'Monotonicity', depth: 16 },
  },
  {
    name: 'AppliesUncommitted',
    describe: 'an entry is applied before it is committed',
    section: '5.3',
    module: 'Commitment.tla',
    passage: '/\\ lastApplied[i] < commitIndex[i]',
    replacement: '/\\ lastApplied[i] < LastIndex(i)',
    breaks: { property: 'TypeOK', model: 'Monotonicity', depth: 9 },
  },
]

const membership: readonly SpecMutant[] = [
  {
    name: 'ChangesBeforeOwnTerm',
    describe:
      'a leader adds or removes a server before an entry of its own term is committed (2015)',
    section: 'D 4.1',
    module: 'Membership.tla',
    passage: `
  /\\ SingleServerChanges =>
       commitIndex[i] > 0 /\\ TermAt(i, commitIndex[i]) = currentTerm[i]`,
    replacement: '',
    breaks: { property: 'LeaderCompleteness', model: 'OwnTermFirst', depth: 41 },
  },
  {
    name: 'CountsTheUnion',
    describe: 'a joint configuration decides by a majority of all who vote in it',
    section: '6',
    module: 'Configuration.tla',
    passage: `/\\ IsMajority(servers, configuration.voters)
  /\\ IsJoint(configuration) => IsMajority(servers, configuration.newVoters)`,
    replacement: 'IsMajority(servers, Voters(configuration))',
    breaks: { property: 'ElectionSafety', model: 'Figure10', depth: 28 },
  },
  {
    name: 'NoJointConfiguration',
    describe: 'the cluster goes from C-old to C-new at once (Figure 10)',
    section: '6',
    module: 'JointConsensus.tla',
    passage: `[voters    |-> configuration.voters,
                             newVoters |-> newVoters,`,
    replacement: `[voters    |-> newVoters,
                             newVoters |-> {},`,
    breaks: { property: 'ElectionSafety', model: 'Figure10', depth: 28 },
  },
  {
    name: 'TwoChangesAtOnce',
    describe: 'a change begins while another one is not committed',
    section: 'D 4.1',
    module: 'Membership.tla',
    passage: `/\\ IsSettled(i)
  /\\ SingleServerChanges =>`,
    replacement: '/\\ SingleServerChanges =>',
    breaks: { property: 'ElectionSafety', model: 'OneAfterTheOther', depth: 29 },
  },
  {
    name: 'StandsBeforeApplying',
    describe:
      'a server that goes by what it has applied stands for election with a committed configuration to apply',
    section: 'D 4.1',
    module: 'LeaderElection.tla',
    passage: `
  /\\ ConfigurationAppliedLate =>
       LatestConfigurationIndex(i, commitIndex[i]) <= lastApplied[i]`,
    replacement: '',
    breaks: { property: 'ElectionSafety', model: 'AppliedLateFigure10', depth: 44 },
  },
  {
    name: 'ForgetsWhatIsCommitted',
    describe: 'a server that goes by what it has applied forgets in a crash that more is committed',
    section: 'D 4.1',
    module: 'Restart.tla',
    passage: 'THEN UNCHANGED commitVars',
    replacement: `THEN /\\ commitIndex' = [commitIndex EXCEPT ![i] = lastApplied[i]]
          /\\ UNCHANGED <<lastApplied, machine>>`,
    breaks: { property: 'ElectionSafety', model: 'AppliedLateFigure10', depth: 45 },
  },
]

/** The dissertation: 9.6, 6.2 and 3.10. */
const elaborations: readonly SpecMutant[] = [
  {
    name: 'PreVotesPassForVotes',
    describe: 'a candidate begins with the pre-votes that it was granted, which bind nobody',
    section: 'D 9.6',
    module: 'LeaderElection.tla',
    passage: 'EXCEPT ![i] = {i}]',
    replacement: 'EXCEPT ![i] = @ \\cup {i}]',
    breaks: { property: 'LeaderCompleteness', model: 'PreVoteSafety', depth: 23 },
  },
  {
    name: 'VoteErasedWithoutQuorum',
    describe: 'a leader that steps down inside its term forgets its vote, and may give another',
    section: 'D 6.2',
    module: 'CheckQuorum.tla',
    passage: `/\\ ForgetRole(i, FALSE)
  /\\ UNCHANGED <<messages, persistentVars, snapshotVars, commitVars>>`,
    replacement: `/\\ ForgetRole(i, FALSE)
  /\\ votedFor' = [votedFor EXCEPT ![i] = Nil]
  /\\ UNCHANGED <<messages, currentTerm, logVars, snapshotVars, commitVars>>`,
    breaks: { property: 'ElectionSafety', model: 'CheckQuorumSafety', depth: 13 },
  },
  {
    name: 'SuccessorTakenOnTrust',
    describe: 'who stands because the leader told it to is voted for without the up-to-date check',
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
  ...elaborations,
  ...membershipSpecMutants,
  ...compactionSpecMutants,
  ...readsSpecMutants,
  ...sessionSpecMutants,
  ...storageSpecMutants,
]
