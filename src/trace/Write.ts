/**
 * Serializes raft-trace lines with a canonical key order, so that equal traces produce equal files.
 */
import type { ClosedForm, Form } from './Codec.ts'
import { isObject } from './Codec.ts'
import type { TraceHeader as Header, TraceLine as Line } from './RaftTrace.ts'
import { TraceHeader, TraceLine } from './RaftTrace.ts'

const closedForm = (form: ClosedForm, value: Readonly<Record<string, unknown>>): unknown => {
  const ordered: Record<string, unknown> = {}
  for (const [key, field] of form.fields)
    if (Object.hasOwn(value, key)) ordered[key] = inOrder(field.form, value[key])
  return ordered
}

const chosenCase = (
  form: Extract<Form, { readonly _tag: 'Cases' }>,
  value: Readonly<Record<string, unknown>>,
): ClosedForm =>
  form.cases.find(([name]) => Object.hasOwn(value, form.by) && value[form.by] === name)?.[1] ??
  form.otherwise

/** Recursively orders keys: fields in the order of the format, and dictionary keys sorted. */
const inOrder = (form: Form, value: unknown): unknown => {
  if (Array.isArray(value))
    return form._tag === 'List' ? value.map((item) => inOrder(form.of, item)) : value
  if (!isObject(value)) return value
  switch (form._tag) {
    case 'Closed':
      return closedForm(form, value)
    case 'OrObject':
      return closedForm(form.object, value)
    case 'Cases':
      return closedForm(chosenCase(form, value), value)
    case 'Dictionary':
      return Object.fromEntries(
        Object.keys(value)
          .sort()
          .map((key) => [key, inOrder(form.of, value[key])]),
      )
    case 'Integer':
    case 'String':
    case 'ClientId':
    case 'Boolean':
    case 'Constant':
    case 'Name':
    case 'Nullable':
    case 'List':
    case 'Anything':
      return value
  }
}

/** Serializes a header as one line of JSON, without a trailing newline. */
export const headerText = (header: Header): string =>
  JSON.stringify(inOrder(TraceHeader.form, header))

/** Serializes a trace line as one line of JSON, without a trailing newline. */
export const lineText = (line: Line): string => JSON.stringify(inOrder(TraceLine.form, line))
