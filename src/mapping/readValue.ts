/** Reading values of the specification that must have a certain shape, or an error that says which. */
import type { Value } from '../tla/Tla.ts'

export const numberOf = (value: Value): number => {
  if (typeof value !== 'number') throw new Error('expected a number')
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

/** The elements of a sequence, in order. */
export const elementsOf = (value: Value): readonly Value[] => {
  if (typeof value !== 'object' || value.kind !== 'Sequence') throw new Error('expected a sequence')
  const elements: Value[] = []
  for (let rest = value; rest.length > 0; rest = rest.parent) elements.push(rest.last)
  return elements.reverse()
}

export interface Mapping {
  readonly domain: readonly Value[]
  /** `images[k]` belongs to `domain[k]`. */
  readonly images: readonly Value[]
}

const emptyMapping: Mapping = { domain: [], images: [] }

/** A function whose domain holds no numbers; the empty one is the empty sequence. */
export const mappingOf = (value: Value): Mapping => {
  if (typeof value === 'object') {
    if (value.kind === 'Function') return { domain: value.domain.items, images: value.values }
    if (value.kind === 'Sequence' && value.length === 0) return emptyMapping
  }
  throw new Error('expected a function')
}

/** A function whose domain holds only numbers; over 1 to n it is a sequence. */
export const numberMappingOf = (
  value: Value,
): { readonly domain: readonly number[]; readonly images: readonly Value[] } => {
  if (typeof value === 'object' && value.kind === 'Sequence') {
    const images = elementsOf(value)
    return { domain: images.map((_, k) => k + 1), images }
  }
  const { domain, images } = mappingOf(value)
  return { domain: domain.map(numberOf), images }
}

/** A field that a record must have. */
export const fieldOf = (record: Value, name: string): Value => {
  const { domain, images } = mappingOf(record)
  const value = images[domain.findIndex((key) => textOf(key) === name)]
  if (value === undefined) throw new Error(`expected a record with the field ${name}`)
  return value
}
