import { constTrue } from 'fp-ts/lib/function.js'
import { isPlain, MAX_DEPTH, type Members } from './JsonValues.ts'

/**
 * Returns a frozen value without the two things that JSON changes in valid data: undefined properties and -0.
 * The result is frozen too, and shares all other parts with the original.
 * A part that JSON cannot store stays, for `findNonJson` to report.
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
    return copy.every((element, k) => Object.is(element, array[k])) ? array : Object.freeze(copy)
  }
  const cleanObject = (object: Members, depth: number): unknown => {
    let copy: Members | undefined
    let hasUndefined = false
    for (const key of Object.keys(object)) {
      const member = object[key]
      const cleaned = clean(member, depth + 1)
      if (member !== undefined && Object.is(cleaned, member)) continue
      // A spread defines its keys, so a member named "__proto__" stays a member.
      copy ??= { ...object }
      copy[key] = cleaned
      hasUndefined ||= member === undefined
    }
    if (copy === undefined) return object
    // Deleting a key would make V8 store the object as a hash table.
    if (hasUndefined)
      copy = Object.fromEntries(Object.entries(copy).filter(([, member]) => member !== undefined))
    if (Object.getPrototypeOf(object) === null) Object.setPrototypeOf(copy, null)
    return Object.freeze(copy)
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
