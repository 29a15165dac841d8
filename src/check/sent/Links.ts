/**
 * Checks delivery order on FIFO links, such as a series of TCP connections. A link may drop
 * messages but never reorders or duplicates them. Messages sent by the same line may arrive in any
 * order, because a line's `sent` list is unordered.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import type { MayPredateTrace } from './InFlight.ts'
import { copied } from './Rows.ts'
import type { UndoLog } from '../UndoLog.ts'

/** Evidence that a message can no longer be delivered on an ordered link. */
export interface Overtaken {
  /** The line that last sent the message. Absent if no line of the trace sent it. */
  readonly sentAt?: LineLocation
  /** The lines that sent and received the most recently delivered message on the link. */
  readonly by: { readonly sentAt: LineLocation; readonly receivedAt: LineLocation }
}

export interface Links {
  /** Records that the given line sent a message, or one of the requests that its wildcard represents. */
  readonly sent: (message: FunctionValue, line: number, isWildcard?: boolean) => void
  /** Records that the given trace line of a server does not list the messages that it sent. */
  readonly markUnlogged: (server: Value, line: number) => void
  /**
   * Returns evidence that the message can no longer be delivered, or undefined if there is none.
   */
  readonly overtaken: (message: FunctionValue) => Overtaken | undefined
  /** Returns true if no message with a number of at most `highest` can still be delivered on a link. */
  readonly areOvertaken: (source: Value, dest: Value, highest: number) => boolean
  /**
   * Records that a line received one of `messages`. Earlier sends become undeliverable only if
   * there is exactly one candidate and its position in the send order is known.
   */
  readonly received: (messages: readonly FunctionValue[], line: number) => void
  /**
   * Returns how many received messages were checked against the send order, and how many were not.
   */
  readonly counts: () => { readonly compared: number; readonly notCompared: number }
  readonly bytes: () => number
}

/** The send history of one link. `pairs` alternates message numbers and sending line numbers. */
interface Link {
  pairs: Int32Array
  readonly size: number
  /** The index, in the link's send history, of the first message that may still be delivered. */
  readonly next: number
  /**
   * The indexes of the messages that were already delivered and that were sent by the same trace
   * line as the message at `next`. Messages from one line may arrive in any order.
   */
  readonly arrived: readonly number[]
  /** The lines that sent and received the most recently delivered message. */
  readonly last: { readonly sentAt: number; readonly receivedAt: number } | undefined
}

const initialCapacity = 16

const messageAt = ({ pairs }: Link, at: number): number => pairs[2 * at] as number
const lineAt = ({ pairs }: Link, at: number): number => pairs[2 * at + 1] as number

/** Returns the position of the first deliverable send with one of the numbers, or -1 if there is none. */
const firstDeliverable = (link: Link, numbers: readonly number[]): number => {
  for (let at = link.next; at < link.size; at++)
    if (numbers.includes(messageAt(link, at)) && !link.arrived.includes(at)) return at
  return -1
}

/** Returns the position of the newest send from `first` on that has one of the numbers and is not skipped, or -1. */
const lastSend = (
  link: Link,
  numbers: readonly number[],
  first = 0,
  skipped: readonly number[] = [],
): number => {
  for (let at = link.size - 1; at >= first; at--)
    if (numbers.includes(messageAt(link, at)) && !skipped.includes(at)) return at
  return -1
}

const hasDeliverableUpTo = (link: Link, highest: number): boolean => {
  for (let at = link.next; at < link.size; at++) if (messageAt(link, at) <= highest) return true
  return false
}

const deliver = (undo: UndoLog, link: Link, at: number, line: number): void => {
  const sentAt = lineAt(link, at)
  let next = at
  while (next > link.next && lineAt(link, next - 1) === sentAt) next--
  const sameLine = link.arrived.length > 0 && lineAt(link, link.next) === sentAt
  undo.assign(link, 'arrived', sameLine ? [...link.arrived, at] : [at])
  undo.assign(link, 'next', next)
  undo.assign(link, 'last', { sentAt, receivedAt: line })
}

/**
 * Creates the order tracking for all links of a cluster.
 *
 * @param numbersOf See `SentMessages`.
 * @param mayPredateTrace Returns true if a message could have been sent before the trace, even if
 *   an identical message was also sent during it.
 */
export const createLinks = (
  undo: UndoLog,
  numbersOf: (message: FunctionValue) => readonly number[],
  mayPredateTrace: MayPredateTrace,
): Links => {
  const links = new Map<Value, Map<Value, Link>>()
  const lastUnloggedSend: ReadonlyMap<Value, number> = new Map()
  const counts = { compared: 0, notCompared: 0 }
  const linkOf = (message: FunctionValue): Link => {
    const [source, dest] = [fieldOf(message, 'source'), fieldOf(message, 'dest')]
    const ofSource = links.get(source) ?? new Map<Value, Link>()
    const pairs = new Int32Array(2 * initialCapacity)
    const link = ofSource.get(dest) ?? { pairs, size: 0, next: 0, arrived: [], last: undefined }
    links.set(source, ofSource.set(dest, link))
    return link
  }
  /**
   * Returns true if the sender may have sent messages that are missing from the link's history, so
   * that delivery order cannot be checked. This is the case if it omitted its sends on or after the
   * line that sent the link's last delivered message.
   */
  const hasUnloggedSends = (source: Value, { last }: Link): boolean =>
    (lastUnloggedSend.get(source) ?? -1) >= (last?.sentAt ?? 0)
  const all = () => [...links.values()].flatMap((ofSource) => [...ofSource.values()])
  return {
    sent: (message, line, isWildcard = false) => {
      const link = linkOf(message)
      if (2 * link.size === link.pairs.length)
        link.pairs = copied(link.pairs, 2 * Math.ceil(1.25 * link.size))
      link.pairs.set([numbersOf(message).at(isWildcard ? -1 : 0) as number, line], 2 * link.size)
      undo.assign(link, 'size', link.size + 1)
    },
    markUnlogged: (server, line) => undo.set(lastUnloggedSend, server, line),
    overtaken: (message) => {
      const link = linkOf(message)
      if (link.last === undefined || hasUnloggedSends(fieldOf(message, 'source'), link))
        return undefined
      const numbers = numbersOf(message)
      // The search starts at the newest send, because the link keeps its old ones until a delivery is certain.
      if (lastSend(link, numbers, link.next, link.arrived) >= 0) return undefined
      const at = lastSend(link, numbers)
      const source = textOf(fieldOf(message, 'source')) ?? ''
      const dest = textOf(fieldOf(message, 'dest')) ?? ''
      return {
        ...(at >= 0 && { sentAt: { server: source, line: lineAt(link, at) } }),
        by: {
          sentAt: { server: source, line: link.last.sentAt },
          receivedAt: { server: dest, line: link.last.receivedAt },
        },
      }
    },
    areOvertaken: (source, dest, highest) => {
      const link = links.get(source)?.get(dest)
      if (link?.last === undefined || hasUnloggedSends(source, link)) return false
      return !hasDeliverableUpTo(link, highest)
    },
    received: (messages, line) => {
      const [only, another] = messages
      if (only === undefined) return
      const link = linkOf(only)
      const isSentInTrace = link.last !== undefined || !mayPredateTrace(only)
      const isCertain =
        another === undefined && isSentInTrace && !hasUnloggedSends(fieldOf(only, 'source'), link)
      const at = isCertain ? firstDeliverable(link, numbersOf(only)) : -1
      if (at < 0) undo.assign(counts, 'notCompared', counts.notCompared + 1)
      else {
        undo.assign(counts, 'compared', counts.compared + 1)
        deliver(undo, link, at, line)
      }
    },
    counts: () => ({ ...counts }),
    bytes: () => all().reduce((sum, { pairs }) => sum + pairs.byteLength, 0),
  }
}
