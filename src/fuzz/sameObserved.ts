import { isObject } from '../trace/Codec.ts'

const isString = (value: unknown): value is string => typeof value === 'string'

/** Sorts a list of servers, which is the only kind of list of strings in a state or a message. */
const inOrder = (list: readonly unknown[]): readonly unknown[] =>
  list.every(isString) ? list.toSorted() : list

/**
 * Returns true if two reported states or messages, or parts of them, have the same value. The order of
 * keys and of servers does not matter, because an adapter may take either from a hash table.
 */
export const sameObserved = (a: unknown, b: unknown): boolean => {
  if (a === b) return true
  if (Array.isArray(a) && Array.isArray(b)) {
    const others = inOrder(b)
    return a.length === b.length && inOrder(a).every((item, k) => sameObserved(item, others[k]))
  }
  return (
    isObject(a) &&
    isObject(b) &&
    Object.keys({ ...a, ...b }).every((key) => sameObserved(a[key], b[key]))
  )
}
