/** Finds out why a trial did not repeat a command's result. It may copy the whole state to do so. */
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import type { EncodedMachine, Json } from '../../raft/EncodedMachine.ts'
import type { Command, Index } from '../../raft/Scalars.ts'
import { isSuspect } from './freeze.ts'
import { isSame } from './isSame.ts'
import { findDifference, formatPath, isDense, isPlain, type Key } from './JsonValues.ts'
import { copyState, findWrite, shallowCopy } from './StateCopies.ts'
import { runAtOnce } from './Steps.ts'
import { withTrialBuiltIns } from './TrialBuiltIns.ts'

type Result = ReturnType<EncodedMachine['apply']>
type Outcome = E.Either<Error, Result>

/** A call of the application's `apply` on a frozen state. */
export interface Call {
  readonly apply: EncodedMachine['apply']
  readonly index: Index
  readonly state: Json
  readonly command: Command
  readonly result: Result
}

type Input = Pick<Call, 'apply' | 'state' | 'command'>

export const runTrial = ({ apply, command }: Input, state: Json): Outcome =>
  E.tryCatch(() => withTrialBuiltIns(state, () => apply(state, command)), E.toError)

/** Returns the keys that lead to a trial's first write, even to a part that the application freezes before it. */
const findIgnoredWrite = (input: Input): readonly Key[] | undefined => {
  let found: readonly Key[] | undefined
  const watch = (part: unknown, keys: readonly Key[]): unknown => {
    if (!isPlain(part)) return part
    const copy = shallowCopy(part)
    for (const key of isDense(copy) ? copy.keys() : Object.keys(copy))
      copy[key] = watch(copy[key], [...keys, key])
    const refuse = (key: PropertyKey): false => {
      found ??= [...keys, String(key)]
      return false
    }
    return new Proxy(copy, {
      set: (_, key, value) => Object.is(Reflect.get(copy, key), value) || refuse(key),
      deleteProperty: (_, key) => !Object.hasOwn(copy, key) || refuse(key),
      defineProperty: (_, key, given) => Reflect.defineProperty(copy, key, given) || refuse(key),
    })
  }
  runTrial(input, watch(input.state, []) as Json)
  return found
}

/**
 * Runs a trial on a new copy of the whole state, and throws if that modifies the copy. Returns undefined if the
 * state has a cycle, or more than `maxValues` values.
 */
export const tryOnCopy = (input: Input, maxValues = Infinity): Outcome | undefined => {
  const copy = O.tryCatch(() => copyState(input.state, maxValues))
  if (O.isNone(copy)) return undefined
  const outcome = runTrial(input, copy.value)
  const found = findWrite(input.state, copy.value)
  const keys = found.keys ?? (found.isFrozen ? findIgnoredWrite(input) : undefined)
  if (keys === undefined) return outcome
  throw new Error(
    `${formatPath(['state', ...keys])} was modified in place. The state is frozen, so that write would be lost. Copy the parts that you change`,
  )
}

/** Describes how the states or the responses of two calls differ, if they do. */
const compare = (key: keyof Result, first: Result, second: Outcome): string | undefined => {
  if (E.isLeft(second)) return `only one of them threw "${second.left.message}"`
  if (isSame(first[key], second.right[key])) return undefined
  const { found } = runAtOnce(
    findDifference({ [key]: first[key] }, { [key]: second.right[key] }),
    10_000,
  )
  return found === undefined
    ? `the ${key} has its keys in another order`
    : `${found.path} is ${found.expected} in one, and ${found.actual} in the other`
}

/** Throws if two calls disagree about the state. Returns the mistake if they disagree only about the response. */
const judge = (first: Result, second: Outcome | undefined, advice: string): string | undefined => {
  const describe = (key: keyof Result): string | undefined => {
    const difference = second && compare(key, first, second)
    return (
      difference && `two calls with the same state and command disagree: ${difference}. ${advice}`
    )
  }
  const mistake = describe('state')
  if (mistake === undefined) return describe('response')
  throw new Error(
    `${mistake}. The servers may now have different states, in which case you must replace all but one`,
  )
}

const NOT_REPEATED = 'Put timestamps and random values in the command'
const NOT_RESTORED = `${NOT_REPEATED}. One call got the state as a snapshot restores it, so do not compare objects by identity, and test for a key with Object.hasOwn`

/**
 * Throws if a command loses a write or its state can differ, and returns the mistake in its response, if any. A
 * correct command can get here too, because native code such as `v8.serialize` rejects a view.
 */
export const findMistake = (call: Call, differs: keyof Result): string | undefined => {
  if (isSuspect(call.state)) {
    // The first call may have modified a value such as a Map, so only later calls can be compared.
    const first = tryOnCopy(call)
    return first && E.isRight(first) ? judge(first.right, tryOnCopy(call), NOT_REPEATED) : undefined
  }
  const unrepeated = judge(call.result, runTrial(call, call.state), NOT_REPEATED)
  // The server keeps running after a mistake in a response, and must not copy a large state for each one.
  if (unrepeated !== undefined && differs === 'response') return unrepeated
  const unrestored = judge(call.result, tryOnCopy(call), NOT_RESTORED)
  return unrepeated ?? unrestored
}
