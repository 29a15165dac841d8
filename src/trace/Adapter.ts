/**
 * The protocol between `fuzz` and an implementation under test
 * (docs/reference/adapter-protocol.md). Each request and response is one line of JSON. States,
 * messages, and actions use the trace format, so that each response can become a trace line.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { OptionName } from '../raft/Constants.ts'
import type { Codec } from './Codec.ts'
import {
  anything,
  closed,
  constant,
  flag,
  isObject,
  list,
  name,
  nullable,
  optional,
  required,
  text,
} from './Codec.ts'
import { decodeReported, decodeValue, show } from './explain.ts'
import type { NumericConstantName } from './NumericConstants.ts'
import { MAX_ITEMS, ObservedMessage, ObservedState, ServerId as Id } from './Observed.ts'
import { parseJson } from './Json.ts'
import {
  ACTIONS,
  Implementation,
  type ObservedArguments,
  OPTIONS,
  type TraceHeader,
} from './RaftTrace.ts'
import { CommandResults, ReadMarks } from './Requests.ts'

/** The cluster to create at the start of a run. Every server begins in its initial state. */
export type InitRequest = Pick<TraceHeader, 'servers' | 'initialVoters' | NumericConstantName> &
  Required<Pick<TraceHeader, 'options'>>

const CAPABILITIES = ['answers', 'anyRole', 'clock', 'crash', 'meanwhile', 'shorten'] as const

/** An optional adapter feature, which lets `fuzz` inject more kinds of faults. */
export type AdapterCapability = (typeof CAPABILITIES)[number]

/** The adapter's response to `init`, sent once the cluster is ready. */
export interface ReadyResponse {
  readonly ready: true
  readonly implementation?: TraceHeader['implementation']
  /**
   * The actions that a server takes on its own within a step. All others are requested explicitly.
   */
  readonly does: readonly ActionName[]
  /** The actions that a server may refuse, or postpone if they are automatic, although they are enabled. */
  readonly mayDecline?: readonly ActionName[]
  readonly can?: readonly AdapterCapability[]
  /** The options that the implementation uses, if they differ from the requested ones. */
  readonly options?: readonly OptionName[]
  /** The names of deviations from the paper that should not fail the run. */
  readonly accept?: readonly string[]
  /** `ordered` if the implementation's transport never reorders or duplicates messages on a link. */
  readonly network?: TraceHeader['network']
}

/**
 * The adapter's response when the implementation declines to take the requested step, with the
 * reason.
 */
export interface RejectedResponse {
  readonly refused: string
}

/** The response of a server that ignores a message, which is then treated as lost. */
export interface LostResponse {
  readonly lost: string
  /** See `StepResponse`. */
  readonly disturbance?: string
}

/** The response of an adapter that has found a bug by itself, such as a deadlock. Its process is then replaced. */
export interface BugResponse {
  readonly bug: { readonly name: string; readonly why: string }
}

/** A sent message, to be delivered to its recipient. */
export interface AdapterEnvelope {
  readonly message: ObservedMessage & { readonly dest: ServerId }
  /** Opaque data that the sending adapter attaches for the recipient. */
  readonly note?: unknown
  /** The request that was sent, if this is a copy without its last entries. */
  readonly original?: AdapterEnvelope
}

/**
 * Returns true for a message that forwards a client's request or its response. The specification has no such
 * message, so it has only a sender and a recipient. The input that delivers it has the action ClientRequest.
 */
export const isForward = (envelope: AdapterEnvelope | undefined): boolean =>
  envelope !== undefined && envelope.message.type === undefined

/** The `type` of a forwarding message in the protocol, and the `action` of the event that delivers it. */
const FORWARD = { type: 'Forward', action: 'HandleForward' } as const

/** A request for one server to take a step. */
export interface AdapterInput {
  readonly server: ServerId
  readonly action: ActionName
  readonly args?: ObservedArguments
  readonly received?: AdapterEnvelope
  /**
   * If set, the server crashes and restarts after this many writes and sends, or at the end of the
   * step if there are fewer.
   */
  readonly crash?: number
  /** A message to deliver while the server is in the middle of this step. */
  readonly meanwhile?: AdapterEnvelope
  /** True if the server must refuse or postpone this request. The adapter is not told. */
  readonly isForbidden?: boolean
}

/** An event for an adapter with the `clock` capability. */
export interface ClockEvent extends Pick<AdapterInput, 'server' | 'crash'> {
  readonly action: 'PassTime' | 'FailCalls'
  readonly args: { readonly ms: number } | { readonly j: ServerId }
}

export const isClockEvent = (event: AdapterInput | ClockEvent): event is ClockEvent =>
  event.action === 'PassTime' || event.action === 'FailCalls'

const TIMERS = ['election', 'heartbeat'] as const

/** A timer that an adapter can report as pending. */
export type AdapterTimer = (typeof TIMERS)[number]

/** The result of a step: the server's new state and every message that it sent. */
export interface StepResponse {
  readonly state: ObservedState
  readonly sent: readonly AdapterEnvelope[]
  /** The last command that the server's state machine executed, or null if there is none. */
  readonly executed?: string | null
  /** A digest of the state machine after applying all entries through `state.lastApplied`. */
  readonly digest?: string
  /** The reads that begin and are served in the step. */
  readonly reads?: ReadMarks
  /** The commands whose clients are given a definite result in the step. */
  readonly results?: CommandResults
  /** The timers that are pending after the step. */
  readonly timers?: readonly AdapterTimer[]
  /** True if the step started the election timer, or restarted it with a full timeout. */
  readonly electionTimerReset?: boolean

  // The remaining fields are not part of the protocol. `withClocks` sets them when it lets time pass.

  /** The consecutive steps that this response combines. */
  readonly steps?: readonly StepResponse[]
  /** True if the input stood for a timer, so that even the first of `steps` may be any step. */
  readonly isTimed?: true
  /** Describes a way in which the run departed from its plan, through no fault of the server. */
  readonly disturbance?: string
}

/** Any response to an event. */
export type EventResponse = StepResponse | RejectedResponse | LostResponse

/** Serializes the request that creates a cluster. */
export const initText = (cluster: InitRequest): string => JSON.stringify({ init: cluster })

export const resetText = JSON.stringify({ reset: true })

const withNote = ({ message, note }: AdapterEnvelope): unknown => ({
  type: FORWARD.type,
  ...message,
  note,
})

/** Serializes the request for one server to take a step. */
export const inputText = (event: AdapterInput | ClockEvent): string => {
  if (isClockEvent(event)) return JSON.stringify({ event })
  const { server, action, args, crash, received, meanwhile } = event
  return JSON.stringify({
    event: {
      server,
      action: isForward(received) ? FORWARD.action : action,
      args,
      crash,
      ...(received && { message: withNote(received) }),
      ...(meanwhile && { meanwhile: withNote(meanwhile) }),
    },
  })
}

/** A server cannot refuse to crash. */
const DECLINABLE = ACTIONS.filter((action) => action !== 'Restart')

const ReadyResponse = closed<ReadyResponse>('a ready response', {
  ready: required(constant(true)),
  implementation: optional(Implementation),
  does: required(list(name(ACTIONS), { unique: true })),
  mayDecline: optional(list(name(DECLINABLE), { unique: true })),
  can: optional(list(name(CAPABILITIES), { unique: true })),
  options: optional(list(name(OPTIONS), { unique: true })),
  accept: optional(list(text('the name of a deviation (a string)'), { unique: true })),
  network: optional(name<'unordered' | 'ordered'>(['unordered', 'ordered'])),
})

const RejectedResponse = closed<RejectedResponse>('a rejected response', {
  refused: required(text('a string')),
})
const LostResponse = closed<Pick<LostResponse, 'lost'>>('a lost response', {
  lost: required(text('a string')),
})

const BugResponse = closed<BugResponse>('a bug response', {
  bug: required(
    closed<BugResponse['bug']>('a bug', {
      name: required(text('a string')),
      why: required(text('a string')),
    }),
  ),
})

interface RawStepResponse extends Omit<StepResponse, 'sent' | 'steps' | 'isTimed' | 'disturbance'> {
  readonly sent: readonly unknown[]
}

const StepResponse = closed<RawStepResponse>('a step response', {
  state: required(ObservedState),
  sent: required(list(anything, { max: MAX_ITEMS })),
  executed: optional(nullable(text('a command (a string)'))),
  digest: optional(text('a digest (a string)')),
  reads: optional(ReadMarks),
  results: optional(CommandResults),
  timers: optional(list(name(TIMERS), { unique: true })),
  electionTimerReset: optional(flag),
})

const has = (value: unknown, key: string): boolean => isObject(value) && Object.hasOwn(value, key)

/** Decodes a response as a rejection if it has the key `refused`, and with `codec` otherwise. */
const decodeResponse = <A>(
  codec: Codec<A>,
  value: unknown,
): E.Either<string, A | RejectedResponse> =>
  has(value, 'refused')
    ? decodeValue(RejectedResponse, 'the response', value)
    : decodeReported(codec, 'the response', value)

/** Parses the response to `init`. Returns an error message if the line is malformed. */
export const readReadyResponse = (
  line: string,
): E.Either<string, ReadyResponse | RejectedResponse> =>
  E.flatMap(parseJson(line), (value) => decodeResponse(ReadyResponse, value))

const ForwardRoute = closed<{ readonly source?: ServerId; readonly dest: ServerId }>(
  'a Forward message, whose contents belong in "note"',
  { source: optional(Id), dest: required(Id) },
)

/** Decodes `sent[at]` of a response, separating the opaque `note` from the message. */
const readEnvelope = (at: number, value: unknown): E.Either<string, AdapterEnvelope> => {
  const where = `sent[${at}]`
  if (!isObject(value))
    return E.left(
      `${where} is ${show(value)}, expected a message (a JSON object); correct the value`,
    )
  const { note, ...rest } = value
  const { type, ...route } = rest
  const decoded: E.Either<string, ObservedMessage> =
    type === FORWARD.type
      ? decodeValue(ForwardRoute, 'the Forward message', route)
      : decodeReported(ObservedMessage, 'the message', rest)
  if (E.isLeft(decoded)) return E.left(`${where}: ${decoded.left}`)
  const { dest } = decoded.right
  if (dest === undefined || !(type === FORWARD.type || 'type' in decoded.right))
    return E.left(`${where} is missing type or dest; add both so that the message can be delivered`)
  return E.right({ message: { ...decoded.right, dest }, ...(note !== undefined && { note }) })
}

const readEnvelopes = E.traverseReadonlyArrayWithIndex(readEnvelope)

/** Parses the response to an event. Returns an error message if the line is malformed. */
export const readStepResponse = (line: string): E.Either<string, EventResponse | BugResponse> => {
  const value = parseJson(line)
  if (E.isLeft(value)) return value
  if (has(value.right, 'bug')) return decodeValue(BugResponse, 'the response', value.right)
  if (has(value.right, 'lost')) return decodeValue(LostResponse, 'the response', value.right)
  const decoded = decodeResponse(StepResponse, value.right)
  if (E.isLeft(decoded)) return decoded
  const response = decoded.right
  if ('refused' in response) return E.right(response)
  return E.map((sent: readonly AdapterEnvelope[]) => ({ ...response, sent }))(
    readEnvelopes(response.sent),
  )
}
