/**
 * When two states count as one. Without VIEW and SYMMETRY the row itself is the key. With
 * SYMMETRY the key is the row of the smallest image of the state; with VIEW it is the value of the
 * view, taken in that smallest image, as TLC does.
 */
import type { CompiledSpec } from '../compile/Machine.ts'
import type { Expr } from '../names/Ir.ts'
import { rowHash } from './Stepper.ts'
import { createSmallestImage, symmetryGroup } from './Symmetry.ts'
import { makeValueIds, type ValueIds } from './ValueIds.ts'

export interface Keying {
  /** The row's own array, or one beside it. */
  readonly key: Int32Array
  /**
   * Writes the key of a state whose row has been written, and returns the hash of the key. Not to
   * be called for a state outside the model: TLC evaluates no VIEW there.
   */
  readonly write: (rowHash: number) => number
}

/** Tuples are equal where their items are; most views are tuples of variables, whose ids are at hand. */
const itemsOf = (view: Expr): readonly Expr[] => {
  if (view.kind === 'Tuple') return view.items.flatMap(itemsOf)
  return view.kind === 'Apply' && view.args.length === 0 ? itemsOf(view.definition.body) : [view]
}

/**
 * How the states of a specification are told apart.
 *
 * @param row where the stepper writes the row of the state under visit
 * @param rowIds the ids of that row's cells, one per variable
 */
export const makeKeying = (
  machine: CompiledSpec,
  row: Int32Array,
  rowIds: readonly ValueIds[],
): Keying => {
  const { view, symmetry } = machine.specification
  if (view === undefined && symmetry === undefined) return { key: row, write: (hash) => hash }
  const group = symmetry && symmetryGroup(machine.interner, machine.evaluate(symmetry, []))
  const writeImage = group && createSmallestImage(group, rowIds, view ? 'values' : 'hashes')
  const image = group ? new Int32Array(row.length) : row
  const cells = (view ? itemsOf(view) : []).map((item): (() => number) => {
    if (item.kind === 'Variable') return () => image[item.index] as number
    const { idOf } = makeValueIds()
    return () =>
      idOf(
        machine.evaluate(
          item,
          [],
          rowIds.map(({ valueOf }, k) => valueOf(image[k] as number)),
        ),
      )
  })
  const key = view ? new Int32Array(cells.length) : image
  return {
    key,
    write: () => {
      writeImage?.(row, image)
      cells.forEach((cell, k) => (key[k] = cell()))
      return rowHash(key, 0, key.length)
    },
  }
}
