/** States that are the same, but for some variables. */
import type { FunctionValue } from '../../tla/Embedding.ts'
import type { Specification, State } from '../../tla/Tla.ts'
import type { ServerVariable } from '../../mapping/Projection.ts'

/** Sorts into groups whose states differ in nothing but some variables; all stays in its order. */
export type Alike = <A extends { readonly state: State }>(all: readonly A[]) => readonly A[][]

export const alikeBut = ({ variables }: Specification, free: readonly ServerVariable[]): Alike => {
  const compared = variables.flatMap(({ name }, k) => (free.some((one) => one === name) ? [] : [k]))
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
