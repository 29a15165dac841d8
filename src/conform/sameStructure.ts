type Fields = Readonly<Record<string, unknown>>

const sameItems = (a: readonly unknown[], b: readonly unknown[]): boolean => {
  if (a.length !== b.length) return false
  for (let k = 0; k < a.length; k++) if (!sameStructure(a[k], b[k])) return false
  return true
}

const sameFields = (a: Fields, b: Fields): boolean => {
  const names = Object.keys(a)
  if (names.length !== Object.keys(b).length) return false
  for (const name of names)
    if (!Object.hasOwn(b, name) || !sameStructure(a[name], b[name])) return false
  return true
}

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
  if (Array.isArray(a) !== Array.isArray(b)) return false
  return Array.isArray(a) ? sameItems(a, b as unknown[]) : sameFields(a as Fields, b as Fields)
}
