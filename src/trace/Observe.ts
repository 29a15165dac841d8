/** Converts the states and steps of the Raft core to raft-trace lines. */
import { sameServers } from '../raft/Configuration.ts'
import { type Effect, logChangeOf } from '../raft/Effect.ts'
import type { Label } from '../raft/Actions.ts'
import { append, lastTerm, slice, toEntries } from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import type { Command, Index } from '../raft/Scalars.ts'
import type { Constants } from '../raft/Constants.ts'
import { peersOf, type Server } from '../raft/Server.ts'
import { nondefaultConstants } from './NumericConstants.ts'
import { isObject } from './Codec.ts'
import type {
  ObservedMessage,
  ObservedChunk,
  ObservedSession,
  ObservedSnapshot,
  ObservedState,
} from './Observed.ts'
import {
  FORMAT,
  isSend,
  type ObservedArguments,
  OPTIONS,
  type TraceHeader,
  type TraceLine,
  VERSION,
} from './RaftTrace.ts'
import type { Json } from '../raft/EncodedMachine.ts'
import type { Session, SnapshotChunk } from '../raft/StateMachine.ts'
import { durableIndex, withLog } from '../raft/Storage.ts'
import { forEachKind, type Variables, variables } from './Variables.ts'

const kinds = Object.entries(variables)

/** Returns the variables that the server has in its current role. */
const ownVariables = ({ currentTerm, votedFor, commitIndex, lastApplied, role }: Server) => {
  const { _tag, ...ofRole } = role
  return { currentTerm, votedFor, commitIndex, lastApplied, role: _tag, ...ofRole }
}

/** Returns all of a server's variables. Variables of other roles have their default values. */
export const variablesOf = (constants: Constants, server: Server): Variables => {
  const peers = peersOf(constants, server.id)
  const defaults = forEachKind(variables, (kind) => kind.defaultValue(peers)) as Variables
  return { ...defaults, ...ownVariables(server) }
}

export const snapshotOf = ({ snapshot }: Server): Required<ObservedSnapshot> => {
  const { lastIncludedIndex, lastIncludedTerm, configuration } = snapshot
  return { lastIncludedIndex, lastIncludedTerm, configuration }
}

/** Returns durableIndex with AsynchronousStorage, and an empty object otherwise. */
const storedOf = (s: Server): Pick<ObservedState, 'durableIndex'> =>
  s.stored.length === 0 ? {} : { durableIndex: durableIndex(s) }

/** Returns the complete state of a server in the trace format. */
export const stateOf = (constants: Constants, server: Server) => ({
  ...variablesOf(constants, server),
  log: toEntries(server.log),
  ...storedOf(server),
  snapshot: snapshotOf(server),
})

/**
 * Returns a variable's new value, or undefined if it is unchanged. For a per-peer variable, returns
 * only the peers whose value changed.
 */
const changeOf = (was: unknown, is: unknown): unknown => {
  if (was === is || (Array.isArray(is) && String(is) === String(was))) return undefined
  if (!isObject(was) || !isObject(is)) return is
  const changed = Object.entries(is).filter(([peer, value]) => was[peer] !== value)
  return changed.length === 0 ? undefined : Object.fromEntries(changed)
}

/** Returns the variables that a step changed, with their new values. */
const changedVariables = (
  constants: Constants,
  before: Server,
  after: Server,
): Partial<Variables> => {
  const was: Readonly<Record<string, unknown>> = ownVariables(before)
  const is: Readonly<Record<string, unknown>> = ownVariables(after)
  const changes = kinds.flatMap(([name, { defaultValue }]) => {
    if (was[name] === is[name]) return []
    const none = defaultValue(peersOf(constants, after.id))
    const change = changeOf(name in was ? was[name] : none, name in is ? is[name] : none)
    return change === undefined ? [] : [[name, change] as const]
  })
  return Object.fromEntries(changes)
}

/**
 * Returns the index after which a trace line must list the log's entries. Every entry up to it is
 * either unchanged by the step or covered by the snapshot.
 */
const unchangedThrough = (
  before: Server,
  { log, snapshot }: Server,
  effects: readonly Effect[],
): Index => {
  const minKept = effects.reduce(
    (index, effect) => Math.min(index, logChangeOf(effect)?.keep ?? index),
    Math.min(before.log.length, log.length),
  )
  return Math.max(minKept, snapshot.lastIncludedIndex)
}

/**
 * Returns the state to log for a step: the changed variables and the rewritten tail of the log. The
 * size of a line therefore does not grow with the length of the log.
 */
export const changes = (
  constants: Constants,
  before: Server,
  after: Server,
  effects: readonly Effect[],
): ObservedState => {
  const from = unchangedThrough(before, after, effects) + 1
  return {
    ...changedVariables(constants, before, after),
    ...(before.log !== after.log && {
      logTail: { from, entries: slice(after.log, from, after.log.length) },
    }),
    ...(storedOf(before).durableIndex !== storedOf(after).durableIndex && storedOf(after)),
    ...(before.snapshot !== after.snapshot && { snapshot: snapshotOf(after) }),
  }
}

/** Returns the messages that the effects send, in order. */
export const sentIn = (effects: readonly Effect[]): readonly Message[] =>
  effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))

const isCommand = (state: Json | undefined): state is Command | null =>
  state === null || typeof state === 'string'

const observedSession = ({
  response,
  ...session
}: Session): readonly Required<ObservedSession>[] =>
  isCommand(response) ? [{ ...session, response }] : []

const observedChunk = (chunk: SnapshotChunk): ObservedChunk | null => {
  if ('state' in chunk) return isCommand(chunk.state) ? { state: chunk.state } : null
  const sessions = chunk.sessions.flatMap(observedSession)
  return sessions.length === chunk.sessions.length ? { sessions } : null
}

/**
 * Converts a message to the trace format. Omits a snapshot's data unless its state and responses
 * are strings or null, because the specification models the state machine as a register.
 */
export const observedMessage = (message: Message): ObservedMessage => {
  if (message.type !== 'InstallSnapshotRequest') return message
  const { data, ...rest } = message
  const chunks = data.flatMap((chunk) => observedChunk(chunk) ?? [])
  return chunks.length === data.length ? { ...rest, data: chunks } : rest
}

const messageOf = (labels: readonly Label[]): Message | undefined =>
  labels.flatMap((label) => ('m' in label ? [label.m] : []))[0]

const argumentsOf = (label: Label): ObservedArguments => {
  if ('m' in label) return {}
  const { action: _action, i: _i, ...args } = label
  return args
}

/**
 * Returns the arguments to log for a step, which are those of its first action. Omits them if that
 * action is a send followed by other actions, since `sent` identifies each send.
 */
const argumentsOfAll = (labels: readonly Label[]): ObservedArguments => {
  const [first, ...others] = labels
  if (first === undefined) return {}
  return others.length === 0 || !isSend(first.action) ? argumentsOf(first) : {}
}

/**
 * Returns `action` for a single action and `actions` for several. Consecutive repeats are listed
 * once, because internal actions run to a fixed point and `sent` lists the individual sends.
 */
const actionsOf = (labels: readonly Label[]): Pick<TraceLine, 'action' | 'actions'> => {
  const [first] = labels
  if (first !== undefined && labels.length === 1) return { action: first.action }
  const names = labels.map(({ action }) => action)
  return { actions: names.filter((name, k) => name !== names[k - 1]) }
}

/** One step of the core, with the information needed to log it. */
export interface LoggedStep {
  readonly before: Server
  readonly after: Server
  readonly effects: readonly Effect[]
  /** The actions that the step took. */
  readonly labels: readonly Label[]
}

/** Returns the trace line for a step without a batch: its actions, changed state, and messages. */
export const lineOf = (constants: Constants, step: LoggedStep): TraceLine => {
  const message = messageOf(step.labels)
  const args = argumentsOfAll(step.labels)
  const state = changes(constants, step.before, step.after, step.effects)
  return {
    server: step.after.id,
    ...actionsOf(step.labels),
    ...(Object.keys(args).length > 0 && { args }),
    ...(message !== undefined && { message: observedMessage(message) }),
    ...(Object.keys(state).length > 0 && { state }),
    sent: sentIn(step.effects).map(observedMessage),
  }
}

const BATCHABLE: ReadonlySet<Label['action']> = new Set([
  'ClientRequest',
  'SessionRequest',
  'RegisterClient',
  'CompleteWrite',
] as const)

/**
 * Returns the server after one action of a batch. The new entry is read from `end`, the server after
 * the whole step, so that the trace shows what the server appended rather than what it should have.
 */
const afterBatched = (constants: Constants, s: Server, { action }: Label, end: Server): Server => {
  if (action === 'CompleteWrite') return { ...s, stored: s.stored.slice(1) }
  const entries = slice(end.log, s.log.length + 1, s.log.length + 1)
  return withLog(constants, s, entries.reduce(append, s.log))
}

/**
 * Returns the trace lines for a step. A step has one line, unless it handled a Batch. Each event of a
 * batch has its own line, and the last one includes the step's internal actions and sends.
 */
export const stepLines = (constants: Constants, step: LoggedStep): readonly TraceLine[] => {
  const leading = step.labels.filter(({ action }) => BATCHABLE.has(action)).slice(0, -1)
  let before = step.before
  const lines = leading.map((label) => {
    const after = afterBatched(constants, before, label, step.after)
    const line = lineOf(constants, { before, after, effects: [], labels: [label] })
    before = after
    return line
  })
  // The effects begin with one log change per appended entry.
  const effects = step.effects.slice(before.log.length - step.before.log.length)
  const labels = step.labels.slice(leading.length)
  return [...lines, lineOf(constants, { before, after: step.after, effects, labels })]
}

/**
 * Returns the trace line for a restart. The line always includes currentTerm, votedFor, and the end
 * of the log, so that `check` can verify that they survived the crash.
 *
 * @param before the state before the crash, or null if it is unknown, to log every variable
 */
export const restartLine = (
  constants: Constants,
  before: Server | null,
  after: Server,
): TraceLine => ({
  server: after.id,
  action: 'Restart',
  state: {
    ...(before === null
      ? variablesOf(constants, after)
      : changedVariables(constants, before, after)),
    ...storedOf(after),
    currentTerm: after.currentTerm,
    votedFor: after.votedFor,
    logLength: after.log.length,
    lastLogTerm: lastTerm(after.log),
    role: after.role._tag,
    commitIndex: after.commitIndex,
    lastApplied: after.lastApplied,
  },
  sent: [],
})

/**
 * Returns the trace header for a cluster with the given constants. `origin` optionally adds the
 * implementation's name and a random seed.
 */
export const headerWith = (
  constants: Constants,
  origin: Pick<TraceHeader, 'implementation' | 'seed'> = {},
): TraceHeader => ({
  format: FORMAT,
  version: VERSION,
  servers: constants.servers,
  ...(!sameServers(constants.servers, constants.initialVoters) && {
    initialVoters: constants.initialVoters,
  }),
  ...(origin.implementation !== undefined && { implementation: origin.implementation }),
  options: OPTIONS.filter((name) => constants.options[name]),
  ...nondefaultConstants(constants),
  network: 'unordered',
  ...(origin.seed !== undefined && { seed: origin.seed }),
})
