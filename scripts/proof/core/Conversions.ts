/**
 * Converts terms between types that TypeScript considers compatible. JavaScript does nothing at
 * these points, so the converted term must stand for the same value. In particular, a conversion
 * never drops a field, which a later spread or `in` would still see in JavaScript.
 */
import { demand, reject } from './Rejection.ts'
import {
  absenceOf,
  admits,
  type CoreType,
  JSON_VALUE,
  NEVER,
  required,
  sameType,
  showType,
  STRING,
  type StructureField,
  type StructureType,
  type TypedTerm,
} from './Types.ts'

/** A property's name in JavaScript, and its value. */
export type PropertyTerm = TypedTerm & { readonly key: string }

/**
 * Returns the field for a property. If the property has one field per type, `typeOf` selects it.
 */
export const fieldOf = (
  structure: CoreType,
  key: string,
  typeOf?: () => CoreType,
): StructureField => {
  demand(structure.kind === 'Structure', `expected an object, but found ${showType(structure)}`)
  const fields = structure.fields.filter((field) => field.key === key)
  const [first] = fields
  demand(first !== undefined, `${structure.name} has no field ${key}, but the object would keep it`)
  if (fields.length === 1) return first
  return (
    fields.find(({ type }) => typeOf !== undefined && sameType(required(type), typeOf())) ??
    reject(`the field ${key} has several types`)
  )
}

/** Returns a term for each field of an object. */
export const propertiesOf = ({ term, type }: TypedTerm): readonly PropertyTerm[] => {
  demand(type.kind === 'Structure', `expected an object, but found ${showType(type)}`)
  return type.fields.map(({ key }) => {
    const field = fieldOf(type, key)
    return { key, term: `${term}.${field.name}`, type: field.type }
  })
}

/**
 * Demands that an object of a union type has the properties of exactly one member. The compiler
 * assumes this when it narrows with `in`, but does not check it.
 */
export const demandVariant = ({ name, variants }: StructureType, keys: readonly string[]): void => {
  demand(
    variants?.some((variant) => variant.toSorted().join() === keys.toSorted().join()) ?? true,
    `expected exactly the fields of one member of ${name}`,
  )
}

/** Builds a structure, optionally as an update of `base`. The last value of a property counts. */
export const buildStructure = (
  structure: StructureType,
  properties: readonly PropertyTerm[],
  base?: string,
): string => {
  const latest = new Map(properties.map((property) => [property.key, property]))
  const assignments = [...latest].map(([key, value]) => {
    const { name, type } = fieldOf(structure, key, () => required(value.type))
    return `${name} := ${convert(value, type)}`
  })
  return `({ ${base === undefined ? '' : `${base} with `}${assignments.join(', ')} } : ${structure.name})`
}

const convertEach = (term: string, from: CoreType, to: CoreType): string =>
  `(${term}.map fun x' => ${convert({ term: "x'", type: from }, to)})`

/**
 * Converts an `Option` that keeps or loses its outermost `none`. Returns undefined in other cases.
 */
const convertOption = ({ term, type: from }: TypedTerm, to: CoreType): string | undefined => {
  if (from.kind !== 'Option') return undefined
  if (to.kind === 'Option' && to.absent === from.absent) {
    if (from.of === NEVER) return 'none'
    // The compiler takes `{ a: null }` for a `{}`, and that for an `{ a?: number }`.
    demand(
      from.absent !== 'undefined' || !convertEach('', from.of, to.of).includes('Js.present'),
      'expected a check for undefined before the value is narrowed further',
    )
    return convertEach(term, from.of, to.of)
  }
  if (to === JSON_VALUE && from.absent === 'null' && from.of === NEVER) return 'Js.Json.null'
  if (from.absent === 'none' || admits(to, from.absent)) return undefined
  // The compiler allows this conversion only where it has ruled out the absent value.
  return convert({ term: `(Js.present ${term})`, type: from.of }, to)
}

/** Returns a term of type `to` for the same JavaScript value. */
export const convert = (value: TypedTerm, to: CoreType): string => {
  const { term, type: from } = value
  if (sameType(from, to)) return term
  const converted = convertOption(value, to)
  if (converted !== undefined) return converted
  if (to.kind === 'Option' && to.absent !== 'none') return `(some ${convert(value, to.of)})`
  if (from === STRING && to === JSON_VALUE) return `(Js.Json.string ${term})`
  if (from.kind === 'List' && to.kind === 'List')
    return from.of === NEVER ? '([])' : convertEach(term, from.of, to.of)
  demand(
    from.kind === 'Structure' && to.kind === 'Structure',
    `expected ${showType(to)}, but found ${showType(from)}`,
  )
  demandVariant(
    to,
    from.fields.map(({ key }) => key),
  )
  return buildStructure(to, propertiesOf(value))
}

/**
 * Like `convert`, but drops the fields that `to` lacks. This is only right for the argument of a
 * function that does nothing with it but read fields.
 */
export const project = (value: TypedTerm, to: CoreType): string => {
  if (
    value.type.kind !== 'Structure' ||
    to.kind !== 'Structure' ||
    to.variants ||
    sameType(value.type, to)
  )
    return convert(value, to)
  return buildStructure(
    to,
    propertiesOf(value).filter(({ key }) => to.fields.some((field) => field.key === key)),
  )
}

/** Returns true if an object may lack the field. */
export const isOptional = ({ type }: { readonly type: CoreType }): boolean =>
  absenceOf(type) === 'undefined'
