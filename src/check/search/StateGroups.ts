/** Groups specification states that are equal except for a given set of variables. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Specification, State } from '../../tla/Tla.ts'
import type { ServerVariable } from '../../mapping/Projection.ts'

/** Groups the items whose states differ only in the ignored variables, preserving their order. */
export type GroupStates = <A extends { readonly state: State }>(all: readonly A[]) => readonly A[][]

export const groupIgnoring = (
  { variables }: Specification,
  ignored: readonly ServerVariable[],
): GroupStates => {
  const compared = variables.flatMap(({ name }, k) =>
    ignored.some((one) => one === name) ? [] : [k],
  )
  const hashOf = (state: State): number =>
    compared.reduce((hash, k) => (Math.imul(hash, 31) + (state[k] as FunctionValue).hash) | 0, 0)
  const differ = (a: State, b: State | undefined): boolean =>
    b !== undefined && compared.some((k) => a[k] !== b[k])
  return (all) => {
    const groups = new Map<number, (typeof all)[number][]>()
    for (const one of all) {
      let key = hashOf(one.state)
      while (differ(one.state, groups.get(key)?.[0]?.state)) key++
      const group = groups.get(key)
      if (group === undefined) groups.set(key, [one])
      else group.push(one)
    }
    return [...groups.values()]
  }
}
