/**
 * A sweep repeats one check over many inputs. `npm test` runs a fixed sample of each sweep, and
 * `npm test -- --slow` runs the test files that import this module again, in full. If a file imports
 * only `slowTest`, its other tests are not repeated. Import this module only in test files, because
 * the runner does not follow indirect imports.
 */
import test, { type ImplementationFn } from 'ava'

/** False in the quick tier. Guards assertions about the totals of a whole sweep. */
export const isFullRun = process.env['SWEEPS'] !== 'sample'

/** Returns `full`, such as a number of seeds, or `sample` in the quick tier. */
export const sweepSize = (full: number, sample: number): number => (isFullRun ? full : sample)

/** Returns all inputs, or in the quick tier `sample` evenly spaced ones, starting with the first. */
export const sweep = <A>(inputs: Iterable<A>, sample: number): readonly A[] =>
  [...inputs].filter((_, k, all) => isFullRun || (k * sample) % all.length < sample)

/** Declares a test for the slow tier only, because it is expensive and has no meaningful sample. */
export const slowTest = (title: string, body: ImplementationFn<[]>): void => {
  const macro = { ...test.macro(body), isSlow: true }
  if (isFullRun) test.serial(title, macro)
}

/**
 * Returns `nightly` if `NIGHTLY=1`, as in the nightly workflow. Use it for the number or length of random
 * runs, but not to sample a list of distinct cases, any of which may be the only one to reveal a fault.
 */
export const nightlyOr = (nightly: number, otherwise: number): number =>
  process.env['NIGHTLY'] === '1' ? nightly : otherwise
