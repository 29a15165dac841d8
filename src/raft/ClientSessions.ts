/**
 * Client sessions (§8, dissertation §6.3). A client that gets no response retries its request,
 * possibly at a new leader, so the same command can be committed twice. To get exactly-once
 * semantics, the client opens a session and numbers its requests. For each session, the state
 * machine remembers the latest sequence number and its response.
 *
 * This file defines how a leader accepts these requests. Duplicates are detected when entries are
 * applied (see `applied` in StateMachine.ts).
 */
import { none, type Option } from 'fp-ts/lib/Option.js'
import type { Entry } from './Log.ts'
import type { NoParameters, Rule, Step } from './Rule.ts'
import type { Command, Index } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import type { Server } from './Server.ts'
import { appendEntry } from './Storage.ts'

/**
 * Appends a client's entry to the leader's log. Returns `none` if the server is not the leader or
 * is transferring leadership (dissertation §3.10).
 */
const appendClientEntry = (constants: Constants, s: Server, entry: Entry): Option<Step> => {
  if (s.role._tag !== 'Leader' || s.role.transferTarget !== null) return none
  return appendEntry(constants, s, entry)
}

/**
 * Appends an entry that opens a session. The entry's index becomes the client's id. Returns `none`
 * if ClientSessions is off or the server does not accept client requests.
 */
export const RegisterClient: Rule<NoParameters> = (constants, s) =>
  constants.options.ClientSessions
    ? appendClientEntry(constants, s, { term: s.currentTerm, registration: true })
    : none

/** The parameters of SessionRequest: client id, sequence number and command. */
export interface SessionRequestArguments {
  readonly c: Index
  readonly n: number
  readonly v: Command
}

/**
 * Appends command `v` as request number `n` of client `c`. The leader does not check for a
 * duplicate or an unknown session, because every server does so when it applies the entry. Returns
 * `none` if ClientSessions is off or the server does not accept client requests.
 *
 * The caller must ensure that `n` is at least 1, as `step` does. A new session records 0 as its last
 * number, so request 0 would be acknowledged as a retry and never executed.
 */
export const SessionRequest: Rule<SessionRequestArguments> = (constants, s, { c, n, v }) =>
  constants.options.ClientSessions
    ? appendClientEntry(constants, s, {
        term: s.currentTerm,
        value: v,
        clientId: c,
        sequenceNum: n,
      })
    : none
