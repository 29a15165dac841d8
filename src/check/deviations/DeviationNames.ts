/** Derives the name of a deviation from the specification's action, variable, and field names. */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { statesOf, type CheckerState } from '../state/CheckerState.ts'
import type { FieldDifference } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import type { Divergence, Reason } from '../reasons/Divergence.ts'

/** Returns a logged message's type, or "Message" if the type was not logged. */
export const typeOf = (message: object): string =>
  'type' in message && typeof message.type === 'string' ? message.type : 'Message'

/** Returns the first name in a TLA+ expression, skipping built-ins and one-letter parameters. */
const subjectOf = (expression = ''): string => {
  const words = expression.replaceAll(/\\\w+/g, ' ').match(/[A-Za-z]\w+/g) ?? []
  return words.find((word) => !['Cardinality', 'Len', 'DOMAIN'].includes(word)) ?? 'guard'
}

/** Returns the action name of an instance such as `Timeout("s1")`. */
export const actionOf = (instance: string): string => instance.replace(/\(.*/s, '')

/**
 * Returns the most informative mismatched field. `voteGranted` and `success` take priority because
 * they determine a response's other fields.
 */
export const mainDifference = (
  differences: readonly FieldDifference[],
): FieldDifference | undefined =>
  differences.find(({ field }) => field === 'voteGranted' || field === 'success') ?? differences[0]

const kindOfReason = (reason: Reason): string => {
  switch (reason._tag) {
    case 'NotEnabled':
      return `${actionOf(reason.action)}.${subjectOf(reason.conjuncts[0]?.text)}`
    case 'NotAllowed':
      return `${reason.action}.${reason.under[0] ?? reason.unless ?? 'options'}`
    case 'OtherState':
      return `${reason.actions.at(-1) ?? 'Server'}.${reason.differences[0]?.field ?? 'state'}`
    case 'SendsOther':
      return `${reason.type}.${mainDifference(reason.differences)?.field ?? 'sent'}`
    case 'NeverSent':
      return `${typeOf(reason.message)}.${reason.differences?.[0]?.field ?? 'sent'}`
    case 'SendsMore':
      return `${typeOf(reason.observed[0] ?? {})}.sent`
    case 'Overtaken':
      return `${typeOf(reason.message)}.order`
    case 'NotAddressed':
      return `${typeOf(reason.message)}.dest`
    case 'NotHandled':
      return `${reason.actions[0] ?? 'Server'}.message`
    case 'Circle':
      return 'Server.order'
  }
}

/**
 * Returns the most informative reason why a line deviates, or undefined if there are no reasons.
 */
export const mainReason = (reasons: readonly Reason[]): Reason | undefined => {
  const [first] = reasons
  // The search may have tried an extra action only to reach a logged value. The mismatched value is
  // then more informative than the fact that the extra action was not enabled.
  const stateMismatch = reasons.find((reason) => reason._tag === 'OtherState')
  const isIncidental =
    first?._tag === 'NotEnabled' &&
    stateMismatch !== undefined &&
    !stateMismatch.actions.some((name) => name === actionOf(first.action))
  return isIncidental ? stateMismatch : first
}

/**
 * Returns true if a quorum may have granted pre-votes to server `dest`, counting grants for its
 * previous election as well as its next one.
 */
const hasEarlierPreVotes = (
  checkerState: CheckerState,
  dest: string,
  currentTerm: number,
): boolean => {
  const { sent, vocabulary, configurations, inFlightUnknown } = checkerState.context
  const server = vocabulary.server(dest)
  const hasGranted = (source = ''): boolean =>
    [currentTerm, currentTerm + 1].some((term) =>
      sent.has(
        vocabulary.message({ type: 'PreVoteResponse', source, dest, term, voteGranted: true }),
      ),
    )
  const granting = vocabulary.servers.filter((j) => j === server || hasGranted(textOf(j)))
  return (
    inFlightUnknown ||
    statesOf(checkerState, dest).some((state) =>
      configurations.isQuorum({ server, state }, granting),
    )
  )
}

/**
 * Returns the deviation name for `reason`, refined where necessary. Many libraries accept certain
 * deviations because of one specific, harmless cause. A line that cannot have that cause gets a
 * different name, so that accepting the harmless deviation does not hide a bug.
 */
const refinedKind = (
  checkerState: CheckerState,
  reason: Reason,
  { before }: Divergence,
  { server, message }: TraceLine,
): string => {
  const kind = kindOfReason(reason)
  const previous = (variable: string): number => Number(new Map(before).get(variable))
  if (kind === 'BecomeCandidate.servers') {
    const mayBeGranted =
      message !== undefined && !('voteGranted' in message && !message.voteGranted)
    return mayBeGranted && hasEarlierPreVotes(checkerState, server, previous('currentTerm'))
      ? kind
      : 'BecomeCandidate.voteGranted'
  }
  if (reason._tag !== 'SendsOther') return kind
  const { field, expected, observed } = mainDifference(reason.differences) ?? {}
  // Denying a vote in the current term is harmless: the server may know that the election is over.
  // Denying one for a higher term gets its own name.
  if (
    field === 'voteGranted' &&
    observed === 'false' &&
    (message?.term ?? 0) > previous('currentTerm')
  )
    return `${reason.type}.Refused`
  if (kind === 'PreVoteResponse.voteGranted') {
    // Decide whether the pre-vote was denied because the candidate's log is out of date. Look only
    // at the branch that got furthest, because UpToDate has a false disjunct even when it holds.
    const isOutOfDate = reason.because[0]?.text.includes('m.lastLog') === true
    return isOutOfDate ? 'PreVoteResponse.UpToDate' : kind
  }
  if (kind !== 'AppendEntriesResponse.matchIndex') return kind
  const known = Math.max(Number(expected), previous('commitIndex'))
  return Number(observed) > known ? 'AppendEntriesResponse.Acknowledged' : kind
}

/**
 * Returns the name of a line's deviation, which usually has one of these forms:
 *
 * - `Action.name`: a condition on `name` disables the action, or the logged value of `name` differs
 *   from its value after the action.
 * - `MessageType.field`: a message has an unexpected value in that field.
 * - `MessageType.sent`: the message is sent in the trace but not in the specification, or vice
 *   versa.
 */
export const kindOf = (
  checkerState: CheckerState,
  line: TraceLine,
  divergence: Divergence,
): string => {
  const reason = mainReason(divergence.reasons)
  return reason === undefined
    ? (divergence.property?.property ?? 'Server')
    : refinedKind(checkerState, reason, divergence, line)
}
