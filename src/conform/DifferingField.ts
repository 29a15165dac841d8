/** Finds the first field in which the core differs from the specification. */
import { fieldOf, mappingOf, numberOf, textOf } from '../mapping/ReadValue.ts'
import { items, show } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import { sameStructure } from './sameStructure.ts'

/** A field and its two values, formatted for a report. */
export interface DifferingField {
  /** The path to the field, such as `snapshot[s1].configuration.voters`. */
  readonly path: string
  readonly spec: string
  readonly core: string
}

/** The operations that the comparison needs on one kind of value. */
interface Notation<A> {
  readonly equals: (a: A, b: A) => boolean
  readonly show: (value: A) => string
  /** Returns the parts of a value by their path suffixes, or undefined if it is shown whole. */
  readonly parts: (value: A) => ReadonlyMap<string, A> | undefined
}

const firstIn = <A>(
  notation: Notation<A>,
  path: string,
  spec: A | undefined,
  core: A | undefined,
): DifferingField | undefined => {
  if (spec !== undefined && core !== undefined) {
    if (notation.equals(spec, core)) return undefined
    const specParts = notation.parts(spec)
    const coreParts = notation.parts(core)
    if (specParts !== undefined && coreParts !== undefined)
      for (const key of new Set([...specParts.keys(), ...coreParts.keys()])) {
        const found = firstIn(notation, path + key, specParts.get(key), coreParts.get(key))
        if (found !== undefined) return found
      }
  }
  const shown = (value: A | undefined) => (value === undefined ? '(absent)' : notation.show(value))
  return spec === core ? undefined : { path, spec: shown(spec), core: shown(core) }
}

const numbered = <A>(elements: readonly A[]): ReadonlyMap<string, A> =>
  new Map(elements.map((element, k) => [`[${k + 1}]`, element]))

const json: Notation<unknown> = {
  equals: sameStructure,
  show: (value) => JSON.stringify(value),
  parts: (value) => {
    if (typeof value !== 'object' || value === null) return undefined
    if (!Array.isArray(value))
      return new Map(Object.entries(value).map(([name, part]) => [`.${name}`, part]))
    // An array of strings is a set of servers, in which positions have no meaning.
    return typeof value[0] === 'string' ? undefined : numbered(value)
  },
}

const suffixOf = (key: Value, servers: readonly string[]): string => {
  if (typeof key !== 'object' || key.kind !== 'String') return `[${show(key)}]`
  return servers.includes(key.text) ? `[${key.text}]` : `.${key.text}`
}

const tla = (servers: readonly string[]): Notation<Value> => ({
  equals: Object.is,
  show,
  parts: (value) => {
    if (typeof value !== 'object') return undefined
    if (value.kind === 'Sequence') return numbered(items(value))
    if (value.kind !== 'Function') return undefined
    return new Map(
      value.domain.items.map((key, k) => [suffixOf(key, servers), value.values[k] as Value]),
    )
  },
})

/**
 * Compares two values of plain data at `path`, and returns undefined if they are equal. Array
 * positions start at 1, as in the specification.
 */
export const differingData = (path: string, spec: unknown, core: unknown) =>
  firstIn(json, path, spec, core)

/** Compares two values of a TLA+ variable, and returns undefined if they are equal. */
export const differingValue = (
  name: string,
  spec: Value,
  core: Value,
  servers: readonly string[],
) => firstIn(tla(servers), name, spec, core)

const copiesIn = (bag: Value, message: Value): number => {
  const { domain, images } = mappingOf(bag)
  return numberOf(images[domain.indexOf(message)] ?? 0)
}

/** Returns the first message that has more copies in `bag` than in `other`. */
const extraMessage = (bag: Value, other: Value): Value | undefined =>
  mappingOf(bag).domain.find((message) => copiesIn(bag, message) > copiesIn(other, message))

/**
 * Compares two bags of messages, and returns undefined if they are equal. If each bag has an extra
 * message, the result is a field of these two messages.
 */
export const differingMessage = (spec: Value, core: Value): DifferingField | undefined => {
  const inSpec = extraMessage(spec, core)
  const inCore = extraMessage(core, spec)
  const message = inSpec ?? inCore
  if (message === undefined) return undefined
  return firstIn(tla([]), `messages[${textOf(fieldOf(message, 'type'))}]`, inSpec, inCore)
}
