/** Collects the outcome of every evaluation of a safety rule. */
import type { Completeness, TraceLine } from '../trace/RaftTrace.ts'
import { SAFETY_RULE_NAMES, type SafetyRule } from './Rules.ts'
import type { Truth } from './Unknown.ts'

export interface TraceLocation {
  readonly file: string
  /** The 1-based line number. */
  readonly line: number
}

/** A declaration that the monitor tracks per fact, rather than for the whole run. */
export type FactAssumption =
  Exclude<Completeness, 'changes'> | 'causal' | 'real-time' | 'fixed' | 'on-append'

/** A line from which a fact follows. */
export interface Witness extends TraceLocation {
  /** The line itself. Absent for the header, and for facts that are too numerous to retain it. */
  readonly content?: TraceLine | undefined
  /** The declarations that are needed to derive the fact. */
  readonly assumes?: readonly FactAssumption[]
}

export const locationOf = ({ file, line }: Witness): TraceLocation => ({ file, line })

/** Returns a witness for a fact that also depends on `assumptions`. */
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
  /** The number of evaluations that the logged facts did not settle. */
  unknown: number
  violated: number
}

export interface Findings {
  readonly counts: Readonly<Record<SafetyRule, RuleCounts>>
  /** The first violation of each rule. A single fault usually shows again on many later lines. */
  readonly violations: Map<SafetyRule, Evidence>
}

export const createFindings = (): Findings => ({
  counts: Object.fromEntries(
    SAFETY_RULE_NAMES.map((rule) => [rule, { held: 0, unknown: 0, violated: 0 }]),
  ) as Findings['counts'],
  violations: new Map(),
})

/** Records an evaluation that cannot be a violation: the rule held, or the result is unknown. */
export const count = ({ counts }: Findings, rule: SafetyRule, held: boolean): void => {
  if (held) counts[rule].held++
  else counts[rule].unknown++
}

/** Records that a step could have violated these rules without its line showing it. */
export const countUnknown = ({ counts }: Findings, rules: readonly SafetyRule[]): void => {
  for (const rule of rules) counts[rule].unknown++
}

/**
 * Records an evaluation of `rule` and returns `holds`. Calls `evidence` only for the rule's first
 * violation.
 */
export const check = (
  findings: Findings,
  rule: SafetyRule,
  holds: Truth,
  evidence: () => Evidence,
): Truth => {
  if (holds !== false) count(findings, rule, holds === true)
  else if (findings.counts[rule].violated++ === 0) findings.violations.set(rule, evidence())
  return holds
}
