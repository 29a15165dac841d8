/**
 * Encodes a state of the specification as a row: an Int32Array with one cell per variable, holding
 * the ID of that variable's value.
 */
import type { ValueIds } from '../tla/Embedding.ts'
import type { Specification, Value } from '../tla/Tla.ts'

export interface RowSpace {
  readonly width: number
  readonly names: readonly string[]
  /**
   * Returns the index of a variable's cell.
   *
   * @throws Error if the specification has no such variable
   */
  readonly cellOf: (variable: string) => number
  /** Returns the table that maps values to IDs and back for the variable at position `cell`. */
  readonly ids: (cell: number) => ValueIds
  readonly decode: (row: Int32Array) => readonly Value[]
  readonly encode: (values: readonly Value[], row: Int32Array) => void
}

/** Creates the row encoding. `ids` has one ID table per variable, in declaration order. */
export const makeRowSpace = (specification: Specification, ids: readonly ValueIds[]): RowSpace => {
  const names = specification.variables.map(({ name }) => name)
  const idsOf = (cell: number): ValueIds => {
    const found = ids[cell]
    if (found === undefined) throw new Error(`cell ${String(cell)} is out of range`)
    return found
  }
  return {
    width: names.length,
    names,
    cellOf: (variable) => {
      const cell = names.indexOf(variable)
      if (cell < 0) throw new Error(`${specification.module} has no variable ${variable}`)
      return cell
    },
    ids: idsOf,
    decode: (row) => ids.map((variable, cell) => variable.valueOf(row[cell] as number)),
    encode: (values, row) => {
      for (let cell = 0; cell < row.length; cell++)
        row[cell] = idsOf(cell).idOf(values[cell] as Value)
    },
  }
}
