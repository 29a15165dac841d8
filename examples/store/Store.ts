/**
 * The state machine: texts under keys. A state is a value that snapshots share, so a write copies
 * what it changes; the keys are spread over buckets to keep that small.
 */
import { crc32 } from 'node:zlib'
import type { Json, StateMachine } from 'raft-conformance'

/** As JSON it is a command. */
export type Change = readonly [verb: 'set' | 'append' | 'delete', key: string, value: string]

type Buckets = readonly (readonly (readonly [key: string, value: string])[])[]

const BUCKETS = 512

const placeOf = (key: string): number => crc32(key) % BUCKETS

/** null where the key holds nothing. */
export const valueIn = (state: Json, key: string): string | null =>
  (state as Buckets)[placeOf(key)]?.find(([name]) => name === key)?.[1] ?? null

/** An entry has a change on each line, and is answered by what each key held before. */
export const store: StateMachine = {
  initial: Array.from({ length: BUCKETS }, () => []),
  apply: (state, batch) => {
    const buckets = [...(state as Buckets)]
    const response = batch.split('\n').map((command) => {
      const [verb, key, value] = JSON.parse(command) as Change
      const before = valueIn(buckets, key)
      const after = verb === 'append' ? (before ?? '') + value : value
      const place = placeOf(key)
      const others = buckets[place]?.filter(([name]) => name !== key) ?? []
      buckets[place] = verb === 'delete' ? others : [...others, [key, after]]
      return before
    })
    return { state: buckets, response }
  },
  snapshot: (state) => [state],
  restore: ([state = null]) => state,
}
