/** Formats the explanation of why a trace line does not conform to the specification. */
import { match } from 'ts-pattern'
import { isAuxiliary, type PropertyViolation } from '../check/state/Properties.ts'
import type { FieldDifference } from '../check/observed/Observation.ts'
import type {
  Divergence,
  RenderedConjunct,
  Reason,
  BlockedReceive,
} from '../check/reasons/Divergence.ts'
import { sectionOf } from '../mapping/sections.ts'
import { showSpan } from '../tla/Embedding.ts'
import { isAlwaysShown } from './alwaysShown.ts'
import { count, plural } from './Format.ts'
import { showFigure2Rule } from './DivergenceSummary.ts'

/** Formats the expected and observed values of one field as an indented line. */
export const showDifference = ({ field, expected, observed }: FieldDifference): string =>
  `      ${field}: expected ${expected}, observed ${observed}`

const showBlockedReceive = (wait: BlockedReceive): readonly string[] => {
  const { server, line, message, sentAt, senderWaitsAt, wasSent, reasons } = wait
  const later =
    sentAt === undefined
      ? `has not sent as of its line ${senderWaitsAt.line}`
      : `sends only at its line ${sentAt.line}, but it is blocked at its line ${senderWaitsAt.line}`
  const sending = wasSent ? 'has already sent, but the line still does not match' : later
  return [
    `      Line ${line} of ${server} receives a message that ${senderWaitsAt.server} ${sending}:`,
    `        ${JSON.stringify(message)}`,
    ...reasons.flatMap(showReason).map((text) => `      ${text}`),
  ]
}

/** Returns the phrase that follows a conjunct's text: "is false", or its evaluation error. */
export const showConjunctResult = (error: string | undefined): string =>
  error === undefined ? 'is false' : `cannot be evaluated: ${error}`

const showConjunct = ({ text, span, values, error }: RenderedConjunct): readonly string[] => [
  `      ${showSpan(span)}: ${text} ${showConjunctResult(error)}${sectionOf(span.file)}`,
  ...values.map(({ text: name, shown }) => `        ${name} = ${shown}`),
]

/** Formats one reason why a trace line does not match, as a heading line followed by details. */
export const showReason = (reason: Reason): readonly string[] =>
  match(reason)
    .with({ _tag: 'NotEnabled' }, ({ action, conjuncts }) => [
      `  ${action} is not enabled:`,
      ...conjuncts.flatMap(showConjunct),
    ])
    .with({ _tag: 'NeverSent' }, ({ message, differences = [] }) => [
      '  The received message was never sent:',
      `      ${JSON.stringify(message)}`,
      ...(differences.length === 0
        ? []
        : [
            `  The closest message that ${message.source ?? 'a server'} could have sent differs in these fields:`,
            ...differences.map(showDifference),
          ]),
    ])
    .with({ _tag: 'Circle' }, ({ waits }) => [
      '  The files cannot be merged because these lines depend on each other in a cycle:',
      ...waits.flatMap(showBlockedReceive),
    ])
    .with({ _tag: 'Overtaken' }, ({ message, sentAt, by }) => [
      '  The received message is out of order, but the header declares an ordered network:',
      `      ${JSON.stringify(message)}`,
      `      ${by.sentAt.server} sent it ${sentAt === undefined ? 'before the trace began' : `at line ${sentAt.line}`}, but by line ${by.receivedAt.line}, ${by.receivedAt.server} had already received the message sent at line ${by.sentAt.line}.`,
    ])
    .with({ _tag: 'NotAllowed' }, ({ action, under, unless }) => [
      under.length === 0
        ? `  ${action} cannot occur while the option ${unless ?? ''} is enabled.`
        : `  ${action} requires the option ${under.join(' or ')}, which is not listed in the header.`,
    ])
    .with({ _tag: 'NotAddressed' }, ({ message }) => [
      '  The received message is addressed to a different server:',
      `      ${JSON.stringify(message)}`,
    ])
    .with({ _tag: 'NotHandled' }, ({ actions, message }) => [
      `  The received message is not handled by ${actions.join(' or ')}:`,
      `      ${JSON.stringify(message)}`,
    ])
    .with({ _tag: 'SendsOther' }, ({ action, message, differences, because }) => [
      `  The line does not match the message that ${action} sends in the specification:`,
      `      ${message}`,
      ...differences.map(showDifference),
      ...because.flatMap(showConjunct),
    ])
    .with({ _tag: 'SendsMore' }, ({ actions, observed }) => [
      `  The line shows messages that no enabled action sends${actions.length === 0 ? '' : ` after ${actions.join(', ')}`}:`,
      ...observed.map((message) => `      ${JSON.stringify(message)}`),
    ])
    .with({ _tag: 'OtherState' }, ({ actions, differences }) => [
      `  The logged state does not match the specification ${actions.length === 0 ? 'if no action is taken' : `after ${actions.join(', ')}`}:`,
      ...differences.map(showDifference),
    ])
    .exhaustive()

/** Returns the headline for a divergence, such as `breaks OneVote at event 4, on server s2`. */
export const showDivergence = ({ property, event, server }: Divergence): string => {
  const differs =
    property === undefined ? 'differs from the paper' : `differs in ${property.property}`
  const verdict =
    property === undefined || isAuxiliary(property) ? differs : `breaks ${property.property}`
  return `${verdict} ${event === 0 ? 'in the initial state' : `at event ${count(event)}`}, on server ${server}`
}

/** Formats a violation as a sentence, citing the earlier trace line involved, if any. */
export const showViolation = ({ because, earlier }: PropertyViolation): string =>
  `  ${because}${earlier === undefined ? '' : ` (see line ${earlier.line}, server ${earlier.server})`}.`

/**
 * Suggests how to log terms for implementations whose terms are (number, server ID) pairs. In those
 * implementations, a server with a higher ID can become leader with the same term number, which
 * looks like a violation of Election Safety.
 */
const showCompositeTermHint = ({ server, property }: Divergence): readonly string[] => {
  const earlier = property?.property === 'ElectionSafety' ? property.earlier?.server : undefined
  const isLater =
    earlier !== undefined && earlier.localeCompare(server, undefined, { numeric: true }) < 0
  return isLater
    ? [
        "  If your implementation's terms are (number, server ID) pairs, log each term as one integer:",
        '  number * (count of servers) + (position of the server in ID order).',
      ]
    : []
}

/**
 * Suggests how to log a witness, which receives placeholders instead of commands. The checker
 * cannot distinguish a placeholder from a corrupted command.
 */
const showWitnessHint = ({ server, property, reasons }: Divergence): readonly string[] =>
  property?.property === 'LogMatching' &&
  reasons.some(
    (reason) => reason._tag === 'NeverSent' && reason.differences?.[0]?.field === 'entries',
  )
    ? [
        `  If ${server} is a witness that receives entries without their commands, omit "value" from those entries.`,
      ]
    : []

/**
 * Suggests declaring initial logs if a line shows entries in a log that should still be empty. Logs
 * start empty in the paper, but many implementations bootstrap them with a configuration entry.
 */
const showInitialLogHint = ({
  server,
  asAtStart,
  reasons,
  property,
}: Divergence): readonly string[] => {
  const isUnexpected = ({ field, expected }: FieldDifference): boolean =>
    ['lastLogIndex', 'logLength', 'prevLogIndex'].includes(field) && expected === '0'
  const showsEntries =
    property?.property === 'AsksTruly' ||
    reasons.some((reason) => 'differences' in reason && reason.differences.some(isUnexpected))
  return showsEntries && asAtStart.includes('log')
    ? [
        `  If ${server} starts with an entry in its log, declare each server's initial log in the header:`,
        `      "initial":{"${server}":{"currentTerm":0,"log":[{"term":0}]}}`,
      ]
    : []
}

/**
 * Returns a hint that the sender's trace line may be missing, if a message was received although
 * the trace shows no similar message being sent.
 */
const showMissingSendHint = ({ reasons }: Divergence): readonly string[] =>
  reasons.some((reason) => reason._tag === 'NeverSent' && (reason.differences ?? []).length === 0)
    ? ["  If the message was sent, the sender's trace line may be missing or logged too late."]
    : []

/**
 * Formats the server's state before the divergent line. Variables that still have their initial
 * values are only counted, except for the few that are always shown.
 */
const showState = ({ server, before, fitting, asAtStart }: Divergence): readonly string[] => {
  if (before.length === 0) return []
  const shown = before.filter(([name]) => isAlwaysShown(name) || !asAtStart.includes(name))
  const others = before.length - shown.length
  return [
    `  State of ${server} before this line${fitting === 1 ? '' : ` (one of ${count(fitting)} possible states)`}:`,
    ...shown.map(([name, value]) => `      ${name} = ${value}`),
    ...(others === 0
      ? []
      : [
          `      (${plural(others, 'other variable at its initial value', 'other variables at their initial values')})`,
        ]),
  ]
}

/**
 * Formats the details of a divergence: the violated property or Figure 2 rule, hints about common
 * logging mistakes, the reasons why no action matches, and the server's prior state.
 */
export const showExplanation = (divergence: Divergence): readonly string[] => [
  ...(divergence.property === undefined ? [] : [showViolation(divergence.property)]),
  ...showFigure2Rule(divergence).map((rule) => `  ${rule}`),
  ...showCompositeTermHint(divergence),
  ...showWitnessHint(divergence),
  ...showInitialLogHint(divergence),
  ...divergence.reasons.flatMap(showReason),
  ...showMissingSendHint(divergence),
  ...showState(divergence),
]
