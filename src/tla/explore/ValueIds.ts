import type { Value } from '../values/Value.ts'

/** Assigns consecutive ids from 0 to the values of one variable, in order of first appearance. */
export interface Ids {
  /** The id of each value, split across several Maps if one Map cannot hold them all. */
  readonly of: Map<Value, number>[]
  readonly values: Value[]
}

/** The maximum number of entries in a Map in V8. */
const MAX_MAP_SIZE = 2 ** 24

export const createIds = (): Ids => ({ of: [new Map<Value, number>()], values: [] })

/**
 * Returns the id of `value`, assigning the next id if it is new. Values are hash-consed, so a
 * lookup by identity finds any equal value.
 */
export const idOf = ({ of, values }: Ids, value: Value, maxMapSize = MAX_MAP_SIZE): number => {
  for (const part of of) {
    const known = part.get(value)
    if (known !== undefined) return known
  }
  if (values.length === of.length * maxMapSize) of.push(new Map())
  of.at(-1)?.set(value, values.length)
  return values.push(value) - 1
}

export interface ValueIds {
  readonly idOf: (value: Value) => number
  readonly valueOf: (id: number) => Value
}

export const valueIdsOf = (ids: Ids): ValueIds => ({
  idOf: (value) => idOf(ids, value),
  valueOf: (id) => {
    const value = ids.values[id]
    if (value === undefined) throw new Error(`no value has id ${String(id)}`)
    return value
  },
})

/** Creates an empty two-way mapping between values and consecutive ids. */
export const makeValueIds = (): ValueIds => valueIdsOf(createIds())
