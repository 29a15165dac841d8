/**
 * Freezes a state in a time that depends on what a command has changed. `Object.isFrozen` cannot tell which
 * parts to skip, because the application may have frozen an object without its members.
 */
import { isObject, isPlain, type Members } from './JsonValues.ts'

/** A part with fewer values is visited again if it moves. Remembering every row would slow the garbage collector. */
const MIN_REMEMBERED_VALUES = 64
/** The depth at which a part is left for later, so that a long list or a cycle cannot overflow the stack. */
const MAX_RECURSION = 64
/** The number of searches for moved elements in one array. Without a limit, sorting would take quadratic time. */
const MAX_SEARCHES = 16

/** Large or deep parts that need no further visit. */
const remembered = new WeakSet<object>()

/** A client's key "__proto__" can put Object.prototype into a state. Freezing it would break the whole process. */
const isPrototype = (value: object): boolean =>
  typeof value.constructor === 'function' && value.constructor.prototype === value

const visitArray = (array: unknown[], old: unknown, depth: number, later: Members[]): number => {
  const olds: readonly unknown[] = Array.isArray(old) ? old : []
  let count = array.length
  let searches = 0
  for (let k = 0, at = 0; k < array.length; k++, at++) {
    const element = array[k]
    // An array with holes can have a length of billions, so visit its keys instead.
    if (element === undefined)
      return count + visitObject({ ...(array as object) }, old, depth, later)
    if (Object.is(element, olds[at]) || !isObject(element)) continue
    // Inserting or removing a row moves all later rows by the same distance.
    const mayHaveMoved = Object.isFrozen(element) && searches++ < MAX_SEARCHES
    const position = mayHaveMoved ? olds.indexOf(element) : -1
    if (position >= 0) at = position
    else count += visit(element, olds[at], depth + 1, later)
  }
  return count
}

const visitObject = (object: Members, old: unknown, depth: number, later: Members[]): number => {
  const olds = isPlain(old) ? old : undefined
  const keys = Object.keys(object)
  let count = keys.length
  for (const key of keys) {
    const member = object[key]
    if (isObject(member)) count += visit(member, olds?.[key], depth + 1, later)
  }
  return count
}

const freezePart = (part: Members, old: unknown, depth: number, later: Members[]): number => {
  const count = Array.isArray(part)
    ? visitArray(part, old, depth, later)
    : visitObject(part, old, depth, later)
  Object.freeze(part)
  return count
}

/** Freezes a value or adds it to `later`. Returns the number of visited values outside remembered parts. */
const visit = (value: unknown, old: unknown, depth: number, later: Members[]): number => {
  if (value === old || !isPlain(value) || remembered.has(value) || isPrototype(value)) return 0
  if (depth < MAX_RECURSION) {
    const count = freezePart(value, old, depth, later)
    if (count < MIN_REMEMBERED_VALUES) return count
  } else later.push(value)
  remembered.add(value)
  return 0
}

/**
 * Freezes the arrays and plain objects of a value, and returns the value. Anything else, such as a Buffer,
 * stays as it is, along with its contents.
 *
 * @param old an earlier result of this function. The parts that `value` shares with it are skipped.
 */
export const freeze = <A>(value: A, old?: unknown): A => {
  const later: Members[] = []
  visit(value, old, 0, later)
  for (const part of later) freezePart(part, undefined, 0, later)
  return value
}
