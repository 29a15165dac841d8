/** Collects the outcome of every evaluation of a safety rule. */
import type { Completeness, TraceLine } from '../trace/RaftTrace.ts'
import type { CoverageGap, Excuse } from './Gaps.ts'
import { PREMISES, SAFETY_RULE_NAMES, type SafetyRule } from './Rules.ts'

export interface TraceLocation {
  readonly file: string
  /** The 1-based line number. */
  readonly line: number
}

/**
 * A value of the header's `complete`, `order` or `membership` that an inference relies on. Each
 * inference lists its own, so that a report can say which settings must be true for the violation
 * to be real.
 */
export type FactAssumption =
  Exclude<Completeness, 'changes' | 'outcomes'> | 'causal' | 'real-time' | 'fixed' | 'on-append'

/** A trace line that is cited as evidence. */
export interface Witness extends TraceLocation {
  /** The parsed line. Absent for the header, and dropped for entries, digests and old terms to save memory. */
  content?: TraceLine | undefined
  /** The header settings that must be true for the line to count as evidence. */
  readonly assumes?: readonly FactAssumption[]
}

export const locationOf = ({ file, line }: Witness): TraceLocation => ({ file, line })

/** Returns the same line as evidence that also relies on `assumptions`. */
export const assuming = (at: Witness, assumptions: readonly FactAssumption[]): Witness =>
  assumptions.length === 0
    ? at
    : {
        file: at.file,
        line: at.line,
        content: at.content,
        assumes: at.assumes?.concat(assumptions) ?? assumptions,
      }

/** A sentence that describes a violation, followed by the lines that prove it. */
export type Evidence = readonly [message: string, ...witness: (Witness | undefined)[]]

export interface RuleCounts {
  /** The number of evaluations in which the rule held. */
  held: number
  /** The number of evaluations for which the trace shows too little. */
  unknown: number
  violated: number
  /** The reasons for the `unknown` evaluations, each with the first line that it applies to. */
  readonly gaps: Map<CoverageGap, TraceLocation>
  /** The other rules that the evaluations assumed. */
  readonly premises: Set<SafetyRule>
}

export interface Findings {
  readonly counts: Readonly<Record<SafetyRule, RuleCounts>>
  /** The first violation of each rule. A single fault usually shows again on many later lines. */
  readonly violations: Map<SafetyRule, Evidence>
  /** For each rule, the first contradiction that only something unlogged could reconcile. */
  readonly suspicions: Map<SafetyRule, { readonly evidence: Evidence; readonly excuse: Excuse }>
  /** True if the header declares real-time order. Otherwise, a finding that needs it is only suspected. */
  readonly isRealTime: boolean
  /**
   * The line that is being checked. It is undefined while the monitor reads the header or accounts
   * for lost lines. Only violations count then, because no logged step is being evaluated.
   */
  at: TraceLocation | undefined
}

export const createFindings = (isRealTime: boolean): Findings => ({
  counts: Object.fromEntries(
    SAFETY_RULE_NAMES.map((rule) => [
      rule,
      { held: 0, unknown: 0, violated: 0, gaps: new Map(), premises: new Set(PREMISES[rule]) },
    ]),
  ) as Findings['counts'],
  violations: new Map(),
  suspicions: new Map(),
  isRealTime,
  at: undefined,
})

/** Whether a rule holds, or else the reason that the trace shows too little to tell. */
export type RuleResult = boolean | CoverageGap

const addGap = (counts: RuleCounts, gap: CoverageGap, at: TraceLocation, steps: number): void => {
  counts.unknown += steps
  if (!counts.gaps.has(gap)) counts.gaps.set(gap, at)
}

/** Records an evaluation that cannot be a violation: the rule held, or the result is unknown. */
export const count = ({ counts, at }: Findings, rule: SafetyRule, result: true | CoverageGap) => {
  if (at === undefined) return
  if (result === true) counts[rule].held++
  else addGap(counts[rule], result, at, 1)
}

/**
 * Records that `rules` could not be evaluated for a number of steps, because the trace lacks the
 * information that `gap` names. The rules are then reported as partly checked at best.
 */
export const recordGap = (
  findings: Findings,
  rules: readonly SafetyRule[],
  gap: CoverageGap,
  at = findings.at,
  steps = 1,
): void => {
  if (at !== undefined) for (const rule of rules) addGap(findings.counts[rule], gap, at, steps)
}

/** Records that `rule` counts as fully checked only if the `others` are too. */
export const relyOn = ({ counts }: Findings, rule: SafetyRule, others: readonly SafetyRule[]) => {
  for (const other of others) counts[rule].premises.add(other)
}

/** Records a contradiction that is no violation if `excuse` is true. The run can then no longer pass. */
export const suspect = (
  { suspicions }: Findings,
  rule: SafetyRule,
  excuse: Excuse,
  evidence: () => Evidence,
): void => {
  if (!suspicions.has(rule)) suspicions.set(rule, { evidence: evidence(), excuse })
}

const needsRealTime = ([, ...witness]: Evidence): boolean =>
  witness.some((at) => at?.assumes?.includes('real-time'))

/**
 * Records an evaluation of `rule` and returns its result, which is a gap if the violation is only
 * suspected. Calls `evidence` only until the rule's first violation.
 */
export const check = (
  findings: Findings,
  rule: SafetyRule,
  result: RuleResult,
  evidence: () => Evidence,
): RuleResult => {
  const found = result === false && !findings.violations.has(rule) ? evidence() : undefined
  if (found !== undefined && !findings.isRealTime && needsRealTime(found)) {
    suspect(findings, rule, 'order', () => found)
    return check(findings, rule, 'order', evidence)
  }
  if (result === false) findings.counts[rule].violated++
  else count(findings, rule, result)
  if (found !== undefined) findings.violations.set(rule, found)
  return result
}
