/**
 * The hot path that applies a successor's writes to a row. Each update has a packed table, indexed
 * by the variable's current value ID. An entry holds the next ID, the change to the row's hash, and
 * whether the new value violates a constraint, so one memory access yields all three.
 */
import { cellHash } from '../explore/Stepper.ts'
import { resultFor } from './Columns.ts'
import type { MemoColumn } from './Columns.ts'
import { writtenId } from './Successors.ts'
import type { Successor } from './Successors.ts'

/** Integers per entry: next ID + 1 (0 if not computed), hash delta, violation flag, and padding. */
const stride = 4

/** Returns true if the value with ID `id` violates a constraint that reads only `variable`. */
type Violates = (variable: number, id: number) => boolean

const fill = (column: MemoColumn, old: number, violates: Violates): void => {
  const at = old * stride
  if (at >= column.packed.length) {
    const grown = new Int32Array(Math.max(64, 2 * column.packed.length, at + stride))
    grown.set(column.packed)
    column.packed = grown
  }
  const { cell, packed } = column
  const id = resultFor(column, old) - 1
  packed[at] = id + 1
  packed[at + 1] = (cellHash(cell, id) - cellHash(cell, old)) | 0
  packed[at + 2] = id !== old && violates(cell, id) ? 1 : 0
}

export interface AppliedStep {
  /** The amount to add to the hash of the old row to get the hash of the new row. */
  hash: number
  /** The indexes of the changed variables. Only the first `count` entries are valid. */
  readonly changed: Int32Array
  count: number
  violatesConstraint: boolean
}

export const createAppliedStep = (width: number): AppliedStep => ({
  hash: 0,
  changed: new Int32Array(width),
  count: 0,
  violatesConstraint: false,
})

const applyPlain = (
  successor: Successor,
  row: Int32Array,
  violates: Violates,
  applied: AppliedStep,
): void => {
  successor.cells.forEach((cell, k) => {
    const old = row[cell] as number
    const id = writtenId(successor, k, old)
    if (id === old) return
    row[cell] = id
    applied.hash = (applied.hash + cellHash(cell, id) - cellHash(cell, old)) | 0
    applied.violatesConstraint ||= violates(cell, id)
    applied.changed[applied.count++] = cell
  })
}

/**
 * Applies `successor` to `row` in place and describes the changes in `applied`. If `stopEarly` is
 * set, it may stop at the first value that violates a constraint, leaving `row` partly updated.
 */
export const applyStep = (
  successor: Successor,
  row: Int32Array,
  violates: Violates,
  applied: AppliedStep,
  stopEarly: boolean,
): void => {
  applied.hash = 0
  applied.count = 0
  applied.violatesConstraint = false
  const { updates } = successor
  if (updates.length === 0) {
    applyPlain(successor, row, violates, applied)
    return
  }
  let hash = 0
  let violated = 0
  let count = 0
  for (let k = 0; k < updates.length; k++) {
    const column = updates[k] as MemoColumn
    const { cell } = column
    const old = row[cell] as number
    const at = old * stride
    if (at >= column.packed.length || column.packed[at] === 0) fill(column, old, violates)
    const { packed } = column
    const id = (packed[at] as number) - 1
    if (id === old) continue
    row[cell] = id
    hash = (hash + (packed[at + 1] as number)) | 0
    violated |= packed[at + 2] as number
    applied.changed[count++] = cell
    if (stopEarly && violated !== 0) break
  }
  applied.hash = hash
  applied.count = count
  applied.violatesConstraint = violated !== 0
}
