/**
 * Combines the two results of a check. The safety monitor and the search are independent, and
 * neither changes the other's result (ADR 25).
 */
import { SAFETY_RULE_NAMES, SAFETY_RULES, type SafetyRule } from '../safety/Rules.ts'
import type { SafetyResult, SafetyViolation } from '../safety/SafetyResult.ts'
import { type Situation, SITUATIONS, SITUATIONS_BY_RULE } from '../safety/situations/Situations.ts'
import { findIntendedName } from '../trace/explain.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import { type ConformanceResult, failsRun } from './ConformanceResult.ts'
import { isDeviationName } from './deviations/DeviationNames.ts'
import { isSafeDeviation } from './principles/Deviations.ts'

/** The overall result of a run, which determines the exit code. */
export type Verdict = 'passed' | 'failed' | 'inconclusive'

/** The user's choices about which results pass. */
export interface CheckPolicy extends Pick<TraceHeader, 'accept' | 'waive'> {
  readonly strict?: boolean
  /**
   * The safety rules that some run must exercise, and the situations that some run must reach.
   * Every run that exercises such a rule must check it fully.
   */
  readonly require?: readonly string[]
}

export const isWaived = ({ rule }: SafetyViolation, { waive = [] }: CheckPolicy): boolean =>
  waive.includes(rule)

/** Returns the required rules that a run exercises but does not fully check. */
export const unmetRequirements = (
  { rules }: Pick<SafetyResult, 'rules'>,
  { require = [] }: CheckPolicy,
): readonly SafetyRule[] =>
  SAFETY_RULE_NAMES.filter(
    (rule) => require.includes(rule) && !['checked', 'not exercised'].includes(rules[rule].status),
  )

/** Returns the most serious violation that is not waived. */
export const firstViolation = (
  { violations }: Pick<SafetyResult, 'violations'>,
  policy: CheckPolicy,
): SafetyViolation | undefined => violations.find((each) => !isWaived(each, policy))

/** The facts that decide a verdict, for a run, one of its two results, or a whole command. */
interface Results {
  readonly safety?: Pick<SafetyResult, 'missing' | 'violations' | 'rules'>
  readonly conformance?: Pick<ConformanceResult, 'conformance' | 'deviations'> | undefined
  /** The verdicts of a command's runs. */
  readonly runs?: readonly Verdict[]
  /** Set if the runs together have not tested everything that `require` names. */
  readonly unmet?: object | undefined
}

/** Returns `failed` if anything fails, else `inconclusive` if anything is in doubt or untested, else `passed`. */
export const verdictOf = (
  { safety, conformance, runs = [], unmet }: Results,
  policy: CheckPolicy = {},
): Verdict => {
  const fails =
    (safety && firstViolation(safety, policy)) !== undefined ||
    conformance?.deviations.some((each) => failsRun(each, policy.strict)) === true ||
    runs.includes('failed')
  const isInDoubt =
    safety?.missing !== undefined ||
    conformance?.conformance === 'inconclusive' ||
    runs.includes('inconclusive')
  const isUntested = unmet !== undefined || (safety && unmetRequirements(safety, policy).length > 0)
  if (fails) return 'failed'
  return isInDoubt || isUntested ? 'inconclusive' : 'passed'
}

const isRule = (name: string): name is SafetyRule => Object.hasOwn(SAFETY_RULES, name)

/** Returns the situations that some run must reach if `require` has this rule or situation. */
export const requiredSituations = (name: string): readonly Situation[] =>
  isRule(name) ? SITUATIONS_BY_RULE[name] : SITUATIONS.filter((each) => each === name)

const WAIVABLE = SAFETY_RULE_NAMES.filter((rule) => SAFETY_RULES[rule].kind === 'precaution')

const acceptError = (name: string): string | undefined => {
  if (isDeviationName(name)) return undefined
  const deviation = name.split(/[^\w-]/).find(isSafeDeviation)
  if (deviation !== undefined)
    return `accept has the unknown name ${JSON.stringify(name)}, expected ${deviation} or ACTION.${deviation}, with an action such as Timeout or HandleRequestVoteResponse; copy the name from the end of the report`
  if (!isRule(name))
    return `accept has the unknown name ${JSON.stringify(name)}, expected the name of a deviation as a report prints it; correct or remove it`
  const remedy = WAIVABLE.includes(name) ? 'move it to "waive" if it is a known bug' : 'remove it'
  return `accept names the safety rule ${name}, expected only deviations; ${remedy}`
}

const remedyFor = (wrong: string, names: readonly string[]): string => {
  const intended = findIntendedName(wrong, names)
  return intended === undefined ? 'correct or remove it' : `you may have meant ${intended}`
}

const waiveError = (name: string): string | undefined => {
  if (isDeviationName(name))
    return `waive names the deviation ${name}, expected only safety rules; move it to "accept"`
  if (!isRule(name))
    return `waive has the unknown name ${JSON.stringify(name)}, expected one of ${WAIVABLE.join(', ')}; ${remedyFor(name, WAIVABLE)}`
  return WAIVABLE.includes(name)
    ? undefined
    : `waive names ${name}, a safety property whose violation means that damage was done, expected only precautions; remove it`
}

const requireError = (name: string): string | undefined =>
  isRule(name) || requiredSituations(name).length > 0
    ? undefined
    : `require has the unknown name ${JSON.stringify(name)}, expected a safety rule or a situation, as check --verbose lists them; ${remedyFor(name, [...SAFETY_RULE_NAMES, ...SITUATIONS])}`

/** Returns an error message for the first invalid name in the policy, if there is one. */
export const findPolicyError = ({
  accept = [],
  waive = [],
  require = [],
}: CheckPolicy): string | undefined =>
  [...accept.map(acceptError), ...waive.map(waiveError), ...require.map(requireError)].find(
    (error) => error !== undefined,
  )
