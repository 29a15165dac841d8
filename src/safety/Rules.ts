/**
 * The rules that the safety monitor checks (docs/reference/safety-rules.md).
 *
 * Violating a `property` means that damage has been done. Violating a `precaution` means that a
 * server has ignored a rule that prevents damage, whether or not any followed in this run.
 */

/** A part of Raft that a run may not use at all. */
export type RaftFeature =
  | 'reads'
  | 'results'
  | 'executions'
  | 'arrivals'
  | 'asynchronousStorage'
  | 'membership'
  | 'snapshotsOfMembership'

export interface SafetyRuleInfo {
  readonly kind: 'property' | 'precaution'
  /** The rule applies only to runs that use this feature. */
  readonly feature?: RaftFeature | undefined
}

const property = (feature?: RaftFeature): SafetyRuleInfo => ({ kind: 'property', feature })
const precaution = (feature?: RaftFeature): SafetyRuleInfo => ({ kind: 'precaution', feature })

/** The rules, most serious first. */
export const SAFETY_RULES = {
  StateMachineSafety: property(),
  LeaderCompleteness: property(),
  ElectionSafety: property(),
  LogMatching: property(),
  LeaderAppendOnly: property(),
  StateMachineDigest: property(),
  ReadFreshness: property('reads'),
  SucceededCommandCommitted: property('results'),
  FailedCommandNotCommitted: property('results'),
  ExecutedAtMostOnce: property('executions'),
  ResponseMatchesEntry: property('results'),
  ReadMatchesState: property('reads'),
  AnsweredAtMostOnce: property('arrivals'),
  TermMonotonicity: precaution(),
  SingleVote: precaution(),
  VoteRetention: precaution(),
  ElectionRestriction: precaution(),
  CandidateLogClaim: precaution(),
  ElectionQuorum: precaution(),
  AcknowledgedEntriesHeld: precaution(),
  AcknowledgedEntriesDurable: precaution('asynchronousStorage'),
  AcknowledgedEntriesKept: precaution(),
  CommitQuorum: precaution(),
  CommitOwnTerm: precaution(),
  ApplyOrder: precaution(),
  ReadAfterOwnCommit: precaution('reads'),
  QuorumOverlap: precaution('membership'),
  OneChangeAtATime: precaution('membership'),
  ChangeAfterOwnCommit: precaution('membership'),
  SnapshotConfiguration: precaution('snapshotsOfMembership'),
} as const

export type SafetyRule = keyof typeof SAFETY_RULES

/** The rules that are evaluated when a leader appends a configuration entry. */
export const MEMBERSHIP_RULES: readonly SafetyRule[] = [
  'QuorumOverlap',
  'OneChangeAtATime',
  'ChangeAfterOwnCommit',
]

export const READ_RULES: readonly SafetyRule[] = ['ReadFreshness', 'ReadAfterOwnCommit']

export const SAFETY_RULE_NAMES = Object.keys(SAFETY_RULES) as readonly SafetyRule[]

/**
 * For each rule, the other rules that the monitor assumes when it checks that rule. Most checks
 * compare logs by their last index and term, which identify a log only if Log Matching holds.
 */
export const PREMISES: Readonly<Partial<Record<SafetyRule, readonly SafetyRule[]>>> = {
  StateMachineSafety: ['LogMatching'],
  LeaderCompleteness: ['LogMatching'],
  LeaderAppendOnly: ['LogMatching'],
  ReadFreshness: ['StateMachineSafety'],
  SucceededCommandCommitted: ['StateMachineSafety'],
  FailedCommandNotCommitted: ['StateMachineSafety'],
  ExecutedAtMostOnce: ['StateMachineSafety'],
  ResponseMatchesEntry: ['StateMachineSafety'],
  ReadMatchesState: ['ReadFreshness'],
  VoteRetention: ['SingleVote'],
  AcknowledgedEntriesHeld: ['LogMatching'],
  AcknowledgedEntriesKept: ['LogMatching'],
  CommitQuorum: ['AcknowledgedEntriesHeld', 'AcknowledgedEntriesDurable', 'CommitOwnTerm'],
  CommitOwnTerm: ['LogMatching'],
  QuorumOverlap: ['LogMatching'],
  OneChangeAtATime: ['LogMatching'],
  ChangeAfterOwnCommit: ['LogMatching'],
  SnapshotConfiguration: ['LogMatching'],
}
