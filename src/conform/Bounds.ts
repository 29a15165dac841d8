/**
 * Evaluates a model's constraints, invariants, and action properties with the same semantics as
 * TLC.
 */

export interface Bounds {
  /**
   * True if the model has action properties. These must be checked on every step, even one that
   * leads to a state that was already visited.
   */
  readonly hasActionProperties: boolean
  /**
   * Returns true if `to` satisfies the state constraints and the step satisfies the action
   * constraints. `from` is undefined for an initial state.
   */
  readonly inModel: (from: Int32Array | undefined, to: Int32Array) => boolean
  /** Returns the name of the first invariant that the state violates, or undefined if all hold. */
  readonly violatedInvariant: (state: Int32Array) => string | undefined
  readonly violatedActionProperty: (from: Int32Array, to: Int32Array) => string | undefined
}
