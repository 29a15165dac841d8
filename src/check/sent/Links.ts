/**
 * Links that keep the order of what is sent on them, as a connection does and its successor: messages
 * may be lost, but none is overtaken, and none arrives twice. What one line sends to one server has no
 * order, since a line lists its sends in any.
 */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { Place } from '../../trace/RaftTrace.ts'
import { fieldOf, textOf } from '../observed/Records.ts'
import type { MayBeOlder } from './InFlight.ts'
import { inTurn, savedMaps, type Restore } from '../Restore.ts'

/** Why a message cannot arrive any more. */
export interface Overtaken {
  /** The line that sent it; absent if it was sent before the trace. */
  readonly sentAt?: Place
  /** The message that arrived last on the link. */
  readonly by: { readonly sentAt: Place; readonly receivedAt: Place }
}

export interface Links {
  /** A line sent a message. */
  readonly sent: (message: FunctionValue, line: number) => void
  /** A line of a server did not say what it sent. */
  readonly silent: (server: Value, line: number) => void
  /** Why the message cannot arrive now; undefined if it can, for all that is known. */
  readonly overtaken: (message: FunctionValue) => Overtaken | undefined
  /**
   * A line received one of these messages. Only of a single one, from a server that says what it
   * sends, is the order known.
   */
  readonly received: (messages: readonly FunctionValue[], line: number) => void
  /** How many receives were held against the order, and how many could not be. */
  readonly counts: () => { readonly compared: number; readonly notCompared: number }
  readonly bytes: () => number
  readonly save: () => Restore
}

/** The messages sent on a link: pairs of a message's number and the line that sent it. */
interface Link {
  pairs: Int32Array
  size: number
  /** Where the sends begin that can still arrive. */
  next: number
  /** Of the sends of the line at `next`, those that have arrived. */
  arrived: readonly number[]
  /** The lines that sent and received what arrived last. */
  last: { readonly sentAt: number; readonly receivedAt: number } | undefined
}

const initialCapacity = 16

const grown = (pairs: Int32Array): Int32Array => {
  const copy = new Int32Array(Math.ceil(pairs.length / 8) * 10)
  copy.set(pairs)
  return copy
}

const numberAt = ({ pairs }: Link, at: number): number => pairs[2 * at] as number
const lineAt = ({ pairs }: Link, at: number): number => pairs[2 * at + 1] as number

/** The first send of the message that can still arrive, or -1. */
const awaited = (link: Link, message: number): number => {
  for (let at = link.next; at < link.size; at++)
    if (numberAt(link, at) === message && !link.arrived.includes(at)) return at
  return -1
}

const arrive = (link: Link, at: number, line: number): void => {
  const sentAt = lineAt(link, at)
  let next = at
  while (next > link.next && lineAt(link, next - 1) === sentAt) next--
  const sameLine = link.arrived.length > 0 && lineAt(link, link.next) === sentAt
  link.arrived = sameLine ? [...link.arrived, at] : [at]
  link.next = next
  link.last = { sentAt, receivedAt: line }
}

const lastSend = (link: Link, message: number): number | undefined => {
  for (let at = link.size - 1; at >= 0; at--)
    if (numberAt(link, at) === message) return lineAt(link, at)
  return undefined
}

/**
 * @param numberOf tells messages apart; -1 for one that was never sent
 * @param mayBeOlder whether a message may be from before the trace, though an equal one was sent in it
 */
export const createLinks = (
  numberOf: (message: FunctionValue) => number,
  mayBeOlder: MayBeOlder,
): Links => {
  const links = new Map<Value, Map<Value, Link>>()
  const silentSince = new Map<Value, number>()
  const counts = { compared: 0, notCompared: 0 }
  const linkOf = (message: FunctionValue): Link => {
    const [source, dest] = [fieldOf(message, 'source'), fieldOf(message, 'dest')]
    const ofSource = links.get(source) ?? new Map<Value, Link>()
    const pairs = new Int32Array(2 * initialCapacity)
    const link = ofSource.get(dest) ?? { pairs, size: 0, next: 0, arrived: [], last: undefined }
    links.set(source, ofSource.set(dest, link))
    return link
  }
  /** Whether the source may have sent since, on this link, what no line tells. */
  const mayBeSilent = (message: FunctionValue, { last }: Link): boolean =>
    (silentSince.get(fieldOf(message, 'source')) ?? -1) >= (last?.sentAt ?? 0)
  const all = () => [...links.values()].flatMap((ofSource) => [...ofSource.values()])
  return {
    sent: (message, line) => {
      const link = linkOf(message)
      if (2 * link.size === link.pairs.length) link.pairs = grown(link.pairs)
      link.pairs.set([numberOf(message), line], 2 * link.size)
      link.size++
    },
    silent: (server, line) => void silentSince.set(server, line),
    overtaken: (message) => {
      const link = linkOf(message)
      if (link.last === undefined || mayBeSilent(message, link)) return undefined
      const number = numberOf(message)
      if (number >= 0 && awaited(link, number) >= 0) return undefined
      const line = number < 0 ? undefined : lastSend(link, number)
      const source = textOf(fieldOf(message, 'source')) ?? ''
      const dest = textOf(fieldOf(message, 'dest')) ?? ''
      return {
        ...(line === undefined ? {} : { sentAt: { server: source, line } }),
        by: {
          sentAt: { server: source, line: link.last.sentAt },
          receivedAt: { server: dest, line: link.last.receivedAt },
        },
      }
    },
    received: (messages, line) => {
      const [only, another] = messages
      if (only === undefined) return
      const link = linkOf(only)
      const isOfTrace = link.last !== undefined || !mayBeOlder(only)
      const isCertain = another === undefined && isOfTrace && !mayBeSilent(only, link)
      const at = isCertain ? awaited(link, numberOf(only)) : -1
      if (at < 0) counts.notCompared++
      else {
        counts.compared++
        arrive(link, at, line)
      }
    },
    counts: () => ({ ...counts }),
    bytes: () => all().reduce((sum, { pairs }) => sum + pairs.byteLength, 0),
    save: () => {
      const saved = all().map((link) => ({ link, was: { ...link } }))
      const before = { ...counts }
      return inTurn(savedMaps(silentSince), () => {
        Object.assign(counts, before)
        const known = new Set(saved.map(({ link }) => link))
        for (const link of all())
          if (!known.has(link))
            Object.assign(link, { size: 0, next: 0, arrived: [], last: undefined })
        // The pairs are kept as they grew: what was written behind the former size is overwritten.
        for (const { link, was } of saved) Object.assign(link, { ...was, pairs: link.pairs })
      })
    },
  }
}
