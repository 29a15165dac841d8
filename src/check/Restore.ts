/** Helpers for saving mutable state and restoring it when the checker backtracks. */

/**
 * Restores saved state. It can be called repeatedly, but calling it invalidates all later saves.
 */
export type Restore = () => void

/** Returns a function that restores the current contents of the maps. Values are not copied. */
export const saveMaps = <K, V>(...maps: readonly Map<K, V>[]): Restore => {
  const copies = maps.map((map) => new Map(map))
  return () => {
    maps.forEach((map, k) => {
      map.clear()
      for (const [key, value] of copies[k] ?? []) map.set(key, value)
    })
  }
}

/** Returns a function that restores the current contents of the set. */
export const saveSet = <A>(set: Set<A>): Restore => {
  const copy = [...set]
  return () => {
    set.clear()
    for (const item of copy) set.add(item)
  }
}

/** Returns a function that calls the given restore functions in order. */
export const restoreAll =
  (...restores: readonly Restore[]): Restore =>
  () => {
    for (const restore of restores) restore()
  }
