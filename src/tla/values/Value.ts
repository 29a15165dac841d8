/**
 * A TLA+ value. Integers and Booleans are JavaScript primitives. All other values, except lazy
 * ones, are hash-consed by an `Interner`, so they are equal if and only if they are `===`.
 *
 * Each value has one canonical form. A tuple or a function with domain 1..n is a `Sequence`, so the
 * empty function is `<<>>`. A record is a `Function` whose domain is a set of strings.
 */
export type Value = number | boolean | Composite

export type Composite =
  StringValue | ModelValue | SetValue | FunctionValue | SequenceValue | LazySet | LazyFunction

/** The fields of every interned value. The hash depends only on the structure, never on `id`. */
interface Interned {
  /** A unique ID within the interner, assigned in order of creation. */
  readonly id: number
  readonly hash: number
}

export interface StringValue extends Interned {
  readonly kind: 'String'
  readonly text: string
}

/**
 * A TLC model value, which equals only itself. `type` is 'T' for the typed value `T_a`, or else ''.
 */
export interface ModelValue extends Interned {
  readonly kind: 'ModelValue'
  readonly name: string
  readonly type: string
}

/** A finite set. `items` has no duplicates and is sorted by `compare`. */
export interface SetValue extends Interned {
  readonly kind: 'Set'
  readonly items: readonly Value[]
}

/** A function that maps `domain.items[k]` to `values[k]`. Its domain is never empty or 1..n. */
export interface FunctionValue extends Interned {
  readonly kind: 'Function'
  readonly domain: SetValue
  readonly values: readonly Value[]
}

/**
 * A sequence, represented as `parent` with `last` appended. `jump` points to an ancestor, as in
 * Myers's applicative random-access stack, so appending takes constant time and finding a prefix
 * takes logarithmic time. The empty sequence is its own parent.
 */
export interface SequenceValue extends Interned {
  readonly kind: 'Sequence'
  readonly length: number
  readonly parent: SequenceValue
  readonly last: Value
  readonly jump: SequenceValue
  /** A cached array of the elements, if one has been built. */
  flat: readonly Value[] | undefined
}

/** The symbolic description of a set that has not been enumerated. */
export type LazyForm =
  | { readonly form: 'Nat' | 'Int' | 'STRING' }
  | { readonly form: 'Interval'; readonly low: number; readonly high: number }
  | { readonly form: 'Seq'; readonly of: SetLike }
  | { readonly form: 'SUBSET'; readonly of: SetLike }
  | { readonly form: 'Functions'; readonly domain: SetLike; readonly range: SetLike }
  | {
      readonly form: 'Records'
      readonly fields: readonly StringValue[]
      readonly sets: readonly SetLike[]
    }
  | { readonly form: 'Product' | 'Union' | 'Intersection'; readonly sets: readonly SetLike[] }
  | { readonly form: 'Difference'; readonly left: SetLike; readonly right: SetLike }
  | {
      readonly form: 'Filter'
      readonly of: SetLike
      readonly holds: (value: Value) => boolean
      /** The filtered set, cached once it has been enumerated. */
      found: SetValue | undefined
    }

/**
 * A symbolic set that supports membership tests without enumeration. It exists only during
 * evaluation and is not interned. `Base.normal` enumerates it before it is compared or stored in a
 * variable or composite value.
 */
export type LazySet = { readonly kind: 'LazySet' } & LazyForm

/**
 * A function whose values are computed on demand, because it is recursive or has an infinite
 * domain. Like a `LazySet`, it exists only during evaluation.
 */
export interface LazyFunction {
  readonly kind: 'LazyFunction'
  readonly domain: SetLike
  readonly image: (argument: Value) => Value
}

export type SetLike = SetValue | LazySet
