/** Estimates which links work from the messages that an ordered trace shows as sent but not received. */
import type { ServerId } from '../raft/Scalars.ts'
import { namesOf } from '../trace/RaftTrace.ts'
import { DOWN_AFTER_HEARTBEATS, linkKey, type LinkEstimate, MAX_LOST_MESSAGES } from './Links.ts'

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

export const createOrderedLinks = (servers: readonly ServerId[]): LinkEstimate => {
  const lastLines = new Map<ServerId, number>()
  const timeouts = new Map<ServerId, number>()
  const undelivered = new Map<string, Undelivered>()
  const isPartitioned = (from: ServerId, to: ServerId): boolean =>
    (undelivered.get(linkKey(from, to))?.count ?? 0) > MAX_LOST_MESSAGES
  const lastLineOf = (server: ServerId): number => lastLines.get(server) ?? 0
  const send = (from: ServerId, to: ServerId, heartbeats: number): void => {
    const now = (timeouts.get(from) ?? 0) + (timeouts.get(to) ?? 0)
    const before = undelivered.get(linkKey(from, to))
    if (before?.timeouts === now) return
    const lastLine = lastLineOf(to)
    const idleHeartbeats =
      before?.lastLine === lastLine ? before.idleHeartbeats + heartbeats : heartbeats
    const count = (before?.count ?? 0) + 1
    undelivered.set(linkKey(from, to), { count, timeouts: now, idleHeartbeats, lastLine })
  }
  return {
    observe: ({ line, number, heartbeats, recipients }) => {
      const { server, message } = line
      lastLines.set(server, number)
      if (message?.source !== undefined) undelivered.delete(linkKey(message.source, server))
      // Messages lost while the server was down are not evidence of a partition.
      if (namesOf(line).includes('Restart'))
        for (const from of servers) undelivered.delete(linkKey(from, server))
      if (heartbeats !== undefined) timeouts.set(server, (timeouts.get(server) ?? 0) + 1)
      for (const dest of recipients) send(server, dest, heartbeats ?? 1)
    },
    isPartitioned,
    isDown: (server) =>
      servers.some((from) => {
        const sent = undelivered.get(linkKey(from, server))
        return sent?.lastLine === lastLineOf(server) && sent.idleHeartbeats > DOWN_AFTER_HEARTBEATS
      }),
  }
}
