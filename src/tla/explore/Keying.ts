/**
 * Computes the key by which the state space search recognizes a state that it has already seen. By
 * default, the key is the state's row (one value id per variable). With SYMMETRY, the key is the
 * row of the state's canonical representative. With VIEW, the key is the value of the view in that
 * representative, as in TLC.
 */
import type { CompiledSpec } from '../compile/CompiledSpec.ts'
import type { Expr } from '../names/Ir.ts'
import { rowHash } from './Stepper.ts'
import { createSmallestImage, symmetryGroup } from './Symmetry.ts'
import { makeValueIds, type ValueIds } from './ValueIds.ts'

export interface Keying {
  /** The buffer for the key. Without VIEW and SYMMETRY, this is the row buffer itself. */
  readonly key: Int32Array
  /**
   * Fills `key` from the current row and returns the key's hash. Must not be called for a state
   * that violates a constraint, because TLC does not evaluate VIEW in such a state.
   */
  readonly write: (rowHash: number) => number
}

/**
 * Flattens a view into its tuple components, which can be compared one by one. Most views are
 * tuples of variables, and a variable's id is available without evaluation.
 */
const viewComponents = (view: Expr): readonly Expr[] => {
  if (view.kind === 'Tuple') return view.items.flatMap(viewComponents)
  return view.kind === 'Apply' && view.args.length === 0
    ? viewComponents(view.definition.body)
    : [view]
}

/**
 * Creates the key function for a specification's VIEW and SYMMETRY settings.
 *
 * @param row the buffer in which the stepper writes the state being visited
 * @param rowIds the table of value ids for each variable
 */
export const makeKeying = (
  compiled: CompiledSpec,
  row: Int32Array,
  rowIds: readonly ValueIds[],
): Keying => {
  const { view, symmetry } = compiled.specification
  if (view === undefined && symmetry === undefined) return { key: row, write: (hash) => hash }
  const group = symmetry && symmetryGroup(compiled.interner, compiled.evaluate(symmetry, []))
  const writeImage = group && createSmallestImage(group, rowIds, view ? 'values' : 'hashes')
  const image = group ? new Int32Array(row.length) : row
  const cells = (view ? viewComponents(view) : []).map((item): (() => number) => {
    if (item.kind === 'Variable') return () => image[item.index] as number
    const { idOf } = makeValueIds()
    return () =>
      idOf(
        compiled.evaluate(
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
