import deepEqual from 'deep-eql'
import * as O from 'fp-ts/lib/Option.js'
import {
  type Difference,
  differenceAt,
  hasSameShape,
  isPlain,
  type Key,
  MAX_DEPTH,
  type Members,
  memberOf,
} from './JsonValues.ts'

/** Ends a comparison without a result. A value that is this deep is not JSON, and may have a cycle. */
const TOO_DEEP = Symbol('too deep')

/** The keys that lead to a difference, innermost first, and the two values there. */
type Found =
  | { readonly keys: Key[]; readonly first: unknown; readonly second: unknown }
  | typeof TOO_DEEP
  | undefined

const storedKeys = (object: Members): readonly string[] =>
  Object.keys(object).filter((key) => object[key] !== undefined)

/** Compares values that are not JSON, such as two dates or errors, by what JSON would keep of them. */
const hasSameText = (first: unknown, second: unknown): boolean => {
  const [a, b] = [first, second].map((value) =>
    O.toUndefined(O.tryCatch(() => JSON.stringify(value))),
  )
  return a === b
}

/**
 * Returns the first place at which the results of two calls of `apply` differ as JSON. Unlike `findDifference`,
 * it runs for every command, so it is a plain recursion, and it tolerates values that are not JSON.
 *
 * @param partOf returns the part of the state that a view shows. Both results share the parts that did not change.
 */
export const findDisagreement = (
  firstRoots: Members,
  secondRoots: Members,
  partOf: (value: unknown) => unknown,
): Difference | undefined => {
  const compareAt = (key: Key, first: unknown, second: unknown, depth: number): Found => {
    const found = first === second ? undefined : compare(first, partOf(second), depth + 1)
    if (typeof found === 'object') found.keys.push(key)
    return found
  }
  const compareArrays = (first: readonly unknown[], second: Members, depth: number): Found => {
    for (let k = 0; k < first.length; k++) {
      // An array with holes can have a length of billions, so compare its keys instead.
      if (first[k] === undefined) return compareObjects({ ...(first as object) }, second, depth)
      const found = compareAt(k, first[k], second[k], depth)
      if (found !== undefined) return found
    }
    return undefined
  }
  const compareObjects = (first: Members, second: Members, depth: number): Found => {
    const [keys, otherKeys] = [Object.keys(first), Object.keys(second)]
    const hasSameKeys =
      keys.length === otherKeys.length && keys.every((key, k) => key === otherKeys[k])
    for (const key of hasSameKeys ? keys : new Set([...keys, ...otherKeys])) {
      const found = hasSameKeys
        ? compareAt(key, first[key], second[key], depth)
        : compareAt(key, memberOf(first, key), memberOf(second, key), depth)
      if (found !== undefined) return found
    }
    // A later command can see the order of the keys.
    return hasSameKeys || deepEqual(storedKeys(first), storedKeys(second))
      ? undefined
      : { keys: [], first, second }
  }
  const compare = (given: unknown, second: unknown, depth: number): Found => {
    const first = given === second ? given : partOf(given)
    if (first === second) return undefined
    if (depth > MAX_DEPTH) return TOO_DEEP
    if (isPlain(first) && hasSameShape(first, second))
      return Array.isArray(first)
        ? compareArrays(first, second, depth)
        : compareObjects(first, second, depth)
    const isComparable = typeof first === typeof second && !isPlain(first) && !isPlain(second)
    return isComparable && hasSameText(first, second) ? undefined : { keys: [], first, second }
  }
  // Reading a response throws if it contains a revoked proxy, such as a finished immer draft.
  const found = O.toUndefined(O.tryCatch(() => compare(firstRoots, secondRoots, 0)))
  return typeof found === 'object'
    ? differenceAt(found.keys.toReversed(), found.first, found.second)
    : undefined
}
