/**
 * Keeps a command from succeeding if its write was lost, or if its result would differ on another server or after
 * a restart (ADR 45). The result always comes from the call on the frozen state, which followers and recovery
 * repeat. A second call, the trial, sees the state as a snapshot would restore it, at another time.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import type { EncodedMachine, Json } from '../../raft/EncodedMachine.ts'
import type { Index } from '../../raft/Scalars.ts'
import { type Call, findMistake, runTrial, tryOnCopy } from './findMistake.ts'
import { isSame } from './isSame.ts'
import { applyError, stateFor } from './MachineCheck.ts'
import { copyState, findWrite } from './StateCopies.ts'
import { viewCounts, viewState } from './StateViews.ts'
import { type PauseContext, warnIfSlow } from './Steps.ts'

interface Copied {
  readonly state: Json
  readonly copy: Json
}

interface CheckedTurn {
  /** The size up to which this turn's trials get a copy. */
  readonly maxValues: number
  readonly startMs: number
  /** The calls whose trials have had a copy. */
  readonly calls: Call[]
  /** False if a trial has modified a part that is no longer in the copy. */
  isIntact: boolean
}

/** The stand-ins for a leader's state, which follow it from one command to the next. */
export interface CommandChecker extends PauseContext {
  /** The application's machine, which does not freeze its results. */
  readonly machine: EncodedMachine
  /** A copy is fast to read, but a write to it is found only by comparing all of it, once per turn. */
  copied?: Copied | undefined
  /** An estimate of the number of values in the state. */
  values?: number
  /** The views that have been created since the root was last dropped, and the most for one command. */
  views?: { root?: Json; count: number; most: number } | undefined
  turn?: CheckedTurn | undefined
}

/** Returns the member of a call's result that a trial on a stand-in does not repeat, if any. */
const replay = (
  call: Call,
  standInFor: (state: Json) => Json,
): 'state' | 'response' | undefined => {
  const { writes } = viewCounts
  const outcome = runTrial(call, standInFor(call.state))
  // The two stand-ins share all unchanged parts, so only the parts that the command has changed are compared.
  const expected = standInFor(call.result.state)
  if (E.isLeft(outcome) || viewCounts.writes > writes || !isSame(expected, outcome.right.state))
    return 'state'
  return isSame(call.result.response, outcome.right.response) ? undefined : 'response'
}

const MIN_KEPT_VIEWS = 200_000

const replayOnView = (checker: CommandChecker, call: Call) => {
  const [views, { created }] = [(checker.views ??= { count: 0, most: 0 }), viewCounts]
  const differs = replay(call, (state) => (views.root = viewState(state, views.root)))
  views.count += viewCounts.created - created
  views.most = Math.max(views.most, viewCounts.created - created)
  // A leader would end up with a view of every row. Dropping them this rarely costs at most a quarter more.
  if (views.count > Math.max(MIN_KEPT_VIEWS, 4 * views.most)) checker.views = undefined
  return differs
}

/** Returns true if no trial has modified a copy, apart from the parts that it shares with a later one. */
const isIntact = (checker: CommandChecker, { state, copy }: Copied, later?: Json): boolean => {
  const { keys, values, isFrozen } = findWrite(state, copy, later)
  checker.values = Math.max(checker.values ?? 0, values)
  return keys === undefined && !isFrozen
}

const checkCall = (checker: CommandChecker, call: Call, backlog: number): string | undefined => {
  const turn = (checker.turn ??= {
    maxValues: Math.min(2000 + 400 * backlog, 100_000),
    startMs: performance.now(),
    calls: [],
    isIntact: true,
  })
  const copyOf = (state: Json): Json => {
    const { copied } = checker
    if (copied?.state === state) return copied.copy
    const copy = copyState(state, turn.maxValues, copied?.state, copied?.copy)
    // The last copy does not suffice, because a command may replace the part to which an earlier one wrote.
    if (copied !== undefined) turn.isIntact &&= isIntact(checker, copied, copy)
    checker.copied = { state, copy }
    return copy
  }
  const { values = 0 } = checker
  const onCopy = values > turn.maxValues ? O.none : O.tryCatch(() => replay(call, copyOf))
  if (O.isSome(onCopy)) turn.calls.push(call)
  // The state may shrink, so the estimate decays until the copy gets another try.
  else checker.values = values > turn.maxValues ? values - 1 : 2 * turn.maxValues
  const differs = O.isSome(onCopy) ? onCopy.value : replayOnView(checker, call)
  return differs && findMistake(call, differs)
}

const SLOW_CHECK = 'Make apply read less of the state, or test it and set checkCommands to false.'

/**
 * Returns an `apply` like that in the server's settings, which also checks its command. The check is complete
 * only after `finishTurn`.
 *
 * @param backlog the number of entries that the server is about to apply, which share the cost of `finishTurn`
 * @param onMistake gets the description of a mistake that affects only the response
 */
export const checkedApply =
  (
    checker: CommandChecker,
    index: Index,
    backlog: number,
    onMistake: (mistake: string) => void,
  ): EncodedMachine['apply'] =>
  (before, command) => {
    const state = stateFor(command, before)
    const result = checker.settings.constants.machine.apply(state, command)
    const call = { apply: checker.machine.apply, index, state, command, result }
    const mistake = warnIfSlow(checker, SLOW_CHECK, () => checkCall(checker, call, backlog))
    if (mistake !== undefined) onMistake(mistake)
    return result
  }

/** A comparison costs little once a turn has one command for this many values. */
const VALUES_PER_COMMAND = 30
/** The time after which replies stop waiting for more commands. */
const MAX_TURN_MS = 50

/** Returns true if more commands should share the cost of `finishTurn`, even after a pause for I/O. */
export const mayExtendTurn = ({ turn, values = 0 }: CommandChecker): boolean =>
  turn !== undefined &&
  turn.calls.length > 0 &&
  turn.calls.length * VALUES_PER_COMMAND < values &&
  performance.now() < turn.startMs + MAX_TURN_MS

/** Throws if one of this turn's commands has written to the copy, and names its entry. */
export const finishTurn = (checker: CommandChecker): void => {
  const { turn, copied } = checker
  checker.turn = undefined
  if (turn === undefined || copied === undefined || turn.calls.length === 0) return
  if (turn.isIntact && isIntact(checker, copied)) return
  checker.copied = undefined
  for (const call of turn.calls) {
    const tried = E.tryCatch(() => tryOnCopy(call), E.toError)
    if (E.isLeft(tried)) throw applyError(call.index, tried.left)
  }
}
