/**
 * Determines how thoroughly each rule was checked. A rule is `checked` only if no step could have
 * violated it, or a rule that it relies on, without the trace showing that.
 */
import { isEtcdLog } from '../trace/etcd/Header.ts'
import { locationOf, relyOn, type RuleCounts, type TraceLocation, recordGap } from './Findings.ts'
import {
  causeOf,
  COVERAGE_GAPS,
  type CoverageGap,
  describeGap,
  isField,
  isSecondary,
} from './Gaps.ts'
import { endsInCrash, type MonitoredStep } from './MonitoredStep.ts'
import { type MonitorState, usesAsynchronousStorage } from './MonitorState.ts'
import {
  MEMBERSHIP_RULES,
  type RaftFeature,
  READ_RULES,
  SAFETY_RULE_NAMES,
  SAFETY_RULES,
  type SafetyRule,
} from './Rules.ts'
import { isSilent, showsSilentServer } from './Quorums.ts'
import type { TrackedVariable, Omission } from './Omissions.ts'

/** The rules that are evaluated on the lines of a leader. */
const LEADER_RULES: readonly SafetyRule[] = [
  'ElectionSafety',
  'ElectionQuorum',
  'CandidateLogClaim',
  'LeaderCompleteness',
  'LeaderAppendOnly',
  'AcknowledgedEntriesHeld',
  'CommitQuorum',
  'CommitOwnTerm',
  ...READ_RULES,
  ...MEMBERSHIP_RULES,
]

const VALUE_RULES: readonly SafetyRule[] = ['ResponseMatchesEntry', 'ReadMatchesState']

/** For each variable, the rules that cannot be evaluated on a line that omits it. */
const RULES_BY_VARIABLE = {
  currentTerm: ['TermMonotonicity', 'SingleVote', 'VoteRetention', ...LEADER_RULES],
  votedFor: ['SingleVote', 'VoteRetention'],
  role: LEADER_RULES,
  commitIndex: [
    'StateMachineSafety',
    'LeaderCompleteness',
    'CommitQuorum',
    'CommitOwnTerm',
    'ReadFreshness',
  ],
  lastApplied: ['ApplyOrder', 'StateMachineDigest', 'ReadFreshness'],
} as const satisfies Record<TrackedVariable, readonly SafetyRule[]>

const omit = (omission: Omission, at: TraceLocation): void => {
  omission.steps++
  omission.at ??= at
}

/** Counts the variables that are unknown after a step. A step that ends in a crash has no state. */
export const noteOmissions = ({ omissions }: MonitorState, step: MonitoredStep): void => {
  const { state, before, line, restarts, at } = step
  if (endsInCrash(line)) return
  if (state.currentTerm === undefined) omit(omissions.currentTerm, at)
  if (state.votedFor === undefined) omit(omissions.votedFor, at)
  // A Restart without a role is read as a follower's. But a leader that wrongly stays in office would
  // omit the role too, as unchanged, and the entries that it lost in the crash would go unnoticed.
  const mayStillLead = restarts && before.role === 'Leader' && line.state?.role === undefined
  if (state.role === undefined || mayStillLead) omit(omissions.role, at)
  if (state.commitIndex === undefined) omit(omissions.commitIndex, at)
  if (state.lastApplied === undefined) omit(omissions.lastApplied, at)
}

/** Records the logging omissions that affect the whole run. Call it once, after the last line. */
export const noteGapsOfRun = (monitor: MonitorState, headerAt: TraceLocation): void => {
  const { findings, omissions, servers, header, logs } = monitor
  for (const [name, { steps, at }] of Object.entries(omissions)) {
    const variable = name as TrackedVariable
    if (steps > 0) recordGap(findings, RULES_BY_VARIABLE[variable], variable, at, steps)
  }
  // A rule about values concerns only a run that logs one.
  const rules = SAFETY_RULE_NAMES.filter(
    (rule) => !VALUE_RULES.includes(rule) || isExercised(monitor, rule),
  )
  if (header.mayLoseLines === true) recordGap(findings, rules, 'lostLines', headerAt)
  const silent = [...servers.values()].find(isSilent)
  if (silent ?? (monitor.latestLeaderTerm > 0 && showsSilentServer(monitor)))
    recordGap(findings, rules, 'silentServer', silent?.heardAt ?? headerAt)
  if (!monitor.logged.reads) recordGap(findings, READ_RULES, 'reads', headerAt)
  // The voters of an election come from the winner's log.
  if (logs.votersMayChange) relyOn(findings, 'ElectionQuorum', ['LogMatching'])
}

export interface RuleOutcome extends Readonly<Pick<RuleCounts, 'held' | 'unknown' | 'violated'>> {
  /** docs/reference/verdicts.md defines each status. */
  readonly status: 'violated' | 'checked' | 'partly checked' | 'not checked' | 'not exercised'
  /**
   * Explains the status `partly checked` or `not checked`. The location is the first line on which
   * the rule could not be evaluated, and is absent if the reason is another rule.
   */
  readonly unsettled?: { readonly reason: string; readonly at?: TraceLocation }
}

const usesFeature = (monitor: MonitorState, feature: RaftFeature): boolean => {
  const { logs } = monitor
  const uses: Record<RaftFeature, boolean> = {
    reads: monitor.servesReads,
    results: monitor.logged.results,
    executions: monitor.logged.applied || monitor.complete.has('arrivals'),
    arrivals: monitor.complete.has('arrivals'),
    asynchronousStorage: usesAsynchronousStorage(monitor),
    membership: logs.votersMayChange,
    snapshotsOfMembership: logs.votersMayChange && monitor.mayCompact,
  }
  return uses[feature]
}

/** Returns false if no step can have violated the rule, because none concerns it. */
const isExercised = (monitor: MonitorState, rule: SafetyRule): boolean => {
  const { held, unknown, violated } = monitor.findings.counts[rule]
  const { feature } = SAFETY_RULES[rule]
  return held + violated > 0 || (unknown > 0 && (!feature || usesFeature(monitor, feature)))
}

/** Returns the reasons that a rule, or any rule that it relies on, was not fully checked. */
const allGapsOf = (monitor: MonitorState, rule: SafetyRule): readonly CoverageGap[] => {
  const { gaps, premises } = monitor.findings.counts[rule]
  return isExercised(monitor, rule)
    ? [...gaps.keys(), ...[...premises].flatMap((premise) => allGapsOf(monitor, premise))]
    : []
}

/** Returns the reasons to report for a rule. A missing field hides its likely consequences. */
const reportedGapsOf = (monitor: MonitorState, rule: SafetyRule) => {
  const hasPrimary = !allGapsOf(monitor, rule).every(isSecondary)
  return [...monitor.findings.counts[rule].gaps].filter(([gap]) => !hasPrimary || !isSecondary(gap))
}

const whyUnsettled = (monitor: MonitorState, rule: SafetyRule): RuleOutcome['unsettled'] => {
  const [first] = reportedGapsOf(monitor, rule).sort(([, a], [, b]) => a.line - b.line)
  if (first !== undefined)
    return { reason: causeOf(first[0], monitor.logged), at: locationOf(first[1]) }
  for (const premise of monitor.findings.counts[rule].premises) {
    const { status } = outcomeOf(monitor, premise)
    if (status !== 'checked' && status !== 'not exercised')
      return { reason: `It relies on ${premise}, which is ${status}` }
  }
  return undefined
}

/** Returns the status and the counts of a rule. */
export const outcomeOf = (monitor: MonitorState, rule: SafetyRule): RuleOutcome => {
  const { held, unknown, violated } = monitor.findings.counts[rule]
  if (!isExercised(monitor, rule)) return { status: 'not exercised', held, unknown: 0, violated }
  const counts = { held, unknown, violated }
  if (violated > 0) return { status: 'violated', ...counts }
  const unsettled = whyUnsettled(monitor, rule)
  if (unsettled === undefined) return { status: 'checked', ...counts }
  return { status: held > 0 ? 'partly checked' : 'not checked', ...counts, unsettled }
}

/** Returns one sentence for each reason that some rule was not fully checked. */
export const describeGaps = (monitor: MonitorState): readonly string[] => {
  const gaps = new Set(
    SAFETY_RULE_NAMES.filter((rule) => outcomeOf(monitor, rule).unsettled).flatMap((rule) =>
      reportedGapsOf(monitor, rule).map(([gap]) => gap),
    ),
  )
  const { logged, header } = monitor
  const mayLogChanges =
    !header.complete?.includes('changes') &&
    !isEtcdLog(header) &&
    [...gaps].some((gap) => isField(gap) && gap in RULES_BY_VARIABLE && logged[gap])
  return [
    ...COVERAGE_GAPS.filter((gap) => gaps.has(gap)).map((gap) => describeGap(gap, logged)),
    ...(mayLogChanges
      ? ['If lines omit only unchanged variables, declare "complete":["changes"].']
      : []),
  ]
}

/** A field that only some implementations have, and that the trace may therefore lack for good reason. */
export type OptionalEvidence = 'digest' | 'durableIndex' | 'reads' | 'results'

/**
 * Returns the unlogged fields whose rules may concern the run, although nothing else shows that they do. A
 * server that acknowledges entries before its fsync looks just like one that writes synchronously.
 */
export const unloggedEvidence = (monitor: MonitorState): readonly OptionalEvidence[] => {
  const { logged, findings, commits } = monitor
  const mayWriteLate =
    usesAsynchronousStorage(monitor) ||
    findings.counts.AcknowledgedEntriesDurable.gaps.has('durableIndex')
  const isUnreported = !isExercised(monitor, 'AcknowledgedEntriesDurable')
  const commitsEntries = commits.identified + commits.unidentified > 0
  return [
    // Once lastApplied is logged, missing digests are an ordinary gap.
    ...(commitsEntries && !logged.lastApplied ? (['digest'] as const) : []),
    ...(mayWriteLate && !logged.durableIndex && isUnreported ? (['durableIndex'] as const) : []),
    ...(commitsEntries && !logged.reads && !monitor.servesReads ? (['reads'] as const) : []),
    ...(commitsEntries && !logged.results ? (['results'] as const) : []),
  ]
}
