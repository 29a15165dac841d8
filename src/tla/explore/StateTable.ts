/**
 * The set of states found so far. States are numbered in order of discovery, so the table also
 * serves as the queue of the breadth-first search. It stores and compares full keys, not
 * fingerprints, so a hash collision cannot cause a state to be missed.
 *
 * Rows are stored in fixed-size chunks, which avoids copying them as the table grows and keeps peak
 * memory low. The index is an open-addressing hash table of (hash, state number) pairs. A lookup
 * reads a stored key only if its 32-bit hash matches.
 */

const CHUNK_BITS = 14
const CHUNK_STATES = 1 << CHUNK_BITS
const CHUNK_MASK = CHUNK_STATES - 1
const INITIAL_SLOTS = 1 << 12

export interface StateTable {
  /** Adds a state and returns its number, or returns -1 if the table already contains its key. */
  readonly add: (row: Int32Array, key: Int32Array, hash: number, parent: number) => number
  /** Returns the number of the state with this key, or -1 if there is no such state. */
  readonly find: (key: Int32Array, hash: number) => number
  /**
   * Reads the slots for the first `count` hashes into the processor's cache. In a large table, most
   * of the time of `add` is the wait for memory, and the waits of a tight loop overlap.
   */
  readonly prefetch: (hashes: Int32Array, count: number) => void
  readonly count: () => number
  /** Returns the chunk that contains a state's row. The row starts at `offsetOf(state)`. */
  readonly chunkOf: (state: number) => Int32Array
  readonly offsetOf: (state: number) => number
  /** Returns the state from which `state` was first reached, or -1 for an initial state. */
  readonly parentOf: (state: number) => number
}

/** Append-only storage for fixed-width rows, allocated in equal chunks. */
interface Rows {
  readonly chunk: (state: number) => Int32Array
  readonly append: (state: number, row: Int32Array) => void
}

const makeRows = (width: number): Rows => {
  const chunks: Int32Array[] = []
  let last = new Int32Array(0)
  return {
    chunk: (state) => chunks[state >>> CHUNK_BITS] ?? last,
    append: (state, row) => {
      if ((state & CHUNK_MASK) === 0) {
        last = new Int32Array(CHUNK_STATES * width)
        chunks.push(last)
      }
      const offset = (state & CHUNK_MASK) * width
      for (let i = 0; i < width; i++) last[offset + i] = row[i] ?? 0
    },
  }
}

/** Returns an index of twice the size with the same (hash, state number + 1) pairs. */
const rehash = (slots: Int32Array): Int32Array<ArrayBuffer> => {
  const grown = new Int32Array(slots.length * 2)
  const mask = grown.length - 2
  for (let from = 0; from < slots.length; from += 2) {
    const state = slots[from + 1] ?? 0
    if (state === 0) continue
    const hash = slots[from] ?? 0
    let to = (hash << 1) & mask
    while (grown[to + 1] !== 0) to = (to + 2) & mask
    grown[to] = hash
    grown[to + 1] = state
  }
  return grown
}

const sameRow = (rows: Int32Array, offset: number, row: Int32Array, width: number): boolean => {
  for (let i = 0; i < width; i++) if (rows[offset + i] !== row[i]) return false
  return true
}

/**
 * Creates an empty table for rows of `width` cells, identified by keys of `keyWidth` cells. Set
 * `keyIsRow` if each row is its own key (no VIEW or SYMMETRY), so that it is stored only once.
 */
export const makeStateTable = (width: number, keyWidth: number, keyIsRow: boolean): StateTable => {
  const rows = makeRows(width)
  const keys = keyIsRow ? rows : makeRows(keyWidth)
  let slots = new Int32Array(INITIAL_SLOTS * 2)
  let mask = slots.length - 2
  let parents = new Int32Array(INITIAL_SLOTS)
  let count = 0
  /** Receives the prefetched data, so that the compiler cannot remove the reads. */
  const prefetched = new Int32Array(1)

  const isKnown = (slot: number, key: Int32Array, hash: number): boolean => {
    if (slots[slot] !== hash) return false
    const state = (slots[slot + 1] ?? 0) - 1
    return sameRow(keys.chunk(state), (state & CHUNK_MASK) * keyWidth, key, keyWidth)
  }

  const append = (row: Int32Array, key: Int32Array, parent: number): number => {
    if (count === parents.length) {
      const grown = new Int32Array(parents.length * 2)
      grown.set(parents)
      parents = grown
    }
    parents[count] = parent
    rows.append(count, row)
    if (!keyIsRow) keys.append(count, key)
    return count++
  }

  return {
    add: (row, key, hash, parent) => {
      let slot = (hash << 1) & mask
      while (slots[slot + 1] !== 0) {
        if (isKnown(slot, key, hash)) return -1
        slot = (slot + 2) & mask
      }
      const state = append(row, key, parent)
      slots[slot] = hash
      slots[slot + 1] = state + 1
      // A load factor of at most 2/3 keeps probes short. The index uses 12 to 24 bytes per state.
      if (count * 3 > slots.length) {
        slots = rehash(slots)
        mask = slots.length - 2
      }
      return state
    },
    find: (key, hash) => {
      let slot = (hash << 1) & mask
      while (slots[slot + 1] !== 0) {
        if (isKnown(slot, key, hash)) return (slots[slot + 1] ?? 0) - 1
        slot = (slot + 2) & mask
      }
      return -1
    },
    prefetch: (hashes, length) => {
      for (let k = 0; k < length; k++)
        prefetched[0] = slots[((hashes[k] as number) << 1) & mask] as number
    },
    count: () => count,
    chunkOf: rows.chunk,
    offsetOf: (state) => (state & CHUNK_MASK) * width,
    parentOf: (state) => parents[state] ?? -1,
  }
}

/**
 * Returns the rows on the path from an initial state to state number `last`, or an empty array if
 * `last` is -1.
 */
export const pathTo = (table: StateTable, last: number, width: number): readonly Int32Array[] => {
  const path: Int32Array[] = []
  for (let state = last; state >= 0; state = table.parentOf(state)) {
    const offset = table.offsetOf(state)
    path.push(table.chunkOf(state).slice(offset, offset + width))
  }
  return path.reverse()
}
