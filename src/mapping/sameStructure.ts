type Fields = Readonly<Record<string, unknown>>

/**
 * Are two plain values the same: same fields, same elements in the same order? A field that only
 * one of them has makes them differ, also if it is undefined.
 */
export const sameStructure = (a: unknown, b: unknown): boolean => {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, k) => sameStructure(item, b[k]))
  if (Array.isArray(a) !== Array.isArray(b)) return false
  const [ours, theirs] = [a as Fields, b as Fields]
  const names = Object.keys(a)
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => Object.hasOwn(b, name) && sameStructure(ours[name], theirs[name]))
  )
}
