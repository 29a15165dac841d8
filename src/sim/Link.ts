/** One direction of a network link in virtual time. */

export interface LinkSettings {
  /** The one-way delay. */
  readonly latencyMs: number
  readonly bytesPerMs: number
  /** Like the TCP transport, the link drops messages while this many bytes wait to be sent. */
  readonly maxBacklogBytes: number
}

/** Sends a message after all earlier ones. Returns its arrival time, or null if it is dropped. */
type VirtualLink = (nowMs: number, bytes: number) => number | null

/** Returns an idle link. */
export const newLink = ({ latencyMs, bytesPerMs, maxBacklogBytes }: LinkSettings): VirtualLink => {
  let idleAtMs = 0
  return (nowMs, bytes) => {
    const startMs = Math.max(idleAtMs, nowMs)
    if ((startMs - nowMs) * bytesPerMs >= maxBacklogBytes) return null
    idleAtMs = startMs + bytes / bytesPerMs
    return idleAtMs + latencyMs
  }
}
