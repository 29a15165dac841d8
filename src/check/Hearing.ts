/**
 * Which servers hear each other, as far as the lines of a trace tell. A trace has no clock, but the timers of
 * the servers go off in it: between two heartbeats, or two elections, a message has time to come.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import { namesOf, sendsTo, type TraceLine } from '../trace/RaftTrace.ts'
import { inTurn, savedMaps, type Restore } from './Restore.ts'

/** Any message may be lost; of more in a row, each behind another timeout, one would have come. */
const MOST_LOST = 3

/** Who runs and hears nothing stands for election; until then a leader may send so many heartbeats. */
const HEARTBEATS = 6

/** What a line begins with where a timer has gone off, and how long that takes, in heartbeats. */
const timers: Partial<Record<ActionName, number>> = {
  Timeout: HEARTBEATS,
  BecomePreCandidate: HEARTBEATS,
  RequestVote: HEARTBEATS,
  RequestPreVote: HEARTBEATS,
  AppendEntries: 1,
}

/** What was sent on a link since something last came. */
interface Missing {
  /** How many messages, each behind another timeout. */
  readonly count: number
  /** Timeouts of both ends when the last of these was sent. */
  readonly timeouts: number
  /** Since the last line of the server that they were sent to: how long, in heartbeats, and which line. */
  readonly idle: number
  readonly lastLine: number
}

export interface Reachability {
  readonly take: (line: TraceLine, number: number) => void
  readonly isCut: (from: ServerId, to: ServerId) => boolean
  /** Nothing that was sent to it since its last line has come. */
  readonly isDown: (server: ServerId) => boolean
  readonly lastLine: (server: ServerId) => number | undefined
  /** Whether its lines say what it sent. */
  readonly tellsSends: (server: ServerId) => boolean
  readonly save: () => Restore
}

/** To whom a line says that it sent; undefined: it does not say. */
const receivers = (line: TraceLine): readonly (ServerId | undefined)[] | undefined => {
  const to = sendsTo(line)
  return line.sent?.map(({ dest }) => dest) ?? (to === undefined ? undefined : [to])
}

export const createHearing = (servers: readonly ServerId[]): Reachability => {
  const lastLines = new Map<ServerId, number>()
  const timeouts = new Map<ServerId, number>()
  const missing = new Map<string, Missing>()
  const telling = new Set<ServerId>()
  const link = (from: ServerId, to: ServerId): string => JSON.stringify([from, to])
  const isCut = (from: ServerId, to: ServerId): boolean =>
    (missing.get(link(from, to))?.count ?? 0) > MOST_LOST
  const lastLineOf = (server: ServerId): number => lastLines.get(server) ?? 0
  const send = (from: ServerId, to: ServerId, time: number): void => {
    const now = (timeouts.get(from) ?? 0) + (timeouts.get(to) ?? 0)
    const before = missing.get(link(from, to))
    if (before?.timeouts === now) return
    const lastLine = lastLineOf(to)
    const idle = before?.lastLine === lastLine ? before.idle + time : time
    const count = (before?.count ?? 0) + 1
    missing.set(link(from, to), { count, timeouts: now, idle, lastLine })
  }
  return {
    take: (line, number) => {
      const { server, message } = line
      lastLines.set(server, number)
      if (message?.source !== undefined) missing.delete(link(message.source, server))
      // What came while it was down says nothing of the link.
      if (namesOf(line).includes('Restart'))
        for (const from of servers) missing.delete(link(from, server))
      const [first] = namesOf(line)
      const time = message === undefined && first !== undefined ? timers[first] : undefined
      if (time !== undefined) timeouts.set(server, (timeouts.get(server) ?? 0) + 1)
      const to = receivers(line)
      if (to !== undefined) telling.add(server)
      for (const dest of to ?? []) if (dest !== undefined) send(server, dest, time ?? 1)
    },
    isCut,
    isDown: (server) =>
      servers.some((from) => {
        const sent = missing.get(link(from, server))
        return sent?.lastLine === lastLineOf(server) && sent.idle > MOST_LOST * HEARTBEATS
      }),
    lastLine: (server) => lastLines.get(server),
    tellsSends: (server) => telling.has(server),
    save: () => inTurn(savedMaps(lastLines, timeouts), savedMaps(missing)),
  }
}
