import * as O from 'fp-ts/lib/Option.js'
import { isDense, isObject, isPlain, MAX_DEPTH, type Members } from './JsonValues.ts'
import { isCopy } from './StateCopies.ts'
import { targetOf } from './StateViews.ts'

const areSame = (first: readonly unknown[], second: readonly unknown[], depth: number): boolean => {
  if (depth > MAX_DEPTH) throw new RangeError('the value may have a cycle')
  for (let k = 0; k < first.length; k++)
    if (first[k] !== second[k] && !compare(first[k], second[k], depth + 1)) return false
  return first.length === second.length
}

const storedEntries = (object: Members): readonly unknown[] =>
  Object.entries(object).flatMap((entry) => (entry[1] === undefined ? [] : entry))

const compareMembers = (first: Members, second: Members, depth: number): boolean => {
  // A later command can see the order of the keys.
  const [keys, otherKeys] = [Object.keys(first), Object.keys(second)]
  return keys.length === otherKeys.length && keys.every((key, k) => key === otherKeys[k])
    ? areSame(Object.values(first), Object.values(second), depth)
    : areSame(storedEntries(first), storedEntries(second), depth)
}

const compare = (one: unknown, other: unknown, depth: number): boolean => {
  if (!isObject(one) || !isObject(other)) return typeof one === 'function' || Object.is(one, other)
  const a = targetOf(one) ?? { part: one, copy: one }
  const b = targetOf(other) ?? { part: other, copy: other }
  if (a.part === b.part) return true
  const [first, second] = [a.copy ?? a.part, b.copy ?? b.part]
  if (isDense(first) && isDense(second))
    return areSame(Array.from(first), Array.from(second), depth)
  if (!isPlain(first) || !isPlain(second))
    return (!isPlain(second) && isCopy(second)) || JSON.stringify(first) === JSON.stringify(second)
  return Array.isArray(first) === Array.isArray(second) && compareMembers(first, second, depth)
}

/**
 * Returns false if the results of two calls of `apply` differ as JSON. It skips the parts that they share, and
 * tolerates values that are not JSON, such as a cycle or a finished immer draft, which other checks report.
 */
export const isSame = (first: unknown, second: unknown): boolean =>
  first === second || O.getOrElse(() => true)(O.tryCatch(() => compare(first, second, 0)))
