/**
 * Estimates which servers are down or partitioned from the messages that a trace shows as sent but
 * not received. A trace has no clock, so heartbeat and election timeouts serve as a measure of
 * time.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Scalars.ts'
import { namesOf, sendsTo, type TraceLine } from '../trace/RaftTrace.ts'

/**
 * A link counts as partitioned once it loses more than this many messages in a row. Only messages
 * separated by a timeout are counted, because a burst may simply still be in flight.
 */
const MAX_LOST_MESSAGES = 3

/**
 * The assumed election timeout, in heartbeat intervals. A server that is up but receives nothing
 * for this long starts an election, which appears in the trace.
 */
const ELECTION_TIMEOUT_HEARTBEATS = 6

/** The actions that a timer can trigger, each with the timer's duration in heartbeat intervals. */
const timerHeartbeats: Partial<Record<ActionName, number>> = {
  Timeout: ELECTION_TIMEOUT_HEARTBEATS,
  BecomePreCandidate: ELECTION_TIMEOUT_HEARTBEATS,
  RequestVote: ELECTION_TIMEOUT_HEARTBEATS,
  RequestPreVote: ELECTION_TIMEOUT_HEARTBEATS,
  AppendEntries: 1,
}

/** The messages sent on a link since the last message was received on that link. */
interface Undelivered {
  /**
   * The number of undelivered messages. Messages sent with no timeout on the sender or recipient in
   * between count as one.
   */
  readonly count: number
  /**
   * The total number of timeouts that had fired on the sender and the recipient when `count` last
   * increased.
   */
  readonly timeouts: number
  /** Heartbeat intervals that have passed since the recipient's latest trace line, `lastLine`. */
  readonly idleHeartbeats: number
  readonly lastLine: number
}

export interface Reachability {
  /** Updates the estimate with the next trace line. */
  readonly observe: (line: TraceLine, number: number) => void
  /** Returns true if the link has lost too many consecutive messages in this direction. */
  readonly isPartitioned: (from: ServerId, to: ServerId) => boolean
  /**
   * Returns true if a server has logged nothing for several election timeouts, although another
   * server kept sending it messages.
   */
  readonly isDown: (server: ServerId) => boolean
  readonly lastLine: (server: ServerId) => number | undefined
  /** Returns true if any of the server's trace lines shows the messages that it sent. */
  readonly logsSends: (server: ServerId) => boolean
}

/** Returns the recipients of a line's messages, or undefined if the line does not log its sends. */
const receivers = (line: TraceLine): readonly (ServerId | undefined)[] | undefined => {
  const to = sendsTo(line)
  return line.sent?.map(({ dest }) => dest) ?? (to === undefined ? undefined : [to])
}

export const createReachability = (servers: readonly ServerId[]): Reachability => {
  const lastLines = new Map<ServerId, number>()
  const timeouts = new Map<ServerId, number>()
  const undelivered = new Map<string, Undelivered>()
  const loggingSends = new Set<ServerId>()
  const link = (from: ServerId, to: ServerId): string => JSON.stringify([from, to])
  const isPartitioned = (from: ServerId, to: ServerId): boolean =>
    (undelivered.get(link(from, to))?.count ?? 0) > MAX_LOST_MESSAGES
  const lastLineOf = (server: ServerId): number => lastLines.get(server) ?? 0
  const send = (from: ServerId, to: ServerId, heartbeats: number): void => {
    const now = (timeouts.get(from) ?? 0) + (timeouts.get(to) ?? 0)
    const before = undelivered.get(link(from, to))
    if (before?.timeouts === now) return
    const lastLine = lastLineOf(to)
    const idleHeartbeats =
      before?.lastLine === lastLine ? before.idleHeartbeats + heartbeats : heartbeats
    const count = (before?.count ?? 0) + 1
    undelivered.set(link(from, to), { count, timeouts: now, idleHeartbeats, lastLine })
  }
  return {
    observe: (line, number) => {
      const { server, message } = line
      lastLines.set(server, number)
      if (message?.source !== undefined) undelivered.delete(link(message.source, server))
      // Messages lost while the server was down are not evidence of a partition.
      if (namesOf(line).includes('Restart'))
        for (const from of servers) undelivered.delete(link(from, server))
      const [first] = namesOf(line)
      const heartbeats =
        message === undefined && first !== undefined ? timerHeartbeats[first] : undefined
      if (heartbeats !== undefined) timeouts.set(server, (timeouts.get(server) ?? 0) + 1)
      const to = receivers(line)
      if (to !== undefined) loggingSends.add(server)
      for (const dest of to ?? []) if (dest !== undefined) send(server, dest, heartbeats ?? 1)
    },
    isPartitioned,
    isDown: (server) =>
      servers.some((from) => {
        const sent = undelivered.get(link(from, server))
        return (
          sent?.lastLine === lastLineOf(server) &&
          sent.idleHeartbeats > MAX_LOST_MESSAGES * ELECTION_TIMEOUT_HEARTBEATS
        )
      }),
    lastLine: (server) => lastLines.get(server),
    logsSends: (server) => loggingSends.has(server),
  }
}
