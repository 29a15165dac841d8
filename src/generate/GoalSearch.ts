/**
 * Searches for a short behavior that reaches a goal, by shrinking random behaviors. Breadth-first search
 * would find the shortest one, but runs out of memory before it reaches a goal such as Figure 8.
 *
 * All limits count steps instead of time, so that the result depends only on the seed.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { newRng } from '../sim/Rng.ts'
import { attempt } from '../tla/Embedding.ts'
import { type SpecBehavior, lengthOf, makeWalker, randomBehavior, type Walker } from './Behavior.ts'
import type { CompiledGoal, GoalError } from './Goal.ts'
import { shrink } from './shrink.ts'

/** The search gives up after this many runs, or after `MAX_STEPS` steps if the runs are long. */
const MAX_RUNS = 500
const MAX_STEPS = 200_000

/** Shrinking ends in a local minimum, so the search shrinks this many behaviors and keeps the shortest. */
const CANDIDATES = 3

/** The number of steps that the search spends on finding further candidates after the first. */
const EXTRA_STEPS = 12_000

/** A trace with more steps is hard to read, so the search spends longer on finding a shorter one. */
const READABLE_LENGTH = 40
const EXTRA_STEPS_IF_LONG = 60_000

const SEEDS = 2 ** 32

/** The state of a search. */
export interface GoalProgress {
  /** The number of random runs so far. */
  readonly runs: number
  /** The number of runs after which the search gives up. */
  readonly maxRuns: number
  /** The shortest behavior so far that reaches the goal, if there is one. */
  readonly shortest: SpecBehavior | undefined
}

/** The parameters of a search. */
export interface GoalSearch {
  readonly seed: number
  /** The number of steps in each random run. */
  readonly steps: number
  /** Called after each run, and often during shrinking. */
  readonly onProgress: (progress: GoalProgress) => void
}

/** The final state of a search, and the walker that can read the states of its behavior. */
export interface GoalSearchResult extends GoalProgress {
  readonly walker: Walker
}

const shorter = (a: SpecBehavior | undefined, b: SpecBehavior): SpecBehavior =>
  a !== undefined && lengthOf(a) <= lengthOf(b) ? a : b

const search = (walker: Walker, { seed, steps, onProgress }: GoalSearch): GoalSearchResult => {
  const seeds = newRng(seed)
  const maxRuns = Math.min(MAX_RUNS, Math.ceil(MAX_STEPS / steps))
  let lastRun = maxRuns
  let runs = 0
  let candidates = 0
  let firstHit: number | undefined
  let shortest: SpecBehavior | undefined
  while (runs < lastRun && candidates < CANDIDATES) {
    // Some goals need a stable leader and others need many leaders, so the runs take turns.
    const run = { seed: seeds.below(SEEDS), steps, crashesLeaders: runs % 2 === 1 }
    const { behavior, isGoalReached } = randomBehavior(walker, run)
    runs++
    if (isGoalReached) {
      candidates++
      firstHit ??= runs
      const shrunk = shrink(walker, behavior, (candidate) => {
        onProgress({ runs, maxRuns, shortest: shorter(shortest, candidate) })
      })
      shortest = shorter(shortest, shrunk)
      const extraSteps = lengthOf(shortest) > READABLE_LENGTH ? EXTRA_STEPS_IF_LONG : EXTRA_STEPS
      lastRun = Math.min(maxRuns, firstHit + Math.floor(extraSteps / steps))
    }
    onProgress({ runs, maxRuns, shortest })
  }
  return { walker, runs, maxRuns, shortest }
}

/**
 * Searches for a short behavior whose last step reaches the goal. The result has no behavior if no run
 * reached the goal. Returns a `Left` if the goal cannot be evaluated in one of the steps.
 */
export const searchForGoal = (
  { machine, isReached, explain }: CompiledGoal,
  parameters: GoalSearch,
): E.Either<GoalError, GoalSearchResult> =>
  pipe(
    attempt(() => search(makeWalker(machine, isReached), parameters)),
    E.mapLeft(explain),
  )
