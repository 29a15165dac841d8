/**
 * io-ts codecs that also describe their accepted values as data (a `Form`). The JSON Schema and the
 * canonical key order are derived from that description, so they cannot drift from the decoder.
 *
 * The codecs only validate and never transform a value. Valid input takes a fast path, and the
 * context for an error message is built only after validation fails.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { canonicalClientId, type ClientId } from './ClientIds.ts'
import { isLargeInteger, isLargeNumber, type LargeNumber } from './LargeNumbers.ts'

/** A description of the values that a codec accepts. */
export type Form =
  | { readonly _tag: 'Integer'; readonly min: number; readonly max: number }
  | { readonly _tag: 'String'; readonly min: number }
  | { readonly _tag: 'ClientId'; readonly maxIndex: number }
  | { readonly _tag: 'Boolean' }
  | { readonly _tag: 'Constant'; readonly value: string | number | true }
  | { readonly _tag: 'Name'; readonly names: readonly string[] }
  | { readonly _tag: 'Nullable'; readonly of: Form }
  | { readonly _tag: 'OrObject'; readonly of: Form; readonly object: ClosedForm }
  | ({ readonly _tag: 'List'; readonly of: Form } & ListBounds)
  | { readonly _tag: 'Dictionary'; readonly of: Form }
  | ClosedForm
  | {
      readonly _tag: 'Cases'
      readonly by: string
      readonly cases: readonly (readonly [name: string, form: ClosedForm])[]
      readonly otherwise: ClosedForm
    }
  | { readonly _tag: 'Anything' }

export interface ClosedForm {
  readonly _tag: 'Closed'
  readonly name: string
  readonly fields: readonly (readonly [key: string, field: FieldForm])[]
  /** Mutually exclusive keys. */
  readonly atMostOne: readonly string[]
}

export interface FieldForm {
  readonly optional: boolean
  readonly form: Form
}

/**
 * A decoder with a description of the values that it accepts. Unlike `t.Type`, it is covariant in
 * A, so any codec can be used as a codec of `unknown`. Its `name` completes the phrase "expected
 * ..." in error messages.
 */
export interface Codec<A, F extends Form = Form> extends t.Decoder<unknown, A> {
  readonly is: (value: unknown) => value is A
  readonly form: F
}

/** The errors that have their own advice. Any other error is a wrong value. */
export type FaultKind = 'UnknownKey' | 'MissingKey' | 'ExclusiveKeys' | 'TooManyItems'

export interface CodecError extends t.ValidationError {
  readonly kind?: FaultKind
}

const fault = (kind: FaultKind, value: unknown, context: t.Context, message: string) => {
  const error: CodecError = { kind, value, context, message }
  return t.failures<never>([error])
}

type Explain = (value: unknown, context: t.Context) => t.Validation<never>

const codec = <A, F extends Form>(
  expected: string,
  form: F,
  is: (value: unknown) => value is A,
  explain: Explain = t.failure,
): Codec<A, F> =>
  Object.assign(
    new t.Type<A>(
      expected,
      is,
      (value, context) => (is(value) ? t.success(value) : explain(value, context)),
      t.identity,
    ),
    { form },
  )

const fits = (part: Codec<unknown>, value: unknown): boolean => part.is(value)

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !isLargeNumber(value)

/** Accepts integers from `min` to `max`, inclusive. */
export const integer = (min: number, max = Number.MAX_SAFE_INTEGER): Codec<number> =>
  codec(
    `an integer from ${min} to ${max}`,
    { _tag: 'Integer', min, max },
    (value): value is number =>
      typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max,
  )

export const anyInteger = codec(
  'an integer',
  { _tag: 'Integer', min: -Infinity, max: Infinity },
  (value): value is number | LargeNumber => Number.isInteger(value) || isLargeInteger(value),
)

/** Accepts a client ID in its canonical form. `decodeValue` converts the other forms to that one. */
export const clientId = (maxIndex: number): Codec<ClientId> =>
  codec(
    'a client ID (an integer or a string)',
    { _tag: 'ClientId', maxIndex },
    (value): value is ClientId =>
      (typeof value === 'string' || Number.isInteger(value)) &&
      canonicalClientId(value, maxIndex) === value,
  )

export const text = (expected: string, min = 0): Codec<string> =>
  codec(
    expected,
    { _tag: 'String', min },
    (value): value is string => typeof value === 'string' && value.length >= min,
  )

export const flag: Codec<boolean> = codec(
  'true or false',
  { _tag: 'Boolean' },
  (value): value is boolean => typeof value === 'boolean',
)

export const constant = <A extends string | number | true>(value: A): Codec<A> =>
  codec(JSON.stringify(value), { _tag: 'Constant', value }, (given): given is A => given === value)

/** Accepts exactly the given strings. */
export const name = <A extends string>(names: readonly A[]): Codec<A> => {
  const known: ReadonlySet<unknown> = new Set(names)
  return codec(
    names.length === 0 ? 'no value, because none is allowed here' : `one of ${names.join(', ')}`,
    { _tag: 'Name', names },
    (value): value is A => known.has(value),
  )
}

export const nullable = <A>(of: Codec<A>): Codec<A | null> =>
  codec(
    `${of.name}, or null`,
    { _tag: 'Nullable', of: of.form },
    (value): value is A | null => value === null || of.is(value),
  )

/**
 * Returns the validation errors for the child at `key`, with the key appended to the error path.
 */
const validateChild = (key: string, part: Codec<unknown>, value: unknown, context: t.Context) =>
  E.flatMap(part.validate(value, t.appendContext(context, key, part, value)), () =>
    t.failures<never>([]),
  )

interface ListBounds {
  readonly min: number
  readonly max: number
  /** Rejects duplicates. Items are compared by identity, so use this only for strings. */
  readonly unique: boolean
}

export const list = <A>(of: Codec<A>, bounds: Partial<ListBounds> = {}) => {
  const { min = 0, max = Infinity, unique = false } = bounds
  const withinBounds = (value: readonly unknown[]): boolean =>
    value.length >= min && value.length <= max && (!unique || new Set(value).size === value.length)
  const array = min > 0 ? 'a non-empty array' : 'an array'
  const items = unique ? 'distinct items' : 'items'
  return codec(
    `${array} of ${items}, each ${of.name}`,
    { _tag: 'List', of: of.form, min, max, unique },
    (value): value is readonly A[] =>
      Array.isArray(value) && withinBounds(value) && value.every(of.is),
    (value, context) => {
      if (!Array.isArray(value)) return t.failure(value, context)
      if (value.length > max)
        return fault(
          'TooManyItems',
          value,
          context,
          `has ${value.length} items, expected at most ${max}`,
        )
      const at = value.findIndex((item) => !fits(of, item))
      return at < 0 ? t.failure(value, context) : validateChild(`${at}`, of, value[at], context)
    },
  )
}

/**
 * Accepts objects with arbitrary keys, such as a map from server ID to index. `keys` describes a
 * key for error messages.
 */
export const dictionary = <A>(keys: string, of: Codec<A>): Codec<Readonly<Record<string, A>>> =>
  codec(
    `an object that maps each ${keys} to ${of.name}`,
    { _tag: 'Dictionary', of: of.form },
    (value): value is Readonly<Record<string, A>> =>
      isObject(value) && Object.keys(value).every((key) => fits(of, value[key])),
    (value, context) => {
      const wrong = isObject(value)
        ? Object.entries(value).find(([, item]) => !fits(of, item))
        : undefined
      return wrong === undefined
        ? t.failure(value, context)
        : validateChild(wrong[0], of, wrong[1], context)
    },
  )

/** Limits nesting so that serializing the value again cannot overflow the stack. */
export const MAX_DEPTH = 100

const isNestedWithin = (levels: number, value: unknown): boolean =>
  typeof value !== 'object' ||
  value === null ||
  isLargeNumber(value) ||
  (levels > 0 && Object.values(value).every((item) => isNestedWithin(levels - 1, item)))

export const anything: Codec<unknown> = codec(
  `a JSON value nested at most ${MAX_DEPTH} levels deep`,
  { _tag: 'Anything' },
  (value): value is unknown => value !== undefined && isNestedWithin(MAX_DEPTH, value),
)

interface Field<A> {
  readonly optional: boolean
  readonly codec: Codec<A>
}
interface RequiredField<A> extends Field<A> {
  readonly optional: false
}
export interface OptionalField<A> extends Field<A> {
  readonly optional: true
}
export const required = <A>(of: Codec<A>): RequiredField<A> => ({ optional: false, codec: of })
export const optional = <A>(of: Codec<A>): OptionalField<A> => ({ optional: true, codec: of })

/** Makes the compiler check that a codec has the same keys as `A`, with the same ones optional. */
type Fields<A> = {
  readonly [K in keyof A]-?: Partial<Pick<A, K>> extends Pick<A, K>
    ? OptionalField<Exclude<A[K], undefined>>
    : RequiredField<A[K]>
}

const OBJECT = 'a JSON object'

const explainClosed =
  (fields: ReadonlyMap<string, Field<unknown>>, atMostOne: readonly string[]): Explain =>
  (value, context) => {
    if (!isObject(value)) return t.failure(value, context)
    for (const [key, item] of Object.entries(value)) {
      const field = fields.get(key)
      if (field === undefined)
        return fault(
          'UnknownKey',
          item,
          context,
          `has the unknown key ${JSON.stringify(key)}, expected one of ${[...fields.keys()].join(', ')}`,
        )
      if (!fits(field.codec, item)) return validateChild(key, field.codec, item, context)
    }
    for (const [key, field] of fields)
      if (!field.optional && !Object.hasOwn(value, key))
        return fault(
          'MissingKey',
          undefined,
          t.appendContext(context, key, field.codec),
          `is missing, expected ${field.codec.name}`,
        )
    const given = atMostOne.filter((key) => Object.hasOwn(value, key))
    return fault(
      'ExclusiveKeys',
      value,
      context,
      `has both ${given.join(' and ')}, expected only one`,
    )
  }

/**
 * Accepts objects with the given fields and rejects unknown keys. The io-ts combinators silently
 * keep or strip unknown keys, which would make a misspelled field look like an unlogged one.
 *
 * @param title determines the name of the object's definition in the JSON Schema
 * @param atMostOne mutually exclusive keys
 */
export const closed = <A extends object>(
  title: string,
  fields: Fields<A>,
  atMostOne: readonly (keyof A & string)[] = [],
): Codec<A, ClosedForm> => {
  const entries: readonly (readonly [string, Field<unknown>])[] = Object.entries(fields)
  const byKey = new Map(entries)
  const needed = entries.filter(([, field]) => !field.optional).map(([key]) => key)
  const form: ClosedForm = {
    _tag: 'Closed',
    name: title,
    fields: entries.map(([key, { optional: isOptional, codec: of }]) => [
      key,
      { optional: isOptional, form: of.form },
    ]),
    atMostOne,
  }
  const rules = entries.map(([key, field]) => ({
    key,
    is: field.codec.is,
    needed: field.optional ? 0 : 1,
    exclusive: atMostOne.some((each) => each === key) ? 1 : 0,
  }))
  const positions = new Map(entries.map(([key], position) => [key, position]))
  const is = (value: unknown): value is A => {
    if (!isObject(value)) return false
    let missing = needed.length
    let exclusive = 0
    let position = -1
    for (const key in value) {
      // Keys usually follow the order of the fields, and a comparison is faster than a lookup.
      position =
        rules[position + 1]?.key === key ? position + 1 : (positions.get(key) ?? rules.length)
      const rule = rules[position]
      if (rule?.is(value[key]) !== true) return false
      missing -= rule.needed
      exclusive += rule.exclusive
    }
    return missing === 0 && exclusive <= 1
  }
  return codec(OBJECT, form, is, explainClosed(byKey, atMostOne))
}

/** Accepts a string, or an object that says more about it. */
export const orObject = <A>(of: Codec<string>, object: Codec<A, ClosedForm>): Codec<string | A> =>
  codec(
    `${of.name}, or ${object.form.name} (${OBJECT})`,
    { _tag: 'OrObject', of: of.form, object: object.form },
    (value): value is string | A => of.is(value) || object.is(value),
    (value, context) =>
      isObject(value)
        ? E.flatMap(object.validate(value, context), () => t.failure(value, context))
        : t.failure(value, context),
  )

/**
 * Accepts a tagged union of objects that allow no unknown keys. The value of key `by` selects a
 * codec from `byName`, and `otherwise` applies to objects without that key.
 */
export const cases = <A, B>(
  by: string,
  byName: { readonly [name in string]: Codec<A, ClosedForm> },
  otherwise: Codec<B, ClosedForm>,
): Codec<A | B> => {
  const known = new Map(Object.entries(byName))
  const tag = name([...known.keys()])
  const choose = (value: unknown): Codec<A | B> | undefined => {
    if (!isObject(value)) return otherwise
    const given = value[by]
    if (typeof given === 'string') return known.get(given)
    return Object.hasOwn(value, by) ? undefined : otherwise
  }
  const form: Form = {
    _tag: 'Cases',
    by,
    cases: [...known].map(([key, of]) => [key, of.form]),
    otherwise: otherwise.form,
  }
  return codec(
    OBJECT,
    form,
    (value): value is A | B => choose(value)?.is(value) ?? false,
    (value, context) => {
      if (!isObject(value)) return t.failure(value, context)
      const chosen = choose(value)
      if (chosen === undefined) return validateChild(by, tag, value[by], context)
      return E.flatMap(chosen.validate(value, context), () => t.failure(value, context))
    },
  )
}
