/**
 * Checks the arguments of an event. The specification draws each argument from a set, such as Server
 * or SequenceNum, so the rules and their proof take for granted that it is well formed.
 */
import type { BatchableEvent, Event } from './Event.ts'
import type { Command, ServerId } from './Scalars.ts'
import type { Constants } from './Constants.ts'

/** Returns true for a string of 1 to 255 printable ASCII characters, without spaces. */
export const isServerId = (id: unknown): boolean =>
  typeof id === 'string' && /^[!-~]{1,255}$/.test(id)

/** Returns true for an integer from 1 to 2^48, the range in which the rules' arithmetic is exact. */
export const isPositiveInteger = (n: unknown): boolean =>
  Number.isInteger(n) && Number(n) >= 1 && Number(n) <= 2 ** 48

/** Returns false for a command that, once committed, could stop every server that applies it. */
const isCommand = ({ machine }: Constants, value: Command): boolean =>
  typeof value === 'string' && (machine.accepts?.(value) ?? true)

/**
 * Returns false for a client's request with an invalid command, client id or sequence number.
 *
 * Sequence numbers start at 1, because a new session records 0 as its last one. Request 0 would look
 * like a retry, and would be acknowledged without ever being executed.
 */
export const isWellFormed = (constants: Constants, event: BatchableEvent): boolean => {
  switch (event._tag) {
    case 'ClientRequest':
      return isCommand(constants, event.value)
    case 'SessionRequest':
      return (
        isPositiveInteger(event.clientId) &&
        isPositiveInteger(event.sequenceNum) &&
        isCommand(constants, event.value)
      )
    case 'RegisterClient':
    case 'WriteCompleted':
      return true
  }
}

/**
 * Returns false for an event that server `i` must ignore: a malformed request, a batch that contains
 * one, a membership change with no voters or an invalid id, or a misaddressed message.
 *
 * Without membership changes, also returns false for a message from outside the cluster. With them, a
 * message can come from a member that this server has not yet heard of (dissertation §4.1).
 */
export const isValidEvent = (constants: Constants, i: ServerId, event: Event): boolean => {
  if (event._tag === 'Receive') {
    const { servers, options } = constants
    const { source, dest } = event.message
    const isOpen = options.JointConsensus || options.SingleServerChanges
    return dest === i && source !== i && (isOpen || servers.includes(source))
  }
  if (event._tag === 'Batch') return event.events.every((each) => isWellFormed(constants, each))
  if (event._tag === 'ClientRequest' || event._tag === 'SessionRequest')
    return isWellFormed(constants, event)
  if (event._tag === 'ChangeConfiguration')
    return event.newVoters.length > 0 && [...event.newVoters].every(isServerId)
  if (event._tag === 'AddLearner' || event._tag === 'AddServer') return isServerId(event.server)
  return true
}
