/** The result of monitoring one run. */
import {
  describeGaps,
  type OptionalEvidence,
  outcomeOf,
  type RuleOutcome,
  unloggedEvidence,
} from './Coverage.ts'
import {
  type Evidence,
  type FactAssumption,
  locationOf,
  type TraceLocation,
  type Witness,
} from './Findings.ts'
import { causeOf, EXCUSES } from './Gaps.ts'
import type { MonitorState } from './MonitorState.ts'
import { SAFETY_RULE_NAMES, SAFETY_RULES, type SafetyRule, type SafetyRuleInfo } from './Rules.ts'
import type { SituationCounts } from './situations/Situations.ts'

/** A header setting, explicit or by default, that the proof of a violation may rely on. */
export type TraceAssumption = 'no-lost-lines' | 'changes' | FactAssumption

export interface SafetyViolation {
  readonly rule: SafetyRule
  readonly kind: SafetyRuleInfo['kind']
  readonly message: string
  /** The lines that prove the violation. The last one is the line that completes the proof. */
  readonly witness: readonly TraceLocation[]
  /** The header settings that the proof relies on. The others may be wrong without affecting it. */
  readonly assumptions: readonly TraceAssumption[]
  /** Why the violation is only suspected, as a sentence without its period. Absent if another order avoids it. */
  readonly doubt?: string
}

export interface SafetyResult {
  /** `inconclusive` if no line has currentTerm, or the entry at most commit indexes is unknown. */
  readonly safety: 'violates' | 'no violation found' | 'inconclusive'
  /** The fields to log, as the object of "Log ...". Present if the trace shows too little, even with a violation. */
  readonly missing?: string
  /** A violation that another order of lines, or something unlogged, could explain. `missing` says how to settle it. */
  readonly suspectedViolation?: SafetyViolation
  readonly events: number
  /** The first violation of each rule, most serious first. */
  readonly violations: readonly SafetyViolation[]
  readonly rules: Readonly<Record<SafetyRule, RuleOutcome>>
  /** One sentence for each reason that a rule was not fully checked, with its consequence. */
  readonly gaps: readonly string[]
  /** The fields that would let further rules be checked, if the implementation has them. */
  readonly unlogged: readonly OptionalEvidence[]
  readonly situations: SituationCounts
  /** The line that disproved the assumed order of lines, if any. */
  readonly outOfOrderAt?: TraceLocation
}

/** Returns true if these lines alone violate `rule`, whatever happened between them. */
export type WitnessReplay = (rule: SafetyRule, witness: readonly Witness[]) => boolean

const FACT_ASSUMPTIONS: readonly FactAssumption[] = [
  'steps',
  'received',
  'arrivals',
  'causal',
  'real-time',
  'fixed',
  'on-append',
]

/**
 * Returns the header settings that the proof of a violation may rely on. Each line of the proof
 * lists its own, except for two that almost every inference uses: that no line is lost, and that an
 * omitted variable is unchanged. Those are included unless a replay succeeds without them.
 */
const assumptionsOf = (
  { header, logsChanges }: MonitorState,
  rule: SafetyRule,
  witness: readonly Witness[],
  replay: WitnessReplay,
): readonly TraceAssumption[] => {
  const tracked = FACT_ASSUMPTIONS.filter((name) =>
    witness.some(({ assumes }) => assumes?.includes(name)),
  )
  // Digests are compared only if each line shows its own lastApplied.
  if (header.mayLoseLines === true || rule === 'StateMachineDigest' || replay(rule, witness))
    return tracked
  return ['no-lost-lines', ...(logsChanges ? (['changes'] as const) : []), ...tracked]
}

const violationOf = (
  monitor: MonitorState,
  rule: SafetyRule,
  [message, ...lines]: Evidence,
  replay: WitnessReplay,
): SafetyViolation => {
  const known = lines.filter((at) => at !== undefined)
  const distinct = known.filter(
    (at, k) => known.findLastIndex(({ file, line }) => file === at.file && line === at.line) === k,
  )
  return {
    rule,
    kind: SAFETY_RULES[rule].kind,
    message,
    witness: distinct.map(locationOf),
    assumptions: assumptionsOf(monitor, rule, known, replay),
  }
}

/** Returns the most serious suspicion of a rule that is not violated, and the way to settle it. */
const suspicionOf = (monitor: MonitorState, replay: WitnessReplay) => {
  const { suspicions, violations } = monitor.findings
  const rule = SAFETY_RULE_NAMES.find((name) => suspicions.has(name) && !violations.has(name))
  const found = rule && suspicions.get(rule)
  if (rule === undefined || found === undefined) return undefined
  const violation = violationOf(monitor, rule, found.evidence, replay)
  const doubt = causeOf(found.excuse, monitor.logged)
  return { suspectedViolation: { ...violation, doubt }, missing: EXCUSES[found.excuse] }
}

/** Returns the fields that a trace must add for a verdict, or undefined if it shows enough. */
const missingFields = ({ logged, commits }: MonitorState): string | undefined => {
  const logEnd = 'state.lastLogIndex and state.lastLogTerm'
  if (!logged.currentTerm)
    return `state.currentTerm, preferably with state.votedFor, state.role, state.commitIndex, ${logEnd}`
  return commits.unidentified > commits.identified
    ? `${logEnd} on every line that has state.commitIndex`
    : undefined
}

/** Returns the result for the findings so far. */
export const resultOf = (
  monitor: MonitorState,
  events: number,
  replay: WitnessReplay,
): Omit<SafetyResult, 'situations'> => {
  const { findings, outOfOrderAt } = monitor
  const violations = SAFETY_RULE_NAMES.flatMap((rule) => {
    const evidence = findings.violations.get(rule)
    return evidence === undefined ? [] : [violationOf(monitor, rule, evidence, replay)]
  })
  const suspicion = suspicionOf(monitor, replay)
  const missing = suspicion?.missing ?? missingFields(monitor)
  const withoutViolation = missing === undefined ? 'no violation found' : 'inconclusive'
  return {
    safety: violations.length > 0 ? 'violates' : withoutViolation,
    ...(missing !== undefined && { missing }),
    ...suspicion,
    events,
    violations,
    rules: Object.fromEntries(
      SAFETY_RULE_NAMES.map((rule) => [rule, outcomeOf(monitor, rule)]),
    ) as SafetyResult['rules'],
    gaps: describeGaps(monitor),
    unlogged: unloggedEvidence(monitor),
    ...(outOfOrderAt && { outOfOrderAt }),
  }
}
