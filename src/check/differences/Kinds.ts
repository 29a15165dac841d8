/** Names for the ways in which lines differ from the paper, in the specification's words. */
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { statesOf, type CheckerState } from '../known/Memory.ts'
import type { Difference } from '../observed/Observation.ts'
import { textOf } from '../observed/Records.ts'
import type { Divergence, Reason } from '../reasons/Divergence.ts'

export const typeOf = (message: object): string =>
  'type' in message && typeof message.type === 'string' ? message.type : 'Message'

/** The first name in an expression that is a variable's or a definition's. */
const subjectOf = (expression = ''): string => {
  const words = expression.replaceAll(/\\\w+/g, ' ').match(/[A-Za-z]\w+/g) ?? []
  return words.find((word) => !['Cardinality', 'Len', 'DOMAIN'].includes(word)) ?? 'guard'
}

export const actionOf = (instance: string): string => instance.replace(/\(.*/s, '')

/** Of an answer, whether it grants or succeeds says more than what goes with that. */
export const telling = (differences: readonly Difference[]): Difference | undefined =>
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
      return `${reason.type}.${telling(reason.differences)?.field ?? 'sent'}`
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

/** Of the reasons why a line differs, the one that says most. */
export const tellingReason = (reasons: readonly Reason[]): Reason | undefined => {
  const [first] = reasons
  // What was tried besides, for the sake of a variable, says less than that it has another value.
  const behind = reasons.find((reason) => reason._tag === 'OtherState')
  const isBeside =
    first?._tag === 'NotEnabled' &&
    behind !== undefined &&
    !behind.actions.some((name) => name === actionOf(first.action))
  return isBeside ? behind : first
}

/** Whether a quorum has granted a server pre-votes, if those count that it asked for to begin its term. */
const hasEarlierPreVotes = (memory: CheckerState, dest: string, currentTerm: number): boolean => {
  const { sent, vocabulary, configurations, inFlightUnknown } = memory.scene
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
    statesOf(memory, dest).some((state) => configurations.isQuorum({ server, state }, granting))
  )
}

/**
 * Some kinds are accepted for most systems, for one cause each. Where a line cannot have that cause its kind
 * has another name, so that it is not accepted with them.
 */
const narrower = (
  memory: CheckerState,
  reason: Reason,
  { before }: Divergence,
  { server, message }: TraceLine,
): string => {
  const kind = kindOfReason(reason)
  const was = (variable: string): number => Number(new Map(before).get(variable))
  if (kind === 'BecomeCandidate.servers') {
    const mayBeGranted =
      message !== undefined && !('voteGranted' in message && !message.voteGranted)
    return mayBeGranted && hasEarlierPreVotes(memory, server, was('currentTerm'))
      ? kind
      : 'BecomeCandidate.voteGranted'
  }
  if (reason._tag !== 'SendsOther') return kind
  const { field, expected, observed } = telling(reason.differences) ?? {}
  // In its own term a server may know that the election is over.
  if (field === 'voteGranted' && observed === 'false' && (message?.term ?? 0) > was('currentTerm'))
    return `${reason.type}.Refused`
  if (kind === 'PreVoteResponse.voteGranted') {
    // Only the branch that got furthest tells: one half of UpToDate is false of any log.
    const isBehind = reason.because[0]?.text.includes('m.lastLog') === true
    return isBehind ? 'PreVoteResponse.UpToDate' : kind
  }
  if (kind !== 'AppendEntriesResponse.matchIndex') return kind
  const known = Math.max(Number(expected), was('commitIndex'))
  return Number(observed) > known ? 'AppendEntriesResponse.Acknowledged' : kind
}

/**
 * The way in which a line differs: an action and what does not let it be taken, or the variable that is
 * another behind it; or a message and its field, or `sent` where only one of the two sends one.
 */
export const kindOf = (memory: CheckerState, line: TraceLine, divergence: Divergence): string => {
  const reason = tellingReason(divergence.reasons)
  return reason === undefined
    ? (divergence.property?.property ?? 'Server')
    : narrower(memory, reason, divergence, line)
}
