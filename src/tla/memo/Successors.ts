/** Represents a successor state as a list of writes to its predecessor's row. */
import type { ActionLabel, State } from '../compile/CompiledSpec.ts'
import type { Value } from '../values/Value.ts'
import { idOf } from '../explore/ValueIds.ts'
import type { MemoBudget } from './Budget.ts'
import { createUpdate, resultFor } from './Columns.ts'
import type { Ids } from '../explore/ValueIds.ts'
import type { UpdateColumn } from './Columns.ts'
import type { VariableWrite } from './Recorder.ts'
import { nodeAt, createValueTrie } from './Sites.ts'

/** The writes of one branch of an action. Variables that are not in `cells` keep their values. */
export interface Successor {
  readonly label: ActionLabel | undefined
  /** The indexes of the variables that the branch writes. */
  readonly cells: readonly number[]
  /**
   * For each variable in `cells`, the memoized function from its current value to its next value.
   * Empty if `constants` holds the new value IDs instead.
   */
  readonly updates: readonly UpdateColumn[]
  readonly constants: readonly number[]
  /** The index of the action that produced this successor, or -1 until the stepper caches it. */
  action: number
}

export type MakeSuccessor = (
  label: ActionLabel | undefined,
  next: State,
  writes: readonly VariableWrite[],
) => Successor

/**
 * Returns a function that converts a recorded branch to a `Successor`. A constant write becomes an
 * update that ignores the current value.
 */
export const createSuccessors = (ids: readonly Ids[], budget: MemoBudget): MakeSuccessor => {
  const constants = createValueTrie<UpdateColumn>()
  const constant = (variable: number, value: Value): UpdateColumn => {
    const node = nodeAt(constants, [variable, value])
    node.value ??= createUpdate(variable, ids[variable] as Ids, budget, () => value)
    return node.value
  }
  return (label, next, writes) => {
    const cells: number[] = []
    const updates: UpdateColumn[] = []
    writes.forEach((write, variable) => {
      if (write === 'unchanged') return
      cells.push(variable)
      updates.push(write === 'constant' ? constant(variable, next[variable] as Value) : write)
    })
    return { label, cells, updates, constants: [], action: -1 }
  }
}

/**
 * Converts a fully evaluated next state to a `Successor`, with one constant write per variable that
 * differs from the predecessor's row.
 */
export const plainSuccessor = (
  label: ActionLabel | undefined,
  next: State,
  row: Int32Array,
  ids: readonly Ids[],
): Successor => {
  const cells: number[] = []
  const constants: number[] = []
  next.forEach((value, variable) => {
    const id = idOf(ids[variable] as Ids, value)
    if (id === row[variable]) return
    cells.push(variable)
    constants.push(id)
  })
  return { label, cells, updates: [], constants, action: -1 }
}

/** Returns the value ID that the successor's k-th write stores, given the current ID `old`. */
const writtenId = (successor: Successor, k: number, old: number): number => {
  const update = successor.updates[k]
  return update === undefined ? (successor.constants[k] as number) : resultFor(update, old) - 1
}

/** Writes the successor's row to `into`. `row` is the predecessor's. */
export const writeSuccessor = (successor: Successor, row: Int32Array, into: Int32Array): void => {
  for (let v = 0; v < into.length; v++) into[v] = row[v] as number
  const { cells } = successor
  for (let k = 0; k < cells.length; k++) {
    const cell = cells[k] as number
    into[cell] = writtenId(successor, k, row[cell] as number)
  }
}
