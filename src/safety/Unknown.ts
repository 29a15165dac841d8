/**
 * Comparisons of values that a trace may not show. `undefined` means unknown throughout the
 * monitor, and two unknown values are not equal.
 */

/** The result of a test, or undefined if the trace shows too little to decide it. */
export type Truth = boolean | undefined

/** Returns true if both numbers are known and `a < b`. */
export const knownLess = (a: number | undefined, b: number | undefined): boolean =>
  a !== undefined && b !== undefined && a < b

/** Returns true if both values are known and equal. */
export const knownEqual = <A>(a: A | undefined, b: A | undefined): boolean =>
  a !== undefined && a === b

/** Returns whether `a >= b`, or undefined if either number is unknown. */
export const atLeast = (a: number | undefined, b: number | undefined): Truth =>
  a === undefined || b === undefined ? undefined : a >= b

/** Returns whether a number in `least..most` is at least `wanted`, or undefined if it may be. */
export const reaches = (
  { least, most }: { readonly least: number; readonly most: number },
  wanted: number,
): Truth => (most < wanted ? false : least >= wanted || undefined)
