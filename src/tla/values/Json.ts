/**
 * Converts between TLA+ values and JSON, using the encoding of the Informal Trace Format (ITF):
 * `#set`, `#tup`, `#map`, `#bigint`, and plain objects for records. ITF has no model values, so
 * this module adds the tag `#model`.
 */
import { fail } from './Failure.ts'
import type { Interner } from './Interner.ts'
import { isRecord } from './Compare.ts'
import { items } from './Sequence.ts'
import { show } from './Show.ts'
import type { FunctionValue, StringValue, Value } from './Value.ts'

export type JsonInput =
  number | boolean | string | null | readonly JsonInput[] | { readonly [key: string]: JsonInput }

const functionToJson = (fn: FunctionValue): JsonInput => {
  const images = fn.values.map(toJson)
  if (!isRecord(fn)) {
    return { '#map': fn.domain.items.map((key, k) => [toJson(key), images[k] as JsonInput]) }
  }
  const names = fn.domain.items.map((key) => (key as StringValue).text)
  // Object.fromEntries defines own properties, so a field named __proto__ is safe.
  return Object.fromEntries(names.map((name, k) => [name, images[k] as JsonInput]))
}

/** Converts a value to JSON. Throws a TlaError for a lazy set or function. */
export const toJson = (value: Value): JsonInput => {
  if (typeof value !== 'object') return value
  switch (value.kind) {
    case 'String':
      return value.text
    case 'ModelValue':
      return { '#model': value.name }
    case 'Set':
      return { '#set': value.items.map(toJson) }
    case 'Sequence':
      return { '#tup': items(value).map(toJson) }
    case 'Function':
      return functionToJson(value)
    case 'LazySet':
    case 'LazyFunction':
      return fail('type', `${show(value)} cannot be converted to JSON without being enumerated`)
  }
}

const integer = (value: number, json: JsonInput): number =>
  Number.isSafeInteger(value) && Math.abs(value) <= 2147483648
    ? value
    : fail('range', `${JSON.stringify(json)} is not a 32-bit integer`)

const list = (json: JsonInput | undefined, what: string): readonly JsonInput[] =>
  Array.isArray(json) ? (json as readonly JsonInput[]) : fail('type', `${what} must be an array`)

const mapFromJson = (json: JsonInput | undefined, interner: Interner): Value => {
  const pairs = list(json, '#map').map((pair) => {
    const [key, image] = list(pair, 'each entry of #map')
    if (key === undefined || image === undefined)
      return fail('type', 'each entry of #map must be a [key, value] pair')
    return [fromJson(key, interner), fromJson(image, interner)] as const
  })
  const images = new Map(pairs)
  if (images.size !== pairs.length) return fail('type', '#map contains a duplicate key')
  const domain = interner.set([...images.keys()])
  return interner.fn(
    domain,
    domain.items.map((key) => images.get(key) as Value),
  )
}

const tagged = (
  tag: string,
  content: JsonInput | undefined,
  json: JsonInput,
  interner: Interner,
): Value | undefined => {
  switch (tag) {
    case '#set':
      return interner.set(list(content, tag).map((item) => fromJson(item, interner)))
    case '#tup':
      return interner.sequence(list(content, tag).map((item) => fromJson(item, interner)))
    case '#map':
      return mapFromJson(content, interner)
    case '#bigint':
      return integer(Number(content), json)
    case '#model':
      return typeof content === 'string'
        ? interner.modelValue(content)
        : fail('type', '#model must be a string')
    default:
      return undefined
  }
}

/**
 * Converts JSON to an interned value. Arrays become sequences, and objects without a known `#` tag
 * become records. Throws a TlaError for null, a malformed tag, or a number that is not a 32-bit
 * integer.
 */
export const fromJson = (json: JsonInput, interner: Interner): Value => {
  if (typeof json === 'number') return integer(json, json)
  if (typeof json === 'boolean') return json
  if (typeof json === 'string') return interner.string(json)
  if (json === null) return fail('type', 'null is not a TLA+ value')
  if (Array.isArray(json)) {
    return interner.sequence((json as readonly JsonInput[]).map((item) => fromJson(item, interner)))
  }
  const entries = Object.entries(json as { readonly [key: string]: JsonInput })
  const [first] = entries
  if (first !== undefined && entries.length === 1) {
    const value = tagged(first[0], first[1], json, interner)
    if (value !== undefined) return value
  }
  return interner.record(entries.map(([name, item]) => [name, fromJson(item, interner)] as const))
}
