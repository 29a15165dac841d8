/**
 * A JSON representation of a run of the specification, from which a raft-trace is written. A function
 * over servers becomes an object, a model value becomes its name, and Nil becomes null. The network
 * becomes a list of messages with copy counts.
 */
import { serverVariables } from '../../mapping/Projection.ts'
import { type SpecJson, toJson } from '../../mapping/toJson.ts'
import type { ActionLabel, Specification, State, Value } from '../../tla/Tla.ts'

export type JsonObject = { readonly [key: string]: SpecJson }

export interface JsonRunState {
  /** Each server's value for every variable of `spec/RaftState.tla` except `messages`. */
  readonly servers: { readonly [server: string]: JsonObject }
  readonly messages: readonly { readonly message: JsonObject; readonly copies: number }[]
}

/** An action, its arguments by parameter name, and the resulting state. */
export interface JsonRunStep {
  readonly action: string
  readonly args: JsonObject
  readonly state: JsonRunState
}

export interface JsonRun {
  readonly options: readonly string[]
  /** The voters in the initial configuration. Absent if all servers start as voters. */
  readonly initialVoters?: readonly string[]
  readonly initial: JsonRunState
  readonly steps: readonly JsonRunStep[]
}

/** A step in the model checker's own representation. */
export interface SpecStep {
  readonly label: ActionLabel
  readonly state: State
}

export interface SpecRun {
  readonly initial: State
  readonly steps: readonly SpecStep[]
}

const isObject = (json: SpecJson): json is JsonObject =>
  typeof json === 'object' && json !== null && !Array.isArray(json)

/** Returns an empty object for anything but a record, so that validating the trace reports it. */
const object = (json: SpecJson): JsonObject => (isObject(json) ? json : {})

const bagToJson = (network: Value): JsonRunState['messages'] =>
  typeof network === 'object' && network.kind === 'Function'
    ? network.domain.items.map((message, k) => ({
        message: object(toJson(message)),
        copies: Number(network.values[k]),
      }))
    : []

/** Transposes `variables[name][server]` into `result[server][name]`. */
const byServer = (variables: { readonly [name: string]: JsonObject }): JsonRunState['servers'] => {
  const [first] = Object.values(variables)
  return Object.fromEntries(
    Object.keys(first ?? {}).map((server) => [
      server,
      Object.fromEntries(
        Object.entries(variables).map(([name, of]) => [name, of[server] ?? null] as const),
      ),
    ]),
  )
}

const stateToJson = ({ variables }: Specification, state: State): JsonRunState => {
  const named = variables.map(({ name }, k) => [name, state[k] as Value] as const)
  const network = named.find(([name]) => name === 'messages')
  return {
    servers: byServer(
      Object.fromEntries(
        named
          .filter(([name]) => serverVariables.some((variable) => variable === name))
          .map(([name, value]) => [name, object(toJson(value))]),
      ),
    ),
    messages: bagToJson(network?.[1] ?? false),
  }
}

/** Returns the strings in a set-valued constant, or an empty list if the constant is not a set. */
const stringsOf = ({ constants }: Specification, constant: string): readonly string[] => {
  const value = constants.find(({ name }) => name === constant)?.value
  return value?.kind === 'Set'
    ? value.items.flatMap((item) => (item.kind === 'String' ? [item.value] : []))
    : []
}

const initialVotersOf = (specification: Specification): Pick<JsonRun, 'initialVoters'> => {
  const initialVoters = stringsOf(specification, 'InitialVoters')
  const areAll = stringsOf(specification, 'Server').every((server) =>
    initialVoters.includes(server),
  )
  return areAll ? {} : { initialVoters }
}

/** Converts a run from the model checker's representation to JSON. */
export const runToJson = (specification: Specification, { initial, steps }: SpecRun): JsonRun => ({
  options: stringsOf(specification, 'Options'),
  ...initialVotersOf(specification),
  initial: stateToJson(specification, initial),
  steps: steps.map(({ label, state }) => ({
    action: label.name,
    args: Object.fromEntries(
      (specification.definitions.get(label.name)?.params ?? []).map(({ name }, k) => [
        name,
        toJson(label.args[k] as Value),
      ]),
    ),
    state: stateToJson(specification, state),
  })),
})
