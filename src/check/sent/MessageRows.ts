/**
 * Encodes messages as fixed-width rows of integers. The row of an AppendEntries request stores the
 * number of log entries, but not the entries themselves.
 */
import type { FunctionValue, Interner, SequenceValue, SetValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import {
  allMessageFields,
  messageFields,
  messageTypes,
  type MessageType,
} from '../../trace/Variables.ts'
import { textOf, typeOf } from '../observed/Records.ts'

/** Returns the value for a key that the caller knows to be in the map. */
export const mustGet = <K, V>(table: ReadonlyMap<K, V>, key: K): V => table.get(key) as V

/** For each message type, the fields that follow the head of a row. */
const rowFields: ReadonlyMap<MessageType, readonly string[]> = new Map(
  messageTypes.map((type) => [type, ['term', ...Object.keys(messageFields[type])]]),
)

const booleans: ReadonlySet<string> = new Set(
  Object.entries(allMessageFields).flatMap(([name, { kind }]) => (kind === 'flag' ? [name] : [])),
)

/**
 * The number of integers per row: a head that packs the type, source and dest, then the term, then
 * the type's own fields. InstallSnapshot requests are not stored as rows.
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
export const prevLogIndexSlot = slotOf('AppendEntriesRequest', 'prevLogIndex')
export const prevLogTermSlot = slotOf('AppendEntriesRequest', 'prevLogTerm')
export const entriesSlot = slotOf('AppendEntriesRequest', 'entries')
const successSlot = slotOf('AppendEntriesResponse', 'success')
const responseType = messageTypes.indexOf('AppendEntriesResponse')

/** Flags a heartbeat row that also represents the same request with any number of entries. */
export const anyEntriesFlag = 1 << 30
/**
 * Flags a wildcard row that also represents the same request with any prevLogIndex above a lower
 * bound. The bound is stored outside the row.
 */
export const anyIndexFlag = 1 << 29
export const wildcardFlags = anyEntriesFlag | anyIndexFlag

/** Returns the number that encodes a row's source, destination and message type, without flags. */
const kindOf = (row: Int32Array): number => (row[0] as number) & ~wildcardFlags

const rejectionFlag = 1 << 28

/**
 * Returns the key of the list that holds a row. Wildcards and rejections have lists of their own,
 * because the zeros in their unused fields would make the bounds of every block too wide to skip it.
 */
export const listOf = (row: Int32Array): number => {
  const isRejection = kindOf(row) % messageTypes.length === responseType && row[successSlot] === 0
  return (row[0] as number) | (isRejection ? rejectionFlag : 0)
}

/** The flags in the keys of the lists that share a source, a destination and a message type. */
const listFlags = [0, rejectionFlag, anyEntriesFlag, wildcardFlags]

/** Returns the positions in a TLA+ record of type, source, dest, term and the type's own fields. */
const createLayout = (message: FunctionValue): readonly number[] => {
  const names = message.domain.items.map(textOf)
  const fields = mustGet(rowFields, typeOf(message))
  return ['type', 'source', 'dest', ...fields].map((name) => names.indexOf(name))
}

/** The bounds of some messages with the same type, source and destination. */
export interface MessageRange {
  readonly type: MessageType
  readonly source: string
  /** Returns the lowest value of a field. A boolean is 0 or 1, and `entries` is a count. */
  readonly low: (field: string) => number
  readonly high: (field: string) => number
}

/** Returns the highest value in a slot, which is unbounded if the rows are wildcards for it. */
const highestIn = (high: Int32Array, slot: number): number => {
  const head = high[0] as number
  const isAnyIndex = slot === prevLogIndexSlot || slot === prevLogTermSlot
  const flag = isAnyIndex ? anyIndexFlag : slot === entriesSlot ? anyEntriesFlag : 0
  return (head & flag) === 0 ? (high[slot] as number) : Infinity
}

/**
 * Returns a filter for the rows whose integers, booleans and number of entries match a partially
 * logged message. The caller must select rows of the right type, source and destination.
 */
export const rowFilter = (observed: ObservedMessage) => {
  const { type } = observed
  const fields = type === undefined ? ['term'] : mustGet(rowFields, type)
  const given: Readonly<Record<string, unknown>> = {
    ...observed,
    entries: observed.entries?.length,
  }
  const numbers = fields.flatMap((name, k) => {
    const value = given[name]
    return typeof value === 'number' || typeof value === 'boolean'
      ? [[1 + k, Number(value)] as const]
      : []
  })
  return (low: Int32Array, high: Int32Array): boolean =>
    numbers.every(([slot, n]) => (low[slot] as number) <= n && n <= highestIn(high, slot))
}

/** Returns the bounds of the messages in some rows of one list, given the bounds of those rows. */
export const rangeOfRows = (
  servers: readonly Value[],
  low: Int32Array,
  high: Int32Array,
): MessageRange => {
  const kind = kindOf(low)
  const type = messageTypes[kind % messageTypes.length] as MessageType
  const fields = mustGet(rowFields, type)
  return {
    type,
    source: textOf(servers[Math.floor(kind / messageTypes.length) % servers.length]) as string,
    low: (name) => low[1 + fields.indexOf(name)] as number,
    high: (name) => highestIn(high, 1 + fields.indexOf(name)),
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
  const layouts = new Map<SetValue, readonly number[]>()
  /** Returns the layout of a message. Layouts are cached by the record's set of field names. */
  const layoutOf = (message: FunctionValue): readonly number[] => {
    const { domain } = message
    const found = layouts.get(domain)
    if (found !== undefined) return found
    const layout = createLayout(message)
    interner.pin(domain)
    layouts.set(domain, layout)
    return layout
  }
  const routeOf = (source: Value | undefined, dest: Value | undefined): number =>
    mustGet(numbers, source) + servers.length * mustGet(numbers, dest)

  /** Encodes a message into a shared buffer, which the next call overwrites. */
  const encode = (message: FunctionValue): Int32Array => {
    const layout = layoutOf(message)
    const valueAt = (k: number) => message.values[layout[k] as number]
    const route = routeOf(valueAt(1), valueAt(2))
    scratch.fill(0)
    scratch[0] = mustGet(typeNumbers, valueAt(0)) + messageTypes.length * route
    for (let k = 3; k < layout.length; k++) {
      const value = valueAt(k)
      scratch[k - 2] = typeof value === 'object' ? (value as SequenceValue).length : Number(value)
    }
    return scratch
  }

  /**
   * Decodes a row into a message.
   *
   * @param entriesOf Returns the entries of an AppendEntries request, given its source.
   */
  const decode = (row: Int32Array, entriesOf: (source: Value) => SequenceValue): FunctionValue => {
    const head = kindOf(row)
    const type = messageTypes[head % messageTypes.length] as MessageType
    const route = Math.floor(head / messageTypes.length)
    const source = servers[route % servers.length] as Value
    const dest = servers[Math.floor(route / servers.length)] as Value
    const fields = mustGet(rowFields, type).map((name, k): readonly [string, Value] => {
      const value = row[1 + k] as number
      if (name === 'entries') return [name, entriesOf(source)]
      return [name, booleans.has(name) ? value === 1 : value]
    })
    return interner.record([
      ['type', interner.string(type)],
      ['source', source],
      ['dest', dest],
      ...fields,
    ]) as FunctionValue
  }
  /**
   * Returns the key of every list that could hold a message to `dest` with the logged type and source.
   */
  const listsOf = (dest: Value, observed: ObservedMessage): readonly number[] => {
    const { type } = observed
    const sources = servers.filter(
      (server) => observed.source === undefined || textOf(server) === observed.source,
    )
    const kinds = messageTypes.flatMap((one, number) =>
      type === undefined || type === one
        ? sources.map((source) => number + messageTypes.length * routeOf(source, dest))
        : [],
    )
    return kinds.flatMap((kind) => listFlags.map((flags) => kind | flags))
  }
  return { encode, decode, listsOf }
}

export type MessageCodec = ReturnType<typeof createCodec>
