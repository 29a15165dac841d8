/**
 * Reads and writes the Informal Trace Format (ITF), which Apalache's ADR-015 defines and Quint also
 * uses. This module does not depend on the model checker.
 *
 * The reader is lenient. It accepts plain JSON integers, a single trace wrapped in an array,
 * duplicate variable names, actions and their arguments ("picks") in either `#meta` or Quint's
 * `mbt::` variables, and both encodings of None. The writer is canonical: it uses `#bigint`, sorts
 * sets and maps, and always emits `varTypes`.
 */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { invariantViolated } from '../raft/Invariant.ts'
import { isObject } from './Codec.ts'
import { show } from './explain.ts'

export type ItfValue =
  | boolean
  | string
  | bigint
  | { readonly _tag: 'Sequence' | 'Tuple' | 'Set'; readonly items: readonly ItfValue[] }
  | { readonly _tag: 'Map'; readonly pairs: readonly (readonly [ItfValue, ItfValue])[] }
  | { readonly _tag: 'Record'; readonly fields: Readonly<Record<string, ItfValue>> }
  /** A value that the producing tool could not serialize, such as an infinite set. */
  | { readonly _tag: 'Unserializable'; readonly text: string }

export interface ItfState {
  /** The action that produced this state, or null if the trace does not record it. */
  readonly action: string | null
  /** The action's arguments, by parameter name. */
  readonly picks: Readonly<Record<string, ItfValue>>
  readonly variables: Readonly<Record<string, ItfValue>>
}

export interface ItfTrace {
  /** The type of each variable in Apalache's notation. Empty if the trace declares no types. */
  readonly varTypes: Readonly<Record<string, string>>
  readonly vars: readonly string[]
  /** The states of the trace, in order. There is always at least one. */
  readonly states: readonly ItfState[]
  /** For an infinite trace, the index of the state that follows the last one. Otherwise null. */
  readonly loop: number | null
}

/**
 * An error in a trace document. The message gives the path, the actual value, and the expected
 * value.
 */
export interface ItfProblem {
  readonly message: string
}

type Read<A> = Either<ItfProblem, A>

const ACTION_VARIABLE = 'mbt::actionTaken'
const PICKS_VARIABLE = 'mbt::nondetPicks'
const TOOL_VARIABLES: readonly string[] = [ACTION_VARIABLE, PICKS_VARIABLE]

/** Limits nesting so that a malformed document cannot overflow the stack. */
const MAX_DEPTH = 200

const problem = (where: string, description: string): Read<never> =>
  left({ message: `${where}: ${description}` })

/** Maps `read` over the items, stopping at the first error. */
const every = <A, B>(items: readonly A[], read: (item: A, at: number) => Read<B>): Read<B[]> => {
  const done: B[] = []
  for (const [at, item] of items.entries()) {
    const one = read(item, at)
    if (one._tag === 'Left') return one
    done.push(one.right)
  }
  return right(done)
}

const readInteger = (text: unknown, where: string): Read<bigint> =>
  typeof text === 'string' && /^-?\d+$/.test(text)
    ? right(BigInt(text))
    : problem(where, `#bigint is ${show(text)}, expected a string of decimal digits`)

const readItems = (
  tag: 'Sequence' | 'Tuple' | 'Set',
  items: unknown,
  where: string,
  depth: number,
): Read<ItfValue> => {
  if (!Array.isArray(items))
    return problem(where, `found ${show(items)}, expected an array of values`)
  const read = every<unknown, ItfValue>(items, (item, at) =>
    readValue(item, `${where}[${at}]`, depth + 1),
  )
  return read._tag === 'Left' ? read : right({ _tag: tag, items: read.right })
}

const readMap = (pairs: unknown, where: string, depth: number): Read<ItfValue> => {
  if (!Array.isArray(pairs))
    return problem(where, `#map is ${show(pairs)}, expected an array of [key, value] pairs`)
  const read = every<unknown, readonly [ItfValue, ItfValue]>(pairs, (pair, at) => {
    const pairPath = `${where}[${at}]`
    const items = readItems('Tuple', pair, pairPath, depth)
    if (items._tag === 'Left') return items
    const [key, value, ...rest] =
      typeof items.right === 'object' && items.right._tag === 'Tuple' ? items.right.items : []
    return key === undefined || value === undefined || rest.length > 0
      ? problem(pairPath, `found ${show(pair)}, expected a [key, value] pair`)
      : right([key, value])
  })
  return read._tag === 'Left' ? read : right({ _tag: 'Map', pairs: read.right })
}

export const readFields = (
  fields: Readonly<Record<string, unknown>>,
  where: string,
  depth: number,
): Read<Readonly<Record<string, ItfValue>>> => {
  const read = every(Object.entries(fields), ([name, value]) => {
    const field = readValue(value, `${where}.${name}`, depth + 1)
    return field._tag === 'Left' ? field : right([name, field.right] as const)
  })
  return read._tag === 'Left' ? read : right(Object.fromEntries(read.right))
}

const readObject = (
  value: Readonly<Record<string, unknown>>,
  where: string,
  depth: number,
): Read<ItfValue> => {
  const [marker, ...others] = Object.keys(value)
  if (marker === undefined || !marker.startsWith('#')) {
    const fields = readFields(value, where, depth)
    return fields._tag === 'Left' ? fields : right({ _tag: 'Record', fields: fields.right })
  }
  if (others.length > 0)
    return problem(
      where,
      `${marker} must be the only key of its object; remove ${others.join(', ')}`,
    )
  const content = value[marker]
  switch (marker) {
    case '#bigint':
      return readInteger(content, where)
    case '#tup':
      return readItems('Tuple', content, where, depth)
    case '#set':
      return readItems('Set', content, where, depth)
    case '#map':
      return readMap(content, where, depth)
    case '#unserializable':
      return right({ _tag: 'Unserializable', text: String(content) })
    default:
      return problem(
        where,
        `unknown key ${marker}, expected #bigint, #tup, #set, #map, or #unserializable`,
      )
  }
}

const readValue = (value: unknown, where: string, depth = 0): Read<ItfValue> => {
  if (depth > MAX_DEPTH)
    return problem(where, `the value is nested more than ${MAX_DEPTH} levels deep`)
  if (typeof value === 'boolean' || typeof value === 'string') return right(value)
  if (typeof value === 'number')
    return Number.isSafeInteger(value)
      ? right(BigInt(value))
      : problem(
          where,
          `found ${value}, expected an integer; write large integers as {"#bigint":"..."}`,
        )
  if (Array.isArray(value)) return readItems('Sequence', value, where, depth)
  return isObject(value)
    ? readObject(value, where, depth)
    : problem(where, `found ${show(value)}, expected a boolean, string, integer, array, or object`)
}

/**
 * Returns false for Quint's None. Checks only the tag, because None's payload varies between
 * versions.
 */
const isPresent = (pick: ItfValue): boolean =>
  !(typeof pick === 'object' && pick._tag === 'Record' && pick.fields['tag'] === 'None')

const unwrapSome = (pick: ItfValue): ItfValue =>
  typeof pick === 'object' && pick._tag === 'Record' && pick.fields['tag'] === 'Some'
    ? (pick.fields['value'] ?? pick)
    : pick

const objectOr = (value: unknown): Readonly<Record<string, unknown>> =>
  isObject(value) ? value : {}

const readPicks = (
  state: Readonly<Record<string, unknown>>,
  where: string,
): Read<Readonly<Record<string, ItfValue>>> => {
  const given = state[PICKS_VARIABLE] ?? objectOr(state['#meta'])['picks']
  const read = readFields(objectOr(given), `${where} picks`, 0)
  if (read._tag === 'Left') return read
  const picks = Object.entries(read.right).filter(([, pick]) => isPresent(pick))
  return right(Object.fromEntries(picks.map(([name, pick]) => [name, unwrapSome(pick)])))
}

const readAction = (state: Readonly<Record<string, unknown>>): string | null => {
  const given = state[ACTION_VARIABLE] ?? objectOr(state['#meta'])['action']
  return typeof given === 'string' ? given : null
}

const readState = (state: unknown, vars: readonly string[], where: string): Read<ItfState> => {
  if (!isObject(state))
    return problem(where, `found ${show(state)}, expected a state (a JSON object)`)
  const missing = vars.find((name) => !Object.hasOwn(state, name))
  if (missing !== undefined)
    return problem(
      where,
      `the variable ${missing} has no value; add a value or remove it from vars`,
    )
  const ours = Object.keys(state).filter(
    (name) => name !== '#meta' && !TOOL_VARIABLES.includes(name),
  )
  const unknown = ours.find((name) => !vars.includes(name))
  if (unknown !== undefined)
    return problem(
      where,
      `unknown variable ${unknown}, expected one of ${vars.join(', ')}; add it to vars`,
    )
  const values = Object.fromEntries(ours.map((name) => [name, state[name]]))
  const variables = readFields(values, where, 0)
  if (variables._tag === 'Left') return variables
  const picks = readPicks(state, where)
  if (picks._tag === 'Left') return picks
  return right({ action: readAction(state), picks: picks.right, variables: variables.right })
}

const readVars = (vars: unknown): Read<readonly string[]> => {
  if (!Array.isArray(vars))
    return problem('vars', `found ${show(vars)}, expected an array of variable names`)
  const names = every<unknown, string>(vars, (name, at) =>
    typeof name === 'string'
      ? right(name)
      : problem(`vars[${at}]`, `found ${show(name)}, expected a string`),
  )
  if (names._tag === 'Left') return names
  return right([...new Set(names.right)].filter((name) => !TOOL_VARIABLES.includes(name)))
}

const readVarTypes = (meta: unknown): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(objectOr(objectOr(meta)['varTypes'])).flatMap(([name, type]) =>
      typeof type === 'string' && !TOOL_VARIABLES.includes(name) ? [[name, type] as const] : [],
    ),
  )

const readTrace = (document: unknown): Read<ItfTrace> => {
  if (!isObject(document))
    return problem(
      'the document',
      `found ${show(document)}, expected an object with vars and states`,
    )
  const vars = readVars(document['vars'])
  if (vars._tag === 'Left') return vars
  const states = document['states']
  if (!Array.isArray(states) || states.length === 0)
    return problem('states', `found ${show(states)}, expected a non-empty array of states`)
  const read = every<unknown, ItfState>(states, (state, at) =>
    readState(state, vars.right, `states[${at}]`),
  )
  if (read._tag === 'Left') return read
  const loop = document['loop']
  const isState = typeof loop === 'number' && Object.hasOwn(states, `${loop}`)
  if (loop !== undefined && !isState)
    return problem('loop', `found ${show(loop)}, expected the index of a state`)
  return right({
    varTypes: readVarTypes(document['#meta']),
    vars: vars.right,
    states: read.right,
    loop: typeof loop === 'number' ? loop : null,
  })
}

/** Reads one ITF trace from parsed JSON. Returns the trace or the first error. */
export const readItf = (document: unknown): Read<ItfTrace> => {
  if (!Array.isArray(document)) return readTrace(document)
  return document.length === 1
    ? readTrace(document[0])
    : problem(
        'the document',
        `found ${document.length} traces, expected exactly one; put each trace in its own file`,
      )
}

const inOrder = (texts: readonly string[]): string =>
  texts.toSorted((a, b) => (a < b ? -1 : Number(a > b))).join(',')

/**
 * Serializes a value as canonical JSON. Sets, maps, and records are sorted, so equal values produce
 * equal strings.
 */
export const itfText = (value: ItfValue): string => {
  if (typeof value === 'bigint') return `{"#bigint":"${value}"}`
  if (typeof value !== 'object') return JSON.stringify(value)
  switch (value._tag) {
    case 'Sequence':
      return `[${value.items.map(itfText).join(',')}]`
    case 'Tuple':
      return `{"#tup":[${value.items.map(itfText).join(',')}]}`
    case 'Set':
      return `{"#set":[${inOrder([...new Set(value.items.map(itfText))])}]}`
    case 'Map':
      return `{"#map":[${inOrder(value.pairs.map(([k, v]) => `[${itfText(k)},${itfText(v)}]`))}]}`
    case 'Record':
      return fieldsText(value.fields)
    case 'Unserializable':
      return `{"#unserializable":${JSON.stringify(value.text)}}`
  }
}

const fieldsText = (fields: Readonly<Record<string, ItfValue>>): string =>
  `{${inOrder(Object.entries(fields).map(([name, of]) => `${JSON.stringify(name)}:${itfText(of)}`))}}`

const some = (value: ItfValue): ItfValue => ({ _tag: 'Record', fields: { tag: 'Some', value } })

const stateText = (vars: readonly string[], state: ItfState, index: number): string => {
  const picks = Object.entries(state.picks)
  const action = JSON.stringify(state.action)
  const meta = `"index":${index},"action":${action},"picks":${fieldsText(state.picks)}`
  const options = fieldsText(Object.fromEntries(picks.map(([name, pick]) => [name, some(pick)])))
  return `{${[
    `"#meta":{${meta}}`,
    `"${ACTION_VARIABLE}":${JSON.stringify(state.action ?? '')}`,
    `"${PICKS_VARIABLE}":${options}`,
    ...vars.map(
      (name) =>
        `${JSON.stringify(name)}:${itfText(state.variables[name] ?? invariantViolated(`${name} has no value`))}`,
    ),
  ].join(',')}}`
}

/** Serializes a trace as an ITF document with one state per line. */
export const writeItf = ({ varTypes, vars, states, loop }: ItfTrace): string =>
  [
    '{',
    `"#meta":${JSON.stringify({ format: 'ITF', varTypes })},`,
    `"vars":${JSON.stringify([...TOOL_VARIABLES, ...vars])},`,
    ...(loop === null ? [] : [`"loop":${loop},`]),
    '"states":[',
    states.map((state, at) => stateText(vars, state, at)).join(',\n'),
    ']',
    '}',
    '',
  ].join('\n')
