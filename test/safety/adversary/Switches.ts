/** The features, harmless habits and bugs that the adversary can switch on. */
import { createDice } from './Dice.ts'

/** Each feature has the name of its header option. */
export const FEATURES = [
  'LeaderNoOp',
  'PreVote',
  'Compaction',
  'SingleServerChanges',
  'JointConsensus',
  'ReadIndex',
  'LeaseRead',
  'AsynchronousStorage',
] as const
type AdversaryFeature = (typeof FEATURES)[number]

/** Deviations from the paper that are safe. */
const HABITS = [
  'pipeline',
  'understateLeaderCommit',
  'denyFreeVote',
  'snapshotLate',
  'applyLate',
  'persistCommitIndex',
  'ignoreStaleRequests',
  'sendEagerly',
  'backtrackTooFar',
  'recordLeaderAsVote',
  'misstatePrevLogTerm',
  'readOnFollowers',
  'respondOnCommit',
  'respondOnFollowers',
  'abandonClients',
  'repeatCommands',
] as const

type SafeSwitch = AdversaryFeature | (typeof HABITS)[number]

/** The features and habits that each bug needs. */
export const BUGS = {
  // Terms and elections
  forgetTerm: [],
  followStaleLeader: [],
  revertTermWhenDenied: [],
  voteTwice: [],
  forgetVote: [],
  clearVoteOnHeartbeat: [],
  clearVoteOnDenial: [],
  voteForAnyLog: [],
  compareLogsByLength: [],
  ignoreRecoveredLog: [],
  claimNextIndex: [],
  claimCurrentTerm: [],
  claimLostEntries: ['AsynchronousStorage'],
  countStaleVotes: [],
  countPreVotesAsVotes: ['PreVote'],
  leadAfterSelfVote: [],
  stayLeader: ['AsynchronousStorage'],
  // Logs and acknowledgments
  ignorePrevLogTerm: [],
  acceptAnyHeartbeat: [],
  keepConflictingEntries: [],
  corruptLastEntry: [],
  alwaysTruncate: [],
  loseLastEntry: [],
  truncateInNewTerm: [],
  truncateWhenRejected: [],
  withdrawSlowEntry: [],
  acknowledgeWholeLog: [],
  acknowledgeLostEntries: ['AsynchronousStorage'],
  acknowledgeBeforeWrite: ['AsynchronousStorage'],
  keepSyncedAfterTruncation: ['AsynchronousStorage'],
  keepSyncedAfterRestart: ['AsynchronousStorage'],
  countRejections: [],
  keepMatchIndex: [],
  // Commitment
  commitWithoutQuorum: [],
  countOwnPendingWrites: ['AsynchronousStorage'],
  commitEarlierTerm: [],
  checkTermOfLastEntry: ['LeaderNoOp'],
  adoptRecoveredEntries: [],
  commitOnElection: [],
  commitOnRestart: [],
  commitBeyondRequest: [],
  // State machines and snapshots
  skipBatchedEntries: [],
  applyWithCurrentTerm: [],
  replayOntoOldState: [],
  replayOnElection: [],
  rewindToLeaderCommit: [],
  reloadSnapshotLate: [],
  snapshotUncommitted: ['Compaction'],
  compactWholeLog: ['Compaction'],
  clearStateOnChunk: ['Compaction'],
  acknowledgeFirstChunk: ['Compaction'],
  ignoreMissingChunk: ['Compaction'],
  // Reads
  readWithoutQuorum: ['ReadIndex'],
  readBeforeOwnCommit: ['ReadIndex'],
  readBeforeApply: ['ReadIndex', 'applyLate'],
  readLocally: ['readOnFollowers'],
  readDuringReplay: ['readOnFollowers'],
  keepLease: ['LeaseRead'],
  leaseFromElection: ['LeaseRead'],
  // Results of commands
  succeedOnAppend: [],
  succeedByIndex: [],
  succeedOnMajority: [],
  succeedOnRestart: [],
  failOnStepDown: [],
  failWhenReplaced: [],
  failInSnapshot: ['Compaction'],
  failOnRestart: [],
  // Membership changes
  overlapChanges: ['SingleServerChanges'],
  changeBeforeOwnCommit: ['SingleServerChanges'],
  skipJointConfiguration: ['JointConsensus'],
  leaveJointEarly: ['JointConsensus'],
  ignoreOldVoters: ['JointConsensus'],
  ignoreInheritedChanges: [],
  ignoreRecoveredChanges: [],
  snapshotLatestVoters: ['Compaction', 'SingleServerChanges'],
  installWithoutVoters: ['Compaction', 'SingleServerChanges'],
} as const satisfies Record<string, readonly SafeSwitch[]>
export type AdversaryBug = keyof typeof BUGS

export type AdversarySwitch = SafeSwitch | AdversaryBug

/** Returns `needed` and random features and habits, with at most one kind of membership change. */
export const correctSwitches = (
  seed: number,
  needed: readonly SafeSwitch[] = [],
): readonly AdversarySwitch[] => {
  const dice = createDice(~seed)
  const kinds = ['SingleServerChanges', 'JointConsensus'] as const
  const kind = kinds.find((each) => needed.includes(each)) ?? dice.pick(kinds)
  const excluded = kinds.find((each) => each !== kind)
  return [
    ...needed,
    ...FEATURES.filter((feature) => feature !== excluded && dice.chance(0.5)),
    ...HABITS.filter(() => dice.chance(0.3)),
  ]
}

/** Returns a bug and the switches that it needs. An odd seed adds random features and habits. */
export const faultySwitches = (bug: AdversaryBug, seed: number): readonly AdversarySwitch[] => [
  bug,
  ...(seed % 2 === 0 ? BUGS[bug] : correctSwitches(seed, BUGS[bug])),
]
