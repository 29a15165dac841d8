/** Runs the mutation checks in a worker thread. Loaded models stay cached for later checks. */
import { performance } from 'node:perf_hooks'
import { checks } from './checks.ts'
import type { MutantResult } from './Kill.ts'

export interface TimedResult {
  readonly result: MutantResult
  readonly milliseconds: number
}

/** Runs `checks[index]`. Takes an index because functions cannot be sent to a worker thread. */
export const runCheck = async (index: number): Promise<TimedResult> => {
  const check = checks[index]
  if (check === undefined) throw new Error(`no check has index ${String(index)}`)
  const started = performance.now()
  const result = await check.run()
  return { result, milliseconds: performance.now() - started }
}
