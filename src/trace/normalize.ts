/** Converts the values that a trace may spell in several ways to the one form that its codecs accept. */
import { canonicalClientId } from './ClientIds.ts'
import { type ClosedForm, type Form, isObject } from './Codec.ts'

/** Converts the value of an integer field, given the key of the innermost object with fixed keys. */
export type ReadInteger = (key: string, value: unknown) => unknown

type Fields = Readonly<Record<string, unknown>>

const mapFields = (value: Fields, map: (key: string, item: unknown) => unknown): Fields =>
  Object.fromEntries(Object.entries(value).map(([key, item]) => [key, map(key, item)]))

const closedFormOf = (form: Form, value: Fields): ClosedForm | undefined => {
  if (form._tag === 'Cases')
    return form.cases.find(([name]) => value[form.by] === name)?.[1] ?? form.otherwise
  if (form._tag === 'OrObject') return form.object
  return form._tag === 'Closed' ? form : undefined
}

/**
 * Returns a parsed JSON value with canonical client IDs, and with `readInteger` applied to its integer fields.
 * Follows `form`, so that it leaves an opaque value alone, whatever keys that value has.
 */
export const normalize = (form: Form, value: unknown, readInteger?: ReadInteger): unknown => {
  const visit = (of: Form, item: unknown, key: string): unknown => {
    if (of._tag === 'ClientId') return canonicalClientId(item, of.maxIndex)
    if (of._tag === 'Integer') return readInteger ? readInteger(key, item) : item
    if (of._tag === 'List' && Array.isArray(item))
      return item.map((each: unknown) => visit(of.of, each, key))
    if (!isObject(item)) return item
    if (of._tag === 'Dictionary') return mapFields(item, (_, each) => visit(of.of, each, key))
    const fields = closedFormOf(of, item)?.fields
    if (fields === undefined) return item
    return mapFields(item, (name, each) => {
      const field = fields.find(([known]) => known === name)
      return field === undefined ? each : visit(field[1].form, each, name)
    })
  }
  return visit(form, value, '')
}
