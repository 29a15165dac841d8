/**
 * The entry point for checking traces. The command, the library and the website only create sources
 * and present the results.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import * as T from 'fp-ts/lib/Task.js'
import * as TE from 'fp-ts/lib/TaskEither.js'
import { findPolicyError } from '../Verdict.ts'
import { type CheckedRun, checkRun, type RunOptions } from './checkRun.ts'
import { groupIntoRuns, type GroupingOptions } from './Grouping.ts'
import { createGroupSelector, splitIntoGroups } from './Groups.ts'
import type { RunFiles } from './PerServerRun.ts'
import type { InputProblem, TraceSource } from './TraceSources.ts'

export type CheckRunsOptions = RunOptions & GroupingOptions

/** A run that has not been checked yet. */
export interface PendingRun {
  readonly name: string
  /** Absent if the files do not form a valid run. */
  readonly run?: RunFiles
  /** Resolves to the run's result, or to a problem if its input is invalid. */
  readonly check: () => Promise<E.Either<InputProblem, CheckedRun>>
}

/**
 * Groups sources into runs: a single file, one file per server, or one Raft group of either. The
 * runs are checked on demand, so that a caller can present each result as soon as it is known.
 * Returns a problem if the options are invalid or the files of one run are inconsistent.
 */
export const checkRuns = async (
  sources: readonly TraceSource[],
  options: CheckRunsOptions = {},
): Promise<E.Either<InputProblem, readonly PendingRun[]>> => {
  const message = findPolicyError(options)
  if (message !== undefined) return E.left({ message })
  const selectGroup = createGroupSelector()
  return pipe(
    () => groupIntoRuns(sources, options),
    TE.flatMapTask(T.traverseSeqArray((named) => () => splitIntoGroups(named, selectGroup))),
    TE.map((runs) =>
      runs.flat().map(({ name, run }) => ({
        name,
        ...(E.isRight(run) && { run: run.right }),
        check: TE.flatMap(TE.fromEither(run), (files) => () => checkRun(files, options)),
      })),
    ),
  )()
}

/** Returns true if a run could not be checked only because no server logged a step. */
export const isEmptyRun = (outcome: E.Either<InputProblem, unknown>): boolean =>
  E.isLeft(outcome) && outcome.left.isEmptyRun === true
