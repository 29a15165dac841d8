/**
 * Freezes a state in a time that depends on what a command has changed or moved. `Object.isFrozen` cannot tell which
 * parts to skip, because the application may have frozen an object without its members.
 */
import { isObject, isPlain, isScalar, type Members } from './JsonValues.ts'
import { withoutLosses } from './withoutLosses.ts'

/** A part with fewer values is visited every time that it moves. */
const MIN_REMEMBERED_VALUES = 64
/** The same limit for a new part. Remembering a few parts of every state would slow the garbage collector. */
const MIN_REMEMBERED_NEW_VALUES = 4096
/** The depth at which a part is left for later, so that a long list or a cycle cannot overflow the stack. */
const MAX_RECURSION = 64
/** The number of searches for moved elements in one array. Without a limit, sorting would take quadratic time. */
const MAX_SEARCHES = 16

/** Large or deep parts that need no further visit. */
let remembered = new WeakSet<object>()
/** The results of `freeze` that may contain a value that JSON cannot store. */
const suspects = new WeakSet<object>()
/** The parts that may contain a loss, at any depth: an undefined property or -0, which JSON changes. */
const lossy = new WeakSet<object>()
/** The results of `freeze` that may also have a loss in a part that is not in `lossy`. */
const partlyMarked = new WeakSet<object>()

/** The state of one call of `freeze`. */
interface Walk {
  readonly later: Members[]
  /** True if a visited value is not JSON, or the previous state was suspect. */
  isSuspect: boolean
  /** Increases at each loss, and at each lossy part that is skipped. */
  losses: number
}

/** A client's key "__proto__" can put Object.prototype into a state. Freezing it would break the whole process. */
const isPrototype = (value: object): boolean =>
  typeof value.constructor === 'function' && value.constructor.prototype === value

/** This is faster than `Object.is`, which matters in a wide object. */
const isMinusZero = (value: unknown): boolean =>
  typeof value === 'number' && value === 0 && 1 / value < 0

const visitArray = (array: unknown[], old: unknown, depth: number, walk: Walk): number => {
  const olds: readonly unknown[] = Array.isArray(old) ? old : []
  let count = array.length
  let searches = 0
  for (let k = 0, at = 0; k < array.length; k++, at++) {
    const element = array[k]
    // An array with holes can have a length of billions, so visit its keys instead.
    if (element === undefined) {
      walk.isSuspect = true
      return count + visitObject({ ...(array as object) }, old, depth, walk)
    }
    if (Object.is(element, olds[at])) continue
    if (isMinusZero(element)) walk.losses++
    if (isScalar(element)) continue
    // Inserting or removing a row moves all later rows by the same distance.
    const mayHaveMoved = Object.isFrozen(element) && searches++ < MAX_SEARCHES
    const position = mayHaveMoved ? Array.prototype.indexOf.call(olds, element) : -1
    if (position >= 0) at = position
    else count += visit(element, olds[at], depth + 1, walk)
  }
  return count
}

const visitObject = (object: Members, old: unknown, depth: number, walk: Walk): number => {
  const olds = isPlain(old) ? old : undefined
  const keys = Object.keys(object)
  let count = keys.length
  for (const key of keys) {
    const member = object[key]
    if (isObject(member)) count += visit(member, olds?.[key], depth + 1, walk)
    else if (member === undefined || isMinusZero(member)) walk.losses++
    else if (!isScalar(member)) walk.isSuspect = true
  }
  return count
}

const freezePart = (part: Members, old: unknown, depth: number, walk: Walk): number => {
  const { losses } = walk
  const count = Array.isArray(part)
    ? visitArray(part, old, depth, walk)
    : visitObject(part, old, depth, walk)
  Object.freeze(part)
  if (walk.losses > losses) lossy.add(part)
  return count
}

/** Freezes a value or adds it to `walk.later`. Returns the number of visited values outside remembered parts. */
const visit = (value: unknown, old: unknown, depth: number, walk: Walk): number => {
  if (value === old) return 0
  if (!isPlain(value)) {
    walk.isSuspect = true
    return 0
  }
  if (isPrototype(value)) return 0
  if (remembered.has(value)) {
    if (lossy.has(value)) walk.losses++
    return 0
  }
  if (depth < MAX_RECURSION) {
    const least = Object.isFrozen(value) ? MIN_REMEMBERED_VALUES : MIN_REMEMBERED_NEW_VALUES
    const count = freezePart(value, old, depth, walk)
    if (count < least) return count
  } else walk.later.push(value)
  remembered.add(value)
  return 0
}

/**
 * Returns true if `freeze` has met a value such as NaN or a Map in this state or in one that led to it.
 * It does not look for cycles, deep nesting or named properties of arrays.
 */
export const isSuspect = (state: unknown): boolean => isObject(state) && suspects.has(state)

/** Records that a search of the whole state has found only JSON. */
export const clearSuspicion = (state: unknown): void => {
  // A remembered part may hold the invalid value, and a later command could put that part back.
  if (isObject(state) && suspects.delete(state)) remembered = new WeakSet()
}

/**
 * Freezes the arrays and plain objects of a value, and returns the value. Anything else, such as a Buffer,
 * stays as it is, along with its contents.
 *
 * @param old an earlier result of this function. The parts that `value` shares with it are skipped.
 */
export const freeze = <A>(value: A, old?: unknown): A => {
  if (!isObject(value)) return value
  const walk: Walk = { later: [], isSuspect: isSuspect(old), losses: 0 }
  visit(value, old, 0, walk)
  const { losses } = walk
  for (const part of walk.later) freezePart(part, undefined, 0, walk)
  if (walk.isSuspect) suspects.add(value)
  // The parents of a part that was left for later are done by now, and must not be remembered as free of losses.
  const hasDeepLoss = walk.losses > losses
  if (hasDeepLoss) remembered = new WeakSet()
  if (hasDeepLoss || (isObject(old) && lossy.has(old))) {
    lossy.add(value)
    partlyMarked.add(value)
  }
  return value
}

/**
 * Returns a result of `freeze` as a snapshot would restore it: without undefined properties, and with 0 for -0.
 * It copies only the parts that change.
 */
export const asStored = <A>(value: A): A => {
  if (!isObject(value)) return withoutLosses(value)
  if (!lossy.has(value)) return value
  const stored = withoutLosses(
    value,
    partlyMarked.has(value) ? undefined : (part) => lossy.has(part),
  )
  if (isSuspect(value)) suspects.add(stored)
  lossy.delete(stored)
  return stored
}
