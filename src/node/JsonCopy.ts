/**
 * Copies and compares values as JSON would store them. A copy has its own arrays and objects, and shares
 * the strings. As in JSON, an undefined property is absent, and -0 equals 0. The order of keys is ignored.
 */
import * as E from 'fp-ts/lib/Either.js'

/**
 * The depth at which a recursive codec overflows the stack depends on how far it has been optimized. A
 * fixed limit well below that depth keeps a snapshot readable by a process that has just started.
 */
const MAX_DEPTH = 512
/** The number of values that a comparison visits before it yields. */
export const VALUES_PER_STEP = 1000
/** The linear searches for moved elements in one array. Further ones use an index, to avoid quadratic time. */
const MAX_SCANS = 64
/** A larger object does not count as one value in a comparison. */
const MAX_ROW_KEYS = 8
const MAX_PATH_KEYS = 20

type Key = string | number
type Members = Record<Key, unknown>

/** A value, and a copy that the application cannot reach. They differ only if one has been modified. */
export interface Copied<A> {
  readonly original: A
  readonly copy: A
}

/** The reason that a value cannot be copied. */
export interface CopyFailure {
  readonly message: string
  /** True if the value may be valid JSON, but exceeds the limit on nesting. */
  readonly isTooDeep: boolean
}

const isObject = (value: unknown): value is Members => typeof value === 'object' && value !== null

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

/** Without the test for an own property, a missing key such as "constructor" would have a value. */
const memberOf = (parent: unknown, key: Key): unknown =>
  isObject(parent) && Object.hasOwn(parent, key) ? parent[key] : undefined

const formatKey = (key: Key): string =>
  typeof key === 'string' && /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`

const formatPath = (keys: readonly Key[]): string =>
  keys.slice(0, MAX_PATH_KEYS).map(formatKey).join('').replace(/^\./, '') +
  (keys.length > MAX_PATH_KEYS ? '...' : '')

/** Describes a value without quoting a string, which could be large or confidential. */
const describe = (value: unknown): string => {
  if (Array.isArray(value)) return `an array of length ${value.length}`
  if (isPlainObject(value)) return 'an object'
  if (isObject(value)) return `an instance of ${value.constructor.name}`
  if (typeof value === 'number' || typeof value === 'boolean') return String(value)
  return value === null || value === undefined ? String(value) : `a ${typeof value}`
}

/** A copy in progress. */
interface Walk {
  /** The keys that lead to the current value. */
  readonly keys: Key[]
  /** Set for a value that cannot be copied, which ends the walk with `keys` leading to that value. */
  problem: string | null
  visited: number
}

const TOO_DEEP = `is nested more than ${MAX_DEPTH} levels deep`

/** Returns a function that finds the position of an element. */
const finderIn = (elements: readonly unknown[]): ((element: unknown) => number | undefined) => {
  let scans = 0
  let positions: ReadonlyMap<unknown, number> | undefined
  return (element) => {
    if (scans++ < MAX_SCANS) {
      const position = elements.indexOf(element)
      return position < 0 ? undefined : position
    }
    positions ??= new Map(elements.map((each, k) => [each, k]))
    return positions.get(element)
  }
}

const copyArray = (walk: Walk, array: unknown[], old: unknown, oldCopy: unknown): unknown[] => {
  const hasOld = Array.isArray(old) && Array.isArray(oldCopy)
  const olds: readonly unknown[] = hasOld ? old : []
  const oldCopies: readonly unknown[] = hasOld ? oldCopy : []
  const copy = new Array<unknown>(array.length)
  const find = hasOld ? finderIn(olds) : undefined
  for (let k = 0, at = 0; k < array.length && walk.problem === null; k++, at++) {
    const element = array[k]
    // Unlike ===, Object.is need not load an element that is unchanged.
    if (Object.is(element, olds[at]) && oldCopies[at] !== undefined) {
      copy[k] = oldCopies[at]
      continue
    }
    // Removing one row from a list moves all later rows, whose copies can still be used.
    if (isObject(element) && element !== olds[at]) at = find?.(element) ?? at
    copy[k] = copyMember(walk, k, element, olds[at], oldCopies[at])
  }
  // Allow the result of String.match. JSON drops its `index` and `input`, but stores the matches.
  if (walk.problem === null && !('input' in array) && Object.values(array).length > array.length)
    walk.problem = 'is an array with named properties'
  return copy
}

const copyObject = (walk: Walk, object: Members, old: unknown, oldCopy: unknown): Members => {
  const copy: Members = {}
  for (const key in object) {
    const member = object[key]
    if (member === undefined || !Object.hasOwn(object, key)) continue
    const value = isObject(member)
      ? copyMember(walk, key, member, memberOf(old, key), memberOf(oldCopy, key))
      : copyMember(walk, key, member, undefined, undefined)
    if (walk.problem !== null) break
    // An assignment would lose a member named __proto__.
    if (key === '__proto__') Object.defineProperty(copy, key, { value, enumerable: true })
    else copy[key] = value
  }
  return copy
}

const copyMember = (
  walk: Walk,
  key: Key,
  value: unknown,
  old: unknown,
  oldCopy: unknown,
): unknown => {
  walk.visited++
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value
  if (Number.isFinite(value)) return value
  if (value === old && oldCopy !== undefined) return oldCopy
  let copy: unknown
  if (walk.keys.push(key) > MAX_DEPTH) walk.problem = TOO_DEEP
  else if (Array.isArray(value)) copy = copyArray(walk, value, old, oldCopy)
  else if (isPlainObject(value)) copy = copyObject(walk, value, old, oldCopy)
  else walk.problem = `is ${describe(value)}`
  if (walk.problem === null) walk.keys.pop()
  return copy
}

/** Returns the shortest part of a path that leads to one of its own ancestors, if there is one. */
const findCycle = (root: unknown, keys: readonly Key[]): readonly Key[] | undefined => {
  const ancestors = new Set<unknown>()
  let value = root
  for (const [k, key] of keys.entries()) {
    ancestors.add(value)
    value = memberOf(value, key)
    if (ancestors.has(value)) return keys.slice(0, k + 1)
  }
  return undefined
}

/**
 * Copies the properties of `original`, which name the roots of the paths in a failure. The parts that it shares
 * with `previous` are not visited again, so the time depends on what has changed. If such a part has been
 * modified in place, its copy is out of date, which `findDifference` reveals.
 */
export const copyJson = <A extends object>(
  original: A,
  previous?: Copied<A>,
): E.Either<CopyFailure, Copied<A> & { readonly visited: number }> => {
  const walk: Walk = { keys: [], problem: null, visited: 0 }
  const copy = copyObject(walk, original as Members, previous?.original, previous?.copy) as A
  const { keys, problem, visited } = walk
  if (problem === null) return E.right({ original, copy, visited })
  const cycle = problem === TOO_DEEP ? findCycle(original, keys) : undefined
  if (problem === TOO_DEEP && cycle === undefined)
    return E.left({ message: `${formatPath(keys)} ${problem}`, isTooDeep: true })
  const message =
    `${formatPath(cycle ?? keys)} ${cycle === undefined ? problem : 'is a circular reference'}, ` +
    'which JSON cannot store. Use only plain objects, arrays, strings, finite numbers, booleans and null.'
  return E.left({ message, isTooDeep: false })
}

/** A place at which two values differ, with descriptions of both. */
export interface Difference {
  readonly path: string
  readonly expected: string
  readonly actual: string
}

/** Two arrays or objects that are being compared. */
interface Frame {
  readonly expected: Members
  readonly actual: Members
  readonly successor: unknown
  /** The elements of `actual` that `successor` has at another position, if there are any. */
  readonly moved: ReadonlySet<unknown> | undefined
  /** The keys to compare, or null for arrays. */
  readonly keys: readonly string[] | null
  readonly count: number
  position: number
}

const findMoved = (array: readonly unknown[], successor: unknown): Frame['moved'] => {
  if (!Array.isArray(successor)) return undefined
  const changed = new Set(successor.filter((each, k) => each !== array[k] && isObject(each)))
  const moved = changed.size === 0 ? [] : array.filter((each) => changed.has(each))
  return moved.length === 0 ? undefined : new Set(moved)
}

/** Returns undefined unless both values are objects, or arrays of the same length. */
const frameOf = (expected: unknown, actual: unknown, successor: unknown): Frame | undefined => {
  if (!isObject(expected) || !isObject(actual)) return undefined
  if (Array.isArray(expected)) {
    if (!Array.isArray(actual) || actual.length !== expected.length) return undefined
    const moved = findMoved(actual, successor)
    return { expected, actual, successor, moved, keys: null, count: expected.length, position: -1 }
  }
  if (!isPlainObject(actual)) return undefined
  const keys = Object.keys(expected)
  for (const key of Object.keys(actual)) if (!Object.hasOwn(expected, key)) keys.push(key)
  return { expected, actual, successor, moved: undefined, keys, count: keys.length, position: -1 }
}

/** Returns true for two small objects with the same members. Most objects are such rows, and need no frame. */
const isSameRow = (expected: unknown, actual: unknown): boolean => {
  if (!isObject(expected) || Array.isArray(expected) || !isPlainObject(actual)) return false
  let count = 0
  for (const key in expected)
    if (++count > MAX_ROW_KEYS || expected[key] !== actual[key]) return false
  for (const key in actual) if (expected[key] !== actual[key]) return false
  return true
}

const keyOf = ({ keys, position }: Frame): Key => keys?.[position] ?? position

/**
 * Returns the first place at which an object differs from a copy, if there is one. Yields after every
 * 1,000 values or rows, so that the caller can let I/O run.
 *
 * @param successor a later version of `other`. The parts that the two share are skipped.
 */
export function* findDifference(
  copy: object,
  other: object,
  successor?: object,
): Generator<void, Difference | undefined> {
  const stack = [frameOf(copy, other, successor)].filter((frame) => frame !== undefined)
  let visited = 0
  for (let frame = stack.at(-1); frame !== undefined; frame = stack.at(-1)) {
    if (++frame.position === frame.count) {
      stack.pop()
      continue
    }
    if (++visited % VALUES_PER_STEP === 0) yield
    const key = keyOf(frame)
    const expected = frame.keys === null ? frame.expected[key] : memberOf(frame.expected, key)
    const actual = frame.keys === null ? frame.actual[key] : memberOf(frame.actual, key)
    if (expected === actual) continue
    const later = memberOf(frame.successor, key)
    const isShared = actual === later || frame.moved?.has(actual) === true
    if (isShared && isObject(actual) && isObject(expected)) continue
    if (isSameRow(expected, actual)) continue
    // Once rows have moved, the next copy may not reuse this row's parts, so none of them can be skipped.
    const inner = frameOf(expected, actual, frame.moved === undefined ? later : undefined)
    if (inner !== undefined) {
      stack.push(inner)
      continue
    }
    const isText = typeof expected === 'string' && typeof actual === 'string'
    return {
      path: formatPath(stack.map(keyOf)),
      expected: describe(expected),
      actual: isText ? 'another string' : describe(actual),
    }
  }
  return undefined
}
