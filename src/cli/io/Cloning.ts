/** Passes messages to another thread or process. Structured cloning rejects the large numbers of a trace. */
import { isLargeNumber, largeNumber } from '../../trace/LargeNumbers.ts'

/** The only key of a message that wraps another, in which each large number is a `String` object. */
const BOXED = 'withBoxedNumbers'

/** Copies the arrays, plain objects, maps and sets in a value, and passes everything else through `replace`. */
const mapLeaves = (value: unknown, replace: (leaf: unknown) => unknown): unknown => {
  const copy = (item: unknown): unknown => mapLeaves(item, replace)
  if (Array.isArray(value)) return value.map(copy)
  if (value instanceof Set) return new Set(Array.from(value, copy))
  if (value instanceof Map) return new Map(Array.from(value, ([key, item]) => [key, copy(item)]))
  const isPlain =
    typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  return isPlain
    ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copy(item)]))
    : replace(value)
}

/** Posts a message. Only one that cannot be cloned is searched for large numbers. */
export const postCloned = (post: (cloneable: unknown) => void, message: unknown): void => {
  try {
    post(message)
  } catch {
    const box = (leaf: unknown): unknown => (isLargeNumber(leaf) ? Object(leaf.rawJSON) : leaf)
    post({ [BOXED]: mapLeaves(message, box) })
  }
}

/** Returns the message that `postCloned` was given. */
export const messageOf = (posted: unknown): unknown =>
  typeof posted === 'object' && posted !== null && BOXED in posted
    ? mapLeaves(posted[BOXED], (leaf) =>
        leaf instanceof String ? largeNumber(leaf.valueOf()) : leaf,
      )
    : posted
