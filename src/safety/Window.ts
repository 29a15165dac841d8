/** A map with bounded memory. Forgetting a fact can hide a violation, but never creates one. */

export interface SlidingWindow<V> {
  readonly get: (key: number) => V | undefined
  readonly set: (key: number, value: V) => void
  readonly entries: () => readonly (readonly [number, V])[]
  /** Returns the highest key that has been dropped, or -1 if none has. */
  readonly forgottenThrough: () => number
  /** Returns false if the key has certainly never been dropped. */
  readonly mayHaveForgotten: (key: number) => boolean
}

export const WINDOW_SIZE = 65_536

/** The size of the Bloom filter of dropped keys. After a million, 1 other key in 1,000 looks dropped. */
const FILTER_BITS = 2 ** 26

const bitsOf = (key: number): readonly number[] => [
  key % FILTER_BITS,
  Math.floor(key / FILTER_BITS) % FILTER_BITS,
]

/** Returns a map that retains at least its `size` most recent keys and at most twice as many. */
export const createWindow = <V>(size = WINDOW_SIZE, hasHashes = false): SlidingWindow<V> => {
  let [young, old] = [new Map<number, V>(), new Map<number, V>()]
  let forgottenThrough = -1
  let filter: Uint8Array | undefined
  const forget = (key: number): void => {
    forgottenThrough = Math.max(forgottenThrough, key)
    if (!hasHashes || young.has(key)) return
    filter ??= new Uint8Array(FILTER_BITS / 8)
    for (const bit of bitsOf(key)) filter[bit >> 3] = (filter[bit >> 3] ?? 0) | (1 << (bit & 7))
  }
  return {
    get: (key) => young.get(key) ?? old.get(key),
    set: (key, value) => {
      if (young.size >= size) {
        for (const dropped of old.keys()) forget(dropped)
        old = young
        young = new Map()
      }
      young.set(key, value)
    },
    entries: () => [...old, ...young],
    forgottenThrough: () => forgottenThrough,
    mayHaveForgotten: (key) =>
      hasHashes
        ? bitsOf(key).every((bit) => ((filter?.[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0)
        : key <= forgottenThrough,
  }
}

/** Returns a window whose keys are 52-bit hashes. They have no order, so a filter records the dropped ones. */
export const createHashWindow = <V>(): SlidingWindow<V> => createWindow(WINDOW_SIZE, true)
