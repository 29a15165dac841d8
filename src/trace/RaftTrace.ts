/**
 * Version 1 of the `raft-trace` format: a header line, followed by one line per step of a server
 * (docs/reference/trace-format.md).
 *
 * Actions, variables, and message fields have the same names as in the specification. An absent
 * field is unknown, `null` means Nil, and a logged value must match exactly.
 */
import { type ActionName, actions, type Arguments } from '../raft/Actions.ts'
import type { Message } from '../raft/Message.ts'
import type { ServerId as Id } from '../raft/Scalars.ts'
import type { OptionName } from '../raft/Constants.ts'
import { optionsNamed } from '../raft/Server.ts'
import type { ClientId } from './ClientIds.ts'
import {
  anyInteger,
  anything,
  closed,
  constant,
  dictionary,
  flag,
  list,
  name,
  nullable,
  optional,
  required,
  text,
} from './Codec.ts'
import type { LargeNumber } from './LargeNumbers.ts'
import type { NumericConstants } from './NumericConstants.ts'
import {
  Client,
  Command,
  Integer,
  MAX_ITEMS,
  Natural,
  ObservedMessage,
  ObservedState,
  Positive,
  ServerId,
} from './Observed.ts'
import { AppliedEntry, CommandResults, ReadMarks } from './Requests.ts'

export const FORMAT = 'raft-trace'
export const VERSION = 1

/** The name of the `implementation` in the header of a trace that `generate` writes. */
export const SPECIFICATION = 'spec/Raft.tla'

/** Returns true if a trace is a behavior of the specification, and not a run of an implementation. */
export const isGenerated = ({ implementation }: TraceHeader): boolean =>
  implementation?.name === SPECIFICATION

/**
 * Any subset of the action's arguments. Parameters `i` and `m` are logged as `server` and `message`
 * instead. If a line has several actions and one of them targets a server, such as AddServer, then
 * `j` belongs to that action.
 */
export type ObservedArguments = Partial<Omit<Arguments, 'i' | 'm' | 'c'> & { readonly c: ClientId }>

/** Returns the arguments that the core can take. Its client IDs are log indexes, so any other ID is left out. */
export const coreArguments = ({ c, ...others }: ObservedArguments = {}): Partial<Arguments> =>
  typeof c === 'number' ? { ...others, c } : others

/** The entry of a committed membership change that the application has rejected. */
export interface RejectedChange {
  readonly index: number
  readonly term: number
  /** True if the rest of the change took effect. */
  readonly partly?: boolean
}

export interface TraceLine {
  readonly server: Id
  /** The Raft group that the line belongs to, if one file has the lines of several groups. */
  readonly group?: string
  readonly action?: ActionName
  /** The actions of the step, in the order in which the server took them. */
  readonly actions?: readonly ActionName[]
  readonly args?: ObservedArguments
  /** The message that the server received. */
  readonly message?: ObservedMessage
  /** True if a test removed the last entries of that message, an AppendEntries request, in transit. */
  readonly shortened?: boolean
  readonly state?: ObservedState
  /** Every message that the step sent, in any order. */
  readonly sent?: readonly ObservedMessage[]
  /** A digest of the state machine after applying all entries through `state.lastApplied`. */
  readonly digest?: string
  /** The digests at the indexes just before `state.lastApplied`, in order, if the step applied several. */
  readonly earlierDigests?: readonly string[]
  /** The last command that the state machine has executed through `state.lastApplied`, or null for none. */
  readonly executed?: string | null
  /** The effects of commands that the server has applied. */
  readonly applied?: readonly AppliedEntry[]
  /** The reads that begin or are answered in this step. */
  readonly reads?: ReadMarks
  /** The commands that arrive or are answered in this step. */
  readonly results?: CommandResults
  /** The membership changes that the server applied in this step, but that the application rejected. */
  readonly rejectedChanges?: readonly RejectedChange[]
  /** True on a Restart after which the server has lost its persistent state. */
  readonly diskLost?: boolean
  /** True if a crash interrupted the step, so that only some of its writes and sends took place. */
  readonly interrupted?: boolean
  readonly note?: unknown
}

/** The server that logged a trace line, and the line's 1-based number in its file. */
export interface LineLocation {
  readonly server: Id
  readonly line: number
}

const COMPLETENESS = ['changes', 'steps', 'received', 'arrivals', 'outcomes'] as const
const LINE_ORDERS = ['per-server', 'causal', 'real-time'] as const
const MEMBERSHIPS = ['fixed', 'on-append', 'on-apply'] as const

/** A guarantee that a trace omits nothing of one kind (docs/reference/trace-format.md). */
export type Completeness = (typeof COMPLETENESS)[number]

/** The order of the lines of different servers. Each order implies the preceding ones. */
export type LineOrder = (typeof LINE_ORDERS)[number]

export interface TraceHeader extends Partial<NumericConstants> {
  readonly format: typeof FORMAT
  readonly version: typeof VERSION
  /** The IDs of all servers, including those that join later. */
  readonly servers: readonly Id[]
  /** The voters of the initial configuration. Defaults to all servers. */
  readonly initialVoters?: readonly Id[]
  readonly implementation?: { readonly name: string; readonly version?: string }
  /** The Raft extensions and variants that the implementation uses. */
  readonly options?: readonly OptionName[]
  /** The names of deviations from the paper that `check` should accept. */
  readonly accept?: readonly string[]
  /** The names of precautions whose violation is a known bug that should not fail the check. */
  readonly waive?: readonly string[]
  /** The maximum number of client sessions per server. Defaults to 64. */
  readonly maxSessions?: number
  /**
   * The network's delivery order. `ordered` means that messages from one server to another arrive
   * in the order in which they were sent.
   */
  readonly network?: 'unordered' | 'ordered'
  /** A label of the run. */
  readonly seed?: number | LargeNumber
  /** The starting state of each server that does not start in Raft's initial state. */
  readonly initial?: Readonly<Record<Id, ObservedState>>
  /**
   * The messages in flight at the start of the trace. `unknown` means that servers may receive
   * messages that were sent before the trace began.
   */
  readonly inFlight?: 'none' | 'unknown'
  /**
   * True if a crash can lose a server's last trace lines, so that steps before a Restart may be
   * missing.
   */
  readonly logMayLoseTail?: boolean
  /** True if lines may be missing anywhere in the trace. */
  readonly mayLoseLines?: boolean
  /** The value that a read gets for a key that no command has written. By default, the reads show it. */
  readonly initialValue?: unknown
  readonly complete?: readonly Completeness[]
  /** Defaults to `causal`. A run with one file per server is always `per-server`. */
  readonly order?: LineOrder
  /** Whether the voters can change and, if so, when a new configuration takes effect. */
  readonly membership?: (typeof MEMBERSHIPS)[number]
  readonly note?: unknown
}

/** The names of all server actions in the specification. Network actions are never logged. */
export const ACTIONS = Object.keys(actions) as readonly ActionName[]

/** The type of request that each sending action sends. */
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

/** Returns true if `j` is the action's target rather than a message recipient, as in AddServer. */
const targetsServer = (name: ActionName): boolean =>
  !isSend(name) && actions[name].parameters.join() === 'i,j'

/**
 * Returns the line's action names from `action` or `actions`, or an empty list if it has neither.
 */
export const namesOf = ({ action, actions }: TraceLine): readonly ActionName[] =>
  actions ?? (action === undefined ? [] : [action])

const KEYS_WITHOUT_STEP: ReadonlySet<string> = new Set([
  'server',
  'group',
  'applied',
  'results',
  'note',
])

/** Returns true for a line that only has `results` or `applied`. Unlike other lines without an action, it is not a step. */
export const onlyReportsResults = (line: TraceLine): boolean =>
  (line.results ?? line.applied) !== undefined &&
  Object.keys(line).every((key) => KEYS_WITHOUT_STEP.has(key))

/**
 * Returns the message recipient that `args.j` names. Returns undefined if `args.j` is absent or is
 * the target of an action such as AddServer.
 */
export const sendsTo = (line: TraceLine): Id | undefined => {
  const j = line.args?.j
  return j === undefined || namesOf(line).some(targetsServer) ? undefined : j
}

/**
 * Returns `args.n` as the number of entries or snapshot chunks sent, or undefined if it is absent
 * or is the sequence number of a SessionRequest.
 */
export const sendCount = (line: TraceLine): number | undefined =>
  namesOf(line).includes('SessionRequest') ? undefined : line.args?.n

export const OPTIONS = Object.keys(optionsNamed([])) as readonly OptionName[]

const Action = name(ACTIONS)

const RejectedChange = closed<RejectedChange>('a rejected change', {
  index: required(Positive),
  term: required(Natural),
  partly: optional(flag),
})

/**
 * Limits the cluster size, because per-peer state grows quadratically with the number of servers.
 */
export const MAX_SERVERS = 100

/**
 * Returns an error message for the first ID that every JavaScript object has as a property, such as
 * `constructor`, or undefined if there is none. Server IDs are used as the keys of plain objects.
 */
export const findReservedId = (servers: readonly Id[]): string | undefined => {
  const id = servers.find((each) => each in Object.prototype)
  return id === undefined
    ? undefined
    : `the server ID "${id}" is reserved, expected an ID that is not a property of JavaScript's Object.prototype; rename the server`
}

export const TraceLine = closed<TraceLine>(
  'a line',
  {
    server: required(ServerId),
    group: optional(text('a group name (a string)')),
    action: optional(Action),
    actions: optional(list(Action, { min: 1 })),
    args: optional(
      closed<ObservedArguments>('arguments', {
        j: optional(ServerId),
        n: optional(Natural),
        v: optional(Command),
        c: optional(Client),
        N: optional(Integer),
        newVoters: optional(list(ServerId, { unique: true })),
      }),
    ),
    message: optional(ObservedMessage),
    shortened: optional(flag),
    state: optional(ObservedState),
    sent: optional(list(ObservedMessage, { max: MAX_ITEMS })),
    digest: optional(text('a digest (a string)')),
    earlierDigests: optional(list(text('a digest (a string)'))),
    executed: optional(nullable(Command)),
    applied: optional(list(AppliedEntry)),
    reads: optional(ReadMarks),
    results: optional(CommandResults),
    rejectedChanges: optional(list(RejectedChange)),
    diskLost: optional(flag),
    interrupted: optional(flag),
    note: optional(anything),
  },
  ['action', 'actions'],
)

export const Implementation = closed<Required<TraceHeader>['implementation']>('an implementation', {
  name: required(text('a string')),
  version: optional(text('a string')),
})

export const TraceHeader = closed<TraceHeader>('a header', {
  format: required(constant(FORMAT)),
  version: required(constant(VERSION)),
  servers: required(list(ServerId, { min: 1, max: MAX_SERVERS, unique: true })),
  initialVoters: optional(list(ServerId, { min: 1, unique: true })),
  implementation: optional(Implementation),
  options: optional(list(name(OPTIONS), { unique: true })),
  accept: optional(list(text('the name of a deviation (a string)'), { unique: true })),
  waive: optional(list(text('the name of a safety rule (a string)'), { unique: true })),
  maxSessions: optional(Positive),
  network: optional(name<'unordered' | 'ordered'>(['unordered', 'ordered'])),
  seed: optional(anyInteger),
  initial: optional(dictionary('server', ObservedState)),
  inFlight: optional(name<'none' | 'unknown'>(['none', 'unknown'])),
  initialValue: optional(anything),
  logMayLoseTail: optional(flag),
  mayLoseLines: optional(flag),
  complete: optional(list(name(COMPLETENESS), { unique: true })),
  order: optional(name(LINE_ORDERS)),
  membership: optional(name(MEMBERSHIPS)),
  note: optional(anything),
})
