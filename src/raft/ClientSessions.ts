/**
 * Section 8 and dissertation, 6.3: a client that gets no answer sends its request again, perhaps to
 * another leader, although the first one may have been committed. So that it takes effect once, the
 * client opens a session and numbers its requests, and each server remembers with its state machine
 * the last number of each session and the response to it.
 */
import { none, type Option } from 'fp-ts/lib/Option.js'
import { appendEntry } from './AsynchronousStorage.ts'
import {
  type Entry,
  isConfigurationEntry,
  isRegistration,
  isSessionRequest,
  type SessionRequestEntry,
} from './Log.ts'
import { type NoParameters, type Rule, type Step } from './Rule.ts'
import type { Command, Constants, Index, Server } from './Server.ts'
import type { AppliedState, Json, Session } from './StateMachine.ts'

/** What a client is answered when its entry has been applied. */
export type ClientResponse =
  /** The command was executed, now or before; this is what the state machine said to it. */
  | { readonly _tag: 'Executed'; readonly response: Json }
  /** The session is open, with this id (8). */
  | { readonly _tag: 'Registered'; readonly clientId: Index }
  /**
   * The session is not, or no longer, known (8): whether the command was executed before nobody can
   * tell; it was not now.
   */
  | { readonly _tag: 'UnknownSession' }
  /** The session has had a later request executed (8), so this one was before, or was given up. */
  | { readonly _tag: 'Superseded' }

/** The leader appends an entry for a client, unless it is handing over (dissertation, 3.10). */
const appended = (constants: Constants, s: Server, entry: Entry): Option<Step> => {
  if (s.role._tag !== 'Leader' || s.role.transferTarget !== null) return none
  return appendEntry(constants, s, entry)
}

/** A client asks for a session; its id will be the index of this entry. */
export const RegisterClient: Rule<NoParameters> = (constants, s) =>
  constants.options.ClientSessions
    ? appended(constants, s, { term: s.currentTerm, registration: true })
    : none

/** The parameters of a session's request. */
export interface Request {
  readonly c: Index
  readonly n: number
  readonly v: Command
}

/**
 * Client c sends its request number n, once more or for the first time: which of the two it is shows
 * when the entry is applied, and so does whether there is such a session.
 */
export const SessionRequest: Rule<Request> = (constants, s, { c, n, v }) =>
  constants.options.ClientSessions
    ? appended(constants, s, { term: s.currentTerm, value: v, clientId: c, sequenceNum: n })
    : none

/** The machine behind an entry, and what the client of the entry is answered, if it has one. */
export interface Applied {
  readonly machine: AppliedState
  readonly answer: ClientResponse | null
}

/**
 * The sessions with one that has just been used. The least recently used one expires when there are
 * too many: when it was used is an index of the log, so it expires on every server alike.
 */
const withLatest = (
  { maxSessions }: Constants,
  sessions: readonly Session[],
  session: Session,
): readonly Session[] => {
  const others = sessions.filter(({ clientId }) => clientId !== session.clientId)
  return [...others.slice(Math.max(0, others.length + 1 - maxSessions)), session]
}

const afterRegistration = (
  constants: Constants,
  { state, sessions }: AppliedState,
  index: Index,
): Applied => {
  const session: Session = { clientId: index, sequenceNum: 0, response: null, lastIndex: index }
  return {
    machine: { state, sessions: withLatest(constants, sessions, session) },
    answer: { _tag: 'Registered', clientId: index },
  }
}

/**
 * A number that is not above the last one was executed before: nothing happens again, and the client
 * is answered with what was remembered.
 */
const afterSessionRequest = (
  constants: Constants,
  machine: AppliedState,
  { clientId, sequenceNum, value }: SessionRequestEntry,
  lastIndex: Index,
): Applied => {
  const { state, sessions } = machine
  const known = sessions.find((session) => session.clientId === clientId)
  if (known === undefined) return { machine, answer: { _tag: 'UnknownSession' } }
  const used = (session: Session): readonly Session[] => withLatest(constants, sessions, session)
  if (sequenceNum <= known.sequenceNum)
    return {
      machine: { state, sessions: used({ ...known, lastIndex }) },
      answer:
        sequenceNum === known.sequenceNum
          ? { _tag: 'Executed', response: known.response }
          : { _tag: 'Superseded' },
    }
  const { state: after, response } = constants.machine.apply(state, value)
  return {
    machine: { state: after, sessions: used({ clientId, sequenceNum, response, lastIndex }) },
    answer: { _tag: 'Executed', response },
  }
}

/** What an entry makes of the machine; a no-op and a configuration leave it as it is. */
export const applied = (
  constants: Constants,
  machine: AppliedState,
  entry: Entry,
  index: Index,
): Applied => {
  if (isConfigurationEntry(entry)) return { machine, answer: null }
  if (isRegistration(entry)) return afterRegistration(constants, machine, index)
  if (isSessionRequest(entry)) return afterSessionRequest(constants, machine, entry, index)
  if (entry.value === null) return { machine, answer: null }
  const { state, response } = constants.machine.apply(machine.state, entry.value)
  return { machine: { ...machine, state }, answer: { _tag: 'Executed', response } }
}
