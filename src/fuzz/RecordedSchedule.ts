/**
 * A schedule that replays the inputs of a trace. One step of the implementation may cover several actions
 * of the trace, so actions that the implementation takes automatically are not requested. Inputs that are
 * not enabled when their turn comes are skipped, which lets shrinking remove any line. A forbidden
 * request is given only if its line says that it was forbidden in the recorded run too.
 */
import { receivedBy } from '../check/search/Received.ts'
import { type ActionName, actions } from '../raft/Actions.ts'
import type { AdapterEnvelope, AdapterInput } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import {
  isGenerated,
  namesOf,
  type ObservedArguments,
  sendsTo,
  type TraceHeader,
  type TraceLine,
} from '../trace/RaftTrace.ts'
import { adaptElection, adaptReplication, mayIgnore } from './Adaptation.ts'
import type { RunPlan } from './AdapterRun.ts'
import { give, isForbidden, requestForbiddenChanges } from './ForbiddenRequests.ts'
import { createReadAdaptation } from './ReadHeartbeats.ts'
import { sendCompacted } from './Recovery.ts'
import {
  asSent,
  copiesOf,
  distance,
  HEARTBEAT_ACTIONS,
  type Inputs,
  isHeartbeat,
  isLoneHeartbeat,
  isRequestable,
  isSameKind,
  mayRequest,
  type Schedule,
  type ScheduleView,
  shorten,
  takeOwnSteps,
} from './Schedule.ts'
import {
  asRequested,
  clusterOf,
  completesCrash,
  crashPointOf,
  hasNoInput,
  newerCopiesOf,
  replayNoteOf,
  stageOf,
  wasForbidden,
  withheldBefore,
} from './Transcript.ts'
import { sameObserved } from './sameObserved.ts'

/** The input for a trace line, or the reason that the line has none. */
type Translation = AdapterInput | 'automatic' | 'skipped'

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
  const type = received?.message.type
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
        message.type === `${action}Request` &&
        message.source === line.server &&
        message.dest === sendsTo(line),
    )

/**
 * Translates a line on which the heartbeat timer fires. The line is named after the requests that it sent,
 * and that action may be disabled. For example, a leader may send a plain heartbeat to a follower that
 * needs a snapshot.
 */
const translateHeartbeat = (
  view: ScheduleView,
  line: TraceLine,
  named: ActionName,
): Translation => {
  if (isAlreadySent(view, line, named)) return 'automatic'
  const inputs = [named, ...HEARTBEAT_ACTIONS].map((action) => ({ server: line.server, action }))
  return (
    inputs.find((each) => isHeartbeat(view, each.action) && mayRequest(view, each)) ?? 'skipped'
  )
}

/** Translates a line that receives no message. */
const translate = (view: ScheduleView, line: TraceLine): Translation => {
  const names = namesOf(line)
  const timer = { server: line.server, action: 'AppendEntries' } as const
  // The line of a heartbeat has no action if the leader had no one to send it to.
  if (names.length === 0 && isLoneHeartbeat(view, timer)) return timer
  const action = names.find((name) => isRequestable(view, name))
  if (action === undefined)
    return names.some((name) => view.does.has(name)) ? 'automatic' : 'skipped'
  if (isHeartbeat(view, action)) return translateHeartbeat(view, line, action)
  const input = withArguments(line, action)
  if (input === undefined) return 'skipped'
  if (view.isEnabled(input)) return input
  return wasForbidden(line) && isForbidden(view, input)
    ? { ...input, isForbidden: true }
    : 'skipped'
}

/**
 * Repeats a line on which a leader was asked for entries that its snapshot covers. Returns whether the
 * leader sent them again, or undefined for any other line.
 */
function* repeatTrailingSend(view: ScheduleView, line: TraceLine): Inputs<boolean | undefined> {
  const { server, action, args: { j, n } = {} } = line
  if (action !== 'AppendEntries' || view.does.has(action)) return undefined
  if (j === undefined || n === undefined || view.isEnabled({ server, action, args: { j, n } }))
    return undefined
  return (yield* sendCompacted(view, server, { j, n })) === action
}

/** Returns true if a line has no input of its own, and only shows the state after a withheld request. */
const showsSideEffects = (line: TraceLine): boolean =>
  namesOf(line).length === 0 && withheldBefore(line).length > 0

/** Returns true if the previous line is the UpdateTerm step for the message that `line` handles. */
const followsItsUpdateTerm = (
  line: TraceLine | undefined,
  before: TraceLine | undefined,
): boolean =>
  line !== undefined &&
  before !== undefined &&
  namesOf(before).join() === 'UpdateTerm' &&
  before.server === line.server &&
  sameObserved(before.message, line.message)

/** Repeats the requests that the server withheld before a line. Returns the number that it had to skip. */
function* repeatWithheld(view: ScheduleView, line: TraceLine, next?: TraceLine): Inputs<number> {
  let skipped = 0
  // The restart that discards a queued request has a line of its own, unless shrinking has removed it.
  const following = showsSideEffects(line) ? next : line
  const isRestartNext = following?.server === line.server && following.action === 'Restart'
  const requests = withheldBefore(line)
  for (const request of requests) {
    const input = translate(view, { ...request, note: { forbidden: true } })
    if (typeof input === 'string' || input.isForbidden !== true) skipped++
    else if (isRestartNext && request === requests.at(-1)) yield input
    else yield* give(view, input)
  }
  return skipped
}

/** Gives the input of a line. Returns false if the input was skipped, altered or declined. */
function* repeatLine(view: ScheduleView, line: TraceLine, mayDecline: boolean): Inputs<boolean> {
  const message = receivedBy(line)
  const delivery = message && findSentMessage(view, message, line)
  const input = message ? receive(view, line, delivery?.received) : translate(view, line)
  const crash = crashPointOf(line)
  const isExact = delivery?.isExact !== false && (crash === undefined || view.canCrash)
  if (typeof input === 'string') return input === 'automatic' && isExact
  const before = view.latest(line.server)
  yield* give(view, crash !== undefined && view.canCrash ? { ...input, crash } : input)
  // Declining a saved run's last input, or a forbidden one, can be the very fix that the replay tests.
  return (
    isExact && (mayDecline || input.isForbidden === true || view.latest(line.server) !== before)
  )
}

/** Is called with the position of each line, up to the first one whose input is skipped or altered. */
type OnReach = (position: number) => void

/** Returns a schedule that replays the inputs in `lines`, in order. */
export const recordedSchedule = (lines: readonly TraceLine[], onReach?: OnReach): Schedule =>
  function* (view) {
    let skipped = 0
    for (const [k, line] of lines.map(asRequested).entries()) {
      if (skipped === 0) onReach?.(k)
      skipped += yield* repeatWithheld(view, line, lines[k + 1])
      if (completesCrash(line) || showsSideEffects(line) || hasNoInput(line)) continue
      // If UpdateTerm is automatic, the previous input has already delivered this message.
      if (view.does.has('UpdateTerm') && followsItsUpdateTerm(line, lines[k - 1])) continue
      const isFollowed =
        (yield* repeatTrailingSend(view, line)) ??
        (yield* repeatLine(view, line, k === lines.length - 1))
      if (!isFollowed) skipped++
    }
    return skipped
  }

/** After this many skipped inputs, the logs have little in common with the trace, and adapting requests only takes time. */
const MAX_SKIPPED_WHILE_ADAPTING = 10

/**
 * Returns a schedule that adapts a generated trace to the implementation. It ends with the membership
 * changes that must wait, because the specification has no step for a request that a leader refuses.
 */
const adaptedSchedule = (
  { options = [] }: TraceHeader,
  lines: readonly TraceLine[],
  onReach?: OnReach,
): Schedule =>
  function* (view) {
    // A no-op shifts all later entries, so the trace's indexes would select the wrong ones.
    const hasSameIndexes = options.includes('LeaderNoOp') === view.options.LeaderNoOp
    const adaptRead = createReadAdaptation(view)
    let skipped = 0
    for (const [k, line] of lines.entries()) {
      if (skipped === 0) onReach?.(k)
      let isFollowed = yield* adaptElection(view, line)
      // UpdateTerm must get the same message as the handler, so it waits until that message is chosen.
      if (followsItsUpdateTerm(lines[k + 1], line)) continue
      isFollowed ??= yield* adaptRead(line)
      if (hasSameIndexes && skipped < MAX_SKIPPED_WHILE_ADAPTING)
        isFollowed ??= yield* adaptReplication(view, line)
      const needsUpdateTerm =
        !view.does.has('UpdateTerm') && followsItsUpdateTerm(line, lines[k - 1])
      // The first delivery only updates the term, and the second runs the handler.
      if (isFollowed === undefined && needsUpdateTerm) yield* repeatLine(view, line, true)
      isFollowed ??= yield* repeatLine(view, line, mayIgnore(line))
      if (!isFollowed) skipped++
      if (!options.includes('AsynchronousStorage'))
        yield* takeOwnSteps(view, line.server, ['CompleteWrite'])
    }
    yield* requestForbiddenChanges(view)
    return skipped
  }

/** Returns the plan that replays a trace, followed by a recovery. Only a generated trace is adapted. */
export const replayPlan = (
  header: TraceHeader,
  lines: readonly TraceLine[],
  onReach?: OnReach,
): RunPlan => ({
  cluster: clusterOf(header),
  schedule: isGenerated(header)
    ? adaptedSchedule(header, lines, onReach)
    : recordedSchedule(lines.slice(0, replayNoteOf(header).scheduled), onReach),
  mode: 'recovery',
  stage: stageOf(header),
})
