/**
 * Runs test vectors through an adapter. A vector's `run` leads one server to the vector's state, with
 * made-up messages from the other servers. The specification checks each step, as in any other run, so a
 * benign deviation does not fail a vector.
 */
import * as t from 'io-ts'
import type { ActionName } from '../raft/Actions.ts'
import type { Options } from '../raft/Server.ts'
import { internalActions } from '../raft/step.ts'
import { createTolerantMonitor } from '../check/runs/tolerantMonitor.ts'
import type { AdapterInput, EventResponse, InitRequest } from '../trace/Adapter.ts'
import type { ObservedMessage } from '../trace/Observed.ts'
import { OPTIONS, TraceLine } from '../trace/RaftTrace.ts'
import { allMessageFields } from '../trace/Variables.ts'
import type { RunPlan } from './AdapterRun.ts'
import {
  deliver,
  type Inputs,
  isHeartbeat,
  mayRequest,
  type ScheduleView,
  takeOwnSteps,
} from './Schedule.ts'
import { headerOf } from './Transcript.ts'

/** Accepts the fields of a vector that `fuzz` uses (docs/reference/adapter-protocol.md). */
export const vectorCodec = t.type({
  id: t.string,
  options: t.array(t.string),
  runUnless: t.array(t.string),
  servers: t.array(t.string),
  initialVoters: t.array(t.string),
  server: t.string,
  run: t.array(t.UnknownRecord),
  input: t.UnknownRecord,
  refused: t.boolean,
})

export type AdapterVector = t.TypeOf<typeof vectorCodec>

/** The vectors' name for an implementation that applies entries only on request. */
const SLOW_APPLY = 'SlowStateMachine'
/** The number of client sessions per server in all vectors. */
const MAX_SESSIONS = 2

/** The fields of each type of message that an adapter has sent without a `note`. */
export type MessageShapes = Map<string, Set<string>>

const typeOf = (message: ObservedMessage): string => ('type' in message ? message.type : '')

/** Adds the fields of the messages in a response. */
export const learnShapes = (shapes: MessageShapes, response: EventResponse): void => {
  for (const { message, note } of 'sent' in response ? response.sent : []) {
    const known = shapes.get(typeOf(message)) ?? ['source']
    if (note === undefined)
      shapes.set(typeOf(message), new Set([...known, ...Object.keys(message)]))
  }
}

/** The message fields that belong to an option, with their values if that option is off. */
const OPTION_FIELDS = new Map<string, unknown>(
  Object.entries(allMessageFields).flatMap(([name, kind]) =>
    kind.option === undefined ? [] : [[name, kind.defaultValue()]],
  ),
)

/**
 * Returns a vector's message with the fields that the adapter's own messages have. Returns undefined if
 * the two differ in more than the fields of options, because the adapter might not understand the message.
 */
const adaptMessage = (
  shapes: MessageShapes,
  message: ObservedMessage,
): ObservedMessage | undefined => {
  const own = shapes.get(typeOf(message)) ?? new Set()
  const isShared = (name: string) => OPTION_FIELDS.has(name) || (own.has(name) && name in message)
  const defaults = [...OPTION_FIELDS].filter(([name]) => own.has(name))
  return [...own, ...Object.keys(message)].every(isShared)
    ? { ...Object.fromEntries(defaults), ...message }
    : undefined
}

/** The reasons for skipping a vector, each of which completes "N vectors ...". */
export const SKIP_REASONS = {
  impossible: 'give an input that cannot occur in a correct cluster',
  options: 'need other options or another cluster size',
  messages:
    'need made-up messages, but your messages have a note, other fields or an ordered network',
  unreachable: 'need a step that your servers take automatically or differently',
} as const

export type SkipReason = keyof typeof SKIP_REASONS

const clusterOf = ({ servers, initialVoters, options }: AdapterVector): InitRequest => ({
  servers,
  ...(initialVoters.length < servers.length && { initialVoters }),
  ...(options.includes('ClientSessions') && { maxSessions: MAX_SESSIONS }),
  options: OPTIONS.filter((option) => options.includes(option)),
})

const linesOf = ({ server, run, input }: AdapterVector): readonly (TraceLine | undefined)[] =>
  [...run, input].map((fields) => {
    const line = { server, ...fields }
    return TraceLine.is(line) ? line : undefined
  })

/**
 * Returns a request with its previous entry as one of its entries. The monitor doubts the prevLogTerm
 * of a request until a follower accepts it, but a correct leader never misstates that field.
 */
const withPreviousEntry = (message: ObservedMessage): ObservedMessage => {
  const { prevLogTerm: term, ...request } = message
  const { prevLogIndex = 0, entries = [] } = request
  return term === undefined || prevLogIndex === 0
    ? message
    : { ...request, prevLogIndex: prevLogIndex - 1, entries: [{ term }, ...entries] }
}

/** Returns true if no correct cluster could send the vector's messages, so a server may panic on them. */
const isImpossible = (vector: AdapterVector): boolean => {
  const at = { file: vector.id, line: 1 }
  const header = { ...headerOf(clusterOf(vector)), complete: [], mayLoseLines: true }
  const monitor = createTolerantMonitor(header, 'per-server', () => at)
  for (const line of linesOf(vector))
    if (line?.message !== undefined)
      monitor.add({ ...line, message: withPreviousEntry(line.message) }, at)
  return monitor.finish().violations.length > 0
}

/** Returns true if the vector applies to an implementation that uses the given options. */
export const fitsOptions = ({ options, runUnless }: AdapterVector, used: Options): boolean =>
  OPTIONS.every((option) => !(used[option] ? runUnless : options).includes(option))

/** Returns the reason to skip a vector without creating its cluster, if there is one. */
export const findSkipReason = (
  vector: AdapterVector,
  supported: readonly string[],
  shapes: MessageShapes,
): SkipReason | undefined => {
  if (!vector.options.every((option) => option === SLOW_APPLY || supported.includes(option)))
    return 'options'
  if (vector.refused || isImpossible(vector)) return 'impossible'
  const isDeliverable = (line: TraceLine | undefined): boolean =>
    line !== undefined &&
    (line.message === undefined || adaptMessage(shapes, line.message) !== undefined)
  return linesOf(vector).every(isDeliverable) ? undefined : 'messages'
}

function* give(view: ScheduleView, shapes: MessageShapes, line: TraceLine): Inputs<boolean> {
  const { server, action, args } = line
  const message = line.message && adaptMessage(shapes, line.message)
  const before = view.latest(server)
  if (message !== undefined) {
    if (!view.network.isOrdered) yield* deliver(view, { message: { ...message, dest: server } })
  } else if (action !== undefined) {
    const input: AdapterInput = {
      server,
      action,
      ...(args && !isHeartbeat(view, action) && { args }),
    }
    if (mayRequest(view, input)) yield input
  }
  return view.latest(server) !== before
}

/** Returns the plan for a vector. Its schedule skips no input if the server takes every step of the vector. */
export const vectorPlan = (vector: AdapterVector, shapes: MessageShapes): RunPlan => {
  const isSlow = vector.options.includes(SLOW_APPLY)
  const ownSteps = internalActions.filter(
    (action: ActionName) => action !== 'UpdateTerm' && !(isSlow && action === 'ApplyEntry'),
  )
  return {
    cluster: clusterOf(vector),
    mode: 'one server',
    *schedule(view) {
      const lines = linesOf(vector)
      if (!fitsOptions(vector, view.options) || (isSlow && view.does.has('ApplyEntry')))
        return lines.length
      for (const [k, line] of lines.entries()) {
        // After a deviation, the remaining messages might be ones that no correct server could send.
        if (line === undefined || view.hasDeviated() || !(yield* give(view, shapes, line)))
          return lines.length - k
        yield* takeOwnSteps(view, vector.server, ownSteps)
      }
      return view.hasDeclined() ? 1 : 0
    },
  }
}
