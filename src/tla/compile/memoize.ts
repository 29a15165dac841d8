/** Returns a function that calls `make` once per key and caches the result. */
export const memoize = <K, V>(make: (key: K) => V): ((key: K) => V) => {
  const known = new Map<K, V>()
  return (key) => {
    const found = known.get(key)
    if (found !== undefined) return found
    const created = make(key)
    known.set(key, created)
    return created
  }
}
