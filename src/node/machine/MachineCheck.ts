/**
 * Protects a server from mistakes in its state machine (ADR 35). Every state is frozen, so a modification
 * in strict mode throws in the code that makes it. A result without a state throws too. Other mistakes cause
 * a warning, and keep a snapshot from being used.
 */
import { isPromise } from 'node:util/types'
import * as E from 'fp-ts/lib/Either.js'
import type { HostSettings } from '../../host/Host.ts'
import type { EncodedMachine, Json } from '../../raft/EncodedMachine.ts'
import type { Command, Index } from '../../raft/Scalars.ts'
import type { StateMachine } from '../../raft/TypedMachine.ts'
import { isMarked } from './CommandText.ts'
import { asStored, freeze } from './freeze.ts'
import { copyJson, findDifference, findNonJson, isObject } from './JsonValues.ts'
import { runAtOnce, type SteppedSearch } from './Steps.ts'

/** A state that takes more steps to search is too large to check at every entry. */
export const CHEAP_STEPS = 2
/** A state that takes more steps to search is too large to check while the server waits. */
export const IMMEDIATE_STEPS = 50

/** Describes a value in a response that is not JSON. Reading one can throw, as a finished immer draft does. */
export const findResponseMistake = (response: unknown): string | undefined => {
  try {
    return runAtOnce(findNonJson({ response })).found
  } catch (error) {
    return `the response cannot be read: ${E.toError(error).message}`
  }
}

/** Returns a copy of a response, which its caller may modify. A response that is not JSON stays as it is. */
export const copyResponse = <R>(response: R): R =>
  isObject(response) && findResponseMistake(response) !== undefined ? response : copyJson(response)

/** Throws unless a result of `apply` has a state. A branch that returns only a response would erase the data. */
const checkResult = (result: unknown): void => {
  const state = isObject(result) ? result['state'] : undefined
  const promise = isPromise(result) ? result : state
  if (isPromise(promise)) {
    // An unhandled rejection would terminate the process, even if the program handles the server's error.
    promise.catch(() => undefined)
    throw new Error('it returned a promise; expected { state, response }, computed synchronously')
  }
  if (state === undefined) throw new Error('it returned no state; expected { state, response }')
}

/** Returns a machine whose `apply` throws instead of returning a promise or no state. */
export const withResultCheck = <S extends Json, C extends Json, R extends Json>({
  codecs,
  initial,
  apply,
  chunks,
}: StateMachine<S, C, R>): StateMachine<S, C, R> => ({
  codecs,
  initial,
  apply: (state, command) => {
    const result = apply(state, command)
    checkResult(result)
    return result
  },
  ...(chunks === undefined ? {} : { chunks }),
})

/**
 * Returns a frozen state as a command gets and leaves it. Servers take snapshots at different entries, so a state
 * that a snapshot would change, such as `{ a: undefined }`, would make them disagree about `'a' in state`.
 */
export const stateFor = (command: Command, state: Json): Json =>
  isMarked(command) ? asStored(state) : state

/**
 * Returns a machine whose states and saved responses are frozen. Its `apply` must get a result of `freeze`.
 *
 * @throws Error if the initial state is not JSON
 */
const protect = (
  machine: EncodedMachine,
  isResponse: (response: unknown) => boolean,
): EncodedMachine => {
  const { found } = runAtOnce(findNonJson({ state: machine.initial }))
  if (found !== undefined) throw new Error(`in the initial state, ${found}`)
  return {
    ...machine,
    initial: freeze(machine.initial),
    apply: (before, command) => {
      const state = stateFor(command, before)
      const result = machine.apply(state, command)
      const after = stateFor(command, freeze(result.state, state))
      return Object.is(after, result.state) ? result : { state: after, response: result.response }
    },
    restore: (chunks) => freeze(machine.restore(chunks)),
    // An invalid response would fail every snapshot for as long as its session lasts.
    canSave: (response) => {
      if (findResponseMistake(response) !== undefined || !machine.canSave(response)) return false
      freeze(response)
      return E.getOrElse(() => false)(E.tryCatch(() => isResponse(response), E.toError))
    },
  }
}

export const withProtectedMachine = (
  settings: HostSettings,
  isResponse: (response: unknown) => boolean,
): HostSettings => {
  const machine = protect(settings.constants.machine, isResponse)
  return { ...settings, constants: { ...settings.constants, machine } }
}

/** The application's state machine, without the changes that `protect` makes. */
export interface CheckedMachine {
  readonly machine: EncodedMachine
  readonly hasChunks: boolean
  readonly warn: (warning: string) => void
}

/** Checks that a follower would rebuild `state`, which must be JSON, from its chunks. */
export function* findMergeMistake(
  { machine, hasChunks }: CheckedMachine,
  state: Json,
): SteppedSearch {
  if (!hasChunks) return undefined
  const chunks = E.tryCatch(() => machine.snapshot(state), E.toError)
  if (E.isLeft(chunks)) return `chunks.split threw an exception: ${chunks.left.message}`
  // A follower owns the chunks that it receives, so `merge` may modify them.
  const received: Json[] = []
  for (const chunk of chunks.right) {
    const invalid = yield* findNonJson({ chunk })
    if (invalid !== undefined) return `chunks.split returned an invalid chunk: ${invalid}`
    received.push(copyJson(chunk))
    yield
  }
  const merged = E.tryCatch(() => machine.restore(received), E.toError)
  if (E.isLeft(merged)) return `chunks.merge threw an exception: ${merged.left.message}`
  const found = yield* findDifference({ state }, { state: merged.right })
  return (
    found &&
    `chunks.merge does not undo chunks.split: ${found.path} is ${found.expected}, ` +
      `but ${found.actual} after merging. Make merge(split(state)) equal the state.`
  )
}

/** Matches V8's messages for a write to a frozen object, which do not mention freezing. */
const FROZEN_WRITE = /read only property|not extensible|Cannot (delete|redefine) /

/** Returns the error for an exception from `apply` or from one of its checks. */
export const applyError = (index: Index, cause: unknown): Error => {
  const { message } = E.toError(cause)
  const hint = FROZEN_WRITE.test(message)
    ? 'The state is frozen, so copy the parts that you change. '
    : ''
  return new Error(
    `apply failed at entry ${index}: ${message}. ${hint}` +
      'Correct the state machine, and start the server again.',
    { cause },
  )
}
