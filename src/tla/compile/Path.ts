import type { Value } from '../values/Value.ts'

/**
 * The path from Next to one of its subactions, as a list of chosen disjuncts and quantifier
 * elements. A subaction is compiled by compiling Next along its path, which keeps the conjuncts
 * that surround the subaction and drops the other disjuncts.
 */
export type Path =
  /** The subaction itself has been reached. `name` is its name. */
  | { readonly kind: 'here'; readonly name: string }
  /** Selects the disjunct or conjunct that contains the subaction. */
  | { readonly kind: 'item'; readonly index: number; readonly rest: Path }
  /** Binds each variable of an `\E` to one value that is chosen at compile time. */
  | { readonly kind: 'element'; readonly values: readonly Value[]; readonly rest: Path }
  /**
   * Binds the variables of an `\E` to values that the caller passes at run time, in the JavaScript
   * parameters `names`.
   */
  | { readonly kind: 'given'; readonly names: readonly string[]; readonly rest: Path }
  /** A quantifier whose elements are all enumerated at run time. */
  | { readonly kind: 'every'; readonly rest: Path }
  /** Descends into the body of a definition or LET. */
  | { readonly kind: 'inside'; readonly rest: Path }
