/**
 * Divides a JSON value into pieces that can be serialized one at a time, so that the value can be larger
 * than the longest string. A piece holds consecutive members of one array or object. A member that is
 * itself too large appears as an empty array or object, which later pieces fill.
 */
import * as t from 'io-ts'

/** The keys that lead to an array or object, and the members to add to it. */
type Piece = readonly [path: readonly string[], members: object]
type Container = Record<string, unknown>

/** The size at which a piece ends, in estimated characters of JSON. A string is never divided. */
const PIECE_SIZE = 1 << 20
const SIZE_PER_VALUE = 8

const pieceCodec = t.tuple([t.array(t.string), t.union([t.UnknownArray, t.UnknownRecord])])

/** Returns true for an array or a plain object, which JSON stores member by member. */
export const isContainer = (value: unknown): value is Container =>
  typeof value === 'object' &&
  value !== null &&
  (Array.isArray(value) || (Object.getPrototypeOf(value) ?? Object.prototype) === Object.prototype)

/** How to divide a large container. */
interface Division {
  /** The keys of an object, or undefined for an array. */
  readonly keys: readonly string[] | undefined
  /** The position after the last member of each piece. */
  readonly ends: readonly number[]
}

/** Estimates the size of a value, and adds each large container in it to `divisions`. */
const measure = (value: unknown, divisions: Map<unknown, Division>): number => {
  if (!isContainer(value)) return SIZE_PER_VALUE + (typeof value === 'string' ? value.length : 0)
  const keys = Array.isArray(value) ? undefined : Object.keys(value)
  const count = keys?.length ?? Number(value['length'])
  const ends: number[] = []
  let size = SIZE_PER_VALUE
  for (let k = 0; k < count; k++) {
    const key = keys?.[k]
    size += (key?.length ?? 0) + measure(key === undefined ? value[k] : value[key], divisions)
    if (size < PIECE_SIZE) continue
    ends.push(k + 1)
    size = 0
  }
  if (ends.length === 0) return size
  divisions.set(value, { keys, ends: size === 0 ? ends : [...ends, count] })
  return PIECE_SIZE
}

/** Returns a function for each piece, which builds it. The first piece belongs to the list itself. */
export const piecesOf = (list: readonly unknown[]): readonly (() => Piece)[] => {
  const divisions = new Map<unknown, Division>([[list, { keys: undefined, ends: [list.length] }]])
  measure(list, divisions)
  const divide = (value: unknown, path: readonly string[]): readonly (() => Piece)[] => {
    if (!isContainer(value)) return []
    const { keys = [], ends = [] } = divisions.get(value) ?? {}
    return ends.flatMap((end, k) => {
      // A large member ends its piece, so only the last member can need pieces of its own.
      const [start = 0, lastKey = String(end - 1)] = [ends[k - 1], keys[end - 1]]
      const last = value[lastKey]
      const empty = Array.isArray(last) ? [] : {}
      const hollow = (member: unknown) => (member === last && divisions.has(last) ? empty : member)
      const members = (): object =>
        Array.isArray(value)
          ? value.slice(start, end).map(hollow)
          : Object.fromEntries(keys.slice(start, end).map((key) => [key, hollow(value[key])]))
      return [(): Piece => [path, members()], ...divide(last, [...path, lastKey])]
    })
  }
  return divide(list, [])
}

/** Adds a parsed piece to the list that is being rebuilt. Returns false if it is not a piece of that list. */
export const addPiece = (list: unknown[], piece: unknown): boolean => {
  if (!pieceCodec.is(piece)) return false
  const [path, members] = piece
  const target = path.reduce<unknown>(
    (parent, key) => (isContainer(parent) && Object.hasOwn(parent, key) ? parent[key] : undefined),
    list,
  )
  if (!isContainer(target) || Array.isArray(target) !== Array.isArray(members)) return false
  if (Array.isArray(target)) for (const member of Object.values(members)) target.push(member)
  // An assignment would lose a member named __proto__.
  else Object.defineProperties(target, Object.getOwnPropertyDescriptors<object>(members))
  return true
}
