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
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { receivedBy } from '../search/Received.ts'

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

export interface MergeHeuristic {
  readonly record: (line: TraceLine) => void
  readonly undo: (line: TraceLine) => void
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
  /** For each requester and responder, the number of requests handled minus responses received. */
  const outstanding = new Map<string, number>()
  const add = (line: TraceLine, n: number): void => {
    const receive = receiveOf(line)
    if (receive === undefined) return
    const { pair, isResponse } = receive
    outstanding.set(pair, (outstanding.get(pair) ?? 0) + (isResponse ? -n : n))
  }
  return {
    record: (line) => {
      add(line, 1)
    },
    undo: (line) => {
      add(line, -1)
    },
    rank: (line, next) => {
      const receive = receiveOf(line)
      if (receive === undefined) return receivedBy(line)?.type?.endsWith('Response') ? 3 : 0
      if (receive.isResponse) return (outstanding.get(receive.pair) ?? 0) > 0 ? 0 : 3
      const nextOfSender = next(receive.source)
      const awaited = nextOfSender && receiveOf(nextOfSender)
      return awaited?.isResponse === true && awaited.pair === receive.pair ? 1 : 2
    },
  }
}
