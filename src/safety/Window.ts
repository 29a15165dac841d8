/** A map with bounded memory. Forgetting a fact can hide a violation, but never creates one. */

export interface SlidingWindow<V> {
  readonly get: (key: number) => V | undefined
  readonly set: (key: number, value: V) => void
  readonly entries: () => readonly (readonly [number, V])[]
  /** Returns the highest key that has been dropped, or -1 if none has. */
  readonly forgottenThrough: () => number
}

export const WINDOW_SIZE = 65_536

/** Returns a map that retains at least its `size` most recent keys and at most twice as many. */
export const createWindow = <V>(size = WINDOW_SIZE): SlidingWindow<V> => {
  let [young, old] = [new Map<number, V>(), new Map<number, V>()]
  let forgottenThrough = -1
  return {
    get: (key) => young.get(key) ?? old.get(key),
    set: (key, value) => {
      if (young.size >= size) {
        for (const dropped of old.keys()) forgottenThrough = Math.max(forgottenThrough, dropped)
        old = young
        young = new Map()
      }
      young.set(key, value)
    },
    entries: () => [...old, ...young],
    forgottenThrough: () => forgottenThrough,
  }
}
