/**
 * State machines with their own types. The rules store commands as strings and state as JSON, as
 * other Raft libraries store bytes. This module converts between those encodings and an application's
 * types.
 */
import * as O from 'fp-ts/lib/Option.js'
import type * as t from 'io-ts'
import type { Command } from './Scalars.ts'
import type { EncodedMachine, Json } from './EncodedMachine.ts'
import { type AppliedState, register } from './StateMachine.ts'

/**
 * An application's state machine, with state `S`, commands `C` and responses `R`. All three must be
 * JSON values, because they are written to disk and sent to other servers. Declare them with `type`,
 * since TypeScript does not consider an `interface` to be JSON. JSON has no NaN, Infinity or -0, so
 * keep them out of states and responses.
 *
 * The functions must be pure, so that every server computes the same result. Report an invalid
 * command in the response instead of throwing, because an exception stops every server that applies
 * the command.
 */
export interface StateMachine<S extends Json, C extends Json, R extends Json> {
  /** The io-ts codecs that check values from the network and the disk. They never convert a value. */
  readonly codecs: {
    readonly state: t.Type<S>
    readonly command: t.Type<C>
    readonly response: t.Type<R>
  }
  /** The state before any command is applied. */
  readonly initial: NoInfer<S>
  /** Executes a command. Returns the new state and the response, without modifying `state`. */
  readonly apply: (state: S, command: C) => NoInfer<{ readonly state: S; readonly response: R }>
  /**
   * Splits a large state into partial states that each fit in a message, and merges them again (§7).
   * Each one must match `codecs.state`, and merging them must give exactly the original. By default, a
   * snapshot has the whole state in one chunk, and a server rejects a snapshot that has more.
   */
  readonly chunks?: {
    readonly split: (state: S) => readonly NoInfer<S>[]
    readonly merge: (chunks: readonly S[]) => NoInfer<S>
  }
}

/** Returns the string that represents `command` in an event and in the log. */
export const encodeCommand = <S extends Json, C extends Json, R extends Json>(
  _machine: StateMachine<S, C, R>,
  command: NoInfer<C>,
): Command => JSON.stringify(command)

/**
 * The deepest nesting that a command may have. Codecs are recursive, and the depth at which they overflow
 * the stack varies. Without a fixed limit, a follower could fail to read a command that its leader accepted.
 */
export const MAX_COMMAND_DEPTH = 64

/** Returns true if `value` has more than `levels` levels of nested arrays and objects. */
export const isDeeperThan = (levels: number, value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 ||
    (Array.isArray(value) ? value : Object.values(value)).some((child) =>
      isDeeperThan(levels - 1, child),
    ))

/** Returns true if `text` is the JSON encoding of a command that `codec` accepts. Never throws. */
export const isEncodingOf = <C>(codec: t.Type<C>, text: string): boolean => {
  const isCommand = (value: unknown) => !isDeeperThan(MAX_COMMAND_DEPTH, value) && codec.is(value)
  return O.toNullable(O.tryCatch(() => isCommand(JSON.parse(text)))) ?? false
}

// The assertions below hold because the rules never inspect or construct a state, command or
// response. Each one comes from the machine's own functions, `encodeCommand`, or a codec.

/** Returns the state in `server.machine`, for a server that was configured with `machine`. */
export const stateOf = <S extends Json, C extends Json, R extends Json>(
  _machine: StateMachine<S, C, R>,
  applied: AppliedState,
): S => applied.state as S

/** Returns the response in an `Executed` reply from a server that was configured with `machine`. */
export const responseOf = <S extends Json, C extends Json, R extends Json>(
  _machine: StateMachine<S, C, R>,
  reply: { readonly _tag: 'Executed'; readonly response: Json },
): R => reply.response as R

/** Returns `split` with a cache of its last result. A leader needs the chunks for every request. */
const splitOnce = (split: EncodedMachine['snapshot']): EncodedMachine['snapshot'] => {
  let mutableLast: { readonly state: Json; readonly chunks: readonly Json[] } | undefined
  return (state) => {
    if (mutableLast?.state !== state) mutableLast = { state, chunks: split(state) }
    return mutableLast.chunks
  }
}

/** The default for `CoreSettings.maxResponseBytes`. */
export const defaultMaxResponseBytes = 2048

/**
 * Returns true if `response` has at most `maxBytes` bytes as JSON in UTF-8, and is nested no deeper than
 * a command may be. All servers must agree on the result, so it must not depend on the depth at which
 * `JSON.stringify` overflows the stack.
 */
const fitsIn = (maxBytes: number, response: Json): boolean => {
  // Reading a response throws if it contains a revoked proxy, such as a finished immer draft.
  const isTooDeep = O.tryCatch(() => isDeeperThan(MAX_COMMAND_DEPTH, response))
  if (O.isNone(isTooDeep) || isTooDeep.value) return false
  // A response can exceed the maximum length of a string. Every code unit takes at least one byte.
  const prefix = O.tryCatch(() => JSON.stringify(response).slice(0, maxBytes + 1))
  return O.isSome(prefix) && new TextEncoder().encode(prefix.value).length <= maxBytes
}

/** Returns the default state machine, with a limit on the responses that a session saves. */
export const limitedRegister = (maxResponseBytes: number): EncodedMachine => ({
  ...register,
  canSave: (response) => fitsIn(maxResponseBytes, response),
})

/** Returns the state machine in the form that the rules use. */
export const encodeMachine = <S extends Json, C extends Json, R extends Json>(
  { codecs, initial, apply, chunks }: StateMachine<S, C, R>,
  maxResponseBytes = defaultMaxResponseBytes,
): EncodedMachine => ({
  initial,
  accepts: (command) => isEncodingOf(codecs.command, command),
  apply: (state, command) => {
    const result = apply(state as S, JSON.parse(command) as C)
    // V8 stores a substring as a pointer into the original, so a short response that quotes a large
    // command would keep all of it in memory for as long as the session lasts.
    const needsCopy = command.length > maxResponseBytes && fitsIn(maxResponseBytes, result.response)
    const copy = needsCopy ? O.tryCatch(() => structuredClone(result.response)) : O.none
    return O.isSome(copy) ? { state: result.state, response: copy.value } : result
  },
  canSave: (response) => fitsIn(maxResponseBytes, response),
  snapshot: splitOnce((state) => {
    // An empty state may split into no chunks, but a snapshot needs at least one.
    const parts = chunks?.split(state as S) ?? []
    return parts.length > 0 ? parts : [state]
  }),
  restore: (parts) =>
    chunks === undefined ? (parts[0] as S) : chunks.merge(parts as readonly S[]),
})
