/** Finds the false conditions that lead the HTML report and the in-browser checker's result. */
import { type DeviationGroup, failsRun } from '../../check/ConformanceResult.ts'
import { deviationNamesOf } from '../../check/deviations/DeviationNames.ts'
import type { FieldDifference } from '../../check/observed/Observation.ts'
import type { Reason } from '../../check/reasons/Divergence.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { locate } from '../../check/runs/PerServerRun.ts'
import { isWaived } from '../../check/Verdict.ts'
import { sectionOf } from '../../mapping/Sections.ts'
import { type ExplainedConjunct, showSpan } from '../../tla/Embedding.ts'
import { falseConjunctOf } from '../Divergence.ts'
import { abbreviate } from '../Format.ts'

export interface FalseCondition extends Omit<ExplainedConjunct, 'span'> {
  /** The condition's location in the specification, if it is a formula there. */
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

const MAX_MESSAGE_CHARS = 200

/** Returns the false condition for a message that was received but never sent. */
const unsentOf = (reason: Reason): readonly FalseCondition[] => {
  if (reason._tag !== 'NeverSent') return []
  const values = [
    { text: 'm', shown: abbreviate(JSON.stringify(reason.message), MAX_MESSAGE_CHARS) },
  ]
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

const conjunctsOf = (deviation: DeviationGroup): readonly ExplainedConjunct[] => {
  const reason = reasonFor(deviation)
  if (reason === undefined || deviation.divergence === undefined) return []
  if ('conjuncts' in reason) return reason.conjuncts
  if ('because' in reason) return reason.because
  const conjunct = falseConjunctOf(deviation.divergence, reason)
  return conjunct === undefined ? [] : [conjunct]
}

const withPlace = ({ span, ...rest }: ExplainedConjunct): FalseCondition => ({
  ...rest,
  place: `${showSpan(span)}${sectionOf(span.file)}`,
})

/**
 * Returns the conditions that are false at a run's most serious finding. It prefers the conjuncts of
 * an action, then the expected values of fields, then the violated safety rule, and finally the
 * condition that a received message was sent.
 */
export const falseConditionsOf = (checked: CheckedRun): readonly FalseCondition[] => {
  const { safety, conformance, policy, run } = checked
  const violation = safety.violations.find((each) => !isWaived(each, policy))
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
  const rule = violation ? [{ text: violation.rule, values: [] }] : []
  const conjuncts = causes.map((each) => conjunctsOf(each).map(withPlace))
  const candidates = [...conjuncts, differences.map(equationOf), rule, reasons.flatMap(unsentOf)]
  return candidates.find(({ length }) => length > 0) ?? []
}
