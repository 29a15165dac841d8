/** The choices that distinguish one search of a line from another. They never carry over to a later line. */
export interface Strategy {
  /** True if a path may take the benign deviations. */
  readonly mayDeviate: boolean
  /** True if it may take the suspicious ones too. */
  readonly maySuspect: boolean
  /** True if it may continue past a mismatch. */
  readonly mayMismatch: boolean
  /** True if the search treats every batch as large (see `Batches.ts`). */
  readonly skipsAhead: boolean
}

export const EXACT: Strategy = {
  mayDeviate: false,
  maySuspect: false,
  mayMismatch: false,
  skipsAhead: false,
}
export const BENIGN: Strategy = { ...EXACT, mayDeviate: true }
export const SUSPICIOUS: Strategy = { ...BENIGN, maySuspect: true }
export const CLOSEST: Strategy = { ...BENIGN, mayMismatch: true }
