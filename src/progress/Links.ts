/** The thresholds and the interface that the two estimates of a cluster's links share. */
import type { ServerId } from '../raft/Scalars.ts'
import type { NumberedLine } from '../trace/OpenTrace.ts'

/**
 * A link counts as partitioned once it loses more than this many messages in a row. Only messages
 * separated by a timeout are counted, because a burst may simply still be in flight.
 */
export const MAX_LOST_MESSAGES = 3

/**
 * The assumed election timeout, in heartbeat intervals. A server that is up but receives nothing
 * for this long starts an election, which appears in the trace.
 */
export const ELECTION_TIMEOUT_HEARTBEATS = 6

/** A server counts as down once it has been silent for more than this many heartbeat intervals. */
export const DOWN_AFTER_HEARTBEATS = MAX_LOST_MESSAGES * ELECTION_TIMEOUT_HEARTBEATS

export const linkKey = (from: ServerId, to: ServerId): string => JSON.stringify([from, to])

export interface LinkStep extends NumberedLine {
  /** The server's role after the line, if it is known. */
  readonly role: string | undefined
  /** If a timer triggered the step, the timer's duration in heartbeat intervals. */
  readonly heartbeats: number | undefined
  /** The recipient of each message that the step sent. */
  readonly recipients: readonly ServerId[]
}

export interface LinkEstimate {
  readonly observe: (step: LinkStep) => void
  /** Returns true if the link has lost too many consecutive messages in this direction. */
  readonly isPartitioned: (from: ServerId, to: ServerId) => boolean
  /**
   * Returns true if a server has logged nothing for several election timeouts, although another
   * server kept sending it messages.
   */
  readonly isDown: (server: ServerId) => boolean
}
