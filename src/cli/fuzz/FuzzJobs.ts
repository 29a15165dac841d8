/** Implements `fuzz --jobs`, which searches with one seed per process and combines the results. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import type { FuzzResults } from '../../fuzz/Campaign.ts'
import { addSearch } from '../../fuzz/Fuzz.ts'
import { parseJson } from '../../trace/Json.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'

/** The value that a job prints as JSON. */
export type JobOutcome = E.Either<Problem, FuzzResults>

/**
 * Runs a copy of this program for each list of arguments, and returns their combined results. A problem
 * in one job ends the others, and so does a finding if `failFast` is set.
 */
export const runJobs = async (
  io: Io,
  jobs: readonly (readonly string[])[],
  failFast: boolean,
): Promise<JobOutcome> => {
  const stop = new AbortController()
  const outcomes = await Promise.all(
    jobs.map(async (args, k): Promise<readonly JobOutcome[]> => {
      const output = parseJson(await io.runCopy(args, stop.signal))
      if (stop.signal.aborted) return []
      const outcome = E.isRight(output)
        ? (output.right as JobOutcome)
        : E.left({ message: `job ${k + 1} ended without a result; run it again without --jobs` })
      if (E.isLeft(outcome) || (failFast && outcome.right.findings.length > 0)) stop.abort()
      return [outcome]
    }),
  )
  return pipe(
    E.sequenceArray(outcomes.flat()),
    E.map((all) =>
      all.reduce((results, others) => {
        addSearch(results, others)
        return results
      }),
    ),
  )
}
