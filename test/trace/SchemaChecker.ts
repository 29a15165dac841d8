import deepEqual from 'deep-eql'
import type { JsonSchema } from '../../scripts/generate/Schema.ts'

/**
 * Validates a value against one JSON Schema keyword. This file implements only the keywords that
 * the trace schemas use. It follows the JSON Schema specification rather than the codecs, so that
 * it can serve as an independent oracle. An unknown keyword fails the test.
 */
type Check = (argument: unknown, value: unknown, schema: JsonSchema, root: JsonSchema) => boolean

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const asSchema = (value: unknown): JsonSchema => {
  if (!isObject(value)) throw new Error(`expected a schema, found ${JSON.stringify(value)}`)
  return value
}

const asList = (value: unknown): readonly unknown[] => {
  if (!Array.isArray(value)) throw new Error(`expected an array, found ${JSON.stringify(value)}`)
  return value
}

const types: Readonly<Record<string, (value: unknown) => boolean>> = {
  object: isObject,
  array: Array.isArray,
  string: (value) => typeof value === 'string',
  integer: (value) => typeof value === 'number' && Number.isInteger(value),
  boolean: (value) => typeof value === 'boolean',
  null: (value) => value === null,
}

const resolve = (root: JsonSchema, reference: unknown): JsonSchema => {
  const name = /^#\/\$defs\/(\w+)$/.exec(String(reference))?.[1]
  const found = asSchema(root['$defs'])[name ?? '']
  if (found === undefined) throw new Error(`dangling reference ${String(reference)}`)
  return asSchema(found)
}

const always = (): boolean => true

const checks: Readonly<Record<string, Check>> = {
  $schema: always,
  $defs: always,
  title: always,
  $ref: (name, value, _, root) => accepts(resolve(root, name), value, root),
  type: (name, value) => types[String(name)]?.(value) ?? false,
  const: (constant, value) => value === constant,
  enum: (values, value) => asList(values).includes(value),
  minimum: (min, value) => typeof value !== 'number' || value >= Number(min),
  maximum: (max, value) => typeof value !== 'number' || value <= Number(max),
  minLength: (min, value) => typeof value !== 'string' || Array.from(value).length >= Number(min),
  minItems: (min, value) => !Array.isArray(value) || value.length >= Number(min),
  maxItems: (max, value) => !Array.isArray(value) || value.length <= Number(max),
  uniqueItems: (unique, value) =>
    unique !== true ||
    !Array.isArray(value) ||
    value.every((item, k) => value.findIndex((other) => deepEqual(item, other)) === k),
  items: (of, value, _, root) =>
    !Array.isArray(value) || value.every((item) => accepts(asSchema(of), item, root)),
  required: (keys, value) =>
    !isObject(value) || asList(keys).every((key) => Object.hasOwn(value, String(key))),
  properties: (of, value, _, root) =>
    !isObject(value) ||
    Object.entries(asSchema(of)).every(
      ([key, part]) => !Object.hasOwn(value, key) || accepts(asSchema(part), value[key], root),
    ),
  additionalProperties: (of, value, schema, root) => {
    if (!isObject(value)) return true
    const known = asSchema(schema['properties'] ?? {})
    return Object.entries(value)
      .filter(([key]) => !Object.hasOwn(known, key))
      .every(([, item]) => of !== false && accepts(asSchema(of), item, root))
  },
  anyOf: (of, value, _, root) => asList(of).some((one) => accepts(asSchema(one), value, root)),
  not: (of, value, _, root) => !accepts(asSchema(of), value, root),
}

/** Returns true if the value is valid under the schema. Throws on an unknown keyword. */
export const accepts = (schema: JsonSchema, value: unknown, root: JsonSchema = schema): boolean =>
  Object.entries(schema).every(([keyword, argument]) => {
    const check = checks[keyword]
    if (check === undefined) throw new Error(`unknown keyword ${keyword}`)
    return check(argument, value, schema, root)
  })
