/** Renders the explanation of a failed or inconclusive run for the HTML report. */
import type { Reason } from '../../check/reasons/Divergence.ts'
import { type DeviationGroup, failsRun } from '../../check/ConformanceResult.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { sectionsOf } from '../Check.ts'
import { showAssessment } from '../Deviations.ts'
import { showConjunctResult, showReason } from '../Divergence.ts'
import { describeDeviation, showBrokenRule } from '../DivergenceSummary.ts'
import { showLoggingMistake } from '../LoggingMistakes.ts'
import { element, textOf, type Markup } from '../Markup.ts'
import { type FalseCondition, falseConditionsOf, reasonFor } from './FalseCondition.ts'
import type { StepMark } from './StepMarks.ts'

const condition = ({ text, place, values, error }: FalseCondition): Markup =>
  element(
    'div',
    { class: 'condition' },
    element('p', {}, element('code', { class: 'false' }, text), ` ${showConjunctResult(error)}`),
    ...values.map((value) => element('code', { class: 'value' }, `${value.text} = ${value.shown}`)),
    ...(place === undefined ? [] : [element('p', { class: 'place' }, place)]),
  )

const sentence = (text: string): Markup => element('p', { class: 'property' }, text)

const details = (lines: readonly string[]): Markup =>
  element(
    'details',
    {},
    element('summary', {}, 'Details'),
    element('pre', { class: 'reason' }, textOf(lines)),
  )

const showDeviation = (deviation: DeviationGroup, reason: Reason) => [
  sentence(describeDeviation(deviation.first.server, reason, deviation.divergence?.reasons)),
  ...showBrokenRule(reason).map(sentence),
  details([
    showAssessment(deviation),
    ...(deviation.divergence?.reasons ?? []).flatMap(showReason),
  ]),
]

/** Renders the findings at a step other than that of the most serious finding. */
export const explainMarks = (marks: readonly StepMark[]): Markup | undefined =>
  marks.length === 0
    ? undefined
    : element(
        'div',
        { class: 'marks' },
        ...marks.flatMap(({ severity, headline, sentences }) => [
          element('h3', { class: severity }, headline),
          ...sentences.map((text) => element('p', {}, text)),
        ]),
      )

/** Renders the explanation of the most serious finding, or returns undefined if there is none. */
export const explainFailure = (checked: CheckedRun): Markup | undefined => {
  const sections = sectionsOf(checked).filter(({ verdict }) => verdict !== 'passed')
  const [first] = sections
  if (first === undefined) return undefined
  const { deviations = [] } = checked.conformance ?? {}
  const failing = deviations.find((each) => failsRun(each, checked.policy.strict))
  const reason = failing && reasonFor(failing)
  const parts = sections
    .filter(({ at }) => at?.line === first.at?.line && at?.file === first.at?.file)
    .flatMap(({ headline, body: [summary = '', ...rest] }) => [
      element('h3', {}, headline),
      ...(headline.startsWith('conformance') && failing && reason
        ? showDeviation(failing, reason)
        : [sentence(summary), ...(rest.length === 0 ? [] : [details(rest)])]),
    ])
  const conditions = falseConditionsOf(checked).map(condition)
  const hints = checked.loggingMistake
    ? showLoggingMistake(checked.loggingMistake).map(sentence)
    : []
  return element('div', { class: 'explanation' }, ...conditions, ...hints, ...parts)
}
