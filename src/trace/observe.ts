/** What our own core logs of itself: its servers and its steps in the words of the trace. */
import { sameServers } from '../raft/Configuration.ts'
import { durableIndex } from '../raft/AsynchronousStorage.ts'
import { type Effect, logChangeOf } from '../raft/Effect.ts'
import type { Label } from '../raft/Actions.ts'
import { lastTerm, slice, toEntries } from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import {
  type Command,
  type Constants,
  defaultMaxSessions,
  type Index,
  peersOf,
  type Server,
} from '../raft/Server.ts'
import { isObject } from './Codec.ts'
import type {
  ObservedMessage,
  ObservedPiece,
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
import type { Json, Session, SnapshotChunk } from '../raft/StateMachine.ts'
import { forEachKind, type Variables, variables } from './Variables.ts'

const kinds = Object.entries(variables)

/** The variables that a server has in its role. */
const held = ({ currentTerm, votedFor, commitIndex, lastApplied, role }: Server) => {
  const { _tag, ...ofRole } = role
  return { currentTerm, votedFor, commitIndex, lastApplied, role: _tag, ...ofRole }
}

/** Every variable of a server: those of another role say nothing. */
export const variablesOf = (constants: Constants, server: Server): Variables => {
  const peers = peersOf(constants, server.id)
  const nothing = forEachKind(variables, (kind) => kind.nothing(peers)) as Variables
  return { ...nothing, ...held(server) }
}

const snapshotOf = ({ snapshot }: Server): Required<ObservedSnapshot> => {
  const { lastIncludedIndex, lastIncludedTerm, configuration } = snapshot
  return { lastIncludedIndex, lastIncludedTerm, configuration }
}

/** How far the log is written, where a server goes on meanwhile. */
const storedOf = (s: Server): Pick<ObservedState, 'durableIndex'> =>
  s.stored.length === 0 ? {} : { durableIndex: durableIndex(s) }

/** All that a line can show of a server's variables. */
export const stateOf = (constants: Constants, server: Server) => ({
  ...variablesOf(constants, server),
  log: toEntries(server.log),
  ...storedOf(server),
  snapshot: snapshotOf(server),
})

/** What a variable has become, if it has changed; of the peers, for those for whom it has. */
const changeOf = (was: unknown, is: unknown): unknown => {
  if (was === is || (Array.isArray(is) && String(is) === String(was))) return undefined
  if (!isObject(was) || !isObject(is)) return is
  const changed = Object.entries(is).filter(([peer, value]) => was[peer] !== value)
  return changed.length === 0 ? undefined : Object.fromEntries(changed)
}

/** The variables that are not the same after a step. */
const changedVariables = (
  constants: Constants,
  before: Server,
  after: Server,
): Partial<Variables> => {
  const was: Readonly<Record<string, unknown>> = held(before)
  const is: Readonly<Record<string, unknown>> = held(after)
  const changes = kinds.flatMap(([name, { nothing }]) => {
    if (was[name] === is[name]) return []
    const none = nothing(peersOf(constants, after.id))
    const change = changeOf(name in was ? was[name] : none, name in is ? is[name] : none)
    return change === undefined ? [] : [[name, change] as const]
  })
  return Object.fromEntries(changes)
}

/** Up to where the effects have left the log in place, or put a snapshot there. */
const kept = (before: Server, { log, snapshot }: Server, effects: readonly Effect[]): Index => {
  const least = effects.reduce(
    (index, effect) => Math.min(index, logChangeOf(effect)?.keep ?? index),
    Math.min(before.log.length, log.length),
  )
  return Math.max(least, snapshot.lastIncludedIndex)
}

/**
 * The variables that a step changed, and of the log the tail that it wrote, so that a line costs
 * what the step did and not what the log holds.
 */
export const changes = (
  constants: Constants,
  before: Server,
  after: Server,
  effects: readonly Effect[],
): ObservedState => {
  const from = kept(before, after, effects) + 1
  return {
    ...changedVariables(constants, before, after),
    ...(before.log !== after.log && {
      logTail: { from, entries: slice(after.log, from, after.log.length) },
    }),
    ...(storedOf(before).durableIndex !== storedOf(after).durableIndex && storedOf(after)),
    ...(before.snapshot !== after.snapshot && { snapshot: snapshotOf(after) }),
  }
}

export const sentIn = (effects: readonly Effect[]): readonly Message[] =>
  effects.flatMap((effect) => (effect._tag === 'Send' ? [effect.message] : []))

const isCommand = (state: Json): state is Command | null =>
  state === null || typeof state === 'string'

const shownSession = ({ response, ...session }: Session): readonly Required<ObservedSession>[] =>
  isCommand(response) ? [{ ...session, response }] : []

const shownPiece = (piece: SnapshotChunk): ObservedPiece | null => {
  if ('state' in piece) return isCommand(piece.state) ? { state: piece.state } : null
  const sessions = piece.sessions.flatMap(shownSession)
  return sessions.length === piece.sessions.length ? { sessions } : null
}

/** A message as a line shows it: of a snapshot's data only what the specification's machine has. */
export const shown = (message: Message): ObservedMessage => {
  if (message.type !== 'InstallSnapshotRequest') return message
  const { data, ...rest } = message
  const pieces = data.flatMap((piece) => shownPiece(piece) ?? [])
  return pieces.length === data.length ? { ...rest, data: pieces } : rest
}

const messageOf = (labels: readonly Label[]): Message | undefined =>
  labels.flatMap((label) => ('m' in label ? [label.m] : []))[0]

const argumentsOf = (label: Label): ObservedArguments => {
  if ('m' in label) return {}
  const { action: _action, i: _i, ...args } = label
  return args
}

/** Of several actions only what was asked for is told: the state and the sends show the rest. */
const argumentsOfAll = (labels: readonly Label[]): ObservedArguments => {
  const [first, ...others] = labels
  if (first === undefined) return {}
  return others.length === 0 || !isSend(first.action) ? argumentsOf(first) : {}
}

/**
 * One action, or several: then in order, and of one in a row the name once, since internal actions
 * run to their fixed point, and `sent` tells the sends apart.
 */
const actionsOf = (labels: readonly Label[]): Pick<TraceLine, 'action' | 'actions'> => {
  const [first] = labels
  if (first !== undefined && labels.length === 1) return { action: first.action }
  const names = labels.map(({ action }) => action)
  return { actions: names.filter((name, k) => name !== names[k - 1]) }
}

/** A step of the core, as it is logged. */
export interface LoggedStep {
  readonly before: Server
  readonly after: Server
  readonly effects: readonly Effect[]
  /** Not empty. */
  readonly labels: readonly Label[]
}

/** The line of a step. */
export const lineOf = (constants: Constants, step: LoggedStep): TraceLine => {
  const message = messageOf(step.labels)
  const args = argumentsOfAll(step.labels)
  const state = changes(constants, step.before, step.after, step.effects)
  return {
    server: step.after.id,
    ...actionsOf(step.labels),
    ...(Object.keys(args).length > 0 && { args }),
    ...(message !== undefined && { message: shown(message) }),
    ...(Object.keys(state).length > 0 && { state }),
    sent: sentIn(step.effects).map(shown),
  }
}

/** The line of a restart: what was lost, and that what is durable was not. */
export const restartLine = (constants: Constants, before: Server, after: Server): TraceLine => ({
  server: after.id,
  action: 'Restart',
  state: {
    ...changedVariables(constants, before, after),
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

/** The header of a trace of our own core, in a cluster with these constants. */
export const headerWith = (
  { servers, initialVoters, maxSessions, options }: Constants,
  origin: Pick<TraceHeader, 'implementation' | 'seed'> = {},
): TraceHeader => ({
  format: FORMAT,
  version: VERSION,
  servers,
  ...(!sameServers(servers, initialVoters) && { initialVoters }),
  ...(origin.implementation !== undefined && { implementation: origin.implementation }),
  options: OPTIONS.filter((name) => options[name]),
  ...(maxSessions !== defaultMaxSessions && { maxSessions }),
  network: 'unordered',
  ...(origin.seed !== undefined && { seed: origin.seed }),
})
