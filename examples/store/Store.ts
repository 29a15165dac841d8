/**
 * The key-value state machine. Keys and values are strings.
 *
 * States are immutable because reads and snapshots share them. Keys are hashed into buckets, and
 * buckets are grouped into pages, so that a write copies three short arrays instead of every key.
 */
import { crc32 } from 'node:zlib'
import * as t from 'io-ts'
import type { StateMachine } from 'raft-conformance'
import type { RaftNode } from 'raft-conformance/node'

/** The number of pages, and the number of buckets in each page. */
const WIDTH = 32

/** The maximum length of a value. Like all sizes in this module, it counts UTF-16 code units. */
export const MAX_VALUE_LENGTH = 1 << 14
/** The longest value in a response. Each of thousands of sessions keeps its last response. */
const MAX_RESPONSE_LENGTH = 1 << 10
/** The maximum size of a bucket, which limits both a snapshot chunk and the whole state. */
const MAX_BUCKET_SIZE = 1 << 18
/** The size that a key and its value count for in addition to their lengths. */
const PAIR_OVERHEAD = 100

const bucketCodec = t.readonlyArray(t.tuple([t.string, t.string]))
type Bucket = t.TypeOf<typeof bucketCodec>
const stateCodec = t.readonlyArray(t.readonlyArray(bucketCodec))
type StoreState = t.TypeOf<typeof stateCodec>

/** Accepts a write to one key: [verb, key, value]. A delete ignores the value. */
const writeCodec = t.tuple([t.keyof({ set: null, append: null, delete: null }), t.string, t.string])
export type StoreWrite = t.TypeOf<typeof writeCodec>

/** Accepts a command, which is a list of writes. */
export const commandCodec = t.readonlyArray(writeCodec)

const rejectionCodec = t.type({ rejected: t.keyof({ ValueTooLong: null, StoreFull: null }) })
/** Returns true for the result of a write that had no effect because it would exceed a limit. */
export const isRejection = rejectionCodec.is

const resultCodec = t.union([t.string, t.null, t.number, rejectionCodec])
/** The key's previous value, only its length if the value is long, or a rejection. */
export type WriteResult = t.TypeOf<typeof resultCodec>
const responseCodec = t.readonlyArray(resultCodec)
type StoreResults = t.TypeOf<typeof responseCodec>

/** A running server of the store. */
export type StoreNode = RaftNode<StoreState, readonly StoreWrite[], StoreResults>

const locate = (key: string) => {
  const hash = crc32(key)
  return { p: hash % WIDTH, b: Math.floor(hash / WIDTH) % WIDTH }
}

/** Returns the value of `key`, or null if the key does not exist. */
export const getValue = (state: StoreState, key: string): string | null => {
  const { p, b } = locate(key)
  return state[p]?.[b]?.find(([name]) => name === key)?.[1] ?? null
}

const sizeOf = (bucket: Bucket): number =>
  bucket.reduce((size, pair) => size + pair[0].length + pair[1].length + PAIR_OVERHEAD, 0)

/** Divides the buckets, in order, into chunks. A chunk has the form of a state with one page. */
const split = (state: StoreState): readonly StoreState[] => {
  const groups: Bucket[][] = [[]]
  let size = 0
  for (const bucket of state.flat()) {
    size += sizeOf(bucket)
    if (size > MAX_BUCKET_SIZE) {
      groups.push([])
      size = sizeOf(bucket)
    }
    groups.at(-1)?.push(bucket)
  }
  return groups.map((buckets) => [buckets])
}

const merge = (chunks: readonly StoreState[]): StoreState => {
  const buckets = chunks.flat(2)
  return Array.from({ length: WIDTH }, (_, p) => buckets.slice(p * WIDTH, (p + 1) * WIDTH))
}

/** The store's state machine. A response lists the result of each write. */
export const store: StateMachine<StoreState, readonly StoreWrite[], StoreResults> = {
  codecs: { state: stateCodec, command: commandCodec, response: responseCodec },
  initial: Array.from({ length: WIDTH }, () => Array.from({ length: WIDTH }, () => [])),
  apply: (before, writes) => {
    // V8 spreads a frozen array much faster than it runs `with`, `filter` or `find` on one.
    const state = [...before]
    const response = writes.map(([verb, key, text]): WriteResult => {
      const { p, b } = locate(key)
      const page = [...(state[p] ?? [])]
      const pairs = [...(page[b] ?? [])]
      const at = pairs.findIndex((pair) => pair[0] === key)
      const old = at < 0 ? null : (pairs.splice(at, 1)[0]?.[1] ?? null)
      if (verb !== 'delete') {
        const value = verb === 'append' ? (old ?? '') + text : text
        pairs.push([key, value])
        if (value.length > MAX_VALUE_LENGTH) return { rejected: 'ValueTooLong' }
        if (sizeOf(pairs) > MAX_BUCKET_SIZE) return { rejected: 'StoreFull' }
      }
      page[b] = pairs
      state[p] = page
      return old !== null && old.length > MAX_RESPONSE_LENGTH ? old.length : old
    })
    return { state, response }
  },
  chunks: { split, merge },
}
