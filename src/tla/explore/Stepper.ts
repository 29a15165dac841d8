/**
 * The interface between the breadth-first search and a transition system. `PlainStepper.ts`
 * implements it by direct evaluation and visits successors in TLC's order. The memoizing stepper in
 * `../memo` visits the same successors in a different order, because it groups subactions that read
 * similar data. With a VIEW, it keeps TLC's order.
 *
 * The order does not affect the reachable states, the depth or the length of a counterexample. It
 * does affect which action first reaches a state and which of several shortest counterexamples is
 * reported.
 *
 * A state is encoded as a *row*: an array with one value id per variable. The stepper assigns the
 * ids so that two states are equal if and only if their rows are equal.
 */
/**
 * A callback for each generated state, including duplicates. The state is in `stepper.row`, which
 * is valid only during the call.
 *
 * @param action the index into `stepper.actions`, or 0 for an initial state
 * @param hash a 32-bit hash of `stepper.key`, usually the sum of `cellHash` over its cells. The key
 *   and the hash are valid only if `inModel` is true.
 * @param inModel true if every CONSTRAINT and ACTION_CONSTRAINT holds
 * @returns true if the stepper must stop and return immediately
 */
export type StateVisitor = (action: number, hash: number, inModel: boolean) => boolean

/**
 * A hint that states with the first `count` of these hashes are about to be visited. It affects only
 * the speed.
 */
export type Prefetch = (hashes: Int32Array, count: number) => void

/** Enumerates the initial states and successors of a transition system with values of type `V`. */
export interface Stepper<V> {
  /** The number of cells in a row, which equals the number of variables. */
  readonly width: number
  /**
   * The state being visited. The stepper reuses this buffer, so it is valid only during a visit.
   */
  readonly row: Int32Array
  /**
   * The key that identifies the visited state, also in a reused buffer. This is `row` itself unless
   * the model has a VIEW or SYMMETRY (see `Keying.ts`).
   */
  readonly key: Int32Array
  /** The names of the actions in Next. All instances of one definition share a name. */
  readonly actions: readonly string[]

  /** Visits every initial state, including duplicates. */
  readonly initialStates: (visit: StateVisitor) => void
  /**
   * Visits every successor of the state whose row starts at `rows[offset]`, once per branch of
   * Next. This includes duplicates and any steps of Next that change nothing. Does not modify
   * `rows`.
   *
   * @param level the state's breadth-first level, which is 1 for an initial state
   */
  readonly successors: (
    rows: Int32Array,
    offset: number,
    visit: StateVisitor,
    level?: number,
    prefetch?: Prefetch,
  ) => void

  /** Returns the index of the first invariant that the visited state violates, or -1. */
  readonly violatedInvariant: () => number
  /** Returns the index of the first initial predicate that the visited state violates, or -1. */
  readonly violatedInitialPredicate: () => number
  /** Returns the index of the first action property that the visited step violates, or -1. */
  readonly violatedActionProperty: () => number

  /** Returns the value of each variable in the row that starts at `rows[offset]`. */
  readonly decode: (rows: Int32Array, offset: number) => readonly V[]
}

/**
 * Returns one cell's contribution to the hash of a row. A row's hash is the sum of these values
 * modulo 2^32, so a successor's hash takes one subtraction and one addition per changed variable.
 */
export const cellHash = (variable: number, id: number): number => {
  const spread = Math.imul(id + 1, 0x9e3779b1) + Math.imul(variable + 1, 0x85ebca6b)
  const mixed = Math.imul(spread ^ (spread >>> 15), 0x2c1b3c6d)
  const again = Math.imul(mixed ^ (mixed >>> 12), 0x297a2d39)
  return again ^ (again >>> 15)
}

/** Computes the hash of the row that starts at `row[offset]` from all of its cells. */
export const rowHash = (row: Int32Array, offset: number, width: number): number => {
  let sum = 0
  for (let i = 0; i < width; i++) sum = (sum + cellHash(i, row[offset + i] ?? 0)) | 0
  return sum
}
