/** Why the logs of one run have no order in which each message is received after it was sent. */
import type { ServerId } from '../../raft/Server.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type Place, type TraceLine } from '../../trace/RaftTrace.ts'
import type { NumberedLine } from '../../trace/read.ts'
import { sameStructure } from '../../mapping/sameStructure.ts'
import type { Reason, Wait } from '../reasons/Divergence.ts'

/** A server whose next line cannot be explained by what was sent before. */
export interface Stuck {
  readonly server: string
  readonly line: NumberedLine
  /** The lowest term that the server may be in. */
  readonly term: number
  /** The lines after that one, as far as they are looked at, and whether these are all. */
  readonly later: readonly NumberedLine[]
  readonly isAll: boolean
  /** A message that was sent can be the one received. */
  readonly wasSent: boolean
  /** Why that does not explain the line; or why it cannot be sent, as far as that is known. */
  readonly reasons: readonly Reason[]
}

export interface Blame {
  /** The server whose line diverges. */
  readonly server: string
  /** Each waits for the next, and the last for the first; empty if the line alone is to blame. */
  readonly circle: readonly Wait[]
}

/** Whether what a line sent can be what another received, as far as both say. */
export const agree = (sent: ObservedMessage, received: ObservedMessage): boolean =>
  Object.entries(received).every(([field, value]) => {
    const given = Object.entries(sent).find(([name]) => name === field)
    return given === undefined || sameStructure(given[1], value)
  })

const isAnswer = (message: ObservedMessage = {}): boolean =>
  'type' in message && message.type.endsWith('Response')

/** Whether a line answers a request of the server, as far as it tells. */
const mayAnswer = (line: TraceLine, server: ServerId): boolean => {
  const names = namesOf(line)
  if (line.message !== undefined) return (line.message.source ?? server) === server
  return names.length === 0 || names.some((name) => name.startsWith('Handle'))
}

type Sending = Place | 'never' | 'unknown'

/** Whether the sender of a message says later that it sends it. */
const sending = (sender: Stuck | undefined, message: ObservedMessage): Sending => {
  if (sender === undefined) return 'never'
  const lines = [sender.line, ...sender.later]
  const found = lines.find(({ line }) => line.sent?.some((sent) => agree(sent, message)))
  if (found !== undefined) return { server: sender.server, line: found.number }
  const { dest, term } = message
  if (isAnswer(message) && term !== undefined && term < sender.term) return 'never'
  // A pre-vote is granted in the term that was asked for; any other answer has that of its sender.
  const inTerm = 'type' in message && message.type === 'PreVoteResponse' ? undefined : term
  const answers = (line: TraceLine): boolean =>
    (dest === undefined || mayAnswer(line, dest)) &&
    (inTerm === undefined || (line.state?.currentTerm ?? inTerm) === inTerm)
  const maySend = ({ line }: NumberedLine): boolean =>
    line.sent === undefined && (!isAnswer(message) || answers(line))
  return sender.isAll && !lines.some(maySend) ? 'never' : 'unknown'
}

/**
 * What is to blame: a line that received what nobody sends, or else a line that no message explains,
 * or else a circle of lines that wait for each other.
 *
 * @param stuck at least one
 */
export const blameOf = (stuck: readonly Stuck[]): Blame => {
  const senderOf = ({ line }: Stuck): Stuck | undefined =>
    stuck.find(({ server }) => server === line.line.message?.source)
  const blamed = ({ server }: Stuck): Blame => ({ server, circle: [] })
  const waits = new Map<Stuck, Wait>()
  for (const one of stuck) {
    const { message } = one.line.line
    if (message?.source === undefined) return blamed(one)
    const sender = senderOf(one)
    const sent = sending(sender, message)
    if (sent === 'never' || sender === undefined) return blamed(one)
    waits.set(one, {
      server: one.server,
      line: one.line.number,
      message,
      ...(sent === 'unknown' ? {} : { sentAt: sent }),
      senderWaitsAt: { server: sender.server, line: sender.line.number },
      wasSent: one.wasSent,
      reasons: one.reasons,
    })
  }
  const path: Stuck[] = []
  let at = stuck[0]
  for (; at !== undefined && !path.includes(at); at = senderOf(at)) path.push(at)
  const circle = path.slice(path.findIndex((one) => one === at))
  // Where one alone received what was sent, the others wait for what it cannot do.
  const [wrong, another] = circle.filter(({ wasSent }) => wasSent)
  if (wrong !== undefined && another === undefined) return blamed(wrong)
  // Who waits for an answer waits for the request; if its sender could lead, it has sent another.
  const [request, besides] = circle.filter(({ line }) => !isAnswer(line.line.message))
  const isSent = request !== undefined && waits.get(request)?.sentAt !== undefined
  if (request?.reasons.length === 0 && besides === undefined && !isSent) return blamed(request)
  return {
    server: circle[0]?.server ?? '',
    circle: circle.flatMap((one) => waits.get(one) ?? []),
  }
}
