/** The JSON that the dashboard of `npm run demo -- cluster` polls several times per second. */
import type { ServerFrame } from '../playground/ClusterFrame.ts'

export interface LiveStatus {
  readonly servers: readonly (readonly [id: string, frame: ServerFrame])[]
  /** True if `check --follow` has found no problem so far. */
  readonly holds: boolean
  /** The checker's latest progress line, or its final report. */
  readonly summary: string
}
