/**
 * The trace format `raft-trace`, version 1: a header, then one line for each step of a server.
 *
 * Names are those of the specification: actions, variables and message fields. A line says what
 * was observed: what is absent was not, `null` is nil, and what is given must hold exactly.
 */
import { type ActionName, actions, type Arguments } from '../raft/Actions.ts'
import type { Message } from '../raft/Message.ts'
import { optionsNamed, type Options, type ServerId as Id } from '../raft/Server.ts'
import {
  anything,
  closed,
  constant,
  dictionary,
  flag,
  list,
  name,
  optional,
  required,
  text,
  whole,
} from './Codec.ts'
import { Command, Natural, ObservedMessage, ObservedState, Positive, ServerId } from './Observed.ts'

export const FORMAT = 'raft-trace'
export const VERSION = 1

export type OptionName = keyof Options

/**
 * Parameters of the line's action, any of them; the others stand elsewhere in the line. Where a line
 * names several actions, `j` is whom a request among them concerns.
 */
export type ObservedArguments = Partial<Omit<Arguments, 'i' | 'm'>>

export interface TraceLine {
  readonly server: Id
  /** Which of several Raft groups, where one log has the lines of all. */
  readonly group?: string
  readonly action?: ActionName
  /** In the order in which the server took them. */
  readonly actions?: readonly ActionName[]
  readonly args?: ObservedArguments
  /** The message received. */
  readonly message?: ObservedMessage
  readonly state?: ObservedState
  /** Exactly the messages sent, in any order. */
  readonly sent?: readonly ObservedMessage[]
  /** Of what the state machine holds with all entries up to `state.lastApplied` applied. */
  readonly digest?: string
  readonly note?: unknown
}

/** Where a line stands: whose it is, and which line of the file that it is in; the header is line 1. */
export interface Place {
  readonly server: Id
  readonly line: number
}

export interface TraceHeader {
  readonly format: typeof FORMAT
  readonly version: typeof VERSION
  /** All servers, also those that join later. */
  readonly servers: readonly Id[]
  /** The servers that the cluster starts with, if not all. */
  readonly initialVoters?: readonly Id[]
  readonly implementation?: { readonly name: string; readonly version?: string }
  /** What the paper leaves free, and this system does. */
  readonly options?: readonly OptionName[]
  /** Kinds of difference from the paper that `check` has found, and that are accepted. */
  readonly accept?: readonly string[]
  /** How many sessions a server keeps; 64 if it is not said. */
  readonly maxSessions?: number
  /** `ordered`: what is received on a link comes in the order in which it was sent. */
  readonly network?: 'unordered' | 'ordered'
  readonly seed?: number
  /** Where the trace starts, if not in the initial state. */
  readonly initial?: Readonly<Record<Id, ObservedState>>
  /** `unknown`: messages sent before the trace began may be received in it. */
  readonly inFlight?: 'none' | 'unknown'
  /** Steps before a Restart may be missing. */
  readonly logMayLoseTail?: boolean
  readonly note?: unknown
}

/** Every action of the specification that a server takes; the network's are never logged. */
export const ACTIONS = Object.keys(actions) as readonly ActionName[]

/** The actions that send, and what. */
export const sentBy = {
  RequestVote: 'RequestVoteRequest',
  RequestPreVote: 'PreVoteRequest',
  AppendEntries: 'AppendEntriesRequest',
  InstallSnapshot: 'InstallSnapshotRequest',
  TimeoutNow: 'TimeoutNowRequest',
} as const satisfies { readonly [A in ActionName]?: Message['type'] }

export type SendName = keyof typeof sentBy
const senders: ReadonlySet<string> = new Set(Object.keys(sentBy))
export const isSend = (name: ActionName): name is SendName => senders.has(name)

/** Whether an action is asked of a leader and concerns one server, its parameter j. */
const concernsOneServer = (name: ActionName): boolean =>
  !isSend(name) && actions[name].parameters.join() === 'i,j'

/** The names that a line gives to what it did. */
export const namesOf = ({ action, actions }: TraceLine): readonly ActionName[] =>
  actions ?? (action === undefined ? [] : [action])

/** To whom the line says that it sent. */
export const sendsTo = (line: TraceLine): Id | undefined => {
  const j = line.args?.j
  return j === undefined || namesOf(line).some(concernsOneServer) ? undefined : j
}

/** How many entries, or pieces of a snapshot, the line says that it sent. */
export const sendCount = (line: TraceLine): number | undefined =>
  namesOf(line).includes('SessionRequest') ? undefined : line.args?.n

export const OPTIONS = Object.keys(optionsNamed([])) as readonly OptionName[]

const Action = name(ACTIONS)

/** What a leader keeps of each of the others grows with the square of their number. */
export const MOST_SERVERS = 100

export const TraceLine = closed<TraceLine>(
  'a line',
  {
    server: required(ServerId),
    group: optional(text('the name of a group (text)')),
    action: optional(Action),
    actions: optional(list(Action, { least: 1 })),
    args: optional(
      closed<ObservedArguments>('arguments', {
        j: optional(ServerId),
        n: optional(Natural),
        v: optional(Command),
        c: optional(Natural),
        N: optional(Positive),
        newVoters: optional(list(ServerId, { least: 1, unique: true })),
      }),
    ),
    message: optional(ObservedMessage),
    state: optional(ObservedState),
    sent: optional(list(ObservedMessage)),
    digest: optional(text('a digest')),
    note: optional(anything),
  },
  ['action', 'actions'],
)

export const TraceHeader = closed<TraceHeader>('a header', {
  format: required(constant(FORMAT)),
  version: required(constant(VERSION)),
  servers: required(list(ServerId, { least: 1, most: MOST_SERVERS, unique: true })),
  initialVoters: optional(list(ServerId, { least: 1, unique: true })),
  implementation: optional(
    closed<{ readonly name: string; readonly version?: string }>('an implementation', {
      name: required(text('text')),
      version: optional(text('text')),
    }),
  ),
  options: optional(list(name(OPTIONS), { unique: true })),
  accept: optional(list(text('a kind of difference'), { unique: true })),
  maxSessions: optional(Positive),
  network: optional(name<'unordered' | 'ordered'>(['unordered', 'ordered'])),
  seed: optional(whole(0)),
  initial: optional(dictionary('server', ObservedState)),
  inFlight: optional(name<'none' | 'unknown'>(['none', 'unknown'])),
  logMayLoseTail: optional(flag),
  note: optional(anything),
})
