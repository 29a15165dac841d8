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

const bucketCodec = t.readonlyArray(t.tuple([t.string, t.string]))
const stateCodec = t.readonlyArray(t.readonlyArray(bucketCodec))
type StoreState = t.TypeOf<typeof stateCodec>

/** Accepts a write to one key: [verb, key, value]. A delete ignores the value. */
const writeCodec = t.tuple([t.keyof({ set: null, append: null, delete: null }), t.string, t.string])
export type StoreWrite = t.TypeOf<typeof writeCodec>

/** Accepts a command, which is a list of writes. */
export const commandCodec = t.readonlyArray(writeCodec)
const responseCodec = t.readonlyArray(t.union([t.string, t.null]))
type StoreResults = t.TypeOf<typeof responseCodec>

/** A running server of the store. */
export type StoreNode = RaftNode<StoreState, readonly StoreWrite[], StoreResults>

const locate = (state: StoreState, key: string) => {
  const hash = crc32(key)
  const [p, b] = [hash % WIDTH, Math.floor(hash / WIDTH) % WIDTH]
  const page = state[p] ?? []
  const bucket = page[b] ?? []
  return { p, b, page, bucket, value: bucket.find(([name]) => name === key)?.[1] ?? null }
}

/** Returns the value of `key`, or null if the key does not exist. */
export const getValue = (state: StoreState, key: string): string | null => locate(state, key).value

/** The store's state machine. A response lists the previous value of each write's key. */
export const store: StateMachine<StoreState, readonly StoreWrite[], StoreResults> = {
  codecs: { state: stateCodec, command: commandCodec, response: responseCodec },
  initial: Array.from({ length: WIDTH }, () => Array.from({ length: WIDTH }, () => [])),
  apply: (before, writes) => {
    let state = before
    const response = writes.map(([verb, key, value]) => {
      const { p, b, page, bucket, value: old } = locate(state, key)
      const pairs = bucket.filter(([name]) => name !== key)
      if (verb !== 'delete') pairs.push([key, verb === 'append' ? (old ?? '') + value : value])
      state = state.with(p, page.with(b, pairs))
      return old
    })
    return { state, response }
  },
}
