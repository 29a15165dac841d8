/** Renders the explanation of a failed or inconclusive run for the HTML report. */
import type { Divergence, RenderedConjunct, Reason } from '../../check/reasons/Divergence.ts'
import { sectionOf } from '../../mapping/sections.ts'
import { showSpan } from '../../tla/Embedding.ts'
import { failsRun } from '../../check/ConformanceResult.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import { sectionsOf } from '../Check.ts'
import { showAssessment } from '../Deviations.ts'
import { mostSeriousFirst } from '../ReportSection.ts'
import { showConjunctResult, showReason } from '../Divergence.ts'
import { describeDeviation, showFigure2Rule } from '../DivergenceSummary.ts'
import { element, textOf, type Markup } from '../Markup.ts'

const conjunct = ({ text, span, values, error }: RenderedConjunct): readonly Markup[] => [
  element('p', {}, element('code', { class: 'false' }, text), ` ${showConjunctResult(error)}`),
  element(
    'table',
    { class: 'values' },
    ...values.map((value) =>
      element(
        'tr',
        {},
        element('th', { scope: 'row' }, value.text),
        element('td', {}, value.shown),
      ),
    ),
  ),
  element('p', { class: 'place' }, `${showSpan(span)}${sectionOf(span.file)}`),
]

const reason = (mismatch: Reason): readonly Markup[] => {
  if (mismatch._tag === 'NotEnabled')
    return [
      element('h3', {}, `${mismatch.action} is not enabled`),
      ...mismatch.conjuncts.flatMap(conjunct),
    ]
  const [first = '', ...rest] = showReason(mismatch)
  return [
    element('h3', {}, first.trim().replace(/:$/, '')),
    element('pre', { class: 'reason' }, textOf(rest.map((line) => line.replace(/^ {6}/, '')))),
  ]
}

const sentence = (text: string): Markup => element('p', { class: 'property' }, text)

const showDeviation = ({ server, unexplained, reasons }: Divergence): readonly Markup[] => [
  ...(unexplained.length > 0 ? unexplained.map((each) => each.reason) : reasons)
    .flatMap((each) => [describeDeviation(server, each), ...showFigure2Rule(each)])
    .map(sentence),
  ...reasons.flatMap(reason),
]

/** The most serious finding of a run. */
export interface PageFailure {
  readonly at: TraceLocation | undefined
  /** A one-line summary, shown in the step's row. */
  readonly summary: string
  /** The full explanation, shown in the step's detail panel. */
  readonly explanation: Markup
}

/** Returns the location and explanation of the most serious finding, or undefined if none. */
export const failureOf = (checked: CheckedRun): PageFailure | undefined => {
  const sections = mostSeriousFirst(sectionsOf(checked)).filter(
    ({ verdict }) => verdict !== 'passed',
  )
  const [first] = sections
  if (first === undefined) return undefined
  const { deviations = [] } = checked.conformance ?? {}
  const failing = deviations.find((each) => failsRun(each, checked.policy.strict))
  const parts = sections
    .filter(({ at }) => at?.line === first.at?.line && at?.file === first.at?.file)
    .flatMap(({ headline, body: [summary = '', ...rest] }) => [
      element('h3', {}, headline),
      ...(headline.startsWith('conformance') && failing?.divergence !== undefined
        ? [...showDeviation(failing.divergence), sentence(showAssessment(failing))]
        : [sentence(summary), element('pre', { class: 'reason' }, textOf(rest))]),
    ])
  return {
    at: first.at,
    summary: first.headline,
    explanation: element('div', { class: 'explanation' }, ...parts),
  }
}
