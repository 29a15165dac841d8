/** Finds the false conditions that lead the HTML report and the in-browser checker's result. */
import { type DeviationGroup, failsRun } from '../../check/ConformanceResult.ts'
import { actionOf, deviationNamesOf } from '../../check/deviations/DeviationNames.ts'
import type { FieldDifference } from '../../check/observed/Observation.ts'
import type { Divergence, Reason } from '../../check/reasons/Divergence.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { locate } from '../../check/runs/PerServerRun.ts'
import { firstViolation } from '../../check/Verdict.ts'
import { sectionOf } from '../../mapping/Sections.ts'
import { type ExplainedConjunct, showSpan } from '../../tla/Embedding.ts'
import { disabledCauseOf } from '../Divergence.ts'
import { abbreviate } from '../Format.ts'

export interface FalseCondition extends Omit<ExplainedConjunct, 'span'> {
  /** Names the condition's action and its location in the specification, if it is a formula there. */
  readonly place?: string
}

/** Matches an expectation in words, such as "at least 1". No JSON value starts with two words. */
const IN_WORDS = /^[a-z]+ [a-z]/

const equationOf = ({
  field,
  element = field,
  expected,
  observed,
}: FieldDifference): FalseCondition => ({
  text: IN_WORDS.test(expected) ? `${element}: ${expected}` : `${element} = ${expected}`,
  values: [{ text: element, shown: observed }],
})

/** The server names do not count toward this limit, so that they cannot hide the other fields. */
const MAX_MESSAGE_CHARS = 200

/** Returns the false condition for a message that was received but never sent. */
const unsentOf = (reason: Reason): readonly FalseCondition[] => {
  if (reason._tag !== 'NeverSent') return []
  const { source = '', dest = '' } = reason.message
  const max = MAX_MESSAGE_CHARS + source.length + dest.length
  const values = [{ text: 'm', shown: abbreviate(JSON.stringify(reason.message), max) }]
  return [{ text: 'm \\in DOMAIN messages', values }]
}

/** Returns the reason for one deviation, without the fields that belong to others on its line. */
export const reasonFor = ({
  name,
  divergence,
}: Pick<DeviationGroup, 'name' | 'divergence'>): Reason | undefined => {
  const { reason } = divergence?.unexplained.find((each) => each.name === name) ?? {}
  if (reason === undefined) return divergence?.reasons[0]
  if (!('differences' in reason)) return reason
  const differences = reason.differences.filter((each) =>
    deviationNamesOf({ ...reason, differences: [each] }).includes(name),
  )
  return { ...reason, differences }
}

/** Returns the action whose false conjuncts rule out the logged step, if there is one. */
export const falseActionOf = (
  divergence: Divergence,
  reason: Reason,
): { readonly action: string; readonly conjuncts: readonly ExplainedConjunct[] } | undefined => {
  if (reason._tag === 'SendsOther' && reason.because.length > 0)
    return { action: actionOf(reason.action), conjuncts: reason.because }
  const cause = disabledCauseOf(divergence, reason)
  if (cause === undefined) return undefined
  const conjuncts = cause === reason ? cause.conjuncts : cause.conjuncts.slice(0, 1)
  return { action: actionOf(cause.action), conjuncts }
}

const conjunctsOf = (deviation: DeviationGroup): readonly FalseCondition[] => {
  const reason = reasonFor(deviation)
  const cause = reason && deviation.divergence && falseActionOf(deviation.divergence, reason)
  if (cause === undefined) return []
  return cause.conjuncts.map(({ span, ...rest }) => ({
    ...rest,
    place: `A condition of ${cause.action}, at ${showSpan(span)}${sectionOf(span.file)}`,
  }))
}

/**
 * Returns the conditions that are false at a run's most serious finding. It prefers the conjuncts of
 * an action, then the expected values of fields, and finally the condition that a received message was
 * sent. A violation gets only conjuncts, because below it, `commitIndex = 0` would read as its rule.
 */
export const falseConditionsOf = (checked: CheckedRun): readonly FalseCondition[] => {
  const { safety, conformance, policy, run } = checked
  const violation = firstViolation(safety, policy)
  const at = violation?.witness.at(-1)
  const { deviations = [] } = conformance ?? {}
  // Even an accepted deviation can be the cause of a violation.
  const causes = at
    ? deviations.filter(
        ({ first }) => first.line === at.line && locate(run, first).file === at.file,
      )
    : deviations.filter((each) => failsRun(each, policy.strict)).slice(0, 1)
  const reasons = [...new Set(causes.flatMap((each) => reasonFor(each) ?? []))]
  const differences = reasons.flatMap((each) => ('differences' in each ? each.differences : []))
  const others = violation ? [] : [differences.map(equationOf), reasons.flatMap(unsentOf)]
  const candidates = [...causes.map(conjunctsOf), ...others]
  return candidates.find(({ length }) => length > 0) ?? []
}
