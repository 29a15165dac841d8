/** Parses a JSON trace line into a step of any TLA+ specification. */
import type { CompiledSpec } from '../compile/CompiledSpec.ts'
import type { ConfigValue } from '../names/Ir.ts'
import { describe, isRecord } from '../values/Compare.ts'
import { fail } from '../values/Failure.ts'
import { fromJson } from '../values/Json.ts'
import type { JsonInput } from '../values/Json.ts'
import { items } from '../values/Sequence.ts'
import { show } from '../values/Show.ts'
import type { FunctionValue, Value } from '../values/Value.ts'

export interface LoggedTlaStep {
  /**
   * The name of the action. If undefined, the line matches any step of Next or a stuttering step.
   */
  readonly action: string | undefined
  readonly args: readonly Value[]
  /** The logged values of variables after the step, each with the variable's index. */
  readonly logged: readonly (readonly [variable: number, value: Value])[]
}

/** Returns the string that represents `value` as a key in a JSON object. */
const nameOf = (value: Value): string =>
  typeof value === 'object' && value.kind === 'String' ? value.text : show(value)

const byName = ({ domain, values }: FunctionValue): ReadonlyMap<string, Value> =>
  new Map(domain.items.map((key, k) => [nameOf(key), values[k] as Value]))

/**
 * Returns true if a logged value matches a value of the specification. A logged record or function
 * may omit fields. A logged array may match a set, because JSON has no sets.
 */
export const matchesLogged = (logged: Value, value: Value | undefined): boolean => {
  if (logged === value) return true
  if (typeof logged !== 'object' || typeof value !== 'object') return false
  if (logged.kind === 'Function' && value.kind === 'Function') {
    const images = byName(value)
    return [...byName(logged)].every(([key, image]) => matchesLogged(image, images.get(key)))
  }
  if (logged.kind === 'Function' && value.kind === 'Sequence')
    return [...byName(logged)].every(([key, image]) =>
      matchesLogged(image, items(value)[Number(key) - 1]),
    )
  if (logged.kind !== 'Sequence') return false
  const list = items(logged)
  if (value.kind === 'Sequence')
    return (
      list.length === value.length && list.every((item, k) => matchesLogged(item, items(value)[k]))
    )
  return (
    value.kind === 'Set' &&
    list.every((item) => value.items.some((element) => matchesLogged(item, element))) &&
    value.items.every((element) => list.some((item) => matchesLogged(item, element)))
  )
}

const fieldsOf = (value: Value | undefined, subject: string): ReadonlyMap<string, Value> => {
  if (
    value === undefined ||
    (typeof value === 'object' && value.kind === 'Sequence' && value.length === 0)
  )
    return new Map()
  return isRecord(value)
    ? byName(value as FunctionValue)
    : fail('type', `${subject} is ${describe(value)}, expected a record`)
}

/** The keys of a line. `note` is for custom data and is ignored. */
const LINE_KEYS = ['action', 'args', 'state', 'note']

const toLoggedStep = ({ specification, interner }: CompiledSpec, record: Value): LoggedTlaStep => {
  const fields = fieldsOf(record, 'the line')
  const unknown = [...fields.keys()].find((key) => !LINE_KEYS.includes(key))
  if (unknown !== undefined)
    fail(
      'argument',
      `the line has the unknown key ${JSON.stringify(unknown)}, expected one of ${LINE_KEYS.join(', ')}; correct the key, move custom data to "note", or provide a mapping that produces only these keys`,
    )
  const [named, args = interner.empty] = [fields.get('action'), fields.get('args')]
  if (typeof args !== 'object' || args.kind !== 'Sequence')
    return fail('type', `args is ${describe(args)}, expected an array`)
  const variables = specification.variables.map(({ name }) => name)
  const logged = [...fieldsOf(fields.get('state'), 'state')].map(([name, value]) =>
    variables.includes(name)
      ? ([variables.indexOf(name), value] as const)
      : fail('argument', `${name} is not a variable, expected one of ${variables.join(', ')}`),
  )
  if (named === undefined && logged.length === 0)
    fail(
      'argument',
      'the line has neither action nor state; log at least one of them, or provide a mapping that produces them',
    )
  return { action: named === undefined ? undefined : nameOf(named), args: items(args), logged }
}

const modelValuesIn = (value: ConfigValue): readonly string[] => {
  if (value.kind === 'Set') return value.items.flatMap(modelValuesIn)
  return value.kind === 'ModelValue' ? [value.name] : []
}

/**
 * Returns a function that converts a JSON trace line to a step, reading any string that names a
 * model value as that model value. The returned function throws a TlaError if the line is
 * malformed.
 *
 * @param mapping the name of an operator in the root module that converts a line to a record with
 *   the fields `action`, `args` and `state`
 * @throws TlaError if `mapping` is not a constant-level operator with one parameter
 */
export const lineReader = (
  compiled: CompiledSpec,
  mapping: string | undefined,
): ((json: JsonInput) => LoggedTlaStep) => {
  const { specification, interner } = compiled
  if (mapping !== undefined && specification.definitions.get(mapping)?.params.length !== 1)
    fail('argument', `module ${specification.module} does not define an operator ${mapping}(line)`)
  if (mapping !== undefined && specification.definitions.get(mapping)?.level !== 0)
    fail(
      'argument',
      `${mapping} reads variables, but a mapping may use only the line and constants`,
    )
  const models = new Set(specification.constants.flatMap(({ value }) => modelValuesIn(value)))
  /**
   * Wraps each string that names a model value in a `#model` tag. Converts null and any number that
   * is not a 32-bit integer, such as a timestamp, to a string, so that these values do not make the
   * line unreadable.
   */
  const normalize = (json: JsonInput): JsonInput => {
    if (typeof json === 'string') return models.has(json) ? { '#model': json } : json
    if (json === null || (typeof json === 'number' && json !== (json | 0)))
      return normalize(String(json))
    if (typeof json !== 'object' || '#model' in json) return json
    if (Array.isArray(json)) return json.map(normalize)
    return Object.fromEntries(Object.entries(json).map(([key, item]) => [key, normalize(item)]))
  }
  return (json) => {
    const value = fromJson(normalize(json), interner)
    return toLoggedStep(
      compiled,
      mapping === undefined ? value : compiled.evaluate(mapping, [value]),
    )
  }
}
