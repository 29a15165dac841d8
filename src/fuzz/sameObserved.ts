import { isObject } from '../trace/Codec.ts'

const isString = (value: unknown): value is string => typeof value === 'string'

/** Sorts a list of servers. These are the only lists of strings in a state or message. */
const inOrder = (list: readonly unknown[]): readonly unknown[] =>
  list.every(isString) ? list.toSorted() : list

const sameItems = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.every((item, k) => sameObserved(item, b[k]))

const definedKeys = (fields: Readonly<Record<string, unknown>>): readonly string[] =>
  Object.keys(fields).filter((key) => fields[key] !== undefined)

/**
 * Returns true if two reported states or messages, or parts of them, have the same value. The order of
 * keys and of servers does not matter, because an adapter may take either from a hash table.
 */
export const sameObserved = (a: unknown, b: unknown): boolean => {
  if (a === b) return true
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && sameItems(inOrder(a), inOrder(b))
  if (!isObject(a) || !isObject(b)) return false
  const keys = definedKeys(a)
  return (
    keys.every((key) => Object.hasOwn(b, key) && sameObserved(a[key], b[key])) &&
    keys.length === definedKeys(b).length
  )
}
