/** Measures how long a leader has waited for something. Exchanges stand in for the clock that a trace lacks. */
import type { ServerId } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import { addTo } from './UnservedRead.ts'

export interface Wait {
  readonly since: TraceLocation
  until: TraceLocation
  /** The number of exchanges with each server. */
  readonly exchanges: Map<ServerId, number>
}

export const newWait = (since: TraceLocation): Wait => ({
  since,
  until: since,
  exchanges: new Map(),
})

/** Counts an exchange with `partner`, if there is one. */
export const extend = (wait: Wait, partner: ServerId | undefined, at: TraceLocation): void => {
  if (partner === undefined) return
  addTo(wait.exchanges, partner, 1)
  wait.until = at
}

/** Returns the highest number of exchanges with one server, among those that are not `ignored`. */
export const lengthOf = ({ exchanges }: Wait, ignored: readonly ServerId[] = []): number =>
  Math.max(0, ...[...exchanges].map(([id, n]) => (ignored.includes(id) ? 0 : n)))
