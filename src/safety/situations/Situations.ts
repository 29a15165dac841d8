/**
 * The situations in which common bugs show (docs/reference/situations.md). A server with one of these
 * bugs writes the same trace as a correct server until a test puts it in the bug's situation.
 */
import type { SafetyRule } from '../Rules.ts'

/** For each situation, the fault that a test can inject to produce it. */
export const SITUATION_FAULTS = {
  'shorter-log': 'isolate a follower, commit, and reconnect it as it campaigns',
  'longer-older-log':
    'give an isolated leader commands, commit fewer elsewhere, and let it campaign',
  'second-candidate': 'time out two servers at once',
  'candidate-loses': 'time out two servers at once, and let one win',
  'duplicate-vote': 'duplicate vote responses, with four or more servers',
  'stale-vote': 'delay a vote until its candidate has timed out again',
  'restart-after-vote':
    'crash a voter just after it denies one candidate and grants another in that term',
  'restart-after-campaign': 'crash a candidate',
  'restart-after-new-term': 'crash a server just after it adopts a term without voting',
  'restart-after-append': 'crash a follower after it stores entries',
  'restart-after-command': 'crash a leader after it appends a command',
  'crash-during-step': 'crash a server between its writes and sends (an "interrupted" line)',
  'stale-leader': 'isolate a leader, elect another, and reconnect the first before any command',
  'mismatched-append': 'give commands to an isolated leader and its successor, and elect a third',
  'mismatched-heartbeat':
    'give commands to an isolated leader and its successor, and let a third idle',
  'conflicting-suffix':
    'give an isolated leader more commands than its successor, and reconnect it',
  'delayed-append': 'reorder AppendEntries requests during a burst of commands',
  'commit-beyond-request': 'limit the entries per request while a deposed leader catches up',
  'partial-acknowledgment': 'submit a command while a response is in flight',
  'stale-acknowledgment': 'delay a response until its leader is elected again',
  'higher-term-response': 'reconnect a deposed leader to a follower only',
  'old-term-on-majority': 'depose a leader between replication and commit (Figure 8)',
  'reelected-leader': 'depose a leader that has committed, and elect it again without a restart',
  'stale-snapshot': 'delay or duplicate a snapshot until its follower has committed more',
  'matching-snapshot': 'delay a snapshot until its follower has stored later entries',
  'conflicting-snapshot': "give an isolated leader many commands, and compact its successor's log",
  'read-on-new-leader': 'read from a new leader while it can exchange heartbeats but cannot commit',
  'stale-confirmation':
    "delay a leader's responses until its successor commits and it begins a read",
  'change-during-change':
    'request a removal during an uncommitted change, and log the rejected action',
  'change-on-new-leader':
    'ask a new leader of four voters to remove one, and log the rejected action',
  'change-truncated': 'give an isolated leader a change, commit elsewhere, and reconnect it',
  'outdated-pre-vote':
    'time out two followers at once, and deliver the less up-to-date request first',
} as const

export type Situation = keyof typeof SITUATION_FAULTS

export const SITUATIONS = Object.keys(SITUATION_FAULTS) as readonly Situation[]

export type SituationFeature =
  'reads' | 'membership' | 'changesOnAppend' | 'singleChangesOnAppend' | 'preVote'

/** The situations that reports show only if some run uses their feature. */
export const SITUATION_FEATURES: Readonly<Partial<Record<Situation, SituationFeature>>> = {
  'read-on-new-leader': 'reads',
  'stale-confirmation': 'reads',
  'change-during-change': 'membership',
  'change-on-new-leader': 'singleChangesOnAppend',
  'change-truncated': 'changesOnAppend',
  'outdated-pre-vote': 'preVote',
}

/**
 * The situations that test each rule. Until they occur, even a server that ignores the rule passes.
 * A rule has none if a server can violate it without any fault, in the steps that exercise it.
 */
export const SITUATIONS_BY_RULE: Readonly<Record<SafetyRule, readonly Situation[]>> = {
  StateMachineSafety: ['conflicting-suffix'],
  LeaderCompleteness: ['shorter-log'],
  ElectionSafety: ['second-candidate'],
  LogMatching: [],
  LeaderAppendOnly: [],
  StateMachineDigest: [],
  ReadFreshness: ['stale-confirmation'],
  SucceededCommandCommitted: ['conflicting-suffix'],
  FailedCommandNotCommitted: [],
  ExecutedAtMostOnce: [],
  ResponseMatchesEntry: [],
  ReadMatchesState: [],
  AnsweredAtMostOnce: [],
  TermMonotonicity: ['restart-after-new-term'],
  SingleVote: ['second-candidate'],
  VoteRetention: ['restart-after-vote'],
  ElectionRestriction: ['shorter-log', 'longer-older-log'],
  CandidateLogClaim: [],
  ElectionQuorum: [],
  AcknowledgedEntriesHeld: ['mismatched-append'],
  AcknowledgedEntriesDurable: [],
  AcknowledgedEntriesKept: ['restart-after-append'],
  CommitQuorum: [],
  CommitOwnTerm: ['old-term-on-majority'],
  ApplyOrder: [],
  ReadAfterOwnCommit: ['read-on-new-leader'],
  QuorumOverlap: [],
  OneChangeAtATime: ['change-during-change'],
  ChangeAfterOwnCommit: ['change-on-new-leader'],
  SnapshotConfiguration: [],
}

export interface SituationCount {
  /** The number of steps that are proved to be in the situation. */
  readonly steps: number
  /**
   * A field without which some step could not be counted, or `lines` if the trace may lose lines.
   * Present only if `steps` is 0.
   */
  readonly missing?: string
  /** Present if no run uses the feature that the situation needs. */
  readonly unused?: true
}

export type SituationCounts = Readonly<Record<Situation, SituationCount>>

/**
 * Returns the omission that hides a situation in several runs. A run without messages, or with lost
 * lines, gives no sign of the situation, so its omission counts only if every run has an omission.
 */
const missingInAll = (counts: readonly SituationCount[]): string | undefined => {
  const omissions = counts.flatMap(({ missing }) => missing ?? [])
  const inStep = omissions.find((missing) => missing !== 'message' && missing !== 'lines')
  return inStep ?? (omissions.length === counts.length ? omissions[0] : undefined)
}

/** Adds up the counts of several runs. */
export const sumSituations = (runs: readonly Partial<SituationCounts>[]): SituationCounts => {
  const sumOf = (name: Situation): SituationCount => {
    const counts = runs.flatMap((run) => run[name] ?? []).filter(({ unused }) => !unused)
    if (counts.length === 0 && name in SITUATION_FEATURES) return { steps: 0, unused: true }
    const steps = counts.reduce((sum, count) => sum + count.steps, 0)
    const missing = missingInAll(counts)
    return steps > 0 || missing === undefined ? { steps } : { steps, missing }
  }
  return Object.fromEntries(SITUATIONS.map((name) => [name, sumOf(name)])) as SituationCounts
}
