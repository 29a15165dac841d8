/** The parts of the `check --json` output that the library runner reads. */
import type { DeviationGroup } from '../../../src/check/ConformanceResult.ts'
import type { Verdict } from '../../../src/check/Verdict.ts'
import type { LibraryBug } from './LibrarySuite.ts'

export interface CheckOutput {
  readonly file: string
  readonly verdict: Verdict
  readonly events: number
  readonly violations: readonly { readonly rule: string; readonly waived: boolean }[]
  /** The deviations, in the order of their first lines. */
  readonly deviations: readonly Pick<DeviationGroup, 'name' | 'kind' | 'accepted'>[]
  readonly coverage: { readonly actions: Readonly<Record<string, number>> }
}

/** Returns true if the bug's pattern matches the name of a safety rule or a deviation. */
export const matchesBug = ({ pattern }: LibraryBug, name: string): boolean =>
  pattern?.test(name) === true

/** Returns true if a run violates a safety rule that matches the bug, even a waived one. */
export const isViolatedBy = (bug: LibraryBug, { violations }: CheckOutput): boolean =>
  violations.some(({ rule }) => matchesBug(bug, rule))

/** Returns true if a run shows the bug as a violation or as a deviation. */
export const isShownBy = (bug: LibraryBug, output: CheckOutput): boolean =>
  isViolatedBy(bug, output) || output.deviations.some(({ name }) => matchesBug(bug, name))

/**
 * Returns true if a run passed, or failed only because of known bugs. Its first failing deviation
 * must match one of them. Further findings must match too, unless the run shows a bug that corrupts
 * state, after which anything can follow.
 */
export const isExpected = (bugs: readonly LibraryBug[], output: CheckOutput): boolean => {
  if (output.verdict !== 'failed') return output.verdict === 'passed'
  const isKnown = (name: string): boolean => bugs.some((bug) => matchesBug(bug, name))
  const findings = [
    ...output.deviations.flatMap(({ name, kind, accepted }) =>
      kind === 'benign' || accepted ? [] : name,
    ),
    ...output.violations.flatMap(({ rule, waived }) => (waived ? [] : rule)),
  ]
  const isCorrupted = bugs.some((bug) => bug.isContained !== true && isShownBy(bug, output))
  return (isCorrupted ? findings.slice(0, 1) : findings).every(isKnown)
}
