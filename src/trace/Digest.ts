/**
 * Digests of state machines, for the `digest` field. A digest detects accidents, and is not
 * cryptographic.
 *
 * The hash of an array or object is the sum of one term for each key, so it does not depend on the
 * order of the keys. It can also be derived from the hash of an earlier version, by replacing the terms
 * that changed. States are immutable, so the hash of each array and object is computed only once.
 */
import type { AppliedState } from '../raft/StateMachine.ts'
import { canonicalText, isLargeNumber } from './LargeNumbers.ts'

/** Hashes have 52 bits, so that the sum of two is still an exact integer. */
const MODULUS = 2 ** 52
const HEX_DIGITS = 13

/** Returns a hash of `text` that also depends on every bit of `seed`, which is itself a hash. */
const hashText = (text: string, seed: number): number => {
  let low = (seed >>> 0) ^ 0x243f6a88
  let high = Math.floor(seed / 2 ** 32)
  // Extra rounds spread the seed over all bits before the text, and the last character after it.
  for (let k = -3; k < text.length + 3; k++) {
    const input = k >= 0 && k < text.length ? text.charCodeAt(k) : ~text.length
    low = Math.imul(low ^ input, 0x85ebca6b) + high
    low ^= low >>> 15
    high = Math.imul(high ^ low, 0xc2b2ae35)
    high ^= high >>> 13
  }
  return (high >>> 12) * 2 ** 32 + (low >>> 0)
}

/** Returns a 52-bit hash of a string. */
export const hashOfText = (text: string): number => hashText(text, 1)

/** An array or an object. As in JSON, a property whose value is undefined is absent. */
type Container = Readonly<Record<string | number, unknown>>

const isContainer = (value: unknown): value is Container =>
  typeof value === 'object' && value !== null && !isLargeNumber(value)

const keysOf = (container: Container): Iterable<string | number> =>
  Array.isArray(container) ? container.keys() : Object.keys(container)

const childOf = (container: Container, key: string | number): unknown =>
  Object.hasOwn(container, key) ? container[key] : undefined

/** The sum of a container's terms, and their number. */
interface Terms {
  readonly sum: number
  readonly count: number
}

const cache = new WeakMap<Container, Terms>()
const EMPTY: Container = {}

const termOf = (key: string | number, child: unknown, earlier?: unknown): number =>
  child === undefined ? 0 : hashText(String(key), hashOf(child, earlier))

/** Returns a container's terms. Hashes only the children that differ from those of `earlier`. */
const termsOf = (container: Container, earlier: unknown): Terms => {
  const isSameKind = isContainer(earlier) && Array.isArray(earlier) === Array.isArray(container)
  const base = isSameKind && cache.has(earlier) ? earlier : EMPTY
  const known = cache.get(base) ?? { sum: 0, count: 0 }
  let [sum, count, removed] = [known.sum, 0, known.count]
  const add = (term: number): void => {
    sum = (sum + term) % MODULUS
  }
  for (const key of keysOf(container)) {
    const [child, old] = [container[key], childOf(base, key)]
    if (child === undefined) continue
    count++
    if (old !== undefined) removed--
    if (child === old) continue
    add(MODULUS - termOf(key, old))
    add(termOf(key, child, old))
  }
  if (removed > 0)
    for (const key of keysOf(base))
      if (childOf(container, key) === undefined) add(MODULUS - termOf(key, base[key]))
  return { sum, count }
}

const hashOf = (value: unknown, earlier: unknown): number => {
  if (isLargeNumber(value)) return hashText(canonicalText(value), 0)
  if (!isContainer(value)) return hashText(String(value), typeof value === 'string' ? 1 : 0)
  const terms = cache.get(value) ?? termsOf(value, earlier)
  cache.set(value, terms)
  return hashText(Array.isArray(value) ? '[]' : '{}', terms.sum)
}

/** Returns a 52-bit hash of a JSON value. It does not depend on the order of an object's keys, or on the spelling of a number. */
export const hashOfJson = (value: unknown): number => {
  // The values in a trace are hashed only once, so caching them would cost more than the hash.
  if (!isContainer(value)) return hashOf(value, undefined)
  let sum = 0
  for (const key of keysOf(value))
    if (value[key] !== undefined)
      sum = (sum + hashText(String(key), hashOfJson(value[key]))) % MODULUS
  return hashText(Array.isArray(value) ? '[]' : '{}', sum)
}

/** The length of the longest string that `abridged` keeps. */
const MAX_KEPT_LENGTH = 32

const isKept = (value: unknown): boolean =>
  typeof value === 'string'
    ? value.length <= MAX_KEPT_LENGTH
    : value === null || typeof value === 'boolean' || Number.isFinite(value)

/**
 * Returns a short JSON scalar as it is, null for undefined, and a digest of any other value. A trace then stays
 * small, and has no value that JSON would drop, reject or write as another, such as NaN.
 */
export const abridged = (value: unknown = null): unknown =>
  isKept(value) ? value : `#${hashOf(value, undefined).toString(16)}`

/**
 * Returns a digest of a state machine's state and sessions, which depends only on their JSON values.
 *
 * @param earlier the state machine whose digest was last computed on this server. It affects only the
 *   cost, which is then proportional to the arrays and objects that were copied and the strings that changed.
 */
export const digestOf = (machine: AppliedState, earlier?: AppliedState): string =>
  hashOf(machine, earlier).toString(16).padStart(HEX_DIGITS, '0')
