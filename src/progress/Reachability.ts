/**
 * Estimates which servers are down or partitioned from the messages that a trace shows as sent but
 * not received. A trace has no clock, so heartbeat and election timeouts serve as a measure of
 * time.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { Index, ServerId } from '../raft/Scalars.ts'
import { namesOf, sendsTo, type TraceLine } from '../trace/RaftTrace.ts'
import { ELECTION_TIMEOUT_HEARTBEATS, linkKey, type LinkEstimate } from './Links.ts'
import { createOrderedLinks } from './OrderedLinks.ts'
import { createUnorderedLinks } from './UnorderedLinks.ts'

/** The actions that a timer can trigger, each with the timer's duration in heartbeat intervals. */
const timerHeartbeats: Partial<Record<ActionName, number>> = {
  Timeout: ELECTION_TIMEOUT_HEARTBEATS,
  BecomePreCandidate: ELECTION_TIMEOUT_HEARTBEATS,
  RequestVote: ELECTION_TIMEOUT_HEARTBEATS,
  RequestPreVote: ELECTION_TIMEOUT_HEARTBEATS,
  AppendEntries: 1,
}

export interface Reachability extends Omit<LinkEstimate, 'observe'> {
  /** Updates the estimate with the next trace line, after which its server has `role`. */
  readonly observe: (line: TraceLine, number: number, role: string | undefined) => void
  readonly lastLine: (server: ServerId) => number | undefined
  /** Returns true if any of the server's trace lines shows the messages that it sent. */
  readonly logsSends: (server: ServerId) => boolean
}

/** Returns the recipients of a line's messages, or undefined if the line does not log its sends. */
const receivers = (line: TraceLine): readonly (ServerId | undefined)[] | undefined => {
  const to = sendsTo(line)
  return line.sent?.map(({ dest }) => dest) ?? (to === undefined ? undefined : [to])
}

/** Records where each request of a line ends. Returns true if one goes beyond its predecessor. */
const recordEntries = (ends: Map<string, Index>, { server, sent = [] }: TraceLine): boolean => {
  let hasNewEntries = false
  for (const { dest, prevLogIndex, entries = [] } of sent) {
    if (dest === undefined || prevLogIndex === undefined || entries.length === 0) continue
    const [link, end] = [linkKey(server, dest), prevLogIndex + entries.length]
    hasNewEntries ||= end > (ends.get(link) ?? 0)
    ends.set(link, end)
  }
  return hasNewEntries
}

/** @param isOrdered true if the lines of different servers come in the order of their steps */
export const createReachability = (
  servers: readonly ServerId[],
  isOrdered: boolean,
): Reachability => {
  const links = isOrdered ? createOrderedLinks(servers) : createUnorderedLinks(servers)
  const lastLines = new Map<ServerId, number>()
  const loggingSends = new Set<ServerId>()
  const requestEnds = new Map<string, Index>()
  return {
    ...links,
    observe: (line, number, role) => {
      const { server, message } = line
      lastLines.set(server, number)
      const [first] = namesOf(line)
      // A replication thread sends new entries at once, so a burst of them takes no time.
      const hasNewEntries = recordEntries(requestEnds, line)
      const mayBeTimeout = message === undefined && first !== undefined && !hasNewEntries
      const heartbeats = mayBeTimeout ? timerHeartbeats[first] : undefined
      const to = receivers(line)
      if (to !== undefined) loggingSends.add(server)
      const recipients = (to ?? []).filter((id) => id !== undefined)
      links.observe({ line, number, role, heartbeats, recipients })
    },
    lastLine: (server) => lastLines.get(server),
    logsSends: (server) => loggingSends.has(server),
  }
}
