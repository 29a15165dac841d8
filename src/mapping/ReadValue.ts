/** Typed accessors for TLA+ values. Each throws an Error if the value has a different type. */
import type { Value } from '../tla/Tla.ts'

export const numberOf = (value: Value): number => {
  if (typeof value !== 'number') throw new Error('expected an integer')
  return value
}

export const booleanOf = (value: Value): boolean => {
  if (typeof value !== 'boolean') throw new Error('expected TRUE or FALSE')
  return value
}

export const textOf = (value: Value): string => {
  if (typeof value === 'object' && value.kind === 'String') return value.text
  throw new Error('expected a string')
}

export const setItemsOf = (value: Value): readonly Value[] => {
  if (typeof value === 'object' && value.kind === 'Set') return value.items
  throw new Error('expected a set')
}

/** Returns the elements of a sequence in order. */
export const elementsOf = (value: Value): readonly Value[] => {
  if (typeof value !== 'object' || value.kind !== 'Sequence') throw new Error('expected a sequence')
  const elements: Value[] = []
  for (let rest = value; rest.length > 0; rest = rest.parent) elements.push(rest.last)
  return elements.reverse()
}

export interface Mapping {
  readonly domain: readonly Value[]
  /** `images[k]` is the function's value at `domain[k]`. */
  readonly images: readonly Value[]
}

const emptyMapping: Mapping = { domain: [], images: [] }

/**
 * Returns the domain and values of a function. Accepts the empty sequence, which equals the empty
 * function, but rejects other sequences.
 */
export const mappingOf = (value: Value): Mapping => {
  if (typeof value === 'object') {
    if (value.kind === 'Function') return { domain: value.domain.items, images: value.values }
    if (value.kind === 'Sequence' && value.length === 0) return emptyMapping
  }
  throw new Error('expected a function')
}

/** Returns a field of a record, or undefined if the field is missing. */
export const findField = (record: Value, name: string): Value | undefined => {
  const { domain, images } = mappingOf(record)
  return images[domain.findIndex((key) => textOf(key) === name)]
}

/** Returns a field of a record. Throws if the field is missing. */
export const fieldOf = (record: Value, name: string): Value => {
  const value = findField(record, name)
  if (value === undefined) throw new Error(`expected a record with the field ${name}`)
  return value
}
