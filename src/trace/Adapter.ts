/**
 * What `replay --adapter` and an implementation say to each other: one JSON object on each line.
 * States, messages and actions are those of the trace format, so that an answer is a line of a trace.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { chain, left, right } from 'fp-ts/lib/Either.js'
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import type { Codec } from './Codec.ts'
import {
  anything,
  closed,
  constant,
  isObject,
  list,
  name,
  nullable,
  optional,
  required,
  text,
} from './Codec.ts'
import { decodeValue, show } from './explain.ts'
import { ObservedMessage, ObservedState } from './Observed.ts'
import { parseJson } from './Json.ts'
import {
  ACTIONS,
  OPTIONS,
  type ObservedArguments,
  type OptionName,
  type TraceHeader,
} from './RaftTrace.ts'

/** The cluster that a run begins with, every server of it in the initial state. */
export type ClusterAsked = Pick<TraceHeader, 'servers' | 'initialVoters' | 'maxSessions'> &
  Required<Pick<TraceHeader, 'options'>>

const ABILITIES = ['crash', 'meanwhile', 'shorten'] as const

/** What some runs of the bug gallery need of an adapter: docs/BugGallery.md. */
export type Ability = (typeof ABILITIES)[number]

/** What the implementation says of itself when the cluster is there. */
export interface Ready {
  readonly ready: true
  readonly implementation?: TraceHeader['implementation']
  /** The actions that it takes by itself within a step; all others are asked for. */
  readonly does: readonly ActionName[]
  readonly can?: readonly Ability[]
  /** What it really uses, if not what was asked for. */
  readonly options?: readonly OptionName[]
  /** Kinds of difference from the paper that count for nothing. */
  readonly accept?: readonly string[]
}

/** The implementation does not do what was asked for. */
export interface Refusal {
  readonly refused: string
}

/** A message that the implementation ignores: for all that follows it may as well be lost. */
export interface Loss {
  readonly lost: string
}

/** A message as it was sent, to be given to its receiver as it is. */
export interface Envelope {
  readonly message: ObservedMessage & { readonly dest: ServerId }
  /** The sender's own, for the receiver. */
  readonly note?: unknown
}

/** One input of one server. */
export interface Input {
  readonly server: ServerId
  readonly action: ActionName
  readonly args?: ObservedArguments
  readonly received?: Envelope
  /** The server crashes behind so many writes and sends of this step, or at its end, and restarts. */
  readonly crash?: number
  /** Arrives while the server is in this step. */
  readonly meanwhile?: Envelope
}

/** What came of an input: the server after its step, and exactly what it sent. */
export interface Taken {
  readonly state: ObservedState
  readonly sent: readonly Envelope[]
  /** The command that its state machine executed last; null: none. */
  readonly executed?: string | null
}

export const initText = (cluster: ClusterAsked): string => JSON.stringify({ init: cluster })

export const resetText = JSON.stringify({ reset: true })

const withNote = ({ message, note }: Envelope): unknown =>
  note === undefined ? message : { ...message, note }

export const inputText = ({ received, meanwhile, ...event }: Input): string =>
  JSON.stringify({
    event: {
      ...event,
      ...(received && { message: withNote(received) }),
      ...(meanwhile && { meanwhile: withNote(meanwhile) }),
    },
  })

const Implementation = closed<{ readonly name: string; readonly version?: string }>(
  'an implementation',
  { name: required(text('text')), version: optional(text('text')) },
)

const Ready = closed<Ready>('the answer to init', {
  ready: required(constant(true)),
  implementation: optional(Implementation),
  does: required(list(name(ACTIONS), { unique: true })),
  can: optional(list(name(ABILITIES), { unique: true })),
  options: optional(list(name(OPTIONS), { unique: true })),
  accept: optional(list(text('a kind of difference'), { unique: true })),
})

const Refusal = closed<Refusal>('a refusal', { refused: required(text('text')) })
const Loss = closed<Loss>('a loss', { lost: required(text('text')) })

interface TakenAsWritten extends Omit<Taken, 'sent'> {
  readonly sent: readonly unknown[]
}

const Taken = closed<TakenAsWritten>('the answer', {
  state: required(ObservedState),
  sent: required(list(anything)),
  executed: optional(nullable(text('a command'))),
})

const has = (value: unknown, key: string): boolean => isObject(value) && Object.hasOwn(value, key)

/** What the implementation answers, or why it does not. */
const decodeAnswer = <A>(codec: Codec<A>, value: unknown): Either<string, A | Refusal> =>
  has(value, 'refused')
    ? decodeValue(Refusal, 'the answer', value)
    : decodeValue(codec, 'the answer', value)

export const readReady = (line: string): Either<string, Ready | Refusal> =>
  chain((value) => decodeAnswer(Ready, value))(parseJson(line))

/** A message with what only its receiver is to see taken off it. */
const readEnvelope = (value: unknown, at: number): Either<string, Envelope> => {
  const where = `sent[${at}]`
  if (!isObject(value)) return left(`${where} is ${show(value)}, expected a message`)
  const { note, ...rest } = value
  const decoded = decodeValue(ObservedMessage, 'the message', rest)
  if (decoded._tag === 'Left') return left(`${where}: ${decoded.left}`)
  const { dest } = decoded.right
  if (dest === undefined || !('type' in decoded.right))
    return left(`${where} lacks type or dest, without which nobody can receive it`)
  return right({ message: { ...decoded.right, dest }, ...(note !== undefined && { note }) })
}

export const readTaken = (line: string): Either<string, Taken | Refusal | Loss> => {
  const value = parseJson(line)
  if (value._tag === 'Left') return value
  if (has(value.right, 'lost')) return decodeValue(Loss, 'the answer', value.right)
  const answer = decodeAnswer(Taken, value.right)
  if (answer._tag === 'Left' || 'refused' in answer.right) return answer as Either<string, Refusal>
  const { sent, ...rest } = answer.right
  const envelopes: Envelope[] = []
  for (const [at, value] of sent.entries()) {
    const envelope = readEnvelope(value, at)
    if (envelope._tag === 'Left') return envelope
    envelopes.push(envelope.right)
  }
  return right({ ...rest, sent: envelopes })
}
