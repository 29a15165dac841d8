/** Converts runs of the specification to and from the Informal Trace Format (ITF). */
import * as E from 'fp-ts/lib/Either.js'
import type { ItfState, ItfTrace, ItfValue } from '../../trace/itf.ts'
import { forEachKind, type ValueKind, variables } from '../../trace/Variables.ts'
import {
  byServer,
  nameOf,
  type SpecJson,
  type JsonObject,
  type JsonRun,
  type JsonRunState,
} from './SpecRun.ts'

/** ITF has no null value, so Nil is written as this string. */
const NIL = 'Nil'

/** Record fields that hold sets. JSON uses arrays for both sets and sequences. */
const setFields: ReadonlySet<string> = new Set(['voters', 'newVoters', 'learners'])

/** The type of each kind of value, in the notation of Apalache's type checker. */
const typeOf = {
  number: 'Int',
  flag: 'Bool',
  name: 'Str',
  server: 'Str',
  servers: 'Set(Str)',
  perPeer: '(Str -> Int)',
  entries: 'Seq(entry)',
  configuration: 'configuration',
  data: 'Seq(piece)',
} as const satisfies Readonly<Record<ValueKind<unknown>['kind'], string>>

const { currentTerm, votedFor, ...others } = forEachKind(
  variables,
  ({ kind }) => `Str -> ${typeOf[kind]}`,
)
const varTypes: Readonly<Record<string, string>> = {
  messages: 'message -> Int',
  currentTerm,
  votedFor,
  log: `Str -> ${typeOf.entries}`,
  ...others,
}

const isObject = (json: SpecJson): json is JsonObject =>
  typeof json === 'object' && json !== null && !Array.isArray(json)

const toItf = (json: SpecJson): ItfValue => {
  if (json === null) return NIL
  if (typeof json === 'number') return BigInt(json)
  if (isObject(json)) return { _tag: 'Record', fields: fieldsToItf(json) }
  return typeof json === 'object' ? { _tag: 'Sequence', items: json.map(toItf) } : json
}

const setOrSequence = (isSet: boolean, value: SpecJson): ItfValue =>
  isSet && Array.isArray(value)
    ? { _tag: 'Set', items: value.map((item: SpecJson) => toItf(item)) }
    : toItf(value)

const fieldsToItf = (fields: JsonObject): Readonly<Record<string, ItfValue>> =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      setOrSequence(setFields.has(name), value),
    ]),
  )

const mapOf = (entries: readonly (readonly [string, ItfValue])[]): ItfValue => ({
  _tag: 'Map',
  pairs: entries,
})

const serverVariable = (name: string, value: SpecJson): ItfValue =>
  varTypes[name] === `Str -> ${typeOf.perPeer}` && isObject(value)
    ? mapOf(Object.entries(value).map(([peer, index]) => [peer, toItf(index)]))
    : setOrSequence(varTypes[name] === `Str -> ${typeOf.servers}`, value)

const variablesOf = ({ servers, messages }: JsonRunState): Readonly<Record<string, ItfValue>> => ({
  messages: {
    _tag: 'Map',
    pairs: messages.map(({ message, copies }) => [toItf(message), BigInt(copies)]),
  },
  ...Object.fromEntries(
    Object.keys(varTypes)
      .filter((name) => name !== 'messages')
      .map((name) => [
        name,
        mapOf(
          Object.entries(servers).map(([server, variables]) => [
            server,
            serverVariable(name, variables[name] ?? null),
          ]),
        ),
      ]),
  ),
})

/** Converts a run to an ITF trace with a type annotation for every variable. */
export const itfOfRun = ({ initial, steps }: JsonRun): ItfTrace => ({
  varTypes,
  vars: Object.keys(varTypes),
  states: [
    { action: 'Init', picks: {}, variables: variablesOf(initial) },
    ...steps.map(({ action, args, state }): ItfState => ({
      action,
      picks: fieldsToItf(args),
      variables: variablesOf(state),
    })),
  ],
  loop: null,
})

const toJson = (value: ItfValue): SpecJson => {
  if (value === NIL) return null
  if (typeof value === 'bigint') return Number(value)
  if (typeof value !== 'object') return value
  switch (value._tag) {
    case 'Sequence':
    case 'Tuple':
    case 'Set':
      return value.items.map(toJson)
    case 'Map':
      return Object.fromEntries(
        value.pairs.map(([key, image]) => [nameOf(toJson(key)), toJson(image)]),
      )
    case 'Record':
      return objectOf(value.fields)
    case 'Unserializable':
      return value.text
  }
}

const objectOf = (fields: Readonly<Record<string, ItfValue>>): JsonObject =>
  Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, toJson(value)]))

const isMap = (value: ItfValue | undefined): boolean =>
  typeof value === 'object' && value._tag === 'Map'

const stateOf = ({ variables }: ItfState): JsonRunState => {
  const { messages, ...ofServers } = variables
  const network = typeof messages === 'object' && messages._tag === 'Map' ? messages.pairs : []
  return {
    servers: byServer(
      Object.fromEntries(
        Object.entries(ofServers).map(([name, value]) => {
          const json = toJson(value)
          return [name, isObject(json) ? json : {}]
        }),
      ),
    ),
    messages: network.map(([message, copies]) => {
      const json = toJson(message)
      return { message: isObject(json) ? json : {}, copies: Number(copies) }
    }),
  }
}

/**
 * Converts an ITF trace to a run of `spec/Raft.tla`. Returns an error message if the trace is
 * missing a Raft variable, has no states, or does not name the action of a step.
 *
 * @param options the options that the specification ran with, which ITF does not record
 */
export const runOfItf = (
  { states, vars }: ItfTrace,
  options: readonly string[],
): E.Either<string, JsonRun> => {
  const absent = Object.keys(varTypes).filter((name) => !vars.includes(name))
  if (absent.length > 0)
    return E.left(
      `the trace is missing ${absent.join(', ')}, expected all variables of spec/Raft.tla`,
    )
  const [initial, ...rest] = states
  if (initial === undefined)
    return E.left('the trace has no states, expected at least the initial state')
  const unnamed = rest.findIndex(({ action }) => action === null)
  if (unnamed >= 0)
    return E.left(
      `states[${unnamed + 1}] has no action name, expected it in #meta.action or mbt::actionTaken`,
    )
  return E.right({
    options,
    ...(states.some(({ variables }) => !isMap(variables['messages'])) && { sendsUnknown: true }),
    initial: stateOf(initial),
    steps: rest.map((state) => ({
      action: state.action ?? '',
      args: objectOf(state.picks),
      state: stateOf(state),
    })),
  })
}
