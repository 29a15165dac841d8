/** A map with bounded memory. Forgetting a fact can hide a violation, but never creates one. */

export interface SlidingWindow<K, V> {
  readonly get: (key: K) => V | undefined
  readonly set: (key: K, value: V) => void
}

/** Returns a map that retains at least its `size` most recent keys and at most twice as many. */
export const createWindow = <K, V>(size = 65_536): SlidingWindow<K, V> => {
  let [young, old] = [new Map<K, V>(), new Map<K, V>()]
  return {
    get: (key) => young.get(key) ?? old.get(key),
    set: (key, value) => {
      if (young.size >= size) [young, old] = [new Map<K, V>(), young]
      young.set(key, value)
    },
  }
}
