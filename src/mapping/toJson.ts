import { items } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'

export type SpecJson =
  string | number | boolean | null | readonly SpecJson[] | { readonly [key: string]: SpecJson }

/**
 * Converts an element of a TLA+ function's domain, such as a server or an index, to an object key.
 */
const nameOf = (key: SpecJson): string => (typeof key === 'string' ? key : JSON.stringify(key))

/** Converts a TLA+ value to its form in a trace. A set becomes an array, and Nil becomes null. */
export const toJson = (value: Value): SpecJson => {
  if (typeof value !== 'object') return value
  switch (value.kind) {
    case 'String':
      return value.text
    case 'ModelValue':
      return value.name === 'Nil' ? null : value.name
    case 'Sequence':
      return items(value).map(toJson)
    case 'Set':
      return value.items.map(toJson)
    case 'Function':
      return Object.fromEntries(
        value.domain.items.map((key, k) => [nameOf(toJson(key)), toJson(value.values[k] as Value)]),
      )
    case 'LazySet':
    case 'LazyFunction':
      throw new Error('unexpected lazy value in a state')
  }
}
