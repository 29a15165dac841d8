/** The one order in which every report presents the runs of a check. */
import { failsRun } from '../check/ConformanceResult.ts'
import type { CheckedRun } from '../check/runs/checkRun.ts'
import { firstViolation } from '../check/Verdict.ts'

/** The worst finding that a run can have, most serious first. */
const SERIOUSNESS = [
  'property',
  'precaution',
  'unexplained',
  'suspicious',
  'benign',
  'inconclusive',
  'waived',
  'stall',
  'none',
] as const

export type Seriousness = (typeof SERIOUSNESS)[number]

export const seriousnessOf = (run: CheckedRun): Seriousness => {
  const { verdict, safety, conformance, policy, progress } = run
  const deviation = conformance?.deviations.find((each) => failsRun(each, policy.strict))
  const failure = firstViolation(safety, policy) ?? deviation
  if (failure !== undefined) return failure.kind
  if (verdict === 'inconclusive') return verdict
  if (safety.violations.length > 0) return 'waived'
  return progress.warnings.length > 0 ? 'stall' : 'none'
}

/** Returns a number that is lower for a more serious run. */
export const rankOf = (run: CheckedRun): number => SERIOUSNESS.indexOf(seriousnessOf(run))

/** Sorts runs, most serious first. Equally serious runs keep their order. */
export const worstRunFirst = <Run extends CheckedRun>(runs: readonly Run[]): readonly Run[] =>
  runs.toSorted((a, b) => rankOf(a) - rankOf(b))
