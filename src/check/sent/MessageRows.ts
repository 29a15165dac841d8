/** Messages as rows of integers, and back: of entries only the number is kept. */
import type { FunctionValue, Interner, SequenceValue, SetValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import {
  allMessageFields,
  messageFields,
  messageTypes,
  type MessageType,
} from '../../trace/Variables.ts'
import { fieldOf, textOf } from '../observed/Records.ts'

/** The fields that follow the term, by message type; of `entries` the number is kept. */
const ownFields: ReadonlyMap<string | undefined, readonly string[]> = new Map(
  messageTypes.map((type) => [type, Object.keys(messageFields[type])]),
)
const booleans: ReadonlySet<string> = new Set(
  Object.entries(allMessageFields).flatMap(([name, { kind }]) => (kind === 'flag' ? [name] : [])),
)

/**
 * Integers per message: head (type, source, dest), term, and the type's own fields. Parts of snapshots
 * are no rows.
 */
export const width =
  2 +
  Math.max(
    ...messageTypes
      .filter((type) => type !== 'InstallSnapshotRequest')
      .map((type) => Object.keys(messageFields[type]).length),
  )

const slotOf = <T extends MessageType>(type: T, field: keyof (typeof messageFields)[T]): number =>
  2 + Object.keys(messageFields[type]).indexOf(field as string)
export const beforeSlot = slotOf('AppendEntriesRequest', 'prevLogIndex')
export const termBeforeSlot = slotOf('AppendEntriesRequest', 'prevLogTerm')
export const entriesSlot = slotOf('AppendEntriesRequest', 'entries')
const successSlot = slotOf('AppendEntriesResponse', 'success')
const matchIndexSlot = slotOf('AppendEntriesResponse', 'matchIndex')
const readRoundSlot = slotOf('AppendEntriesResponse', 'readRound')
const answer = messageTypes.indexOf('AppendEntriesResponse')

/** Marks a row that stands for a heartbeat and all that it could have carried. */
export const open = 1 << 30
/** Marks one that stands for open rows: all that follow an entry behind the one kept for it. */
export const later = 1 << 29
export const marks = open | later

/** Sender, receiver and type of the message of a row, as one number. */
export const kindOf = (row: Int32Array): number => (row[0] as number) & ~marks

/** Where the values of a message's fields lie in its record. */
interface Layout {
  readonly type: number
  readonly source: number
  readonly dest: number
  readonly term: number
  /** Of the fields that follow the term, in the order of a row. */
  readonly own: readonly number[]
}

/** What was put into a table under a key that is known to be there. */
export const known = <K, V>(table: ReadonlyMap<K, V>, key: K): V => table.get(key) as V

const createLayout = (message: FunctionValue): Layout => {
  const places = new Map(message.domain.items.map((key, place) => [textOf(key), place]))
  const placeOf = (name: string): number => {
    const place = places.get(name)
    if (place === undefined) throw new Error(`a message of the specification lacks ${name}`)
    return place
  }
  return {
    type: placeOf('type'),
    source: placeOf('source'),
    dest: placeOf('dest'),
    term: placeOf('term'),
    own: known(ownFields, textOf(fieldOf(message, 'type'))).map(placeOf),
  }
}

/** Whether a row of such a kind can be that of a message of which a part was observed. */
export const canBe = (observed: ObservedMessage): ((row: Int32Array) => boolean) => {
  const type = 'type' in observed ? observed.type : undefined
  const own = type === undefined ? [] : known(ownFields, type)
  const given: Readonly<Record<string, unknown>> = { ...observed }
  const numbers = ['term', ...own].flatMap((name, k) => {
    const value = given[name]
    return typeof value === 'number' || typeof value === 'boolean'
      ? [[1 + k, Number(value)] as const]
      : []
  })
  return (row) => {
    const isLater = ((row[0] as number) & later) !== 0
    for (const [slot, value] of numbers) {
      const isFree = isLater && (slot === beforeSlot || slot === termBeforeSlot)
      if (!isFree && row[slot] !== value) return false
    }
    return true
  }
}

/**
 * Tells the answers that acknowledge nothing behind an index, but for the first of each round of reads:
 * one leader does the same with all of them.
 */
export const repeatsUpTo = (index: number): ((row: Int32Array) => boolean) => {
  const rounds = new Set<number>()
  return (row) => {
    if (kindOf(row) % messageTypes.length !== answer || row[successSlot] !== 1) return false
    if ((row[matchIndexSlot] as number) > index) return false
    const round = row[readRoundSlot] as number
    const isRepeated = rounds.has(round)
    rounds.add(round)
    return isRepeated
  }
}

export const createCodec = (interner: Interner, servers: readonly Value[]) => {
  const numbers = new Map<Value | undefined, number>(
    servers.map((server, index) => [server, index]),
  )
  const typeNumbers = new Map<Value | undefined, number>(
    messageTypes.map((type, index) => [interner.string(type), index]),
  )
  const scratch = new Int32Array(width)
  const layouts = new Map<SetValue, Layout>()
  /** All messages of a type have the same fields, and types of the same fields the same layout. */
  const layoutOf = (message: FunctionValue): Layout => {
    const { domain } = message
    const found = layouts.get(domain)
    if (found !== undefined) return found
    const layout = createLayout(message)
    interner.pin(domain)
    layouts.set(domain, layout)
    return layout
  }
  const routeOf = (source: Value | undefined, dest: Value | undefined): number =>
    known(numbers, source) + servers.length * known(numbers, dest)

  /** The row of a message; it is overwritten by the next call. */
  const encode = (message: FunctionValue): Int32Array => {
    const { type, source, dest, term, own } = layoutOf(message)
    const { values } = message
    const route = routeOf(values[source], values[dest])
    scratch.fill(0)
    scratch[0] = known(typeNumbers, values[type]) + messageTypes.length * route
    scratch[1] = values[term] as number
    for (let k = 0; k < own.length; k++) {
      const value = values[own[k] as number]
      scratch[2 + k] = typeof value === 'object' ? (value as SequenceValue).length : Number(value)
    }
    return scratch
  }

  /** @param entriesOf the entries of an AppendEntries of this source */
  const decode = (row: Int32Array, entriesOf: (source: Value) => SequenceValue): FunctionValue => {
    const head = kindOf(row)
    const type = messageTypes[head % messageTypes.length] as string
    const route = Math.floor(head / messageTypes.length)
    const source = servers[route % servers.length] as Value
    const dest = servers[Math.floor(route / servers.length)] as Value
    const own = known(ownFields, type).map((name, k): readonly [string, Value] => {
      const value = row[2 + k] as number
      if (name === 'entries') return [name, entriesOf(source)]
      return [name, booleans.has(name) ? value === 1 : value]
    })
    return interner.record([
      ['type', interner.string(type)],
      ['source', source],
      ['dest', dest],
      ['term', row[1] as number],
      ...own,
    ]) as FunctionValue
  }
  /** The kinds of messages to a server, as `kindOf` tells them, of which an observed one can be. */
  const kindsOf = (dest: Value, observed: ObservedMessage): readonly number[] => {
    const type = 'type' in observed ? observed.type : undefined
    const sources = servers.filter(
      (server) => observed.source === undefined || textOf(server) === observed.source,
    )
    return messageTypes.flatMap((one, number) =>
      type === undefined || type === one
        ? sources.map((source) => number + messageTypes.length * routeOf(source, dest))
        : [],
    )
  }
  return { encode, decode, kindsOf }
}

export type Codec = ReturnType<typeof createCodec>
