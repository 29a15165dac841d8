/** Why a line is no step of the specification, as text. */
import { match } from 'ts-pattern'
import { isFree, type Violation } from '../check/known/Properties.ts'
import type { Difference } from '../check/observed/Observation.ts'
import type { Divergence, FalseConjunct, Reason, Wait } from '../check/reasons/Divergence.ts'
import { sectionOf } from '../mapping/sections.ts'
import { showSpan } from '../tla/Embedding.ts'
import { isEssential } from './essential.ts'
import { count, plural } from './Figures.ts'
import { inFigure2 } from './InWords.ts'

export const showDifference = ({ field, expected, observed }: Difference): string =>
  `      ${field}: expected ${expected}, observed ${observed}`

const showWait = (wait: Wait): readonly string[] => {
  const { server, line, message, sentAt, senderWaitsAt, wasSent, reasons } = wait
  const later =
    sentAt === undefined
      ? `has not sent before its line ${senderWaitsAt.line}`
      : `sends at its line ${sentAt.line}, after its line ${senderWaitsAt.line}`
  const sending = wasSent ? 'had sent, but that does not explain the line' : later
  return [
    `      ${server} received at its line ${line} what ${senderWaitsAt.server} ${sending}:`,
    `        ${JSON.stringify(message)}`,
    ...reasons.flatMap(showReason).map((text) => `      ${text}`),
  ]
}

const showConjunct = ({ text, span, values, error }: FalseConjunct): readonly string[] => [
  `      ${showSpan(span)}: ${text} is ${error ?? 'false'}${sectionOf(span.file)}`,
  ...values.map(({ text: name, shown }) => `        ${name} = ${shown}`),
]

export const showReason = (reason: Reason): readonly string[] =>
  match(reason)
    .with({ _tag: 'NotEnabled' }, ({ action, conjuncts }) => [
      `  ${action} is not enabled:`,
      ...conjuncts.flatMap(showConjunct),
    ])
    .with({ _tag: 'NeverSent' }, ({ message, differences = [] }) => [
      '  The message received was never sent:',
      `      ${JSON.stringify(message)}`,
      ...(differences.length === 0
        ? []
        : [
            `  What ${message.source ?? 'a server'} could send so far differs from it:`,
            ...differences.map(showDifference),
          ]),
    ])
    .with({ _tag: 'Circle' }, ({ waits }) => [
      '  No server can go on, since each of these lines waits for another:',
      ...waits.flatMap(showWait),
    ])
    .with({ _tag: 'Overtaken' }, ({ message, sentAt, by }) => [
      '  The message received was overtaken, on a link that keeps its order:',
      `      ${JSON.stringify(message)}`,
      `      ${by.sentAt.server} sent it ${sentAt === undefined ? 'before the trace' : `in line ${sentAt.line}`}, and in line ${by.sentAt.line} what ${by.receivedAt.server} had received by line ${by.receivedAt.line}`,
    ])
    .with({ _tag: 'NotAllowed' }, ({ action, under, unless }) => [
      under.length === 0
        ? `  ${action} does not occur with the option ${unless ?? ''}, which the header names.`
        : `  ${action} needs ${under.join(' or ')} among the options of the header.`,
    ])
    .with({ _tag: 'NotAddressed' }, ({ message }) => [
      '  The message received is to another server:',
      `      ${JSON.stringify(message)}`,
    ])
    .with({ _tag: 'NotHandled' }, ({ actions, message }) => [
      `  The line received a message, but ${actions.join(', ')} does not handle it:`,
      `      ${JSON.stringify(message)}`,
    ])
    .with({ _tag: 'SendsOther' }, ({ action, message, differences, because }) => [
      `  ${action} sends what the line does not have:`,
      `      ${message}`,
      ...differences.map(showDifference),
      ...because.flatMap(showConjunct),
    ])
    .with({ _tag: 'SendsMore' }, ({ actions, observed }) => [
      `  Nothing enabled ${actions.length === 0 ? 'here' : `after ${actions.join(', ')}`} sends:`,
      ...observed.map((message) => `      ${JSON.stringify(message)}`),
    ])
    .with({ _tag: 'OtherState' }, ({ actions, differences }) => [
      `  ${actions.length === 0 ? 'Without any action' : `After ${actions.join(', ')}`} the state differs:`,
      ...differences.map(showDifference),
    ])
    .exhaustive()

/** What a line does that it should not, and where. */
export const showDivergence = ({ property, event, server }: Divergence): string => {
  const differs =
    property === undefined ? 'differs from the paper' : `differs in ${property.property}`
  const what = property === undefined || isFree(property) ? differs : `breaks ${property.property}`
  return `${what} at ${event === 0 ? 'the start' : `event ${count(event)}`}, on server ${server}`
}

export const showProperty = ({ because, earlier }: Violation): string =>
  `  ${because}${earlier === undefined ? '' : ` (line ${earlier.line}, of ${earlier.server})`}.`

/** Terms that are pairs of a number and a server let a later server lead the same number. */
const showPairs = ({ server, property }: Divergence): readonly string[] => {
  const earlier = property?.property === 'ElectionSafety' ? property.earlier?.server : undefined
  const isLater =
    earlier !== undefined && earlier.localeCompare(server, undefined, { numeric: true }) < 0
  return isLater
    ? [
        '  If a term of your system is a pair of a number and a server, log one number for both: the number',
        '  times how many servers there are, plus the place of the server.',
      ]
    : []
}

/** A witness is sent something in the place of each command; no line tells that from a command that is garbled. */
const showWitness = ({ server, property, reasons }: Divergence): readonly string[] =>
  property?.property === 'LogMatching' &&
  reasons.some((one) => one._tag === 'NeverSent' && one.differences?.[0]?.field === 'entries')
    ? [
        `  If ${server} is a witness, which gets entries without their commands, log those without "value".`,
      ]
    : []

/** The paper's logs begin empty; many a cluster begins with an entry that names its servers. */
const showEmptyStart = ({
  server,
  asAtStart,
  reasons,
  property,
}: Divergence): readonly string[] => {
  const isUnexpected = ({ field, expected }: Difference): boolean =>
    ['lastLogIndex', 'logLength', 'prevLogIndex'].includes(field) && expected === '0'
  const tellsOfEntries =
    property?.property === 'AsksTruly' ||
    reasons.some((reason) => 'differences' in reason && reason.differences.some(isUnexpected))
  return tellsOfEntries && asAtStart.includes('log')
    ? [
        `  If ${server} began with an entry in its log, say so of each server in the header, as`,
        `      "initial":{"${server}":{"currentTerm":0,"log":[{"term":0}]}}`,
      ]
    : []
}

/** Of a message that nobody sent, nor one like it, the line may be missing. */
const showMissingLine = ({ reasons }: Divergence): readonly string[] =>
  reasons.some((reason) => reason._tag === 'NeverSent' && (reason.differences ?? []).length === 0)
    ? ['  If it was: is a line of its sender missing, or written too late?']
    : []

/** What tells the state of a server from that of one which has just started for the first time. */
const showState = ({ server, before, fitting, asAtStart }: Divergence): readonly string[] => {
  if (before.length === 0) return []
  const shown = before.filter(([name]) => isEssential(name) || !asAtStart.includes(name))
  const others = before.length - shown.length
  return [
    `  The state of ${server} before the line${fitting === 1 ? '' : `, one of ${count(fitting)} that fit`}:`,
    ...shown.map(([name, value]) => `      ${name} = ${value}`),
    ...(others === 0 ? [] : [`      and ${plural(others, 'variable')} as at the start`]),
  ]
}

/** Why a line diverges, and from which state. */
export const showExplanation = (divergence: Divergence): readonly string[] => [
  ...(divergence.property === undefined ? [] : [showProperty(divergence.property)]),
  ...inFigure2(divergence).map((rule) => `  ${rule}`),
  ...showPairs(divergence),
  ...showWitness(divergence),
  ...showEmptyStart(divergence),
  ...divergence.reasons.flatMap(showReason),
  ...showMissingLine(divergence),
  ...showState(divergence),
]
