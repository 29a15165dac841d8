/**
 * Combines the two results of a check. The safety monitor and the search are independent, and
 * neither changes the other's result (ADR 25).
 */
import { SAFETY_RULE_NAMES, SAFETY_RULES, type SafetyRule } from '../safety/Rules.ts'
import type { SafetyResult, SafetyViolation } from '../safety/SafetyResult.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import { type ConformanceResult, failsRun } from './ConformanceResult.ts'
import { isDeviationName } from './deviations/DeviationNames.ts'

/** The overall result of a run, which determines the exit code. */
export type Verdict = 'passed' | 'failed' | 'inconclusive'

/** The findings that do not fail a run, and whether benign deviations do. */
export interface CheckPolicy extends Pick<TraceHeader, 'accept' | 'waive'> {
  readonly strict?: boolean
}

export const isWaived = ({ rule }: SafetyViolation, { waive = [] }: CheckPolicy): boolean =>
  waive.includes(rule)

/** Returns the overall result. `conformance` is absent if only the safety monitor ran. */
export const verdictOf = (
  { safety, violations }: Pick<SafetyResult, 'safety' | 'violations'>,
  conformance: Pick<ConformanceResult, 'conformance' | 'deviations'> | undefined,
  policy: CheckPolicy,
): Verdict => {
  if (violations.some((violation) => !isWaived(violation, policy))) return 'failed'
  if (conformance?.deviations.some((deviation) => failsRun(deviation, policy.strict)))
    return 'failed'
  return safety === 'inconclusive' || conformance?.conformance === 'inconclusive'
    ? 'inconclusive'
    : 'passed'
}

const isRule = (name: string): name is SafetyRule => Object.hasOwn(SAFETY_RULES, name)

const WAIVABLE = SAFETY_RULE_NAMES.filter((rule) => SAFETY_RULES[rule].kind === 'precaution')

const acceptError = (name: string): string | undefined => {
  if (isDeviationName(name)) return undefined
  if (!isRule(name))
    return `accept has the unknown name ${JSON.stringify(name)}, expected the name of a deviation as a report prints it; correct or remove it`
  const remedy = WAIVABLE.includes(name) ? 'move it to "waive" if it is a known bug' : 'remove it'
  return `accept names the safety rule ${name}, expected only deviations; ${remedy}`
}

const waiveError = (name: string): string | undefined => {
  if (isDeviationName(name))
    return `waive names the deviation ${name}, expected only safety rules; move it to "accept"`
  if (!isRule(name))
    return `waive has the unknown name ${JSON.stringify(name)}, expected one of ${WAIVABLE.join(', ')}; correct or remove it`
  return WAIVABLE.includes(name)
    ? undefined
    : `waive names ${name}, a safety property whose violation means that damage was done, expected only precautions; remove it`
}

/** Returns an error message for the first invalid name in `accept` or `waive`, if there is one. */
export const findPolicyError = ({ accept = [], waive = [] }: CheckPolicy): string | undefined =>
  [...accept.map(acceptError), ...waive.map(waiveError)].find((error) => error !== undefined)
