/**
 * The state machine that every server replicates (2). Raft needs no more of it than that it is
 * deterministic: its commands and its state are opaque, and it is one of the cluster's constants.
 */
import type { Command, Constants, Index, SnapshotData } from './Server.ts'

/** What can be written down: the state of a machine, for one. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/**
 * Pure in all that it does: from the same state the same command leads to the same state and
 * response, on every server and at any time. A command that makes no sense needs an answer too: to
 * throw is to stop every server that applies it.
 */
export interface StateMachine {
  /** The state before the first command. */
  readonly initial: Json
  /** The state after a command, and what the client is answered. */
  readonly apply: (
    state: Json,
    command: Command,
  ) => { readonly state: Json; readonly response: Json }
  /** The state in pieces, each small enough for a message (7); at least one. */
  readonly snapshot: (state: Json) => readonly Json[]
  /** The state that `snapshot` made these pieces of. */
  readonly restore: (pieces: readonly Json[]) => Json
}

/** A register: a command replaces its state, and is answered by the state before it. */
export const register: StateMachine = {
  initial: null,
  apply: (state, command) => ({ state: command, response: state }),
  snapshot: (state) => [state],
  restore: ([state = null]) => state,
}

/** What a server remembers of a client (8; dissertation, 6.3). */
export interface Session {
  /** The index of the entry that opened the session. */
  readonly clientId: Index
  /** Of its last request that was executed; 0 before the first. */
  readonly sequenceNum: number
  /** What that was answered; null before the first. */
  readonly response: Json
  /** The index of the last entry that used the session. */
  readonly lastIndex: Index
}

/** A server's copy of the state machine, as volatile as `lastApplied`. */
export interface AppliedState {
  readonly state: Json
  /** The least recently used one first, so that `lastIndex` ascends. */
  readonly sessions: readonly Session[]
}

export const initialMachine = ({ machine }: Pick<Constants, 'machine'>): AppliedState => ({
  state: machine.initial,
  sessions: [],
})

/** A piece of a snapshot: the sessions come first, then those of the machine. */
export type SnapshotChunk = { readonly sessions: readonly Session[] } | { readonly state: Json }

export const dataOf = (constants: Constants, { state, sessions }: AppliedState): SnapshotData => [
  { sessions },
  ...constants.machine.snapshot(state).map((piece) => ({ state: piece })),
]

/** The machine that a whole snapshot restores. */
export const machineOf = (constants: Constants, data: SnapshotData): AppliedState => ({
  state: constants.machine.restore(
    data.flatMap((piece) => ('state' in piece ? [piece.state] : [])),
  ),
  sessions: data.flatMap((piece) => ('sessions' in piece ? piece.sessions : [])),
})
