/** The choices that distinguish one search of a line from another. They never carry over to a later line. */
export interface Strategy {
  /** True if a path may take the benign deviations. */
  readonly mayDeviate: boolean
  /** True if it may take the suspicious ones too. */
  readonly maySuspect: boolean
  /** True if it may continue past a mismatch. */
  readonly mayMismatch: boolean
  /** Replaces `SMALL_BATCH` on a line without an action, where each entry is combined with every input. */
  readonly smallUnnamedBatch: number
  /** True if the search treats every batch as large (see `Batches.ts`). */
  readonly skipsAhead: boolean
}

export const EXACT: Strategy = {
  mayDeviate: false,
  maySuspect: false,
  mayMismatch: false,
  smallUnnamedBatch: 4,
  skipsAhead: false,
}
export const BENIGN: Strategy = { ...EXACT, mayDeviate: true }
export const SUSPICIOUS: Strategy = { ...BENIGN, maySuspect: true }
export const CLOSEST: Strategy = { ...BENIGN, mayMismatch: true }
