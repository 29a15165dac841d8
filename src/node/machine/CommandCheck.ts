/**
 * Keeps a command from succeeding if its write was lost, or if its result would differ on another server or
 * after a restart (ADR 35). The result always comes from the call on the frozen state, which followers and
 * recovery repeat. A second call, the trial, gets a view of that state, and its result is only compared.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { EncodedMachine, Json } from '../../raft/EncodedMachine.ts'
import { findDisagreement } from './findDisagreement.ts'
import { isSuspect } from './freeze.ts'
import { copyJson, findDifference, findNonJson, formatPath } from './JsonValues.ts'
import { CHEAP_STEPS, stateFor } from './MachineCheck.ts'
import { createViewCache, type StateViews } from './StateViews.ts'
import { type PauseContext, runAtOnce, warnIfSlow } from './Steps.ts'
import { withSkewedClock, withViewSupport } from './TrialBuiltIns.ts'

type Apply = EncodedMachine['apply']
type Outcome = E.Either<Error, ReturnType<Apply>>

/** A command whose result is being checked. */
interface Check {
  readonly state: Json
  readonly views: StateViews
  /** Applies the command to the state or to a stand-in for it. */
  readonly call: (state: Json) => ReturnType<Apply>
}

const writeError = (path: string): Error =>
  new Error(
    `${path} was modified in place. The state is frozen, so that write would be lost. Copy the parts that you change`,
  )

/**
 * Applies a command to a copy of the whole state, and throws if that modifies the copy. Returns undefined if the
 * state is not JSON, or takes more than `maxSteps` to search.
 */
export const tryOnCopy = <A>(
  state: Json,
  call: (copy: Json) => A,
  maxSteps = Infinity,
): E.Either<Error, A> | undefined => {
  const search = runAtOnce(findNonJson({ state }), maxSteps)
  if (search.found !== undefined || search.steps > maxSteps) return undefined
  const copy = copyJson(state)
  const outcome = E.tryCatch(() => call(copy), E.toError)
  const { found } = runAtOnce(findDifference({ state }, { state: copy }))
  if (found !== undefined) throw writeError(found.path)
  return outcome
}

/** Runs a trial, and throws if it writes to the state. */
const runTrial = (check: Check): Outcome => {
  const { state, views, call } = check
  const outcome = E.tryCatch(
    () => withViewSupport(views.partOf, () => call(views.viewOf(state) as Json)),
    E.toError,
  )
  const written = views.takeWrite(state)
  if (written !== undefined) throw writeError(formatPath(['state', ...written]))
  // Native code, such as `v8.serialize`, rejects a view, and the writes after that call would go unnoticed.
  return E.isLeft(outcome) ? (tryOnCopy(state, call) ?? outcome) : outcome
}

/** Describes how two outcomes differ, if they do. */
const compare = ({ views }: Check, first: Outcome, second: Outcome): string | undefined => {
  if (E.isLeft(first))
    return E.isLeft(second) ? undefined : `only one of them threw "${first.left.message}"`
  if (E.isLeft(second)) return `only one of them threw "${second.left.message}"`
  const [a, b] = [first.right, second.right]
  const found =
    findDisagreement({ state: a.state }, { state: b.state }, views.partOf) ??
    findDisagreement({ response: a.response }, { response: b.response }, views.partOf)
  return found && `${found.path} is ${found.expected} in one, and ${found.actual} in the other`
}

/** Throws if `apply` writes to the state, or if it does not repeat `outcome`. */
const checkCommand = (check: Check, outcome: Outcome): void => {
  const { state, call } = check
  const trial = withSkewedClock(() => runTrial(check))
  if (compare(check, outcome, trial) === undefined) return
  // A correct machine can tell a view from its part, as in `row === EMPTY_ROW`, so compare like with like. A
  // suspect state may hold a Map, which another call on that state would modify again.
  const difference =
    compare(check, trial, runTrial(check)) ??
    (isSuspect(state)
      ? undefined
      : compare(
          check,
          outcome,
          E.tryCatch(() => call(state), E.toError),
        ))
  // The trial may have taken another branch than the one with a write, because it caught a native error.
  if (difference === undefined) return void tryOnCopy(state, call, CHEAP_STEPS)
  throw new Error(
    `two calls with the same state and command disagree: ${difference}. ` +
      'Put timestamps and random values in the command. The servers may now have different states, in ' +
      'which case you must replace all but one',
  )
}

const SLOW_CHECK = 'Make apply read less of the state, or test it and set checkCommands to false.'

/**
 * Returns an `apply` like that in the server's settings, which also checks its command.
 *
 * @param machine the application's machine, which does not freeze its results
 */
export const checkedApply = (context: PauseContext, machine: EncodedMachine): Apply => {
  const nextViews = createViewCache()
  return (before, command) => {
    const state = stateFor(command, before)
    const result = context.settings.constants.machine.apply(state, command)
    const check: Check = {
      state,
      views: nextViews(),
      call: (given) => machine.apply(given, command),
    }
    warnIfSlow(context, SLOW_CHECK, () => checkCommand(check, E.right(result)))
    return result
  }
}
