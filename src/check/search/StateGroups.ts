/** Finds specification states that are equal, or equal except for a given set of variables. */
import { type FunctionValue, sameState } from '../../tla/Embedding.ts'
import type { Specification, State, Value } from '../../tla/Tla.ts'
import type { ServerVariable } from '../../mapping/Projection.ts'

const mix = (hash: number, value: Value): number =>
  (Math.imul(hash, 31) + (value as FunctionValue).hash) | 0

/** Adds a state. Returns false if an equal state is already in the set. */
export type AddState = (state: State) => boolean

export const createStateSet = (): AddState => {
  const byHash = new Map<number, State>()
  return (state) => {
    let key = state.reduce(mix, 0)
    for (let known = byHash.get(key); known !== undefined; known = byHash.get(++key))
      if (sameState(known, state)) return false
    byHash.set(key, state)
    return true
  }
}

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
    compared.reduce((hash, k) => mix(hash, state[k] as Value), 0)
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
