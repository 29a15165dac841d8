/**
 * Whose line is tried first where several can go on, each of which may have received one of several
 * messages. Most Rafts answer each request once, so a leader goes on as long as it receives what it
 * is owed, and a follower takes no more requests than were answered. That is a guess, and only saves
 * trying: the later a line is looked at, the more of what it may have received has been sent.
 */
import type { ServerId } from '../../raft/Server.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { receivedBy } from '../search/Received.ts'

/** A request that a line received, or an answer. */
interface Receive {
  readonly isAnswer: boolean
  /** Who else sent it. */
  readonly source: ServerId
  /** Who asks, and who answers. */
  readonly pair: string
}

const receiveOf = (line: TraceLine): Receive | undefined => {
  const message = receivedBy(line)
  if (message?.source === undefined || !('type' in message)) return undefined
  const { source } = message
  const isAnswer = message.type.endsWith('Response')
  const [asks, answers] = isAnswer ? [line.server, source] : [source, line.server]
  return { isAnswer, source, pair: `${asks} ${answers}` }
}

export interface Turns {
  readonly take: (line: TraceLine) => void
  readonly takeBack: (line: TraceLine) => void
  /**
   * The lower, the sooner the line is tried.
   *
   * @param next the next line of a server
   */
  readonly rank: (line: TraceLine, next: (server: ServerId) => TraceLine | undefined) => number
}

export const createTurns = (): Turns => {
  /** By who asks and who answers: requests that were handled, less the answers that were received. */
  const owed = new Map<string, number>()
  const add = (line: TraceLine, n: number): void => {
    const receive = receiveOf(line)
    if (receive === undefined) return
    const { pair, isAnswer } = receive
    owed.set(pair, (owed.get(pair) ?? 0) + (isAnswer ? -n : n))
  }
  return {
    take: (line) => {
      add(line, 1)
    },
    takeBack: (line) => {
      add(line, -1)
    },
    rank: (line, next) => {
      const receive = receiveOf(line)
      if (receive === undefined) return 0
      if (receive.isAnswer) return (owed.get(receive.pair) ?? 0) > 0 ? 0 : 3
      const nextOfSender = next(receive.source)
      const awaited = nextOfSender && receiveOf(nextOfSender)
      return awaited?.isAnswer === true && awaited.pair === receive.pair ? 1 : 2
    },
  }
}
