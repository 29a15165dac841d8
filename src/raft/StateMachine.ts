/**
 * The replicated state machine (§2). Raft treats commands and state as opaque, and requires only
 * that the state machine is deterministic. With ClientSessions, the replicated state also includes
 * a table of client sessions (dissertation §6.3).
 */
import {
  type Entry,
  isConfigurationEntry,
  isRegistration,
  isSessionRequest,
  type SessionRequestEntry,
} from './Log.ts'
import type { Index } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import type { Json, EncodedMachine } from './EncodedMachine.ts'

/** The default state machine: each command replaces the state and returns the previous state. */
export const register: EncodedMachine = {
  initial: null,
  apply: (state, command) => ({ state: command, response: state }),
  canSave: () => true,
  snapshot: (state) => [state],
  restore: ([state = null]) => state,
}

/** The record that a server keeps for one client (§8, dissertation §6.3). */
export interface Session {
  /** The index of the entry that opened the session. */
  readonly clientId: Index
  /** The sequence number of the latest executed request, or 0 if there is none. */
  readonly sequenceNum: number
  /**
   * The response to the latest executed request, or null if there is no such request. It is absent
   * if the response was too large to save.
   */
  readonly response?: Json
  /** The index of the last entry that used the session. */
  readonly lastIndex: Index
}

/** The result of applying a server's log through `lastApplied`. */
export interface AppliedState {
  readonly state: Json
  /** The open client sessions, least recently used first (ascending by `lastIndex`). */
  readonly sessions: readonly Session[]
}

/** Returns the state machine before any entry is applied. */
export const initialMachine = ({ machine }: Pick<Constants, 'machine'>): AppliedState => ({
  state: machine.initial,
  sessions: [],
})

/** One chunk of a snapshot. The first holds the sessions, and the rest hold the state. */
export type SnapshotChunk = { readonly sessions: readonly Session[] } | { readonly state: Json }

/** A snapshot, or part of it, split into chunks that are small enough to send (§7). */
export type SnapshotData = readonly SnapshotChunk[]

/** Splits a state machine into the chunks that InstallSnapshot sends (§7). */
export const dataOf = (constants: Constants, { state, sessions }: AppliedState): SnapshotData => [
  { sessions },
  ...constants.machine.snapshot(state).map((chunk) => ({ state: chunk })),
]

/** Rebuilds a state machine from all chunks of a snapshot. This is the inverse of `dataOf`. */
export const machineOf = (constants: Constants, data: SnapshotData): AppliedState => ({
  state: constants.machine.restore(
    data.flatMap((chunk) => ('state' in chunk ? [chunk.state] : [])),
  ),
  sessions: data.flatMap((chunk) => ('sessions' in chunk ? chunk.sessions : [])),
})

/** The reply to a client whose entry has been applied. */
export type ClientResponse =
  /** The state machine executed the command and returned `response`. */
  | { readonly _tag: 'Executed'; readonly response: Json }
  /** A session was opened with this id (§8). */
  | { readonly _tag: 'Registered'; readonly clientId: Index }
  /**
   * The session has expired or never existed (§8). The command was not executed this time, but an
   * earlier attempt may have been.
   */
  | { readonly _tag: 'UnknownSession' }
  /**
   * The session has already executed a request with a higher sequence number (§8). The command was
   * not executed this time, and the response to any earlier attempt is no longer available.
   */
  | { readonly _tag: 'Superseded' }
  /** An earlier attempt was executed, but its response was too large to save in the session (§8). */
  | { readonly _tag: 'ResponseNotSaved' }

/** The state after applying an entry, and the reply to the entry's client, if it has one. */
export interface ApplyResult {
  readonly machine: AppliedState
  readonly reply: ClientResponse | null
}

/**
 * Returns the sessions with `session` added or updated as the most recently used. If that exceeds
 * maxSessions, the least recently used session expires. Recency depends on log order rather than on
 * time, so that every server expires the same session.
 */
const touchSession = (
  { maxSessions }: Constants,
  sessions: readonly Session[],
  session: Session,
): readonly Session[] => {
  const others = sessions.filter(({ clientId }) => clientId !== session.clientId)
  return [...others.slice(Math.max(0, others.length + 1 - maxSessions)), session]
}

/** Opens a session whose id is `index`, the index of the registration entry. */
const afterRegistration = (
  constants: Constants,
  { state, sessions }: AppliedState,
  index: Index,
): ApplyResult => {
  const session: Session = { clientId: index, sequenceNum: 0, response: null, lastIndex: index }
  return {
    machine: { state, sessions: touchSession(constants, sessions, session) },
    reply: { _tag: 'Registered', clientId: index },
  }
}

/** Returns the reply to a retry of the latest request that the session has executed. */
const replyToRetry = ({ response }: Session): ClientResponse =>
  response === undefined ? { _tag: 'ResponseNotSaved' } : { _tag: 'Executed', response }

/**
 * Executes a session request if its sequence number is higher than the last one executed in its
 * session. A retry of that last request gets the saved response, and an older request gets
 * Superseded. A request for an unknown or expired session changes nothing.
 *
 * The session records the sequence number even if the response is too large to save. Otherwise, a
 * retry would execute the command again.
 */
const afterSessionRequest = (
  constants: Constants,
  machine: AppliedState,
  { clientId, sequenceNum, value }: SessionRequestEntry,
  lastIndex: Index,
): ApplyResult => {
  const { state, sessions } = machine
  const known = sessions.find((session) => session.clientId === clientId)
  if (known === undefined) return { machine, reply: { _tag: 'UnknownSession' } }
  const used = (session: Session): readonly Session[] => touchSession(constants, sessions, session)
  if (sequenceNum <= known.sequenceNum)
    return {
      machine: { state, sessions: used({ ...known, lastIndex }) },
      reply: sequenceNum === known.sequenceNum ? replyToRetry(known) : { _tag: 'Superseded' },
    }
  const { state: after, response } = constants.machine.apply(state, value)
  const session: Session = constants.machine.canSave(response)
    ? { clientId, sequenceNum, response, lastIndex }
    : { clientId, sequenceNum, lastIndex }
  return {
    machine: { state: after, sessions: used(session) },
    reply: { _tag: 'Executed', response },
  }
}

/**
 * Applies one entry to the state machine. Returns the new state and the client's reply.
 * Configuration entries and no-op entries (§8) change nothing and have a null reply.
 */
export const applied = (
  constants: Constants,
  machine: AppliedState,
  entry: Entry,
  index: Index,
): ApplyResult => {
  if (isConfigurationEntry(entry)) return { machine, reply: null }
  if (isRegistration(entry)) return afterRegistration(constants, machine, index)
  if (isSessionRequest(entry)) return afterSessionRequest(constants, machine, entry, index)
  if (entry.value === null) return { machine, reply: null }
  const { state, response } = constants.machine.apply(machine.state, entry.value)
  return { machine: { state, sessions: machine.sessions }, reply: { _tag: 'Executed', response } }
}
