/**
 * The scenarios in the playground's menu: their titles by topic and by name. Every other scenario
 * and counterexample is still available through its URL.
 */
export const SCENARIO_MENU: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Elections: {
    'LeaderElection/Wins': 'A candidate wins',
    'LeaderElection/NobodyWins': 'A split vote',
    'LeaderElection/VotesForAnUpToDateLog': 'A stale log loses the election',
  },
  'Log replication': {
    'LogReplication/Figure7': 'Repairing follower logs (Figure 7)',
    'Commitment/Figure8d': 'An entry on a majority is lost (Figure 8d)',
    'Commitment/Figure8e': 'An old entry is committed (Figure 8e)',
  },
  'Crashes and partitions': {
    'Restart/LeaderWithUncommittedEntry': 'The leader crashes during a write',
    'Terms/DeposedLeader': 'A partitioned leader is replaced',
    'PreVote/ReturnsWithPreVote': 'A server rejoins with PreVote',
  },
  'Raft in practice': {
    'JointConsensus/Figure11': 'Joint consensus (Figure 11)',
    'Compaction/SentInTwoParts': 'A follower installs a snapshot',
    'ReadIndex/DeposedLeaderReads': 'ReadIndex prevents a stale read',
  },
  Bugs: {
    'break/VotesTwice': 'Voting twice in one term',
    'break/ForgetsVote': 'Forgetting a vote in a crash',
    'break/CommitsEarlierTerm': 'Committing an entry from an old term',
  },
}

/** The address of a healthy cluster that can change its membership and take snapshots. */
export const EXTENDED_CLUSTER = [
  'cluster s1 s2 s3 joining s4 s5 with JointConsensus, Compaction',
  'quietly timeout s1',
  'quietly deliver',
  'quietly client s1 x',
  'quietly deliver',
  'quietly heartbeat s1',
  'quietly deliver',
].join(';')
