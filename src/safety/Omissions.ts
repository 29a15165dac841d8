/** Counts of the steps after which the trace does not show a variable. */
import type { TraceLocation } from './Findings.ts'

export type TrackedVariable = 'currentTerm' | 'votedFor' | 'role' | 'commitIndex' | 'lastApplied'

/** The number of steps after which a variable was unknown, and the first of them. */
export interface Omission {
  steps: number
  at?: TraceLocation
}

export type Omissions = Readonly<Record<TrackedVariable, Omission>>
