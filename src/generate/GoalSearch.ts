/**
 * Searches for a short behavior that reaches goals in order, by shrinking random behaviors. Breadth-first
 * search would find the shortest one, but runs out of memory before it reaches a goal such as Figure 8.
 *
 * All limits count steps instead of time, so that the result depends only on the seed.
 */
import * as E from 'fp-ts/lib/Either.js'
import { newRng, type Rng } from '../sim/Rng.ts'
import { attempt } from '../tla/Embedding.ts'
import {
  type SpecBehavior,
  lengthOf,
  makeWalker,
  randomBehavior,
  towardGoal,
  type Walker,
} from './Behavior.ts'
import type { CompiledGoal, GoalError, ModelWithGoals } from './Goal.ts'
import { shrink } from './shrink.ts'

/** The search gives up after this many runs miss a goal, or after `MAX_STEPS` steps if the runs are long. */
const MAX_RUNS = 500
const MAX_STEPS = 200_000

/** The runs for a later goal are divided among this many ways of reaching the earlier goals. */
const ATTEMPTS = 10

/**
 * The lengths of successive runs for a later goal, as fractions of the full length. Most are short, because
 * a run soon destroys what the earlier goals set up: for example, a leader repairs the divergent logs.
 */
const LATER_RUN_LENGTHS = [0.25, 0.25, 0.25, 0.25, 1]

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
  /** The 0-based position of the goal that the search is working on. */
  readonly goal: number
  /** The number of random runs for that goal so far. */
  readonly runs: number
  /** The number of runs after which the search gives up. */
  readonly maxRuns: number
  /** The shortest behavior so far that reaches that goal, if there is one. */
  readonly shortest: SpecBehavior | undefined
}

/** The parameters of a search. */
export interface GoalSearch {
  readonly seed: number
  /** The number of steps in a full random run. */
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

/** One attempt to continue a behavior to the next goal. */
interface GoalAttempt {
  readonly prefix: SpecBehavior
  readonly seeds: Rng
  readonly steps: number
  readonly maxRuns: number
  readonly maxCandidates: number
  readonly onProgress: (runs: number, shortest: SpecBehavior | undefined) => void
}

/** Returns the steps that lead from the end of the prefix to the goal, or undefined if no run reaches it. */
const stepsToGoal = (
  model: Walker,
  goal: CompiledGoal,
  { prefix, seeds, steps, maxRuns, maxCandidates, onProgress }: GoalAttempt,
): SpecBehavior | undefined => {
  const walker = towardGoal(model, prefix, goal.isReached)
  const previous = prefix.at(-1)
  if (goal.isAboutState && previous !== undefined && walker.reachesGoal(previous)) return []
  const lengths = previous === undefined ? [1] : LATER_RUN_LENGTHS
  let lastRun = maxRuns
  let runs = 0
  let candidates = 0
  let firstHit: number | undefined
  let shortest: SpecBehavior | undefined
  while (runs < lastRun && candidates < maxCandidates) {
    const { behavior, isGoalReached } = randomBehavior(walker, {
      seed: seeds.below(SEEDS),
      steps: Math.ceil(steps * (lengths[runs % lengths.length] ?? 1)),
      // Some goals need a stable leader and others need many leaders, so the runs take turns.
      crashesLeaders: runs % 2 === 1,
    })
    runs++
    if (isGoalReached) {
      candidates++
      firstHit ??= runs
      const shrunk = shrink(walker, behavior, (candidate) => {
        onProgress(runs, shorter(shortest, candidate))
      })
      shortest = shorter(shortest, shrunk)
      const extraSteps = lengthOf(shortest) > READABLE_LENGTH ? EXTRA_STEPS_IF_LONG : EXTRA_STEPS
      lastRun = Math.min(maxRuns, firstHit + Math.floor(extraSteps / steps))
    }
    onProgress(runs, shortest)
  }
  return shortest
}

/**
 * Searches for a short behavior that reaches the goals in order, and ends at the last. The way in which
 * one goal was reached can rule out the next, so after a miss the search returns to a random earlier goal.
 * If it gives up, the result has no behavior, and names the first goal that was never reached.
 * Returns a `Left` if a goal cannot be evaluated in one of the steps.
 */
export const searchForGoals = (
  { machine, goals }: ModelWithGoals,
  { seed, steps, onProgress }: GoalSearch,
): E.Either<GoalError, GoalSearchResult> => {
  const walker = makeWalker(machine)
  const seeds = newRng(seed)
  const maxRuns = Math.min(MAX_RUNS, Math.ceil(MAX_STEPS / steps))
  const missedRuns = goals.map(() => 0)
  const stages: SpecBehavior[] = []
  let furthest = 0
  const resultWith = (shortest?: SpecBehavior) =>
    E.right({ walker, goal: furthest, runs: missedRuns[furthest] ?? 0, maxRuns, shortest })
  for (;;) {
    const goal = stages.length
    const compiled = goals[goal]
    const prefix = stages.flat()
    if (compiled === undefined) return resultWith(prefix)
    furthest = Math.max(furthest, goal)
    const missed = missedRuns[goal] ?? 0
    const allowed = goal === 0 ? maxRuns : Math.min(maxRuns - missed, Math.ceil(maxRuns / ATTEMPTS))
    const found = attempt(() =>
      stepsToGoal(walker, compiled, {
        prefix,
        seeds,
        steps,
        maxRuns: allowed,
        // The shortest of several candidates would tend to be the one that already led to a miss.
        maxCandidates: goal < furthest ? 1 : CANDIDATES,
        onProgress: (runs, shortest) => {
          onProgress({
            goal,
            runs: missed + runs,
            maxRuns,
            shortest: shortest && [...prefix, ...shortest],
          })
        },
      }),
    )
    if (E.isLeft(found)) return E.left(compiled.explain(found.left))
    if (found.right === undefined) {
      missedRuns[goal] = missed + allowed
      if (missed + allowed === maxRuns) return resultWith()
      stages.splice(seeds.below(goal))
    } else stages.push(found.right)
  }
}
