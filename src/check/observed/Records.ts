/** Reading the records of the specification: messages and log entries. */
import { at, type FunctionValue, type SequenceValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'

/** The value of a record's field; undefined if it has none of that name. */
export const field = (record: FunctionValue, name: string): Value | undefined => {
  const { items } = record.domain
  for (let k = 0; k < items.length; k++) {
    const key = items[k]
    if (typeof key === 'object' && key.kind === 'String' && key.text === name)
      return record.values[k]
  }
  return undefined
}

/** The same where the specification says that the field is there. */
export const fieldOf = (record: FunctionValue, name: string): Value => {
  const value = field(record, name)
  if (value === undefined) throw new Error(`a record of the specification lacks the field ${name}`)
  return value
}

export const textOf = (value: Value | undefined): string | undefined =>
  typeof value === 'object' && value.kind === 'String' ? value.text : undefined

/** The term of an entry of a log that begins with the first. */
export const termAt = (log: SequenceValue, index: number): Value =>
  fieldOf(at(log, index) as FunctionValue, 'term')

/** Where a log ends: the term and the index of its last entry, 0 if it has none. */
export type End = readonly [term: number, index: number]

export const endOf = (log: SequenceValue): End =>
  log.length === 0 ? [0, 0] : [termAt(log, log.length) as number, log.length]

/** Whether a log that ends so is at least as up to date as another (section 5.4.1). */
export const isUpToDate = (end: End, other: End): boolean =>
  end[0] > other[0] || (end[0] === other[0] && end[1] >= other[1])
