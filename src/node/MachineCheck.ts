/**
 * Finds mistakes in a state machine by comparing its state with a private copy (ADR 37). Making the copy
 * reveals a value that JSON cannot store. A later difference reveals a modification in place, and merging
 * the copy's chunks reveals a faulty `merge`.
 */
import { setImmediate } from 'node:timers/promises'
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import type { Rules } from '../raft/Actions.ts'
import { ApplyEntry } from '../raft/Commitment.ts'
import type { EncodedMachine, Json } from '../raft/EncodedMachine.ts'
import type { Step } from '../raft/Rule.ts'
import type { Index } from '../raft/Scalars.ts'
import type { AppliedState } from '../raft/StateMachine.ts'
import {
  type Copied,
  type CopyFailure,
  copyJson,
  findDifference,
  VALUES_PER_STEP,
} from './JsonCopy.ts'

/** The entries of a new cluster that are checked as they are applied. Later checks wait for a snapshot or a read. */
export const FIRST_ENTRIES = 1000
/** A check that takes more steps is too expensive to repeat for every entry. */
const CHEAP_STEPS = 8
/** The steps of a check that run before the server does anything else. The rest run in the background. */
const IMMEDIATE_STEPS = 200
const MS_PER_TURN = 5
/** The share of a server's time that may go into copying states for readers, after an initial burst. */
const READERS_SHARE = 0.02
const READERS_BURST_MS = 200

/** A task that yields between short steps, and returns the mistake that it has found, if any. */
export type MachineCheck = Generator<void, string | undefined>

/** Holds a server's latest copy of its state, whose unchanged parts the next copy reuses. */
export interface StateCopier {
  latest: Copied<AppliedState> | undefined
  /** True once the application has received a state from `read` or `status`. */
  hasReaders: boolean
  /** The time at which the budget for readers' copies will be full again, as in a token bucket. */
  refilledAtMs: number
}

export const newCopier = (): StateCopier => ({
  latest: undefined,
  hasReaders: false,
  refilledAtMs: 0,
})

/** Checks that a state has not been modified since it was copied, apart from what `successor` shares. */
export function* findModification(
  { original, copy }: Copied<AppliedState>,
  successor?: AppliedState,
): MachineCheck {
  const found = yield* findDifference(copy, original, successor)
  return (
    found &&
    `${found.path} was modified in place: it was ${found.expected}, and is now ${found.actual}. ` +
      'Copy a value before you change it, in apply, in split, and in code that uses a result of read ' +
      'or status.'
  )
}

const raise = (mistake: string | undefined): void => {
  if (mistake !== undefined) throw new Error(mistake)
}

/**
 * Runs a check for a limited number of steps, and returns that number if it has finished.
 *
 * @throws Error if the check finds a mistake
 */
export const runAtOnce = (check: MachineCheck, maxSteps = IMMEDIATE_STEPS): number | undefined => {
  for (let steps = 1; steps <= maxSteps; steps++) {
    const next = check.next()
    if (next.done !== true) continue
    raise(next.value)
    return steps
  }
  return undefined
}

/**
 * Copies a state, or returns a Left if JSON cannot store it.
 *
 * @throws Error if a part of the previous state has been modified, and then replaced
 */
export const copyState = (
  copier: StateCopier,
  machine: AppliedState,
): E.Either<CopyFailure, Copied<AppliedState>> => {
  const { latest } = copier
  // Suppose that a reader truncates a list, and the next command replaces it with an extended copy. The
  // old list is the only evidence, and this is the last chance to look at it.
  if (copier.hasReaders && latest !== undefined)
    runAtOnce(findModification(latest, machine), Infinity)
  const copied = copyJson(machine, latest)
  if (E.isRight(copied)) copier.latest = copied.right
  return copied
}

/** Checks that a follower would rebuild `state`, which must be a copy, from its chunks. */
export function* findMergeMistake({ chunked }: CheckedServer, state: Json): MachineCheck {
  if (chunked === undefined) return undefined
  const chunks = E.tryCatch(() => chunked.snapshot(state), E.toError)
  if (E.isLeft(chunks)) return `chunks.split threw an exception: ${chunks.left.message}`
  // A follower owns the chunks that it receives, so a `merge` that reuses them must not get the state's parts.
  const received: Json[] = []
  let values = 0
  for (const chunk of chunks.right) {
    const copied = copyJson({ chunk })
    if (E.isLeft(copied)) return `chunks.split returned an invalid chunk: ${copied.left.message}`
    received.push(copied.right.copy.chunk)
    // Yielding after every chunk would make a small state with many chunks count as expensive.
    values += copied.right.visited
    if (values < VALUES_PER_STEP) continue
    values = 0
    yield
  }
  const merged = E.tryCatch(() => chunked.restore(received), E.toError)
  if (E.isLeft(merged)) return `chunks.merge threw an exception: ${merged.left.message}`
  const found = yield* findDifference({ state }, { state: merged.right })
  return (
    found &&
    `chunks.merge does not undo chunks.split: ${found.path} is ${found.expected}, ` +
      `but ${found.actual} after merging. Make merge(split(state)) equal the state.`
  )
}

/** Runs a check, and lets I/O run every few milliseconds. Resolves to undefined if it is canceled. */
export const runInTurns = async (
  check: MachineCheck,
  isCanceled: () => boolean,
): Promise<string | undefined> => {
  for (;;) {
    await setImmediate()
    if (isCanceled()) return undefined
    const untilMs = performance.now() + MS_PER_TURN
    do {
      const next = check.next()
      if (next.done === true) return next.value
    } while (performance.now() < untilMs)
  }
}

/** Returns the error for an exception from `apply`. */
export const applyError = (index: Index, cause: unknown): Error =>
  new Error(
    `apply threw an exception at entry ${index}: ${E.toError(cause).message}. ` +
      'Correct the state machine, and start the server again.',
    { cause },
  )

/** The server that a check belongs to. */
export interface CheckedServer {
  readonly copier: StateCopier
  /** The state machine, if it defines `chunks`. */
  readonly chunked: EncodedMachine | undefined
  readonly stop: (error: Error) => void
  readonly isStopped: () => boolean
}

/** Copies a state that the application is about to receive, so that a later copy reveals a modification. */
export const watchState = ({ copier, stop }: CheckedServer, machine: AppliedState): void => {
  copier.hasReaders = true
  const startMs = performance.now()
  const excessMs = (copier.refilledAtMs - startMs) * READERS_SHARE
  if (copier.latest?.original === machine || excessMs > READERS_BURST_MS) return
  try {
    copyState(copier, machine)
  } catch (error) {
    stop(E.toError(error))
  }
  const spentMs = performance.now() - startMs
  copier.refilledAtMs = Math.max(copier.refilledAtMs, startMs) + spentMs / READERS_SHARE
}

/** The state of the checks of a cluster's first entries. */
interface EntryChecker extends CheckedServer {
  /** The state at the last check, or at the server's start. It is released after the first entries. */
  previous: Copied<AppliedState> | undefined
  nextIndex: Index
  /** The distance to the next check. It doubles with each expensive one, so there are at most ten of those. */
  gap: number
}

function* findMistake(
  context: CheckedServer,
  previous: Copied<AppliedState> | undefined,
  { copy }: Copied<AppliedState>,
  index: Index,
): MachineCheck {
  const modification = previous && (yield* findModification(previous))
  const mistake = modification ?? (yield* findMergeMistake(context, copy.state))
  return mistake && `after entry ${index}, ${mistake}`
}

/** Throws if applying an entry has revealed a mistake. */
const checkEntry = (checker: EntryChecker, step: Step): void => {
  const { lastApplied: index, machine } = step.server
  const { previous } = checker
  const reply = step.effects.find((effect) => effect._tag === 'Apply')?.reply
  const copied = E.tap(copyState(checker.copier, machine), () => copyJson({ ...reply }))
  if (E.isLeft(copied)) {
    // Deep nesting is no mistake, because a later command can undo it before the next snapshot.
    if (copied.left.isTooDeep) return
    throw new Error(`after entry ${index}, ${copied.left.message}`)
  }
  checker.previous = copied.right
  const check = findMistake(checker, previous, copied.right, index)
  const steps = runAtOnce(check)
  checker.nextIndex = index + checker.gap
  if (steps === undefined || steps > CHEAP_STEPS) checker.gap *= 2
  if (steps === undefined)
    runInTurns(check, checker.isStopped)
      .then(raise)
      .catch((error: unknown) => checker.stop(E.toError(error)))
}

/** Returns rules whose ApplyEntry checks the first entries, and names its entry in an exception. */
export const withEntryChecks = (context: CheckedServer, rules: Rules | undefined): Rules => {
  const previous = context.copier.latest
  const checker: EntryChecker = { ...context, previous, nextIndex: 0, gap: 1 }
  const applyEntry = rules?.ApplyEntry ?? ApplyEntry
  return {
    ...rules,
    ApplyEntry: (constants, server, label) => {
      const index = server.lastApplied + 1
      let applied: O.Option<Step>
      try {
        applied = applyEntry(constants, server, label)
      } catch (cause) {
        throw applyError(index, cause)
      }
      if (O.isNone(applied)) return applied
      if (index > FIRST_ENTRIES) checker.previous = undefined
      else if (index >= checker.nextIndex && applied.value.server.machine !== server.machine)
        checkEntry(checker, applied.value)
      return applied
    },
  }
}
