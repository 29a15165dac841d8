/** The interface between the rules and the state machine that they replicate. */
import type { Command } from './Scalars.ts'

/** A JSON value. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/**
 * A state machine as the rules see it, with commands as strings and everything else as JSON. Its
 * functions must be pure, so that the same state and command produce the same result on every server.
 */
export interface EncodedMachine {
  /** The state before any command is applied. */
  readonly initial: Json
  /** Returns true if `apply` can execute the command. By default, every string is a command. */
  readonly accepts?: (command: Command) => boolean
  /** Executes a command. Returns the new state and the response for the client. */
  readonly apply: (
    state: Json,
    command: Command,
  ) => { readonly state: Json; readonly response: Json }
  /** Returns true if a response is small enough to save in a session (§8). */
  readonly canSave: (response: Json) => boolean
  /** Splits the state into one or more chunks, each small enough for a message (§7). */
  readonly snapshot: (state: Json) => readonly Json[]
  /** Rebuilds the state from the chunks that `snapshot` returned. */
  readonly restore: (chunks: readonly Json[]) => Json
}
