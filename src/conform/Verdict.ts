/**
 * Guards against vacuous success by checking that a comparison covered the expected states and
 * actions.
 */
import { type BoundName, boundNames } from '../mapping/Correspondence.ts'
import type { ConformResult } from './conform.ts'

/** A model's expected counts, as measured by TLC, and the actions that it excludes. */
export interface ExpectedCounts {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  readonly leavesOut: readonly string[]
}

const countFailures = (result: ConformResult, expected: ExpectedCounts): readonly string[] =>
  (['generated', 'distinct', 'depth'] as const).flatMap((name) =>
    result[name] === expected[name]
      ? []
      : [`${name}: ${String(result[name])}, expected ${String(expected[name])}`],
  )

/**
 * Returns the reasons to reject a comparison that found no mismatch: an action that is allowed and
 * not excluded never occurred, an excluded or disallowed action occurred, or a count differs from
 * `expected`. Returns an empty list if the comparison is valid.
 */
export const failuresOf = (result: ConformResult, expected: ExpectedCounts): readonly string[] => {
  const excluded = new Set(expected.leavesOut)
  const vacuous = result.actions.flatMap(({ action, occurred, possible }) =>
    occurred === 0 && possible && !excluded.has(action)
      ? [`vacuous: ${action} never occurs, but the model does not exclude it`]
      : [],
  )
  const surplus = result.actions.flatMap(({ action, occurred }) =>
    occurred > 0 && excluded.has(action) ? [`${action} occurs, but the model excludes it`] : [],
  )
  const impossible = result.actions.flatMap(({ action, occurred, possible }) =>
    occurred > 0 && !possible
      ? [`${action} occurs, but the options of the model do not allow it`]
      : [],
  )
  return [...vacuous, ...surplus, ...impossible, ...countFailures(result, expected)]
}

/** Returns the actions that did not occur in any of the results. */
export const neverOccurring = (results: readonly ConformResult[]): readonly BoundName[] =>
  boundNames.filter((name) =>
    results.every(({ actions }) =>
      actions.every(({ action, occurred }) => action !== name || occurred === 0),
    ),
  )
