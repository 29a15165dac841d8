/** Recognizes values that have the right type, but that no correct server holds or sends. */
import { isObject } from './Codec.ts'
import { decimalOf, isLargeInteger, isLargeNumber } from './LargeNumbers.ts'
import type { TraceLine } from './RaftTrace.ts'

const minimumOf = (field: string): number => (field === 'nextIndex' ? 1 : 0)

const isIdList = (value: object): value is readonly string[] =>
  Array.isArray(value) && typeof value[0] === 'string'

/** The first impossible part of a logged value. */
interface Impossibility {
  readonly direction: 'lower' | 'different'
  /** Completes the phrase "expected ...". */
  readonly expected: string
}

/**
 * Looks for an integer below its minimum, or a list that repeats a server, anywhere in the value of a
 * state variable or message field. Returns undefined if there is neither.
 */
export const findImpossibility = (field: string, value: unknown): Impossibility | undefined => {
  if (typeof value === 'number' && value < minimumOf(field))
    return { direction: 'lower', expected: `at least ${minimumOf(field)}` }
  if (typeof value !== 'object' || value === null) return undefined
  if (isIdList(value))
    return new Set(value).size < value.length
      ? { direction: 'different', expected: 'distinct servers' }
      : undefined
  let found: Impossibility | undefined
  if (Array.isArray(value)) for (const item of value) found ??= findImpossibility(field, item)
  else for (const key in value) found ??= findImpossibility(field, value[key as keyof object])
  return found
}

const hasImpossible = (fields: object | undefined): boolean => {
  for (const field in fields) {
    const value: unknown = fields[field as keyof object]
    const mayBeImpossible = typeof value === 'number' ? value < 1 : typeof value === 'object'
    if (mayBeImpossible && findImpossibility(field, value)) return true
  }
  return false
}

/** Returns a field's value without the parts that `findImpossibility` finds. */
const possiblePart = (field: string, value: unknown): unknown => {
  if (typeof value === 'number') return value < minimumOf(field) ? undefined : value
  if (typeof value !== 'object' || value === null) return value
  if (isIdList(value)) return [...new Set(value)]
  if (Array.isArray(value)) return value.map((item) => possiblePart(field, item))
  return possibleFields(value, field)
}

/** Returns a state or message, or the value of the field `within`, without its impossible parts. */
export const possibleFields = <A extends object>(fields: A, within?: string): A =>
  Object.fromEntries(
    Object.entries(fields)
      .map(([key, value]) => [key, possiblePart(within ?? key, value)])
      .filter(([, value]) => value !== undefined),
  ) as A

/** Returns a line in which every impossible value is unlogged, or the line itself if it has none. */
export const possibleLine = (line: TraceLine): TraceLine => {
  const { message, state, sent } = line
  if (!hasImpossible(message) && !hasImpossible(state) && !sent?.some(hasImpossible)) return line
  return {
    ...line,
    ...(message && { message: possibleFields(message) }),
    ...(state && { state: possibleFields(state) }),
    ...(sent && { sent: sent.map((each) => possibleFields(each)) }),
  }
}

type Positions = Partial<
  Record<`${'last' | 'prev'}Log${'Index' | 'Term'}` | 'commitIndex' | 'lastApplied', number>
>

/** Returns true if a server's first state, or a message, uses -1 for the index of an empty log. */
export const countsFromZero = ({ lastLogIndex, commitIndex, lastApplied }: Positions): boolean =>
  [lastLogIndex, commitIndex, lastApplied].includes(-1)

/** Like `countsFromZero`, but also returns true if the term of an empty log is -1. */
export const isNegativeEmptyLog = (fields: Positions): boolean =>
  countsFromZero(fields) ||
  ((fields.lastLogTerm ?? fields.prevLogTerm) === -1 &&
    (fields.lastLogIndex ?? fields.prevLogIndex ?? 0) === 0)

/** The distance from 2^32 or 2^64 within which a value counts as a negative number that has wrapped. */
const MAX_UNDERFLOW = 2 ** 16

/** The keys of numbers that cannot underflow: a term only grows, and the recorder chooses `from`. */
const OTHER_KEYS = /^(from|term)$|Term$/

/** Returns the negative number that an index stands for if it has wrapped around, or else the value itself. */
export const signedIndex = (key: string, value: unknown): unknown => {
  const number = isLargeInteger(value) ? Number(value.rawJSON) : value
  if (typeof number !== 'number' || OTHER_KEYS.test(key)) return value
  if (number < 2 ** 32 && number >= 2 ** 32 - MAX_UNDERFLOW) return number - 2 ** 32
  if (number > 2 ** 64 || number < 2 ** 64 - MAX_UNDERFLOW) return value
  const exact = BigInt(isLargeNumber(value) ? decimalOf(value.rawJSON) : number)
  // A recorder that holds numbers as doubles rounds 2^64 - 1 up.
  return Math.min(-1, Number(exact - 2n ** 64n))
}

/** An event of etcd has no index deeper than this. */
const MAX_DEPTH = 7

/** Returns a parsed JSON value that has no opaque parts with `signedIndex` applied to each number. */
export const withSignedIndexes = (value: unknown, key = '', depth = MAX_DEPTH): unknown => {
  if (depth > 0 && Array.isArray(value))
    return value.map((item) => withSignedIndexes(item, key, depth - 1))
  if (depth === 0 || !isObject(value)) return signedIndex(key, value)
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, withSignedIndexes(item, name, depth - 1)]),
  )
}
