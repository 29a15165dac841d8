/** Formats the JSON values in a trace as TLA+ literals. */
import { isObject } from '../../src/trace/Codec.ts'
import { type ValueKind, variables } from '../../src/trace/Variables.ts'

/** Formats a TLA+ string. For TLC's sake, anything but printable ASCII becomes `<code point>`. */
const stringLiteral = (value: string): string =>
  `"${value
    .replaceAll('\\', '\\\\')
    .replaceAll('"', '\\"')
    .replace(/[^ -~]/gu, (character) => `<${String(character.codePointAt(0))}>`)}"`

/** Formats a JSON value as TLA+. Null becomes Nil, and an empty object the empty function. */
export const literal = (value: unknown): string => {
  if (value === null) return 'Nil'
  if (typeof value === 'string') return stringLiteral(value)
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE'
  if (Array.isArray(value)) return `<<${value.map(literal).join(', ')}>>`
  if (isObject(value)) return record(Object.entries(value))
  return JSON.stringify(value)
}

const variablesOf = (wanted: ValueKind<unknown>['kind']): readonly string[] =>
  Object.entries(variables).flatMap(([name, { kind }]) => (kind === wanted ? [name] : []))

/** Fields that are arrays in JSON but sets in TLA+. */
const sets: ReadonlySet<string> = new Set([
  ...variablesOf('servers'),
  'voters',
  'newVoters',
  'learners',
  'commands',
  'requests',
])
/**
 * Fields that map servers to indexes. They cannot be records, because a server ID need not be a
 * TLA+ identifier. A message field of the same name is a plain number.
 */
const functions: ReadonlySet<string> = new Set(variablesOf('perPeer'))

const fieldLiteral = (key: string, value: unknown): string => {
  if (sets.has(key) && Array.isArray(value)) return set(value)
  return functions.has(key) && isObject(value) ? perServer(value) : literal(value)
}

const pair = ([key, value]: readonly [string, unknown]): string =>
  `${key} |-> ${fieldLiteral(key, value)}`

/** Formats fields as a TLA+ record, omitting those whose value is undefined. */
export const record = (fields: readonly (readonly [string, unknown])[]): string => {
  const given = fields.filter(([, value]) => value !== undefined)
  return given.length === 0 ? '<<>>' : `[${given.map(pair).join(', ')}]`
}

const perServer = (indexes: Readonly<Record<string, unknown>>): string =>
  Object.entries(indexes)
    .map(([server, index]) => `(${stringLiteral(server)} :> ${literal(index)})`)
    .join(' @@ ') || '<<>>'

export const set = (members: readonly unknown[]): string => `{${members.map(literal).join(', ')}}`
