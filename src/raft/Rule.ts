/**
 * A rule is a pure function that implements the specification's action of the same name. It depends
 * only on the cluster's constants, the state of one server, and the action's parameters.
 */
import { type Option, some } from 'fp-ts/lib/Option.js'
import type { Effect } from './Effect.ts'
import type { Message } from './Message.ts'
import type { Constants } from './Constants.ts'
import type { Server } from './Server.ts'

/** The result of taking an action. */
export interface Step {
  readonly server: Server
  /** The effects for the host to perform. At most one is a Persist, which comes first. */
  readonly effects: readonly Effect[]
}

/** Returns the server's next state and effects, or `none` if the action is not enabled. */
export type Rule<A> = (constants: Constants, server: Server, argument: A) => Option<Step>

/** The argument of an action whose only parameter is the server itself. */
export type NoParameters = object

/** The argument of a message handler: a message addressed to this server by one of its peers. */
export interface Received {
  readonly m: Message
}

/** Returns the result of an enabled action. */
export const taken = (server: Server, effects: readonly Effect[]): Option<Step> =>
  some({ server, effects })
