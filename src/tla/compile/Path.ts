import type { Value } from '../values/Value.ts'

/**
 * The path from Next to one of its subactions, as a list of chosen disjuncts and quantifier
 * elements. A subaction is compiled by compiling Next along its path, which keeps the conjuncts
 * that surround the subaction and drops the other disjuncts.
 */
export type Path =
  /** The end of the path, with the name of the subaction. */
  | { readonly kind: 'here'; readonly name: string }
  /** The chosen disjunct, or the conjunct that contains the subaction. */
  | { readonly kind: 'item'; readonly index: number; readonly rest: Path }
  /** One fixed element for each variable of a quantifier. */
  | { readonly kind: 'element'; readonly values: readonly Value[]; readonly rest: Path }
  /**
   * Quantifier elements that the caller passes at run time, in the JavaScript parameters `names`.
   */
  | { readonly kind: 'given'; readonly names: readonly string[]; readonly rest: Path }
  /** A quantifier whose elements are all enumerated at run time. */
  | { readonly kind: 'every'; readonly rest: Path }
  /** A step into the body of a definition or LET. */
  | { readonly kind: 'inside'; readonly rest: Path }
