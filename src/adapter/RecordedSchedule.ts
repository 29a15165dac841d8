/**
 * A schedule that replays the inputs of a recorded trace. One step of the implementation may cover
 * several actions of the trace, so actions that the implementation takes automatically are not
 * requested. Inputs that the specification does not enable in the current state are skipped and
 * counted.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { AdapterEnvelope, AdapterInput } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import { namesOf, sendsTo, type TraceLine } from '../trace/RaftTrace.ts'
import { receivedBy } from '../check/search/Received.ts'
import {
  isRequestable,
  isHeartbeat,
  inputToReceive,
  type Schedule,
  type ScheduleView,
} from './Schedule.ts'

/**
 * The result of translating a trace line: an input to request, 'byItself' if the implementation
 * takes the action automatically, or 'leftOut' if the line cannot be replayed.
 */
type Translation = AdapterInput | 'byItself' | 'leftOut'

const hasSameTypeAndLink = (recorded: ObservedMessage, { message }: AdapterEnvelope): boolean =>
  'type' in recorded &&
  'type' in message &&
  recorded.type === message.type &&
  recorded.source === message.source &&
  recorded.dest === message.dest

/**
 * Returns true if the recorded message and the sent message agree on every field that both have.
 */
const hasSameFields = (recorded: ObservedMessage, { message }: AdapterEnvelope): boolean => {
  const sent = new Map<string, unknown>(Object.entries(message))
  return Object.entries(recorded).every(
    ([key, value]) => !sent.has(key) || JSON.stringify(value) === JSON.stringify(sent.get(key)),
  )
}

/**
 * Returns the sent message that best matches a recorded one. Prefers an equal message in flight,
 * then an equal message that was already delivered or lost, then the oldest message in flight with
 * the same type, sender, and recipient.
 */
const findSentMessage = (
  { network }: ScheduleView,
  recorded: ObservedMessage,
): AdapterEnvelope | undefined => {
  const inFlight = network.inFlight().filter((envelope) => hasSameTypeAndLink(recorded, envelope))
  return (
    inFlight.find((envelope) => hasSameFields(recorded, envelope)) ??
    network
      .history()
      .findLast(
        (envelope) => hasSameTypeAndLink(recorded, envelope) && hasSameFields(recorded, envelope),
      ) ??
    inFlight[0]
  )
}

const receive = (view: ScheduleView, recorded: ObservedMessage): Translation => {
  const envelope = findSentMessage(view, recorded)
  const input = envelope && inputToReceive(view, envelope)
  if (envelope === undefined || input === undefined) return 'leftOut'
  if (input.action !== 'UpdateTerm') view.network.remove(envelope)
  return input
}

/**
 * Returns an input that tells the server that a heartbeat is due. Returns 'byItself' (no input is
 * needed) if the server already has a message in flight with the line's request type and recipient.
 */
const heartbeat = (view: ScheduleView, line: TraceLine, action: ActionName): Translation => {
  const { server } = line
  const dest = sendsTo(line) ?? line.sent?.[0]?.dest
  const type = `${action}Request`
  const isInFlight = view.network
    .inFlight()
    .some(
      ({ message }) =>
        'type' in message &&
        message.type === type &&
        message.source === server &&
        (dest === undefined || message.dest === dest),
    )
  return isInFlight ? 'byItself' : { server, action }
}

const translateLine = (view: ScheduleView, line: TraceLine): Translation => {
  const observed = receivedBy(line)
  if (observed !== undefined) return receive(view, observed)
  const action = namesOf(line).find((name) => isRequestable(view, name))
  if (action === undefined) return namesOf(line).length === 0 ? 'leftOut' : 'byItself'
  if (isHeartbeat(view, action)) return heartbeat(view, line, action)
  const { server, args } = line
  return { server, action, ...(args && { args }) }
}

/** Returns true if the previous line is the UpdateTerm step for the message that `line` handles. */
const followsItsUpdateTerm = (line: TraceLine, before: TraceLine | undefined): boolean =>
  before !== undefined &&
  namesOf(before).join() === 'UpdateTerm' &&
  before.server === line.server &&
  JSON.stringify(before.message) === JSON.stringify(line.message)

/** Returns a schedule that replays the inputs in `lines`, in order. */
export const recordedSchedule = (lines: readonly TraceLine[]): Schedule => {
  let at = 0
  let leftOut = 0
  return {
    next: (view) => {
      while (at < lines.length) {
        const line = lines[at] as TraceLine
        const before = lines[at - 1]
        at++
        // If UpdateTerm is automatic, the previous input has already delivered this message.
        if (view.does.has('UpdateTerm') && followsItsUpdateTerm(line, before)) continue
        const choice = translateLine(view, line)
        if (choice === 'byItself') continue
        if (choice !== 'leftOut' && view.isEnabled(choice)) return choice
        leftOut++
      }
      return undefined
    },
    leftOut: () => leftOut,
  }
}
