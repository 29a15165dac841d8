/**
 * Checks, copies and compares values as JSON would store them. An undefined property is absent, and -0
 * equals 0. The order of keys is ignored.
 */
import type { SteppedSearch } from './Steps.ts'

/**
 * The depth at which a recursive codec overflows the stack depends on how far it has been optimized. A
 * fixed limit well below that depth keeps a snapshot readable by a process that has just started.
 */
export const MAX_DEPTH = 512
/** The number of values that a search visits before it yields. */
const VALUES_PER_STEP = 1000
const MAX_PATH_KEYS = 20

export type Key = string | number
export type Members = Record<Key, unknown>

export const isObject = (value: unknown): value is Members =>
  typeof value === 'object' && value !== null

/** Accepts the plain objects of any realm, because test runners such as Jest have more than one. */
const isPlainObject = (value: unknown): value is Members => {
  if (!isObject(value)) return false
  const prototype: unknown = Object.getPrototypeOf(value)
  return (
    prototype === Object.prototype ||
    prototype === null ||
    Object.getPrototypeOf(prototype) === null
  )
}

/** Returns true for an array or a plain object, which JSON stores member by member. */
export const isPlain = (value: unknown): value is Members =>
  Array.isArray(value) || isPlainObject(value)

/** Returns true for an array without holes. Another can have a length of billions, so visit it by its keys. */
export const isDense = (value: unknown): value is unknown[] =>
  Array.isArray(value) && !Array.prototype.includes.call(value, undefined)

/** Without the test for an own property, a missing key such as "constructor" would have a value. */
const memberOf = (parent: unknown, key: Key): unknown =>
  isObject(parent) && Object.hasOwn(parent, key) ? parent[key] : undefined

const formatKey = (key: Key): string =>
  typeof key === 'string' && /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`

export const formatPath = (keys: readonly Key[]): string =>
  keys.slice(0, MAX_PATH_KEYS).map(formatKey).join('').replace(/^\./, '') +
  (keys.length > MAX_PATH_KEYS ? '...' : '')

/** Describes a value without quoting a string, which could be large or confidential. */
const describe = (value: unknown): string => {
  if (Array.isArray(value)) return `an array of length ${value.length}`
  if (isPlainObject(value)) return 'an object'
  // A client's key "__proto__" can give an object any JSON value as its constructor.
  if (isObject(value))
    return typeof value.constructor === 'function'
      ? `an instance of ${value.constructor.name}`
      : 'an object with a custom prototype'
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  return value === null || value === undefined ? String(value) : `a ${typeof value}`
}

/** An array or object that a search has entered. */
interface Frame {
  readonly parent: Members
  /** The keys to visit, or null for an array. */
  readonly keys: readonly string[] | null
  readonly count: number
  position: number
}

/** Returns a frame for the members of `parent`, and for those that only the object `other` has. */
const frameOf = (parent: Members, other?: object): Frame => {
  if (Array.isArray(parent)) return { parent, keys: null, count: parent.length, position: -1 }
  const keys = Object.keys(parent)
  if (other !== undefined)
    for (const key of Object.keys(other)) if (!Object.hasOwn(parent, key)) keys.push(key)
  return { parent, keys, count: keys.length, position: -1 }
}

const keyOf = ({ keys, position }: Frame): Key => keys?.[position] ?? position

/** Moves to the next member in depth-first order. Returns its frame, or undefined at the end. */
const advance = (stack: Frame[]): Frame | undefined => {
  for (let frame = stack.at(-1); frame !== undefined; frame = stack.at(-1)) {
    if (++frame.position < frame.count) return frame
    stack.pop()
  }
  return undefined
}

export const isScalar = (value: unknown): boolean =>
  typeof value === 'string' ||
  typeof value === 'boolean' ||
  value === null ||
  Number.isFinite(value)

/** Allows the result of String.match. JSON drops its `index` and `input`, but stores the matches. */
const hasNamedProperties = (array: readonly unknown[]): boolean =>
  !('input' in array) && Object.values(array).length > array.length

const notJson = (stack: readonly Frame[], description: string): string =>
  `${formatPath(stack.map(keyOf))} is ${description}, which JSON cannot store. ` +
  'Use only plain objects, arrays, strings, finite numbers, booleans and null.'

const tooDeep = (stack: readonly Frame[]): string => {
  const parents = stack.map(({ parent }) => parent)
  const repeated = parents.findIndex((parent, k) => parents.indexOf(parent) < k)
  return repeated < 0
    ? `${formatPath(stack.map(keyOf))} is nested more than ${MAX_DEPTH} levels deep`
    : notJson(stack.slice(0, repeated), 'a circular reference')
}

/**
 * Describes the first value that JSON cannot store. Its path begins with a key of `roots`.
 *
 * @param convert returns the value to check in place of an object
 */
export function* findNonJson(
  roots: Members,
  convert?: (object: Members) => unknown,
): SteppedSearch {
  const stack = [frameOf(roots)]
  let visited = 0
  for (let frame = advance(stack); frame !== undefined; frame = advance(stack)) {
    if (++visited % VALUES_PER_STEP === 0) yield
    const member = frame.parent[keyOf(frame)]
    const value = convert !== undefined && isObject(member) ? convert(member) : member
    if (isScalar(value) || (value === undefined && frame.keys !== null)) continue
    if (!isPlain(value)) return notJson(stack, describe(value))
    if (Array.isArray(value) && hasNamedProperties(value))
      return notJson(stack, 'an array with named properties')
    if (stack.length > MAX_DEPTH) return tooDeep(stack)
    stack.push(frameOf(value))
  }
  return undefined
}

/** Copies a value that has passed `findNonJson`, as JSON would store it. The copy is not frozen. */
export const copyJson = <A>(value: A): A => {
  if (!isObject(value)) return (value === 0 ? 0 : value) as A
  // A client's key "__proto__" can leave an array without its methods.
  if (Array.isArray(value)) return Array.from(value, copyJson) as A
  // A spread defines its keys, so a member named "__proto__" stays a member.
  const copy: Members = { ...value }
  for (const key of Object.keys(copy)) {
    const member = copy[key]
    if (member === undefined) Reflect.deleteProperty(copy, key)
    else if (isObject(member) || member === 0) copy[key] = copyJson(member)
  }
  // A dictionary without a prototype must not gain members such as "constructor".
  if (Object.getPrototypeOf(value) === null) Object.setPrototypeOf(copy, null)
  return copy as A
}

/** A place at which two values differ, with descriptions of both. */
interface Difference {
  readonly path: string
  readonly expected: string
  readonly actual: string
}

const hasSameShape = (expected: Members, actual: unknown): actual is Members =>
  Array.isArray(expected)
    ? Array.isArray(actual) && actual.length === expected.length
    : isPlainObject(expected) && isPlainObject(actual)

/** Returns the first place at which `other` differs from `roots`. It may never end if both have a cycle. */
export function* findDifference(roots: Members, other: Members): SteppedSearch<Difference> {
  const stack = [frameOf(roots, other)]
  const others = [other]
  let visited = 0
  for (let frame = advance(stack); frame !== undefined; frame = advance(stack)) {
    if (++visited % VALUES_PER_STEP === 0) yield
    const expected = memberOf(frame.parent, keyOf(frame))
    const actual = memberOf(others[stack.length - 1], keyOf(frame))
    if (expected === actual) continue
    if (isObject(expected) && hasSameShape(expected, actual)) {
      others[stack.length] = actual
      stack.push(frameOf(expected, actual))
      continue
    }
    const [first, second] = [describe(expected), describe(actual)]
    const another = first === second ? second.replace(/^an? /, 'another ') : second
    return { path: formatPath(stack.map(keyOf)), expected: first, actual: another }
  }
  return undefined
}
