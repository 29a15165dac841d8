import { match, P } from 'ts-pattern'
import { items } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import { clientIdOf } from './Sessions.ts'

export type SpecJson =
  string | number | boolean | null | readonly SpecJson[] | { readonly [key: string]: SpecJson }

/**
 * Converts an element of a TLA+ function's domain, such as a server or an index, to an object key.
 */
const nameOf = (key: SpecJson): string => (typeof key === 'string' ? key : JSON.stringify(key))

/** Converts a TLA+ value to its form in a trace. A set becomes an array, and Nil becomes null. */
export const toJson = (value: Value): SpecJson => {
  if (typeof value !== 'object') return value
  return match(value)
    .with({ kind: 'String' }, ({ text }) => text)
    .with({ kind: 'ModelValue' }, (model) => {
      if (model.name.startsWith('"')) return clientIdOf(model)
      return model.name === 'Nil' ? null : model.name
    })
    .with({ kind: 'Sequence' }, (sequence) => items(sequence).map(toJson))
    .with({ kind: 'Set' }, (set) => set.items.map(toJson))
    .with({ kind: 'Function' }, ({ domain, values }) =>
      Object.fromEntries(
        domain.items.map((key, k) => [nameOf(toJson(key)), toJson(values[k] as Value)]),
      ),
    )
    .with({ kind: P.union('LazySet', 'LazyFunction') }, () => {
      throw new Error('unexpected lazy value in a state')
    })
    .exhaustive()
}
