/** Values of a trace as TLA+ writes them. */
import { isObject } from '../../src/trace/Codec.ts'
import { type Kind, variables } from '../../src/trace/Variables.ts'

/** A string of TLA+. TLC reads plain ASCII best, so the rest is written by its code. */
const text = (value: string): string =>
  `"${value
    .replaceAll('\\', '\\\\')
    .replaceAll('"', '\\"')
    .replace(/[^ -~]/gu, (character) => `<${String(character.codePointAt(0))}>`)}"`

/** JSON as TLA+ writes it: null is Nil, an empty object the function of nothing. */
export const literal = (value: unknown): string => {
  if (value === null) return 'Nil'
  if (typeof value === 'string') return text(value)
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE'
  if (Array.isArray(value)) return `<<${value.map(literal).join(', ')}>>`
  if (isObject(value)) return record(Object.entries(value))
  return JSON.stringify(value)
}

const variablesOf = (wanted: Kind<unknown>['kind']): readonly string[] =>
  Object.entries(variables).flatMap(([name, { kind }]) => (kind === wanted ? [name] : []))

/** Fields that hold sets, which JSON lists. */
const sets: ReadonlySet<string> = new Set([
  ...variablesOf('servers'),
  ...['voters', 'newVoters', 'learners', 'commands', 'requests'],
])
/** Fields that hold functions of servers, which need not be identifiers; a message's are numbers. */
const functions: ReadonlySet<string> = new Set(variablesOf('perPeer'))

const fieldLiteral = (key: string, value: unknown): string => {
  if (sets.has(key) && Array.isArray(value)) return set(value)
  return functions.has(key) && isObject(value) ? perServer(value) : literal(value)
}

const pair = ([key, value]: readonly [string, unknown]): string =>
  `${key} |-> ${fieldLiteral(key, value)}`

export const record = (fields: readonly (readonly [string, unknown])[]): string => {
  const given = fields.filter(([, value]) => value !== undefined)
  return given.length === 0 ? '<<>>' : `[${given.map(pair).join(', ')}]`
}

const perServer = (indexes: Readonly<Record<string, unknown>>): string =>
  Object.entries(indexes)
    .map(([server, index]) => `(${text(server)} :> ${literal(index)})`)
    .join(' @@ ') || '<<>>'

export const set = (members: readonly unknown[]): string => `{${members.map(literal).join(', ')}}`
