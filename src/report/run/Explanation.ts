/** Renders the explanation of a divergent or inconclusive verdict for the HTML report. */
import { match } from 'ts-pattern'
import type { Divergence, RenderedConjunct, Reason } from '../../check/reasons/Divergence.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import { sectionOf } from '../../mapping/sections.ts'
import { showSpan } from '../../tla/Embedding.ts'
import type { CheckedTrace } from '../Check.ts'
import { showConjunctResult, showDifference, showViolation, showReason } from '../Divergence.ts'
import { showFollowUp } from '../FollowUp.ts'
import { showFigure2Rule } from '../DivergenceSummary.ts'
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

const explanation = (divergence: Divergence): readonly Markup[] => {
  const { property, reasons } = divergence
  const sentences =
    property === undefined
      ? showFigure2Rule(divergence)
      : [`${property.property}: ${showViolation(property).trim()}`]
  return [
    ...sentences.map((sentence) => element('p', { class: 'property' }, sentence)),
    ...reasons.flatMap(reason),
  ]
}

/** Returns a one-line summary of a divergence, for the step's row in the HTML report. */
const summarize = ({ property, reasons }: Divergence): string => {
  const [first] = reasons
  if (first === undefined)
    return property === undefined ? 'diverges' : `breaks ${property.property}`
  const [falseConjunct] = first._tag === 'NotEnabled' ? first.conjuncts : []
  if (falseConjunct !== undefined)
    return `${falseConjunct.text} ${showConjunctResult(falseConjunct.error)}`
  const [difference] = 'differences' in first ? first.differences : []
  if (difference !== undefined) return showDifference(difference).trim()
  return showReason(first)
    .map((line) => line.trim())
    .join(' ')
}

/** The trace line at which a run diverged or became inconclusive, and the reason. */
export interface PageFailure extends LineLocation {
  /** A one-line summary, shown in the step's row. */
  readonly summary: string
  /** The full explanation, shown in the step's detail panel. */
  readonly explanation: Markup
}

const box = (...parts: readonly Markup[]): Markup =>
  element('div', { class: 'explanation' }, ...parts)

/** Returns the location and explanation of a failure, or undefined if the run conforms. */
export const failureOf = ({ verdict, followUp = {} }: CheckedTrace): PageFailure | undefined =>
  match(verdict)
    .with({ verdict: 'conforms' }, () => undefined)
    .with({ verdict: 'diverges' }, ({ divergence }) => ({
      line: divergence.line,
      server: divergence.server,
      summary: summarize(divergence),
      explanation: box(
        ...explanation(divergence),
        ...showFollowUp(followUp).map((line) => element('p', { class: 'place' }, line.trim())),
      ),
    }))
    .with({ verdict: 'undecided' }, ({ line, limit, server, nearest }) => ({
      line,
      server,
      summary: 'undecided',
      explanation: box(
        element('p', { class: 'property' }, `Undecided: ${limit}.`),
        ...(nearest === undefined
          ? []
          : [
              element('p', {}, 'The merge order that got furthest failed here:'),
              ...explanation(nearest),
            ]),
      ),
    }))
    .exhaustive()
