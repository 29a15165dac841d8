/**
 * Generates JSON Schema (draft 2020-12) from the codecs, so that other tools can validate traces.
 */
import type { ClosedForm, Form } from '../../src/trace/Codec.ts'
import { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'

export type JsonSchema = { readonly [keyword: string]: unknown }

const DRAFT = 'https://json-schema.org/draft/2020-12/schema'

/** Converts a title to a `$defs` key: `a RequestVoteRequest` becomes `RequestVoteRequest`. */
const definitionName = (title: string): string =>
  title
    .replace(/^an? /, '')
    .split(' ')
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('')

const objectSchema = (form: ClosedForm): JsonSchema => {
  const needed = form.fields.filter(([, { optional }]) => !optional).map(([key]) => key)
  return {
    type: 'object',
    properties: Object.fromEntries(form.fields.map(([key, field]) => [key, schemaOf(field.form)])),
    ...(needed.length > 0 && { required: needed }),
    additionalProperties: false,
    ...mutuallyExclusive(form.atMostOne),
  }
}

/** Returns a schema that rejects objects with more than one of the given keys. */
const mutuallyExclusive = (keys: readonly string[]): JsonSchema => {
  const pairs = keys.flatMap((key, k) => keys.slice(k + 1).map((other) => [key, other]))
  const [first, ...others] = pairs.map((required): JsonSchema => ({ required }))
  if (first === undefined) return {}
  return { not: others.length === 0 ? first : { anyOf: [first, ...others] } }
}

type Leaf = Exclude<Form, Compound>
type Compound = Extract<
  Form,
  { readonly _tag: 'Nullable' | 'OrObject' | 'List' | 'Dictionary' | 'Closed' | 'Cases' }
>

const leafSchema = (form: Leaf): JsonSchema => {
  switch (form._tag) {
    case 'Integer':
      return {
        type: 'integer',
        ...(form.max < Infinity && { minimum: form.min, maximum: form.max }),
      }
    case 'String':
      return { type: 'string', minLength: form.min }
    case 'ClientId':
      return { anyOf: [{ type: 'integer' }, { type: 'string' }] }
    case 'Boolean':
      return { type: 'boolean' }
    case 'Constant':
      return { const: form.value }
    case 'Name':
      return form.names.length > 0 ? { enum: form.names } : { not: {} }
    case 'Anything':
      return {}
  }
}

/** Returns the schema for a codec's `Form`. Objects with fixed keys become `$defs` references. */
const schemaOf = (form: Form): JsonSchema => {
  switch (form._tag) {
    case 'Nullable':
      return { anyOf: [schemaOf(form.of), { type: 'null' }] }
    case 'OrObject':
      return { anyOf: [schemaOf(form.of), schemaOf(form.object)] }
    case 'List':
      return {
        type: 'array',
        items: schemaOf(form.of),
        minItems: form.min,
        ...(form.max < Infinity && { maxItems: form.max }),
        uniqueItems: form.unique,
      }
    case 'Dictionary':
      return { type: 'object', additionalProperties: schemaOf(form.of) }
    case 'Closed':
      return { $ref: `#/$defs/${definitionName(form.name)}` }
    case 'Cases':
      return { anyOf: [...form.cases.map(([, of]) => schemaOf(of)), schemaOf(form.otherwise)] }
    default:
      return leafSchema(form)
  }
}

const partsOf = (form: Form): readonly Form[] => {
  switch (form._tag) {
    case 'Closed':
      return form.fields.map(([, field]) => field.form)
    case 'Cases':
      return [...form.cases.map(([, of]) => of), form.otherwise]
    case 'OrObject':
      return [form.of, form.object]
    case 'Nullable':
    case 'List':
    case 'Dictionary':
      return [form.of]
    default:
      return []
  }
}

const closedForms = (form: Form): readonly ClosedForm[] => [
  ...(form._tag === 'Closed' ? [form] : []),
  ...partsOf(form).flatMap(closedForms),
]

/**
 * Returns a standalone schema document for a codec's `Form`, with a definition for each type of
 * object that has fixed keys.
 */
export const schemaDocument = (title: string, form: Form): JsonSchema => ({
  $schema: DRAFT,
  title,
  ...schemaOf(form),
  $defs: Object.fromEntries(
    closedForms(form).map((of) => [definitionName(of.name), objectSchema(of)]),
  ),
})

/** Returns the schema for the header of a raft-trace. */
export const headerSchema = (): JsonSchema =>
  schemaDocument('raft-trace 1: the header', TraceHeader.form)

/** Returns the schema for the lines that follow the header. */
export const lineSchema = (): JsonSchema => schemaDocument('raft-trace 1: a line', TraceLine.form)
