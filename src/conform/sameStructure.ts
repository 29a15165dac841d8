type Fields = Readonly<Record<string, unknown>>

/**
 * Returns true if two values of plain data are deeply equal. The order of array elements matters,
 * and the order of keys does not. A key set to undefined differs from a missing key.
 *
 * This is a hot path: `conform` compares states, disks and messages after every rule that it runs. On a
 * message with entries, `deep-eql` is several times slower.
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
