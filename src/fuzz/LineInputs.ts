/** Finds the input that a trace line stands for in a running cluster, or the reason that there is none. */
import { receivedBy } from '../check/search/Received.ts'
import { isPossible } from '../mapping/Correspondence.ts'
import { type ActionName, actions } from '../raft/Actions.ts'
import type { AdapterEnvelope, AdapterInput } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import { namesOf, type ObservedArguments, sendsTo, type TraceLine } from '../trace/RaftTrace.ts'
import { ANY_ROLE_REQUESTS, isFollowerRequest } from './ClientRequests.ts'
import { isClientRequest, isForbidden } from './ForbiddenRequests.ts'
import { withHiddenRound } from './QueuedReads.ts'
import {
  asSent,
  copiesOf,
  distance,
  handlerOf,
  HEARTBEAT_ACTIONS,
  isHeartbeat,
  isLeader,
  isLoneHeartbeat,
  isRequestable,
  isSameKind,
  mayRequest,
  type ScheduleView,
  shorten,
  timerOf,
} from './Schedule.ts'
import { sameObserved } from './sameObserved.ts'
import { forwarderOf, newerCopiesOf, wasForbidden } from './Transcript.ts'

/** The input for a line. A line without an input or a reason is a step that the server takes automatically. */
export interface LineInput {
  readonly input?: AdapterInput
  /** The reason that the line has no input, or that the input differs from the line. */
  readonly why?: string | undefined
}

/** A message to deliver. It is exact if it is the one that was recorded. */
interface Delivery {
  readonly received: AdapterEnvelope
  readonly isExact: boolean
}

/**
 * Returns a sent message with the recorded type, sender and recipient. Prefers the copy that the line
 * identifies, then an equal message in flight, then an equal message that was already delivered, and then
 * the most similar message in flight.
 */
const findSentMessage = (
  { network, canShorten }: ScheduleView,
  recorded: ObservedMessage,
  line: TraceLine,
): Delivery | undefined => {
  const isShortened = line.shortened === true
  const inFlight = network.inFlight().filter(({ message }) => isSameKind(recorded, message))
  const isInFlight = (copy: AdapterEnvelope): boolean => inFlight.includes(asSent(copy))
  const copies = copiesOf(network, recorded, isShortened).filter(
    (copy) => !isShortened || canShorten(copy),
  )
  const newerCopies = newerCopiesOf(line)
  const identified = newerCopies === undefined ? undefined : copies[newerCopies]
  if (identified && (!network.isOrdered || isInFlight(identified)))
    return { received: identified, isExact: true }
  const equal = copies.findLast(isInFlight) ?? (network.isOrdered ? undefined : copies[0])
  if (equal !== undefined) return { received: equal, isExact: newerCopies === undefined }
  const [similar] = inFlight
    .map((sent) =>
      isShortened && canShorten(sent) ? shorten(sent, recorded.entries?.length ?? 0) : sent,
    )
    .toReversed()
    .toSorted((a, b) => distance(recorded, a.message) - distance(recorded, b.message))
  return similar && { received: similar, isExact: false }
}

const CAMPAIGNS: readonly ActionName[] = ['Timeout', 'BecomePreCandidate']

/** Returns the reason that an input may not be requested now. */
const whyDisabled = (view: ScheduleView, { server, action }: AdapterInput): string => {
  if (!isPossible(action, view.options)) return "the adapter's options rule it out"
  if (!isRequestable(view, action)) return `it is not part of the stage ${view.stage ?? ''}`
  const timer = timerOf(view, action)
  const { role, currentTerm } = view.statusOf(server)
  const status = `${server} is a ${role === 'PreCandidate' ? 'pre-candidate' : role.toLowerCase()} in term ${currentTerm}`
  if (timer !== undefined && view.latest(server)?.timers?.includes(timer) === false)
    return `${status}, and its ${timer} timer is not pending`
  if (role !== 'Leader' && ANY_ROLE_REQUESTS.includes(action) && !view.can.has('anyRole'))
    return `${status}, and the adapter does not list "anyRole" in "can"`
  if (CAMPAIGNS.includes(action) && view.statusOf(server).heardFromLeader)
    return `${status}, and still hears from a leader; add a LeaderContactLapsed line before this one`
  return `${status}, and the specification does not enable the action in its state`
}

const LOST_COPY = 'the recorded copy of the message is not available'

/** Returns the reason that a message is delivered in place of the recorded one. */
const whySimilar = (view: ScheduleView, recorded: ObservedMessage, received: AdapterEnvelope) => {
  const actual = new Map<string, unknown>(Object.entries(received.message))
  const [field, value] =
    Object.entries(recorded).find(
      ([key, each]) => actual.has(key) && !sameObserved(each, actual.get(key)),
    ) ?? []
  if (field === undefined) return LOST_COPY
  if (field !== 'entries')
    return `the most similar message has ${field} = ${JSON.stringify(actual.get(field))} instead of ${JSON.stringify(value)}`
  return view.canShorten(received)
    ? 'the most similar message has other entries'
    : 'the most similar message has other entries, and the adapter cannot shorten it'
}

/** Takes the message that a line receives off the network, unless its recipient must first update its term. */
const receive = (view: ScheduleView, line: TraceLine, recorded: ObservedMessage): LineInput => {
  const { type, source, dest = line.server } = recorded
  if (type === undefined || source === undefined)
    return { why: 'the line needs a "message" with "type" and "source"' }
  const delivery = findSentMessage(view, recorded, line)
  if (delivery === undefined)
    return view.network.history().some(({ message }) => isSameKind(recorded, message))
      ? { why: `no ${type} from ${source} to ${dest} is in flight any longer` }
      : { why: `${source} has sent no ${type} to ${dest}` }
  const { received, isExact } = delivery
  const handler: AdapterInput = { server: line.server, action: `Handle${type}`, received }
  const input = [{ ...handler, action: 'UpdateTerm' } as const, handler].find((each) =>
    mayRequest(view, each),
  )
  if (input === undefined) return { why: whyDisabled(view, handler) }
  if (input === handler) view.network.remove(received)
  return { input, why: isExact ? undefined : whySimilar(view, recorded, received) }
}

/** Takes the forwarding message that a line receives off the network. */
const receiveForward = (view: ScheduleView, line: TraceLine, source: string): LineInput => {
  const { received, isExact } = findSentMessage(view, { source, dest: line.server }, line) ?? {}
  if (received === undefined) return { why: `${source} has no Forward message for ${line.server}` }
  view.network.remove(received)
  return { input: handlerOf(received), why: isExact ? undefined : LOST_COPY }
}

/** Returns true if the line sends one request, and the server has already sent such a request. */
const isAlreadySent = ({ network }: ScheduleView, line: TraceLine, action: ActionName): boolean =>
  network
    .inFlight()
    .some(
      ({ message }) =>
        message.type === `${action}Request` &&
        message.source === line.server &&
        message.dest === sendsTo(line),
    )

/**
 * Translates a line on which the heartbeat timer fires. The line is named after the requests that it sent,
 * and that action may be disabled. For example, a leader may send a plain heartbeat to a follower that
 * needs a snapshot.
 */
const translateHeartbeat = (view: ScheduleView, line: TraceLine, named: ActionName): LineInput => {
  const { server } = line
  const input = [named, ...HEARTBEAT_ACTIONS]
    .map((action) => ({ server, action }))
    .find((each) => isHeartbeat(view, each.action) && mayRequest(view, each))
  return input ? { input } : { why: whyDisabled(view, { server, action: named }) }
}

export const DEFAULT_COMMAND = 'command'

/** Translates a line whose action may be requested. Only its command may be omitted. */
const translateRequest = (
  view: ScheduleView,
  line: TraceLine,
  action: ActionName,
  isVerbatim: boolean,
): LineInput => {
  const { server } = line
  const given: ObservedArguments = { v: DEFAULT_COMMAND, ...line.args }
  const names = actions[action].parameters.filter((name) => name !== 'i' && name !== 'm')
  const missing = names.find((name) => given[name] === undefined)
  if (missing !== undefined) return { why: `the line needs "${missing}" in "args"` }
  const args: ObservedArguments = Object.fromEntries(names.map((name) => [name, given[name]]))
  const input = { server, action, ...(names.length > 0 && { args }) }
  if (view.isEnabled(input) || isFollowerRequest(view, input)) return { input }
  const stranger = [args.j ?? server, ...(args.newVoters ?? [])].find(
    (id) => !view.servers.includes(id),
  )
  if (stranger !== undefined) return { why: `${stranger} is not one of the header's "servers"` }
  const isGiven = isVerbatim
    ? isClientRequest(action) && isLeader(view, server)
    : wasForbidden(line) && isForbidden(view, input)
  return isGiven ? { input: { ...input, isForbidden: true } } : { why: whyDisabled(view, input) }
}

/**
 * Returns the input for a line.
 *
 * @param isVerbatim gives a leader any request. Otherwise, a request that is not enabled must be forbidden
 * both now and in the recorded run.
 * @param isWritten fires the heartbeat timer even if the line's request is already in flight
 */
export const inputFor = (
  view: ScheduleView,
  line: TraceLine,
  isVerbatim: boolean,
  isWritten = false,
): LineInput => {
  const message = receivedBy(withHiddenRound(line))
  if (message !== undefined) return receive(view, line, message)
  const forwarder = forwarderOf(line)
  if (forwarder !== undefined) return receiveForward(view, line, forwarder)
  const { server } = line
  const names = namesOf(line)
  const [first] = names
  const timer = { server, action: 'AppendEntries' } as const
  // The line of a heartbeat has no action if the leader had no one to send it to.
  if (first === undefined)
    return isLoneHeartbeat(view, timer)
      ? { input: timer }
      : { why: 'the line has neither "action" nor "message"' }
  const action = names.find((name) => isRequestable(view, name))
  if (action === undefined)
    return names.some((name) => view.does.has(name))
      ? {}
      : { why: whyDisabled(view, { server, action: first }) }
  if (!isHeartbeat(view, action)) return translateRequest(view, line, action, isVerbatim)
  return !isWritten && isAlreadySent(view, line, action)
    ? {}
    : translateHeartbeat(view, line, action)
}
