/** Combinators for one-to-one conversions between the core's values and TLA+ values. */
import type { Interner } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import { booleanOf, elementsOf, mappingOf, numberOf, textOf } from './ReadValue.ts'

/**
 * `alpha` (abstraction) converts a core value to a TLA+ value, and `gamma` (concretization)
 * converts it back. Both throw an Error for a value that has no counterpart.
 */
export interface Bijection<A = string> {
  readonly alpha: (of: A) => Value
  readonly gamma: (value: Value) => A
}

export interface RecordBijection<A> extends Bijection<A> {
  /** Returns true if the value is a record with exactly this bijection's fields. */
  readonly is: (value: Value) => boolean
}

export const number: Bijection<number> = { alpha: (n) => n, gamma: numberOf }
export const flag: Bijection<boolean> = { alpha: (is) => is, gamma: booleanOf }

export const orNil = <A>(nil: Value, of: Bijection<A>): Bijection<A | null> => ({
  alpha: (given) => (given === null ? nil : of.alpha(given)),
  gamma: (value) => (value === nil ? null : of.gamma(value)),
})

export const sequenceOf = <A>(interner: Interner, of: Bijection<A>): Bijection<readonly A[]> => ({
  alpha: (items) => interner.sequence(items.map(of.alpha)),
  gamma: (value) => elementsOf(value).map(of.gamma),
})

export type Bijections<A> = { readonly [K in keyof A]: Bijection<A[K]> }

/** Returns a record with the keys of `of`. It is several times faster than `Object.fromEntries`. */
const mapKeys = <A extends object, B>(of: A, valueOf: (name: keyof A & string) => B) => {
  const record = {} as Record<keyof A, B>
  for (const name in of) record[name] = valueOf(name)
  return record
}

export const alphaEach = <A extends object>(
  each: Bijections<A>,
  of: A,
): { readonly [K in keyof A]: Value } => mapKeys(each, (name) => each[name].alpha(of[name]))

export const gammaEach = <A extends object>(
  each: Bijections<A>,
  valueOf: (name: keyof A & string) => Value,
): A => mapKeys(each, (name) => each[name].gamma(valueOf(name))) as A

/**
 * Returns a bijection for records with exactly the given fields. The field names are sorted once
 * here rather than on every conversion.
 */
export const recordOf = <A extends object>(
  interner: Interner,
  fields: Bijections<A>,
): RecordBijection<A> => {
  const names = Object.keys(fields)
  const keys = interner.set(names.map(interner.string))
  interner.pin(keys)
  const sorted = keys.items.map((key) => textOf(key) as keyof A & string)
  const parts = sorted.map((name) => ({ name, alpha: fields[name].alpha }))
  return {
    is: (value) => typeof value === 'object' && value.kind === 'Function' && value.domain === keys,
    alpha: (of) =>
      interner.fn(
        keys,
        parts.map(({ name, alpha }) => alpha(of[name])),
      ),
    gamma: (value) => {
      const { domain, images } = mappingOf(value)
      if (domain !== keys.items)
        throw new Error(`expected a record with the fields ${names.join(', ')}`)
      return gammaEach(fields, (name) => images[sorted.indexOf(name)] as Value)
    },
  }
}
