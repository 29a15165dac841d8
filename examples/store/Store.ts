/**
 * The key-value state machine. Keys and values are strings.
 *
 * States are immutable because snapshots share them. Keys are hashed into buckets so that a write
 * copies only one bucket's contents instead of every key.
 */
import { crc32 } from 'node:zlib'
import type { Json, EncodedMachine } from 'raft-conformance'

/** A write to one key. Its JSON encoding is a state machine command. */
export type StoreWrite = readonly [verb: 'set' | 'append' | 'delete', key: string, value: string]

type Buckets = readonly (readonly (readonly [key: string, value: string])[])[]

const BUCKETS = 512

const bucketOf = (key: string): number => crc32(key) % BUCKETS

/** Returns the value of `key`, or null if the key does not exist. */
export const getValue = (state: Json, key: string): string | null =>
  (state as Buckets)[bucketOf(key)]?.find(([name]) => name === key)?.[1] ?? null

/**
 * The store's state machine. Each log entry is a batch with one command per line. The response
 * lists the previous value of each command's key.
 */
export const store: EncodedMachine = {
  initial: Array.from({ length: BUCKETS }, () => []),
  apply: (state, batch) => {
    const buckets = [...(state as Buckets)]
    const response = batch.split('\n').map((command) => {
      const [verb, key, value] = JSON.parse(command) as StoreWrite
      const before = getValue(buckets, key)
      const after = verb === 'append' ? (before ?? '') + value : value
      const bucket = bucketOf(key)
      const others = buckets[bucket]?.filter(([name]) => name !== key) ?? []
      buckets[bucket] = verb === 'delete' ? others : [...others, [key, after]]
      return before
    })
    return { state: buckets, response }
  },
  snapshot: (state) => [state],
  restore: ([state = null]) => state,
}
