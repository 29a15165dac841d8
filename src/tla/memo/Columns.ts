/**
 * A column is a memoized function of one state variable. It is stored as a table that maps the ID
 * of the variable's value to a small integer. There are two kinds. A *projection* assigns a number
 * to each distinct result of an expression, and an *update* gives the ID of the variable's next
 * value.
 */
import { createIds, idOf } from '../explore/ValueIds.ts'
import type { Ids } from '../explore/ValueIds.ts'
import { TlaError } from '../syntax/Diagnostic.ts'
import type { Value } from '../values/Value.ts'

export interface MemoColumn {
  /** The variable's position in a row. */
  readonly cell: number
  /** The results, indexed by value ID. An entry is 0 until it has been computed. */
  table: Int32Array
  /** Computes the `table` entry for one value of the variable. It is never 0. */
  readonly compute: (value: Value) => number
  /** The mapping between the variable's values and their IDs. */
  readonly source: Ids
  /**
   * The ID of the last recording run that read this column, so that each run records the read only
   * once.
   */
  run: number
  /**
   * Used only if the column computes the variable's next value. For each current value ID, caches
   * the next ID, the change to the state's hash, and whether a constraint is violated (see
   * Steps.ts).
   */
  packed: Int32Array
}

/**
 * The cached results of an expression that reads one variable. An evaluation error is cached like
 * any other result, because the expression may be evaluated early and turn out not to be needed.
 */
export interface ProjectionColumn extends MemoColumn {
  readonly results: Ids
  /** The `table` entry that stands for an evaluation error, or 0 if none has occurred yet. */
  failed: number
  readonly evaluate: (value: Value) => Value
}

const empty = new Int32Array(16)
const none = new Int32Array(0)

/** Creates a projection of the variable at position `cell`, whose value IDs come from `source`. */
export const createProjection = (
  cell: number,
  source: Ids,
  evaluate: (value: Value) => Value,
): ProjectionColumn => {
  const results = createIds()
  const fails = (): number => {
    if (projection.failed === 0) projection.failed = results.values.push(false)
    return projection.failed
  }
  const projection: ProjectionColumn = {
    cell,
    source,
    results,
    failed: 0,
    evaluate,
    table: empty.slice(),
    compute: (value) => {
      try {
        return idOf(results, evaluate(value)) + 1
      } catch (error) {
        if (error instanceof TlaError) return fails()
        throw error
      }
    },
    run: 0,
    packed: none,
  }
  return projection
}

/** Creates an update column, which maps the current value's ID to 1 + the next value's ID. */
export const createUpdate = (
  cell: number,
  ids: Ids,
  evaluate: (value: Value) => Value,
): MemoColumn => ({
  cell,
  source: ids,
  table: empty.slice(),
  compute: (value) => idOf(ids, evaluate(value)) + 1,
  run: 0,
  packed: none,
})

const grown = (table: Int32Array, index: number): Int32Array => {
  const larger = new Int32Array(Math.max(2 * table.length, index + 1))
  larger.set(table)
  return larger
}

/** Computes, caches, and returns the column's result for value ID `id`. */
export const fill = (column: MemoColumn, id: number): number => {
  const result = column.compute(column.source.values[id] as Value)
  if (id >= column.table.length) column.table = grown(column.table, id)
  column.table[id] = result
  return result
}

/** Returns the column's result for value ID `id`, computing it only on the first call. */
export const resultFor = (column: MemoColumn, id: number): number => {
  const known = id < column.table.length ? (column.table[id] as number) : 0
  return known === 0 ? fill(column, id) : known
}
