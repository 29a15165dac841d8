/** Finds the false conditions that lead the HTML report and the in-browser checker's result. */
import { failsRun } from '../../check/ConformanceResult.ts'
import type { Reason, RenderedConjunct } from '../../check/reasons/Divergence.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { locate } from '../../check/runs/perServerRun.ts'
import { isWaived } from '../../check/Verdict.ts'
import { sectionOf } from '../../mapping/sections.ts'
import { showSpan } from '../../tla/Embedding.ts'

export interface FalseCondition extends Omit<RenderedConjunct, 'span'> {
  /** The condition's location in the specification, if it is a formula there. */
  readonly place?: string
}

const conjunctsOf = (reason: Reason): readonly FalseCondition[] =>
  ('conjuncts' in reason ? reason.conjuncts : 'because' in reason ? reason.because : []).map(
    ({ span, ...rest }) => ({ ...rest, place: `${showSpan(span)}${sectionOf(span.file)}` }),
  )

const equationsOf = (reason: Reason): readonly FalseCondition[] =>
  ('differences' in reason ? reason.differences : []).map(({ field, expected, observed }) => ({
    text: `${field} = ${expected}`,
    values: [{ text: field, shown: observed }],
  }))

/**
 * Returns the most specific conditions that are false at a run's most serious finding: conjuncts of
 * the specification, or else the expected values of fields, or else the violated safety rule.
 */
export const falseConditionsOf = (checked: CheckedRun): readonly FalseCondition[] => {
  const { safety, conformance, policy, run } = checked
  const violation = safety.violations.find((each) => !isWaived(each, policy))
  const at = violation?.witness.at(-1)
  const divergence = conformance?.deviations
    .flatMap((each) => (failsRun(each, policy.strict) ? [each.divergence] : []))
    .find((each) => !at || (each?.line === at.line && locate(run, each).file === at.file))
  const { unexplained = [], reasons = [] } = divergence ?? {}
  const closest =
    unexplained.length > 0 ? unexplained.map((each) => each.reason) : reasons.slice(0, 1)
  const rule = violation ? [{ text: violation.rule, values: [] }] : []
  const candidates = [closest.flatMap(conjunctsOf), closest.flatMap(equationsOf), rule]
  return candidates.find(({ length }) => length > 0) ?? []
}
