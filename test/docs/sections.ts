/** The names of Raft's components. Each has a module in `spec` and a page in `docs`. */
export const SECTIONS: readonly string[] = [
  'Terms',
  'LeaderElection',
  'LogReplication',
  'Commitment',
  'Restart',
  'Network',
  'PreVote',
  'CheckQuorum',
  'LeadershipTransfer',
  'Configuration',
  'Membership',
  'JointConsensus',
  'SingleServerChanges',
  'Compaction',
  'StateMachine',
  'ClientSessions',
  'ReadIndex',
  'LeaseRead',
  'AsynchronousStorage',
]

/** The pages that cover §5 of the paper, and therefore show Raft without options. */
export const SECTION_5: readonly string[] = [
  'Terms',
  'LeaderElection',
  'LogReplication',
  'Commitment',
  'Restart',
  'Network',
  'Safety',
]
