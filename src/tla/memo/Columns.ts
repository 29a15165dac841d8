/**
 * A column is a memoized function of one state variable. It is stored as a table that maps the ID
 * of the variable's value to a small integer. There are two kinds. A *projection* assigns a number
 * to each distinct result of an expression, and an *update* gives the ID of the variable's next
 * value.
 */
import { createIds, idOf } from '../explore/ValueIds.ts'
import type { Ids } from '../explore/ValueIds.ts'
import { isEvaluationError } from '../values/Failure.ts'
import type { Value } from '../values/Value.ts'
import { estimatedBytes } from './Budget.ts'
import type { MemoBudget } from './Budget.ts'
import { createResultTable, entryOf, RESULT, store } from './ResultTable.ts'
import type { ResultTable } from './ResultTable.ts'

export interface MemoColumn {
  /** The variable's position in a row. */
  readonly cell: number
  /** The cached results. They may be dropped at any time to stay within the budget. */
  readonly table: ResultTable
  readonly budget: MemoBudget
  /** Computes the `table` entry for one value of the variable. It is never 0. */
  readonly compute: (value: Value) => number
  /** The mapping between the variable's values and their IDs. */
  readonly source: Ids
  /**
   * The ID of the last recording run that read this column, so that each run records the read only
   * once.
   */
  run: number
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

/**
 * The function that gives a variable's next value. It keeps a copy of the entry that `Steps.ts` read
 * last, because consecutive states of a breadth-first search share most of their values.
 */
export interface UpdateColumn extends MemoColumn {
  /** The IDs of the value before and after the update, or -1 before the first read. */
  lastFrom: number
  lastTo: number
  lastHashDelta: number
  lastViolates: boolean
}

const createColumn = (
  cell: number,
  source: Ids,
  budget: MemoBudget,
  compute: MemoColumn['compute'],
): MemoColumn => {
  budget.trieBytes -= estimatedBytes.column
  return { cell, source, table: createResultTable(), budget, compute, run: 0 }
}

/** Creates a projection of the variable at position `cell`, whose value IDs come from `source`. */
export const createProjection = (
  cell: number,
  source: Ids,
  budget: MemoBudget,
  evaluate: (value: Value) => Value,
): ProjectionColumn => {
  const results = createIds()
  const compute = (value: Value): number => {
    try {
      const known = results.values.length
      const id = idOf(results, evaluate(value))
      if (id === known) budget.trieBytes -= estimatedBytes.result
      return id + 1
    } catch (error) {
      if (!isEvaluationError(error)) throw error
      if (projection.failed === 0) projection.failed = results.values.push(false)
      return projection.failed
    }
  }
  const projection: ProjectionColumn = Object.assign(createColumn(cell, source, budget, compute), {
    results,
    failed: 0,
    evaluate,
  })
  return projection
}

/** Creates an update column, which maps the current value's ID to 1 + the next value's ID. */
export const createUpdate = (
  cell: number,
  ids: Ids,
  budget: MemoBudget,
  evaluate: (value: Value) => Value,
): UpdateColumn => ({
  lastFrom: -1,
  lastTo: -1,
  lastHashDelta: 0,
  lastViolates: false,
  ...createColumn(cell, ids, budget, (value) => idOf(ids, evaluate(value)) + 1),
})

const fill = (column: MemoColumn, id: number): number => {
  const result = column.compute(column.source.values[id] as Value)
  store(column.table, column.budget.tables, id, result)
  return result
}

/** Returns the column's result for value ID `id`, computing it unless it is cached. */
export const resultFor = (column: MemoColumn, id: number): number => {
  const { table } = column
  const known = table.entries[entryOf(table, id) + RESULT] as number
  return known === 0 ? fill(column, id) : known
}
