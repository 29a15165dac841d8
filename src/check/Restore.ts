/** Going back: what a check has learnt is taken back where a line was explained in the wrong way. */

/** Puts back what was there; to be called once, and the latest first. */
export type Restore = () => void

export const savedMaps = <K, V>(...maps: readonly Map<K, V>[]): Restore => {
  const copies = maps.map((map) => new Map(map))
  return () => {
    maps.forEach((map, k) => {
      map.clear()
      for (const [key, value] of copies[k] ?? []) map.set(key, value)
    })
  }
}

export const savedSet = <A>(set: Set<A>): Restore => {
  const copy = [...set]
  return () => {
    set.clear()
    for (const item of copy) set.add(item)
  }
}

export const inTurn =
  (...restores: readonly Restore[]): Restore =>
  () => {
    for (const restore of restores) restore()
  }
