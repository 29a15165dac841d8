/** A line of a log, as what it says of a step of any specification. */
import type { CompiledSpec } from '../compile/Machine.ts'
import type { ConfigValue } from '../names/Ir.ts'
import { describe, isRecord } from '../values/Compare.ts'
import { fail } from '../values/Failure.ts'
import { fromJson } from '../values/Json.ts'
import type { JsonInput } from '../values/Json.ts'
import { items } from '../values/Sequence.ts'
import { show } from '../values/Show.ts'
import type { FunctionValue, Value } from '../values/Value.ts'

export interface Line {
  /** undefined: any one step, or none. */
  readonly action: string | undefined
  readonly args: readonly Value[]
  /** What is shown of the state after it, by the positions of the variables. */
  readonly shown: readonly (readonly [variable: number, value: Value])[]
}

/** As the key of an object in JSON has it. */
const nameOf = (value: Value): string =>
  typeof value === 'object' && value.kind === 'String' ? value.text : show(value)

const byName = ({ domain, values }: FunctionValue): ReadonlyMap<string, Value> =>
  new Map(domain.items.map((key, k) => [nameOf(key), values[k] as Value]))

/** A record or function may be shown in part; a list, the only kind that JSON has, may stand for a set. */
export const fits = (shown: Value, value: Value | undefined): boolean => {
  if (shown === value) return true
  if (typeof shown !== 'object' || typeof value !== 'object') return false
  if (shown.kind === 'Function' && value.kind === 'Function') {
    const images = byName(value)
    return [...byName(shown)].every(([key, image]) => fits(image, images.get(key)))
  }
  if (shown.kind === 'Function' && value.kind === 'Sequence')
    return [...byName(shown)].every(([key, image]) => fits(image, items(value)[Number(key) - 1]))
  if (shown.kind !== 'Sequence') return false
  const list = items(shown)
  if (value.kind === 'Sequence')
    return list.length === value.length && list.every((item, k) => fits(item, items(value)[k]))
  return (
    value.kind === 'Set' &&
    list.every((item) => value.items.some((element) => fits(item, element))) &&
    value.items.every((element) => list.some((item) => fits(item, element)))
  )
}

const fieldsOf = (value: Value | undefined, what: string): ReadonlyMap<string, Value> => {
  if (
    value === undefined ||
    (typeof value === 'object' && value.kind === 'Sequence' && value.length === 0)
  )
    return new Map()
  return isRecord(value)
    ? byName(value as FunctionValue)
    : fail('type', `${what} is ${describe(value)}, expected a record`)
}

const lineOf = ({ specification, interner }: CompiledSpec, record: Value): Line => {
  const fields = fieldsOf(record, 'the line')
  const [named, args = interner.empty] = [fields.get('action'), fields.get('args')]
  if (typeof args !== 'object' || args.kind !== 'Sequence')
    return fail('type', `args is ${describe(args)}, expected a list`)
  const variables = specification.variables.map(({ name }) => name)
  const shown = [...fieldsOf(fields.get('state'), 'state')].map(([name, value]) =>
    variables.includes(name)
      ? ([variables.indexOf(name), value] as const)
      : fail('argument', `${name} is no variable, expected one of ${variables.join(', ')}`),
  )
  if (named === undefined && shown.length === 0)
    fail(
      'argument',
      'the line has neither action nor state; log these, or name a mapping that makes them',
    )
  return { action: named === undefined ? undefined : nameOf(named), args: items(args), shown }
}

const modelValuesIn = (value: ConfigValue): readonly string[] => {
  if (value.kind === 'Set') return value.items.flatMap(modelValuesIn)
  return value.kind === 'ModelValue' ? [value.name] : []
}

/**
 * A function that reads lines, in which the name of a model value is that value. It throws a TlaError
 * for what is no line.
 *
 * @param mapping an operator of the root module that makes `[action, args, state]` of a line
 */
export const lineReader = (
  machine: CompiledSpec,
  mapping: string | undefined,
): ((json: JsonInput) => Line) => {
  const { specification, interner } = machine
  if (mapping !== undefined && specification.definitions.get(mapping)?.params.length !== 1)
    fail('argument', `module ${specification.module} defines no operator ${mapping}(line)`)
  if (mapping !== undefined && specification.definitions.get(mapping)?.level !== 0)
    fail('argument', `${mapping} reads variables; a mapping has only the line and the constants`)
  const models = new Set(specification.constants.flatMap(({ value }) => modelValuesIn(value)))
  /** What TLA+ has no value for, such as a time, is text: it must not keep a line from being read. */
  const prepared = (json: JsonInput): JsonInput => {
    if (typeof json === 'string') return models.has(json) ? { '#model': json } : json
    if (json === null || (typeof json === 'number' && json !== (json | 0)))
      return prepared(String(json))
    if (typeof json !== 'object' || '#model' in json) return json
    if (Array.isArray(json)) return json.map(prepared)
    return Object.fromEntries(Object.entries(json).map(([key, item]) => [key, prepared(item)]))
  }
  return (json) => {
    const value = fromJson(prepared(json), interner)
    return lineOf(machine, mapping === undefined ? value : machine.evaluate(mapping, [value]))
  }
}
