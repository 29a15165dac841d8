/**
 * Divides a JSON value into pieces that can be serialized one at a time, so that the value can be larger
 * than the longest string. A piece holds consecutive members of one array or object. A member that is
 * itself too large appears as an empty array or object, which later pieces fill.
 */
import * as t from 'io-ts'
import { isPlain } from '../machine/JsonValues.ts'

/** The keys that lead to an array or object, the members to add to it, and their estimated size. */
interface Piece {
  readonly path: readonly string[]
  readonly members: object
  readonly size: number
}

/** The size at which a piece ends, in estimated characters of JSON. A string is never divided. */
const PIECE_SIZE = 1 << 20
const SIZE_PER_VALUE = 8

const pieceCodec = t.type({
  path: t.array(t.string),
  members: t.union([t.UnknownArray, t.UnknownRecord]),
})

/** The containers that need pieces of their own: an object with its keys, or an array with undefined. */
type LargeContainers = Map<unknown, readonly string[] | undefined>

/** Estimates the size of a value. Stops at the size of a piece, and then adds the container to `large`. */
const measure = (value: unknown, large: LargeContainers): number => {
  if (!isPlain(value)) return SIZE_PER_VALUE + (typeof value === 'string' ? value.length : 0)
  if (large.has(value)) return PIECE_SIZE
  const keys = Array.isArray(value) ? undefined : Object.keys(value)
  const count = keys?.length ?? Number(value['length'])
  let size = SIZE_PER_VALUE
  for (let k = 0; k < count && size < PIECE_SIZE; k++) {
    const key = keys?.[k]
    size += (key?.length ?? 0) + measure(key === undefined ? value[k] : value[key], large)
  }
  if (size >= PIECE_SIZE) large.set(value, keys)
  return size
}

function* divide(
  value: unknown,
  path: readonly string[],
  large: LargeContainers,
): Generator<Piece> {
  if (!isPlain(value)) return
  const keys = large.get(value)
  const count = keys?.length ?? Number(value['length'])
  let entries: (readonly [string | number, unknown])[] = []
  let size = 0
  for (let k = 0; k < count; k++) {
    const key = keys?.[k] ?? k
    const member = value[key]
    const memberSize = measure(member, large)
    const isDivided = memberSize >= PIECE_SIZE && isPlain(member)
    const empty = Array.isArray(member) ? [] : {}
    entries.push([key, isDivided ? empty : member])
    size += (keys?.[k]?.length ?? 0) + (isDivided ? SIZE_PER_VALUE : memberSize)
    if (!isDivided && size < PIECE_SIZE && k < count - 1) continue
    const members =
      keys === undefined ? entries.map(([, each]) => each) : Object.fromEntries(entries)
    yield { path, members, size }
    entries = []
    size = 0
    if (isDivided) yield* divide(member, [...path, String(key)], large)
  }
}

/** Yields the pieces of a list. Each one is built on demand, so the caller can let I/O run between them. */
export const piecesOf = (list: readonly unknown[]): Iterable<Piece> => divide(list, [], new Map())

/** Adds a parsed piece to the list that is being rebuilt. Returns false if it is not a piece of that list. */
export const addPiece = (list: unknown[], piece: unknown): boolean => {
  if (!pieceCodec.is(piece)) return false
  const { path, members } = piece
  const target = path.reduce<unknown>(
    (parent, key) => (isPlain(parent) && Object.hasOwn(parent, key) ? parent[key] : undefined),
    list,
  )
  if (!isPlain(target) || Array.isArray(target) !== Array.isArray(members)) return false
  if (Array.isArray(target)) for (const member of Object.values(members)) target.push(member)
  // An assignment would lose a member named __proto__.
  else Object.defineProperties(target, Object.getOwnPropertyDescriptors<object>(members))
  return true
}
