/**
 * A set of fixed-width integer rows, stored in typed arrays. An open-addressing hash table with
 * linear probing finds a row, and a linked list per key supports iteration.
 */
import type { UndoLog } from '../UndoLog.ts'

const initialCapacity = 16

export interface Rows {
  readonly has: (row: Int32Array) => boolean
  /** Returns the row's zero-based insertion index, or -1 if the row is not in the set. */
  readonly numberOf: (row: Int32Array) => number
  readonly add: (row: Int32Array) => void
  /** Visits the rows that have any of the given keys, newest first, until `visit` returns false. */
  readonly each: (keys: readonly number[], visit: (row: Int32Array) => boolean) => void
  readonly size: () => number
  /** Returns the allocated size in bytes, including unused capacity. */
  readonly bytes: () => number
}

const copied = (from: Int32Array, length: number): Int32Array<ArrayBuffer> => {
  const copy = new Int32Array(length)
  copy.set(from)
  return copy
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
  const latest: ReadonlyMap<number, number> = new Map()
  let size = 0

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
      previous[size] = latest.get(key) ?? 0
      undo.set(latest, key, size + 1)
      undo.record(removeNewest)
      slots[slot] = size + 1
      size++
      if (2 * size > slots.length) growSlots()
    },
    each: (keys, visit) => {
      const next = keys.map((key) => latest.get(key) ?? 0).filter((at) => at > 0)
      for (let at = Math.max(...next); at > 0; at = Math.max(...next)) {
        if (!visit(rows.subarray((at - 1) * width, at * width))) return
        next[next.indexOf(at)] = previous[at - 1] ?? 0
      }
    },
    size: () => size,
    bytes: () => rows.byteLength + previous.byteLength + slots.byteLength,
  }
}
