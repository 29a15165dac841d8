/** The result of monitoring one run. */
import type { Completeness } from '../trace/RaftTrace.ts'
import type { Evidence, RuleCounts, TraceLocation } from './Findings.ts'
import type { MonitorState } from './MonitorState.ts'
import { SAFETY_RULE_NAMES, SAFETY_RULES, type SafetyRule, type SafetyRuleInfo } from './Rules.ts'

/** A header declaration, or the default for an absent one, that a violation may depend on. */
export type TraceAssumption =
  Completeness | 'no-lost-lines' | 'causal' | 'real-time' | 'fixed' | 'on-append'

export interface SafetyViolation {
  readonly rule: SafetyRule
  readonly kind: SafetyRuleInfo['kind']
  readonly message: string
  /** The lines that prove the violation. The last one is the line that completes the proof. */
  readonly witness: readonly TraceLocation[]
  readonly assumptions: readonly TraceAssumption[]
}

export interface RuleOutcome extends Readonly<RuleCounts> {
  /** `partly checked` means that the logged facts left most evaluations unsettled. */
  readonly status: 'violated' | 'checked' | 'partly checked' | 'not checked'
}

export interface SafetyResult {
  /** `inconclusive` means that the trace shows no leader, or omits most terms or commits. */
  readonly safety: 'violates' | 'no violation found' | 'inconclusive'
  readonly events: number
  readonly missing?: string
  /** The first violation of each rule, most serious first. */
  readonly violations: readonly SafetyViolation[]
  readonly rules: Readonly<Record<SafetyRule, RuleOutcome>>
  /** The line that disproved the assumed order of lines, if any. */
  readonly outOfOrderAt?: TraceLocation
}

/** The rules that conclude from the absence of a step. */
const QUORUM_RULES: readonly SafetyRule[] = ['ElectionQuorum', 'CommitQuorum', 'CommitOwnTerm']

const ORDER_RULES: readonly SafetyRule[] = [
  ...QUORUM_RULES,
  'AcknowledgedEntriesHeld',
  'AcknowledgedEntriesKept',
  'ElectionRestriction',
  'ReadFreshness',
]

/** Returns the assumptions in effect that `rule` can use. Not every violation uses all of them. */
const assumptionsOf = (monitor: MonitorState, rule: SafetyRule): readonly TraceAssumption[] => {
  const { header, complete, order, outOfOrderAt } = monitor
  const [usesOrder, usesQuorums] = [ORDER_RULES.includes(rule), QUORUM_RULES.includes(rule)]
  const wasOrdered = order !== 'per-server' || outOfOrderAt !== undefined
  const candidates: readonly (readonly [TraceAssumption, boolean])[] = [
    ['no-lost-lines', header.mayLoseLines !== true],
    ['changes', complete.has('changes')],
    ['steps', usesOrder && complete.has('steps')],
    ['received', usesQuorums && complete.has('received')],
    [rule === 'ReadFreshness' ? 'real-time' : 'causal', usesOrder && wasOrdered],
    ['fixed', usesQuorums && monitor.fixedByDefault],
    ['on-append', usesQuorums && header.membership === 'on-append'],
  ]
  return candidates.flatMap(([assumption, applies]) => (applies ? [assumption] : []))
}

const violationOf = (
  monitor: MonitorState,
  rule: SafetyRule,
  [message, ...lines]: Evidence,
): SafetyViolation => {
  const known = lines.filter((at) => at !== undefined)
  return {
    rule,
    kind: SAFETY_RULES[rule].kind,
    message,
    witness: known.filter((at, k) => known.lastIndexOf(at) === k),
    assumptions: assumptionsOf(monitor, rule),
  }
}

const statusOf = ({ held, unknown, violated }: RuleCounts): RuleOutcome['status'] => {
  if (violated > 0) return 'violated'
  if (held === 0) return 'not checked'
  return unknown > held ? 'partly checked' : 'checked'
}

/** Returns the result for the findings so far. */
export const resultOf = (monitor: MonitorState, events: number): SafetyResult => {
  const { findings, commits, outOfOrderAt } = monitor
  const { counts } = findings
  const violations = SAFETY_RULE_NAMES.flatMap((rule) => {
    const evidence = findings.violations.get(rule)
    return evidence === undefined ? [] : [violationOf(monitor, rule, evidence)]
  })
  const showsEnough =
    statusOf(counts.TermMonotonicity) === 'checked' &&
    counts.ElectionSafety.held > 0 &&
    commits.unidentified <= commits.identified &&
    counts.StateMachineSafety.unknown <= counts.StateMachineSafety.held
  const withoutViolation = showsEnough ? 'no violation found' : 'inconclusive'
  return {
    safety: violations.length > 0 ? 'violates' : withoutViolation,
    events,
    violations,
    rules: Object.fromEntries(
      SAFETY_RULE_NAMES.map((rule) => [rule, { status: statusOf(counts[rule]), ...counts[rule] }]),
    ) as SafetyResult['rules'],
    ...(outOfOrderAt && { outOfOrderAt }),
  }
}
