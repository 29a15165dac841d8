/**
 * A set of fixed-width integer rows, stored in typed arrays. An open-addressing hash table with
 * linear probing finds a row, and a linked list per key supports iteration. An iteration can skip
 * a block of a list by looking only at the block's lowest and highest values, as with a zone map.
 */
import type { UndoLog } from '../UndoLog.ts'

const initialCapacity = 16

/**
 * Returns false only if no row is wanted whose integers all lie between `low` and `high`, and whose
 * insertion index is at most `newest`.
 */
export type RowFilter = (low: Int32Array, high: Int32Array, newest: number) => boolean

export interface Rows {
  readonly has: (row: Int32Array) => boolean
  /** Returns the row's zero-based insertion index, or -1 if the row is not in the set. */
  readonly numberOf: (row: Int32Array) => number
  readonly add: (row: Int32Array) => void
  /**
   * Visits the rows that have any of the given keys and pass the filter, newest first, until `visit`
   * returns false.
   */
  readonly each: (
    keys: readonly number[],
    filter: RowFilter,
    visit: (row: Int32Array) => boolean,
  ) => void
  readonly size: () => number
  /** Returns the allocated size in bytes, including unused capacity. */
  readonly bytes: () => number
}

export const copied = (from: Int32Array, length: number): Int32Array<ArrayBuffer> => {
  const copy = new Int32Array(length)
  copy.set(from)
  return copy
}

/** Consecutive rows of one list. A link to a row is its insertion index plus 1, and 0 ends a list. */
interface Block {
  readonly low: Int32Array
  readonly high: Int32Array
  /** The link to the row that precedes the block. */
  readonly before: number
}

/** The oldest `length` rows of a list, of which `link` is the newest. */
interface RowList {
  link: number
  length: number
}

/** A block consists of this many rows, or of this many smaller blocks. */
const FAN_OUT = 16

/** Creates the iteration over linked lists of rows. Blocks are summarized when it first needs them. */
const createScanner = (rowAt: (link: number) => Block) => {
  /** For the newest row of each block, the blocks that end there, by their number of rows. */
  const blocks = new Map<number, Map<number, Block>>()
  const blockAt = (link: number, length: number): Block => {
    if (length === 1) return rowAt(link)
    const known = blocks.get(link)?.get(length)
    if (known !== undefined) return known
    const newest = blockAt(link, length / FAN_OUT)
    const block = { low: newest.low.slice(), high: newest.high.slice(), before: newest.before }
    for (let k = 1; k < FAN_OUT; k++) {
      const { low, high, before } = blockAt(block.before, length / FAN_OUT)
      low.forEach((value, slot) => (block.low[slot] = Math.min(block.low[slot] as number, value)))
      high.forEach(
        (value, slot) => (block.high[slot] = Math.max(block.high[slot] as number, value)),
      )
      block.before = before
    }
    blocks.set(link, (blocks.get(link) ?? new Map<number, Block>()).set(length, block))
    return block
  }
  /**
   * Shortens a list by the largest block at its end that the filter rejects. If there is none, removes
   * the newest row and returns it.
   */
  const shorten = (list: RowList, filter: RowFilter): Int32Array | undefined => {
    let length = 1
    while (list.length % (length * FAN_OUT) === 0) length *= FAN_OUT
    for (; ; length /= FAN_OUT) {
      const { low, high, before } = blockAt(list.link, length)
      const passes = filter(low, high, list.link - 1)
      if (passes && length > 1) continue
      list.link = before
      list.length -= length
      return passes ? low : undefined
    }
  }
  return {
    forget: (link: number): void => void blocks.delete(link),
    scan: (lists: readonly RowList[], filter: RowFilter, visit: (row: Int32Array) => boolean) => {
      while (lists.some(({ length }) => length > 0)) {
        const newest = lists.reduce((a, b) => (a.link > b.link ? a : b))
        const row = shorten(newest, filter)
        if (row !== undefined && !visit(row)) return
      }
    },
  }
}

/** Creates an empty set of rows with `width` integers each. */
export const createRows = (
  undo: UndoLog,
  width: number,
  keyOf: (row: Int32Array) => number,
): Rows => {
  let rows = new Int32Array(initialCapacity * width)
  let previous = new Int32Array(initialCapacity)
  let slots = new Int32Array(initialCapacity * 2)
  const lists: ReadonlyMap<number, Readonly<RowList>> = new Map()
  let size = 0
  const scanner = createScanner((link) => {
    const row = rows.subarray((link - 1) * width, link * width)
    return { low: row, high: row, before: previous[link - 1] as number }
  })

  const hash = (from: Int32Array, offset: number): number => {
    let h = 0
    for (let k = 0; k < width; k++)
      h = Math.imul(h ^ (from[offset + k] as number), 0x9e3779b1) ^ (h >>> 15)
    return (h ^ (h >>> 13)) >>> 0
  }
  const same = (row: Int32Array, at: number): boolean => {
    for (let k = 0; k < width; k++) if (rows[at * width + k] !== row[k]) return false
    return true
  }
  /** Grows the capacity by only 25%, because the rows dominate memory use on long traces. */
  const growRows = (): void => {
    const capacity = Math.ceil(previous.length * 1.25)
    rows = copied(rows, capacity * width)
    previous = copied(previous, capacity)
  }
  const growSlots = (): void => {
    slots = new Int32Array(slots.length * 2)
    const mask = slots.length - 1
    for (let at = 0; at < size; at++) {
      let slot = hash(rows, at * width) & mask
      while (slots[slot] !== 0) slot = (slot + 1) & mask
      slots[slot] = at + 1
    }
  }
  /** Returns the hash slot that holds the row, or the empty slot where it would be inserted. */
  const find = (row: Int32Array): number => {
    const mask = slots.length - 1
    let slot = hash(row, 0) & mask
    while (slots[slot] !== 0 && !same(row, (slots[slot] as number) - 1)) slot = (slot + 1) & mask
    return slot
  }
  /** Removing rows from newest to oldest never breaks a probe sequence. */
  const removeNewest = (): void => {
    scanner.forget(size)
    size--
    slots[find(rows.slice(size * width, (size + 1) * width))] = 0
  }

  return {
    numberOf: (row) => (slots[find(row)] as number) - 1,
    has: (row: Int32Array): boolean => slots[find(row)] !== 0,
    add: (row: Int32Array): void => {
      const slot = find(row)
      if (slots[slot] !== 0) return
      if (size === previous.length) growRows()
      const key = keyOf(row)
      rows.set(row, size * width)
      const list = lists.get(key)
      previous[size] = list?.link ?? 0
      undo.set(lists, key, { link: size + 1, length: (list?.length ?? 0) + 1 })
      undo.record(removeNewest)
      slots[slot] = size + 1
      size++
      if (2 * size > slots.length) growSlots()
    },
    each: (keys, filter, visit) => {
      const copies = keys.flatMap((key) => lists.get(key) ?? []).map((list) => ({ ...list }))
      scanner.scan(copies, filter, visit)
    },
    size: () => size,
    bytes: () => rows.byteLength + previous.byteLength + slots.byteLength,
  }
}
