/** Accessors for the specification's messages, log entries and logs. */
import {
  at,
  type FunctionValue,
  type Interner,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { MessageType } from '../../trace/Variables.ts'

/** Returns the value of a record's field, or undefined if the record has no such field. */
export const field = (record: FunctionValue, name: string): Value | undefined => {
  const { items } = record.domain
  for (let k = 0; k < items.length; k++)
    if ((items[k] as { readonly text?: string }).text === name) return record.values[k]
  return undefined
}

/** Returns the value of a record's field. Throws if the record has no such field. */
export const fieldOf = (record: FunctionValue, name: string): Value => {
  const value = field(record, name)
  if (value === undefined) throw new Error(`internal error: a TLA+ record has no field ${name}`)
  return value
}

/** Returns the value of a record's integer field. Throws if the record has no such field. */
export const numberAt = (record: FunctionValue, name: string): number =>
  fieldOf(record, name) as number

/** Returns the contents of a TLA+ string, or undefined for any other value. */
export const textOf = (value: Value | undefined): string | undefined =>
  typeof value === 'object' && value.kind === 'String' ? value.text : undefined

export const isNil = (value: Value): boolean =>
  typeof value === 'object' && value.kind === 'ModelValue'

export const typeOf = (message: FunctionValue): MessageType =>
  textOf(fieldOf(message, 'type')) as MessageType

/** Returns the term of the entry at `index` in a log that starts at index 1. */
export const termAt = (log: SequenceValue, index: number): number =>
  numberAt(at(log, index) as FunctionValue, 'term')

/** Returns true if a log that starts at index 1 reaches `index`, and has `term` there if that is given. */
export const hasEntry = (log: SequenceValue, index: number, term?: number): boolean =>
  index === 0 || (index <= log.length && (term === undefined || termAt(log, index) === term))

/** Returns true if the last elements of a sequence are those of `suffix`. */
export const endsWithAll = (sequence: SequenceValue, suffix: SequenceValue): boolean => {
  if (sequence.length < suffix.length) return false
  for (let a = sequence, b = suffix; a !== b && b.length > 0; a = a.parent, b = b.parent)
    if (a.last !== b.last) return false
  return true
}

/** Returns the `count` elements of a sequence that follow position `after`. */
export const slice = (sequence: SequenceValue, after: number, count: number): readonly Value[] => {
  const elements: Value[] = []
  for (let s = prefix(sequence, after + count); elements.length < count; s = s.parent)
    elements.push(s.last)
  return elements.reverse()
}

/** Returns a record with those of its fields replaced for which `fields` has a value. */
export const withFields = (
  { fn }: Interner,
  { domain, values }: FunctionValue,
  fields: Readonly<Record<string, Value | undefined>>,
): FunctionValue => {
  const replaced = domain.items.map((key, k) => fields[textOf(key) ?? ''] ?? (values[k] as Value))
  return fn(domain, replaced) as FunctionValue
}
