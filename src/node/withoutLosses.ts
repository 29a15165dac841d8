import { constTrue } from 'fp-ts/lib/function.js'
import { isPlain, MAX_DEPTH, type Members } from './JsonValues.ts'

/**
 * Returns a value without the two things that JSON changes in valid data: undefined properties and -0. It
 * shares all other parts with the original. A part that JSON cannot store stays, for `findNonJson` to report.
 *
 * @param mayHaveLoss returns false for a part that need not be searched
 */
export const withoutLosses = <A>(
  root: A,
  mayHaveLoss: (part: object) => boolean = constTrue,
): A => {
  // A row that two indexes share stays one row, and a cycle ends.
  const results = new Map<object, unknown>()
  const cleanArray = (array: readonly unknown[], depth: number): unknown => {
    // A copy would drop named properties, and fill billions of holes.
    if (Object.values(array).length !== array.length) return array
    const copy = Array.from(array, (element) => clean(element, depth + 1))
    return copy.every((element, k) => Object.is(element, array[k])) ? array : copy
  }
  const cleanObject = (object: Members, depth: number): unknown => {
    const entries = Object.keys(object).map((key) => [key, clean(object[key], depth + 1)] as const)
    if (entries.every(([key, member]) => member !== undefined && Object.is(member, object[key])))
      return object
    const copy = Object.fromEntries(entries.filter(([, member]) => member !== undefined))
    return Object.getPrototypeOf(object) === null ? Object.setPrototypeOf(copy, null) : copy
  }
  const clean = (value: unknown, depth: number): unknown => {
    if (value === 0) return 0
    if (!isPlain(value) || depth > MAX_DEPTH || !mayHaveLoss(value)) return value
    if (!results.has(value)) {
      results.set(value, value)
      results.set(
        value,
        Array.isArray(value) ? cleanArray(value, depth) : cleanObject(value, depth),
      )
    }
    return results.get(value)
  }
  return clean(root, 0) as A
}
