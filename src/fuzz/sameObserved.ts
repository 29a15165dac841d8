import deepEqual from 'deep-eql'
import { isObject } from '../trace/Codec.ts'

const isString = (value: unknown): value is string => typeof value === 'string'

/** Drops undefined fields and sorts lists of servers, the only lists of strings in a state or message. */
const normalize = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.every(isString) ? value.toSorted() : value.map(normalize)
  if (!isObject(value)) return value
  const defined = Object.entries(value).filter(([, field]) => field !== undefined)
  return Object.fromEntries(defined.map(([key, field]) => [key, normalize(field)]))
}

/**
 * Returns true if two reported states or messages, or parts of them, have the same value. The order of
 * keys and of servers does not matter, because an adapter may take either from a hash table.
 */
export const sameObserved = (a: unknown, b: unknown): boolean =>
  a === b || deepEqual(normalize(a), normalize(b))
