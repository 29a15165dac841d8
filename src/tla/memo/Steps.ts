/**
 * The hot path that turns successors into writes to a row. An entry in an update's table holds
 * the next value ID, the change to the row's hash, and whether the new value violates a constraint,
 * so one lookup yields all three.
 */
import { cellHash } from '../explore/Stepper.ts'
import { resultFor } from './Columns.ts'
import type { UpdateColumn } from './Columns.ts'
import { CHECK, entryOf, HASH_DELTA, RESULT, store } from './ResultTable.ts'
import type { Successor } from './Successors.ts'

/** The values of an entry's CHECK field, once it is set. */
const SATISFIES = 1
const VIOLATES = 2

/** Returns true if the value with ID `id` violates a constraint that reads only `variable`. */
type Violates = (variable: number, id: number) => boolean

/** Computes all fields of the entry for value ID `old`, and returns the offset of the entry. */
const fill = (column: UpdateColumn, old: number, violates: Violates): number => {
  const { cell, table, budget } = column
  const id = resultFor(column, old) - 1
  // Check the constraints first, because evaluating them may empty the table.
  const check = id !== old && violates(cell, id) ? VIOLATES : SATISFIES
  const at = store(table, budget.tables, old, id + 1)
  table.entries[at + HASH_DELTA] = (cellHash(cell, id) - cellHash(cell, old)) | 0
  table.entries[at + CHECK] = check
  return at
}

/** Copies the entry for value ID `old` into the column's `last` fields. */
const read = (column: UpdateColumn, old: number, violates: Violates): void => {
  const { table } = column
  let at = entryOf(table, old)
  if (table.entries[at + CHECK] === 0) at = fill(column, old, violates)
  const { entries } = table
  column.lastFrom = old
  column.lastTo = (entries[at + RESULT] as number) - 1
  column.lastHashDelta = entries[at + HASH_DELTA] as number
  column.lastViolates = entries[at + CHECK] === VIOLATES
}

/** The maximum number of steps in a batch. */
export const BATCH_SIZE = 32

/** Steps from one state, which have been computed but not yet visited. */
export interface StepBatch {
  /** The state from which the steps start, and the hash of that row. */
  readonly from: Int32Array
  fromHash: number
  readonly violates: Violates
  /** True if a step that violates a constraint may lack some of its writes. */
  readonly stopEarly: boolean
  count: number
  /** For each step, the index of its action. */
  readonly actions: Int32Array
  /** For each step, the hash of the new row, or 0 if there is nothing to prefetch because of a violation. */
  readonly hashes: Int32Array
  /** For each step, 1 if a new value violates a constraint, and otherwise 0. */
  readonly violations: Int32Array
  /** Step k has the writes from `bounds[k]` up to `bounds[k + 1]`. */
  readonly bounds: Int32Array
  /** For each write, the variable and the ID of its new value. */
  readonly cells: Int32Array
  readonly ids: Int32Array
}

export const createStepBatch = (
  from: Int32Array,
  violates: Violates,
  stopEarly: boolean,
): StepBatch => ({
  from,
  fromHash: 0,
  violates,
  stopEarly,
  count: 0,
  actions: new Int32Array(BATCH_SIZE),
  hashes: new Int32Array(BATCH_SIZE),
  violations: new Int32Array(BATCH_SIZE),
  bounds: new Int32Array(BATCH_SIZE + 1),
  cells: new Int32Array(BATCH_SIZE * from.length),
  ids: new Int32Array(BATCH_SIZE * from.length),
})

/** Appends the step to `successor` to a batch that is not full. If it throws, it appends nothing. */
export const addStep = (batch: StepBatch, successor: Successor, action: number): void => {
  const { from, violates, stopEarly, count, cells, ids } = batch
  const { updates, constants } = successor
  let hash = batch.fromHash
  let isViolating = false
  let end = batch.bounds[count] as number
  for (let k = 0; k < updates.length; k++) {
    const column = updates[k] as UpdateColumn
    const old = from[column.cell] as number
    if (column.lastFrom !== old) read(column, old, violates)
    if (column.lastTo === old) continue
    cells[end] = column.cell
    ids[end++] = column.lastTo
    hash = (hash + column.lastHashDelta) | 0
    isViolating ||= column.lastViolates
    if (stopEarly && isViolating) break
  }
  for (let k = 0; k < constants.length; k++) {
    const cell = successor.cells[k] as number
    const id = constants[k] as number
    cells[end] = cell
    ids[end++] = id
    hash = (hash + cellHash(cell, id) - cellHash(cell, from[cell] as number)) | 0
    isViolating ||= violates(cell, id)
  }
  batch.actions[count] = action
  batch.hashes[count] = isViolating ? 0 : hash
  batch.violations[count] = isViolating ? 1 : 0
  batch.bounds[count + 1] = end
  batch.count++
}

/** Applies the writes of a step to `row`, which must equal `batch.from`. */
export const applyStep = (
  { bounds, cells, ids }: StepBatch,
  step: number,
  row: Int32Array,
): void => {
  const end = bounds[step + 1] as number
  for (let k = bounds[step] as number; k < end; k++) row[cells[k] as number] = ids[k] as number
}

/** Reverts `applyStep`. */
export const undoStep = (
  { bounds, cells, from }: StepBatch,
  step: number,
  row: Int32Array,
): void => {
  const end = bounds[step + 1] as number
  for (let k = bounds[step] as number; k < end; k++)
    row[cells[k] as number] = from[cells[k] as number] as number
}
