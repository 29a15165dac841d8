/**
 * Keeps a command from succeeding if its write was lost, or if its result would differ on another server or
 * after a restart (ADR 37). The result always comes from the call on the frozen state, which followers and
 * recovery repeat. A second call, the trial, gets a view of that state, and its result is only compared.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { EncodedMachine, Json } from '../raft/EncodedMachine.ts'
import { findDisagreement } from './findDisagreement.ts'
import { isSuspect } from './freeze.ts'
import { copyJson, findDifference, findNonJson, formatPath } from './JsonValues.ts'
import { stateFor } from './MachineCheck.ts'
import { createViews, type StateViews } from './StateViews.ts'
import { type PauseContext, runAtOnce, warnIfSlow } from './Steps.ts'
import { withSkewedClock, withViewSupport } from './TrialBuiltIns.ts'

type Apply = EncodedMachine['apply']
type Outcome = E.Either<Error, ReturnType<Apply>>

/** A command whose result is being checked. */
interface Check {
  readonly state: Json
  readonly views: StateViews
  /** Applies the command to the state or to a stand-in for it. */
  readonly call: (state: unknown) => Outcome
}

const writeError = (path: string): Error =>
  new Error(
    `${path} was modified in place. The state is frozen, so that write would be lost. Copy the parts that you change`,
  )

/** Applies the command to a copy of the whole state, and throws if that modifies the copy. */
const tryOnCopy = ({ state, call }: Check): Outcome => {
  const copy = copyJson(state)
  const outcome = call(copy)
  const { found } = runAtOnce(findDifference({ state }, { state: copy }))
  if (found !== undefined) throw writeError(found.path)
  return outcome
}

/** Runs a trial, and throws if it writes to the state. */
const runTrial = (check: Check): Outcome => {
  const { state, views, call } = check
  const outcome = withViewSupport(views.partOf, () => call(views.viewOf(state)))
  const written = views.findWrite()
  if (written !== undefined) throw writeError(formatPath(['state', ...written]))
  // Native code, such as `v8.serialize`, rejects a view, and the writes after that call would go unnoticed.
  const needsCopy = E.isLeft(outcome) && runAtOnce(findNonJson({ state })).found === undefined
  return needsCopy ? tryOnCopy(check) : outcome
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
  const trial = withSkewedClock(() => runTrial(check))
  if (compare(check, outcome, trial) === undefined) return
  // A correct machine can tell a view from its part, as in `row === EMPTY_ROW`, so compare like with like. A
  // suspect state may hold a Map, which another call on that state would modify again.
  const difference =
    compare(check, trial, runTrial(check)) ??
    (isSuspect(check.state) ? undefined : compare(check, outcome, check.call(check.state)))
  if (difference === undefined) return
  throw new Error(
    `two calls with the same state and command disagree: ${difference}. ` +
      'Put timestamps and random values in the command',
  )
}

const SLOW_CHECK = 'Make apply read less of the state, or test it and set checkCommands to false.'

/**
 * Returns an `apply` like that in the server's settings, which also checks its command.
 *
 * @param machine the application's machine, which does not freeze its results
 */
export const checkedApply =
  (context: PauseContext, machine: EncodedMachine): Apply =>
  (before, command) => {
    const state = stateFor(command, before)
    const result = context.settings.constants.machine.apply(state, command)
    const call = (given: unknown): Outcome =>
      E.tryCatch(() => machine.apply(given as Json, command), E.toError)
    const check = { state, views: createViews(state), call }
    warnIfSlow(context, SLOW_CHECK, () => checkCommand(check, E.right(result)))
    return result
  }
