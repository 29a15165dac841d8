/** Provides real results for the tests of the reports. */
import { isLeft } from 'fp-ts/lib/Either.js'
import type { CheckedRun } from '../../src/check/runs/checkRun.ts'
import { checkRuns, type CheckRunsOptions } from '../../src/check/runs/checkRuns.ts'
import { textSource } from '../../src/check/runs/TraceSources.ts'

/** Checks a trace with one run under the name `run.ndjson`. Rejects if the trace is unusable. */
export const checkedRun = async (text: string, options?: CheckRunsOptions): Promise<CheckedRun> => {
  const runs = await checkRuns([textSource('run.ndjson', text)], options)
  const checked = isLeft(runs) ? runs : await runs.right[0]?.check()
  if (checked === undefined || isLeft(checked)) throw new Error(checked?.left.message)
  return checked.right
}
