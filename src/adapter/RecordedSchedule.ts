/**
 * A schedule that replays the inputs of a trace. One step of the implementation may cover several actions
 * of the trace, so actions that the implementation takes automatically are not requested. Inputs that are
 * not enabled when their turn comes are skipped, which lets shrinking remove any line.
 */
import { receivedBy } from '../check/search/Received.ts'
import { type ActionName, actions } from '../raft/Actions.ts'
import type { AdapterEnvelope, AdapterInput } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import {
  namesOf,
  type ObservedArguments,
  sendsTo,
  type TraceHeader,
  type TraceLine,
} from '../trace/RaftTrace.ts'
import type { RunPlan } from './AdapterRun.ts'
import {
  copiesOf,
  distance,
  isHeartbeat,
  isRequestable,
  isSameKind,
  mayRequest,
  messageTypeOf,
  type Schedule,
  type ScheduleView,
} from './Schedule.ts'
import {
  clusterOf,
  completesCrash,
  crashPointOf,
  newerCopiesOf,
  replayNoteOf,
} from './Transcript.ts'

/** The input for a trace line, or the reason that the line has none. */
type Translation = AdapterInput | 'automatic' | 'skipped'

/**
 * Returns a sent message with the recorded type, sender and recipient. Prefers the copy that the line
 * identifies, then an equal message in flight, then an equal message that was already delivered, and then
 * the most similar message in flight.
 */
const findSentMessage = (
  { network }: ScheduleView,
  recorded: ObservedMessage,
  newerCopies: number | undefined,
): AdapterEnvelope | undefined => {
  const inFlight = network.inFlight().filter(({ message }) => isSameKind(recorded, message))
  const copies = copiesOf(network, recorded)
  const identified = newerCopies === undefined ? undefined : copies[newerCopies]
  if (identified && (!network.isOrdered || inFlight.includes(identified))) return identified
  return (
    inFlight.find((each) => copies.includes(each)) ??
    (network.isOrdered ? undefined : copies[0]) ??
    inFlight
      .toReversed()
      .toSorted((a, b) => distance(recorded, a.message) - distance(recorded, b.message))[0]
  )
}

/** Returns the input for an action, or undefined if the line lacks an argument other than the command. */
const withArguments = (
  { server, args }: TraceLine,
  action: ActionName,
): AdapterInput | undefined => {
  const given: ObservedArguments = { v: 'command', ...args }
  const names = actions[action].parameters.filter((name) => name !== 'i' && name !== 'm')
  if (names.some((name) => given[name] === undefined)) return undefined
  const used = Object.fromEntries(names.map((name) => [name, given[name]]))
  return { server, action, ...(names.length > 0 && { args: used }) }
}

const receive = (view: ScheduleView, line: TraceLine, received?: AdapterEnvelope): Translation => {
  const type = received && messageTypeOf(received.message)
  if (received === undefined || type === undefined) return 'skipped'
  const input = (['UpdateTerm', `Handle${type}`] as const)
    .map((action): AdapterInput => ({ server: line.server, action, received }))
    .find((each) => mayRequest(view, each))
  if (input !== undefined && input.action !== 'UpdateTerm') view.network.remove(received)
  return input ?? 'skipped'
}

/** Returns true if the line sends one request, and the server has already sent such a request. */
const isAlreadySent = ({ network }: ScheduleView, line: TraceLine, action: ActionName): boolean =>
  network
    .inFlight()
    .some(
      ({ message }) =>
        messageTypeOf(message) === `${action}Request` &&
        message.source === line.server &&
        message.dest === sendsTo(line),
    )

const translate = (view: ScheduleView, line: TraceLine): Translation => {
  const message = receivedBy(line)
  if (message !== undefined)
    return receive(view, line, findSentMessage(view, message, newerCopiesOf(line)))
  const names = namesOf(line)
  const action = names.find((name) => isRequestable(view, name))
  if (action === undefined)
    return names.some((name) => view.does.has(name)) ? 'automatic' : 'skipped'
  if (isHeartbeat(view, action) && isAlreadySent(view, line, action)) return 'automatic'
  const input = isHeartbeat(view, action)
    ? { server: line.server, action }
    : withArguments(line, action)
  return input !== undefined && view.isEnabled(input) ? input : 'skipped'
}

/** Returns true if the previous line is the UpdateTerm step for the message that `line` handles. */
const followsItsUpdateTerm = (line: TraceLine, before: TraceLine | undefined): boolean =>
  before !== undefined &&
  namesOf(before).join() === 'UpdateTerm' &&
  before.server === line.server &&
  JSON.stringify(before.message) === JSON.stringify(line.message)

/** Returns a schedule that replays the inputs in `lines`, in order. */
export const recordedSchedule = (lines: readonly TraceLine[]): Schedule =>
  function* (view) {
    let skipped = 0
    for (const [k, line] of lines.entries()) {
      if (completesCrash(line)) continue
      // If UpdateTerm is automatic, the previous input has already delivered this message.
      if (view.does.has('UpdateTerm') && followsItsUpdateTerm(line, lines[k - 1])) continue
      const input = translate(view, line)
      const crash = crashPointOf(line)
      if (input === 'skipped' || (crash !== undefined && !view.canCrash)) skipped++
      if (typeof input === 'string') continue
      yield crash !== undefined && view.canCrash ? { ...input, crash } : input
    }
    return skipped
  }

/** Returns the plan that replays a trace, followed by a recovery. */
export const replayPlan = (header: TraceHeader, lines: readonly TraceLine[]): RunPlan => ({
  cluster: clusterOf(header),
  schedule: recordedSchedule(lines.slice(0, replayNoteOf(header).scheduled)),
  mode: 'recovery',
})
