/** The parts of the `check --json` output that the library runner reads. */
import type { LibraryBug } from './LibrarySuite.ts'

export interface CheckOutput {
  readonly file: string
  readonly verdict: string
  readonly events: number
  /** The location and cause of the failure, if the trace does not conform. */
  readonly divergence?: object
  readonly differences: { readonly kinds: readonly { readonly kind: string }[] }
  readonly coverage: { readonly actions: Readonly<Record<string, number>> }
}

/** Returns true if a divergence or deviation matches the bug's pattern. */
export const matchesBug = ({ pattern }: LibraryBug, finding: object): boolean =>
  pattern?.test(JSON.stringify(finding)) === true

/**
 * Returns true if a trace shows the bug, either in its final divergence or in any deviation along
 * the way, including accepted deviations.
 */
export const isShownBy = (
  bug: LibraryBug,
  { divergence = {}, differences }: CheckOutput,
): boolean => [divergence, ...differences.kinds].some((finding) => matchesBug(bug, finding))
