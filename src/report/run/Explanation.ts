/** Why a line diverges, with the conjunct that is false where the eye falls first. */
import { match } from 'ts-pattern'
import type { Divergence, FalseConjunct, Reason } from '../../check/reasons/Divergence.ts'
import type { Place } from '../../trace/RaftTrace.ts'
import { sectionOf } from '../../mapping/sections.ts'
import { showSpan } from '../../tla/Embedding.ts'
import type { CheckedTrace } from '../Check.ts'
import { showDifference, showProperty, showReason } from '../Divergence.ts'
import { showFollowUp } from '../FollowUp.ts'
import { inFigure2 } from '../InWords.ts'
import { element, textOf, type Markup } from '../Markup.ts'

const conjunct = ({ text, span, values, error }: FalseConjunct): readonly Markup[] => [
  element('p', {}, element('code', { class: 'false' }, text), ` is ${error ?? 'false'}`),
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

const reason = (given: Reason): readonly Markup[] => {
  if (given._tag === 'NotEnabled')
    return [
      element('h3', {}, `${given.action} is not enabled`),
      ...given.conjuncts.flatMap(conjunct),
    ]
  const [first = '', ...rest] = showReason(given)
  return [
    element('h3', {}, first.trim().replace(/:$/, '')),
    element('pre', { class: 'reason' }, textOf(rest.map((line) => line.replace(/^ {6}/, '')))),
  ]
}

const explanation = (divergence: Divergence): readonly Markup[] => {
  const { property, reasons } = divergence
  const inWords =
    property === undefined
      ? inFigure2(divergence)
      : [`${property.property}: ${showProperty(property).trim()}`]
  return [
    ...inWords.map((sentence) => element('p', { class: 'property' }, sentence)),
    ...reasons.flatMap(reason),
  ]
}

/** The same in a few words, for the row of the step. */
const inShort = ({ property, reasons }: Divergence): string => {
  const [first] = reasons
  if (first === undefined)
    return property === undefined ? 'diverges' : `breaks ${property.property}`
  const [false_] = first._tag === 'NotEnabled' ? first.conjuncts : []
  if (false_ !== undefined) return `${false_.text} is ${false_.error ?? 'false'}`
  const [difference] = 'differences' in first ? first.differences : []
  if (difference !== undefined) return showDifference(difference).trim()
  return showReason(first)
    .map((line) => line.trim())
    .join(' ')
}

/** What speaks against a run. */
export interface Wrong extends Place {
  /** For the row of the step. */
  readonly short: string
  /** For its details. */
  readonly explanation: Markup
}

const box = (...parts: readonly Markup[]): Markup =>
  element('div', { class: 'explanation' }, ...parts)

export const wrongWith = ({ verdict, followUp = {} }: CheckedTrace): Wrong | undefined =>
  match(verdict)
    .with({ verdict: 'conforms' }, () => undefined)
    .with({ verdict: 'diverges' }, ({ divergence }) => ({
      line: divergence.line,
      server: divergence.server,
      short: inShort(divergence),
      explanation: box(
        ...explanation(divergence),
        ...showFollowUp(followUp).map((line) => element('p', { class: 'place' }, line.trim())),
      ),
    }))
    .with({ verdict: 'undecided' }, ({ line, limit, server, nearest }) => ({
      line,
      server,
      short: 'undecided',
      explanation: box(
        element('p', { class: 'property' }, `Undecided: the limit of ${limit} was reached.`),
        ...(nearest === undefined
          ? []
          : [element('p', {}, 'Of what was tried, this came furthest:'), ...explanation(nearest)]),
      ),
    }))
    .exhaustive()
