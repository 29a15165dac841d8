/**
 * Reads and writes the Informal Trace Format (ITF), which Apalache's ADR-015 defines and Quint also
 * uses. This module does not depend on the model checker.
 *
 * The reader is lenient. It accepts plain JSON integers, a single trace wrapped in an array,
 * duplicate variable names, actions and their arguments ("picks") in either `#meta` or Quint's
 * `mbt::` variables, and both encodings of None. The writer is canonical: it uses `#bigint`, sorts
 * sets and maps, and always emits `varTypes`.
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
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

type Read<A> = E.Either<ItfProblem, A>

const ACTION_VARIABLE = 'mbt::actionTaken'
const PICKS_VARIABLE = 'mbt::nondetPicks'
const TOOL_VARIABLES: readonly string[] = [ACTION_VARIABLE, PICKS_VARIABLE]

/** Limits nesting so that a malformed document cannot overflow the stack. */
const MAX_DEPTH = 200

const problem = (where: string, description: string): Read<never> =>
  E.left({ message: `${where}: ${description}` })

const readInteger = (text: unknown, where: string): Read<bigint> =>
  typeof text === 'string' && /^-?\d+$/.test(text)
    ? E.right(BigInt(text))
    : problem(where, `#bigint is ${show(text)}, expected a string of decimal digits`)

const readItems = (
  tag: 'Sequence' | 'Tuple' | 'Set',
  items: unknown,
  where: string,
  depth: number,
): Read<ItfValue> => {
  if (!Array.isArray(items))
    return problem(where, `found ${show(items)}, expected an array of values`)
  return pipe(
    items,
    E.traverseArrayWithIndex((at, item) => readValue(item, `${where}[${at}]`, depth + 1)),
    E.map((values) => ({ _tag: tag, items: values })),
  )
}

const readPair = (
  pair: unknown,
  where: string,
  depth: number,
): Read<readonly [ItfValue, ItfValue]> =>
  E.flatMap(readItems('Tuple', pair, where, depth), (tuple) => {
    const [key, value, ...rest] =
      typeof tuple === 'object' && tuple._tag === 'Tuple' ? tuple.items : []
    return key === undefined || value === undefined || rest.length > 0
      ? problem(where, `found ${show(pair)}, expected a [key, value] pair`)
      : E.right([key, value] as const)
  })

const readMap = (pairs: unknown, where: string, depth: number): Read<ItfValue> => {
  if (!Array.isArray(pairs))
    return problem(where, `#map is ${show(pairs)}, expected an array of [key, value] pairs`)
  return pipe(
    pairs,
    E.traverseArrayWithIndex((at, pair) => readPair(pair, `${where}[${at}]`, depth)),
    E.map((read) => ({ _tag: 'Map', pairs: read })),
  )
}

export const readFields = (
  fields: Readonly<Record<string, unknown>>,
  where: string,
  depth: number,
): Read<Readonly<Record<string, ItfValue>>> =>
  pipe(
    Object.entries(fields),
    E.traverseArray(([name, value]) =>
      pipe(
        readValue(value, `${where}.${name}`, depth + 1),
        E.map((field) => [name, field] as const),
      ),
    ),
    E.map((entries) => Object.fromEntries(entries)),
  )

const readObject = (
  value: Readonly<Record<string, unknown>>,
  where: string,
  depth: number,
): Read<ItfValue> => {
  const [marker, ...others] = Object.keys(value)
  if (marker === undefined || !marker.startsWith('#'))
    return pipe(
      readFields(value, where, depth),
      E.map((fields) => ({ _tag: 'Record', fields })),
    )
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
      return E.right({ _tag: 'Unserializable', text: String(content) })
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
  if (typeof value === 'boolean' || typeof value === 'string') return E.right(value)
  if (typeof value === 'number')
    return Number.isSafeInteger(value)
      ? E.right(BigInt(value))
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
  return pipe(
    readFields(objectOr(given), `${where} picks`, 0),
    E.map((fields) => Object.entries(fields).filter(([, pick]) => isPresent(pick))),
    E.map((picks) => Object.fromEntries(picks.map(([name, pick]) => [name, unwrapSome(pick)]))),
  )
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
  return pipe(
    E.Do,
    E.bind('variables', () => readFields(values, where, 0)),
    E.bind('picks', () => readPicks(state, where)),
    E.map(({ picks, variables }) => ({ action: readAction(state), picks, variables })),
  )
}

const readVars = (vars: unknown): Read<readonly string[]> => {
  if (!Array.isArray(vars))
    return problem('vars', `found ${show(vars)}, expected an array of variable names`)
  return pipe(
    vars,
    E.traverseArrayWithIndex((at, name) =>
      typeof name === 'string'
        ? E.right(name)
        : problem(`vars[${at}]`, `found ${show(name)}, expected a string`),
    ),
    E.map((names) => [...new Set(names)].filter((name) => !TOOL_VARIABLES.includes(name))),
  )
}

const readVarTypes = (meta: unknown): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(objectOr(objectOr(meta)['varTypes'])).flatMap(([name, type]) =>
      typeof type === 'string' && !TOOL_VARIABLES.includes(name) ? [[name, type] as const] : [],
    ),
  )

const readStates = (states: unknown, vars: readonly string[]): Read<readonly ItfState[]> =>
  Array.isArray(states) && states.length > 0
    ? pipe(
        states,
        E.traverseArrayWithIndex((at, state) => readState(state, vars, `states[${at}]`)),
      )
    : problem('states', `found ${show(states)}, expected a non-empty array of states`)

const readLoop = (loop: unknown, states: readonly ItfState[]): Read<number | null> => {
  if (loop === undefined) return E.right(null)
  return typeof loop === 'number' && Object.hasOwn(states, `${loop}`)
    ? E.right(loop)
    : problem('loop', `found ${show(loop)}, expected the index of a state`)
}

const readTrace = (document: unknown): Read<ItfTrace> => {
  if (!isObject(document))
    return problem(
      'the document',
      `found ${show(document)}, expected an object with vars and states`,
    )
  return pipe(
    E.Do,
    E.bind('vars', () => readVars(document['vars'])),
    E.bind('states', ({ vars }) => readStates(document['states'], vars)),
    E.bind('loop', ({ states }) => readLoop(document['loop'], states)),
    E.map((trace) => ({ varTypes: readVarTypes(document['#meta']), ...trace })),
  )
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
