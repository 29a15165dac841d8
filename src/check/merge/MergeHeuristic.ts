/**
 * A heuristic for which line the merge tries first when several lines with ambiguous messages are
 * waiting. It assumes, as is true of most implementations, that each request gets one response. A
 * server therefore receives its outstanding responses first, and a request is preferably handled
 * when its sender is waiting for the response.
 *
 * The heuristic only reduces backtracking. The later a line is checked, the more likely it is that
 * the message it really received has been sent.
 */
import type { ServerId } from '../../raft/Scalars.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import type { Checker } from '../Checker.ts'
import { receivedBy } from '../search/Received.ts'
import type { LogCursor } from './LogCursor.ts'

/** The receipt of a request or response by a trace line. */
interface Receive {
  readonly isResponse: boolean
  /** The sender of the message. */
  readonly source: ServerId
  /** A key made of the requester's ID and the responder's ID. */
  readonly pair: string
}

const receiveOf = (line: TraceLine): Receive | undefined => {
  const message = receivedBy(line)
  if (message?.source === undefined || !('type' in message)) return undefined
  const { source } = message
  const isResponse = message.type.endsWith('Response')
  const [requester, responder] = isResponse ? [line.server, source] : [source, line.server]
  return { isResponse, source, pair: `${requester} ${responder}` }
}

/** Returns a key that is the same for responses that look alike. */
const responseKey = (pair: string, { term, success, matchIndex }: ObservedMessage = {}): string =>
  [pair, term, success, matchIndex].join()

const isAppendResponse = (message: ObservedMessage = {}): boolean =>
  message.type === 'AppendEntriesResponse'

export interface MergeHeuristic {
  /** Counts a line that has been checked, or with -1, one that has been undone. */
  readonly record: (line: TraceLine, n?: 1 | -1) => void
  /**
   * Returns the line's priority. Lower ranks are tried first:
   *
   * - 0: receives an outstanding response, a request from an unknown sender, or no message of a known type.
   * - 1: receives a request whose sender is waiting for this server's response.
   * - 2: receives any other request.
   * - 3: receives a response although none is outstanding, or from an unknown sender. An old
   *   response would match that line, before the other servers have sent the real one.
   *
   * @param next Returns a server's next unchecked line.
   */
  readonly rank: (line: TraceLine, next: (server: ServerId) => TraceLine | undefined) => number
}

export const createMergeHeuristic = (): MergeHeuristic => {
  /** For each pair of servers and each `responseKey`, the number of responses sent minus those received. */
  const outstanding = new Map<string, number>()
  /** For each pair, true if both logs show its AppendEntries responses, and with the same fields. */
  const comparable = new Map<string, boolean>()
  const count = (key: string, n: number): void => {
    const sum = (outstanding.get(key) ?? 0) + n
    if (sum === 0) outstanding.delete(key)
    else outstanding.set(key, sum)
  }
  const record: MergeHeuristic['record'] = (line, n = 1) => {
    const receive = receiveOf(line)
    if (receive === undefined) return
    const { pair, isResponse } = receive
    count(pair, isResponse ? -n : n)
    if (!isResponse && line.sent === undefined) comparable.set(pair, false)
    for (const response of isResponse ? [receivedBy(line)] : (line.sent ?? [])) {
      if (!isAppendResponse(response)) continue
      const key = responseKey(pair, response)
      const isMatch = isResponse && n > 0 && (outstanding.get(key) ?? 0) > 0
      if (isMatch && !comparable.has(pair)) comparable.set(pair, true)
      count(key, isResponse ? -n : n)
    }
  }
  // While a response to other entries is delayed, a count by pair would let the leader take an earlier
  // heartbeat's response for the one that confirms its read.
  const isOutstanding = (pair: string, response: ObservedMessage | undefined): boolean => {
    const isExact = comparable.get(pair) === true && isAppendResponse(response)
    return (outstanding.get(isExact ? responseKey(pair, response) : pair) ?? 0) > 0
  }
  return {
    record,
    rank: (line, next) => {
      const receive = receiveOf(line)
      if (receive === undefined) return receivedBy(line)?.type?.endsWith('Response') ? 3 : 0
      if (receive.isResponse) return isOutstanding(receive.pair, receivedBy(line)) ? 0 : 3
      const nextOfSender = next(receive.source)
      const awaited = nextOfSender && receiveOf(nextOfSender)
      return awaited?.isResponse === true && awaited.pair === receive.pair ? 1 : 2
    },
  }
}

/**
 * Describes the sent messages that match a line. One request stands for those of all past read rounds, so
 * the count alone does not show that a leader has sent another.
 */
export interface Matches {
  readonly messages: number
  readonly latestRound: number
}

const hasNewMatch = (now: Matches, before: Matches | undefined): boolean =>
  before === undefined || now.messages > before.messages || now.latestRound > before.latestRound

interface WaitingLines {
  readonly checker: Checker
  readonly cursors: readonly LogCursor[]
  readonly postponed: ReadonlyMap<LogCursor, Matches>
  readonly heuristic: MergeHeuristic
}

/**
 * Returns the cursors whose next line can be matched, given the messages sent so far.
 * The most promising cursor is first.
 */
export const rankCandidates = (
  { checker, cursors, postponed, heuristic }: WaitingLines,
  tolerates: 'nothing' | 'benign',
) => {
  const next = (server: string) =>
    cursors.find(({ log }) => log.server === server)?.ahead.at(-1)?.line
  return cursors
    .flatMap((cursor) => {
      const line = cursor.ahead.at(-1)
      if (line === undefined) return []
      const found = checker.lookAhead(line.line, tolerates)
      const { explained, limitReached, messages, latestRound, unchecked } = found
      const matches = { messages, latestRound }
      const waits = !hasNewMatch(matches, postponed.get(cursor))
      const rank = heuristic.rank(line.line, next)
      return explained && !waits ? [{ cursor, limitReached, matches, unchecked, rank }] : []
    })
    .toSorted(
      (a, b) =>
        Number(a.limitReached) - Number(b.limitReached) ||
        Number(a.unchecked) - Number(b.unchecked) ||
        a.rank - b.rank ||
        a.matches.messages - b.matches.messages,
    )
}
