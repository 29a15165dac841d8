/** Converts a run of the specification to a raft-trace with one line per action. */
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import { isNetworkAction } from '../../src/mapping/Correspondence.ts'
import { serverVariables } from '../../src/mapping/Projection.ts'
import { type SpecJson, toJson } from '../../src/mapping/toJson.ts'
import type { ActionLabel, Specification, State, Value } from '../../src/tla/Tla.ts'
import { explain } from '../../src/trace/explain.ts'
import { FORMAT, TraceHeader, TraceLine, VERSION } from '../../src/trace/RaftTrace.ts'

/** A step in the model checker's own representation. */
export interface SpecStep {
  readonly label: ActionLabel
  readonly state: State
}

export interface SpecRun {
  readonly initial: State
  readonly steps: readonly SpecStep[]
}

type JsonObject = { readonly [key: string]: SpecJson }

const isObject = (json: SpecJson): json is JsonObject =>
  typeof json === 'object' && json !== null && !Array.isArray(json)

/** Returns an empty object for anything but a record, so that validating the trace reports it. */
const object = (json: SpecJson): JsonObject => (isObject(json) ? json : {})

/** Returns the strings in a set-valued constant, or an empty list if the constant is not a set. */
const stringsOf = ({ constants }: Specification, constant: string): readonly string[] => {
  const value = constants.find(({ name }) => name === constant)?.value
  return value?.kind === 'Set'
    ? value.items.flatMap((item) => (item.kind === 'String' ? [item.value] : []))
    : []
}

const valueOf = ({ variables }: Specification, state: State, variable: string): Value =>
  state[variables.findIndex(({ name }) => name === variable)] as Value

/** Returns one server's value of every variable of `spec/RaftState.tla` except `messages`. */
const variablesOf = ({ variables }: Specification, state: State, server: string): JsonObject =>
  Object.fromEntries(
    variables.flatMap(({ name }, k) =>
      serverVariables.some((variable) => variable === name)
        ? [[name, object(toJson(state[k] as Value))[server] ?? null]]
        : [],
    ),
  )

/** Returns the number of copies of each message in the network. */
const networkOf = (specification: Specification, state: State): ReadonlyMap<Value, number> => {
  const bag = valueOf(specification, state, 'messages')
  if (typeof bag !== 'object' || bag.kind !== 'Function') return new Map()
  return new Map(bag.domain.items.map((message, k) => [message, Number(bag.values[k])]))
}

/** Returns the server that takes a step: parameter `i`, or the destination of message `m`. */
const serverOf = (args: JsonObject): string => {
  const { i, m } = args as { readonly i?: string; readonly m?: { readonly dest: string } }
  return i ?? m?.dest ?? ''
}

/**
 * Variables that a raft-trace omits. `machine` (the state machine) and `incoming` (a partially
 * received snapshot) are specific to an implementation. `stored` is summarized as durableIndex.
 */
const unloggedVariables: ReadonlySet<string> = new Set(['machine', 'incoming', 'stored'])

const listOf = (json: SpecJson | undefined): readonly SpecJson[] =>
  Array.isArray(json) ? (json as readonly SpecJson[]) : []

/** Returns the length of the longest common prefix of two logs. */
const commonPrefixLength = (log: readonly SpecJson[], other: readonly SpecJson[]): number => {
  const difference = log.findIndex((entry, k) => !deepEqual(entry, other[k]))
  return difference < 0 ? log.length : difference
}

/** Returns a server's variables, plus durableIndex if the AsynchronousStorage option is enabled. */
const observable = (variables: JsonObject): JsonObject => {
  const log = listOf(variables['log'])
  const shared = listOf(variables['stored']).map((written) =>
    commonPrefixLength(log, listOf(written)),
  )
  if (shared.length === 0) return variables
  const { lastIncludedIndex } = variables['snapshot'] as JsonObject
  return { ...variables, durableIndex: Number(lastIncludedIndex) + Math.min(...shared) }
}

/**
 * Returns a variable's value as a trace logs it. A snapshot is logged without its state machine.
 */
const loggedValue = (name: string, value: SpecJson): SpecJson => {
  if (name !== 'snapshot') return value
  const { machine: _, ...read } = value as JsonObject
  return read
}

const lineOf = (
  specification: Specification,
  before: State,
  { label, state }: SpecStep,
): unknown => {
  const params = specification.definitions.get(label.name)?.params ?? []
  const named = Object.fromEntries(
    params.map(({ name }, k) => [name, toJson(label.args[k] as Value)]),
  )
  const server = serverOf(named)
  const { i: _server, m: message, ...args } = named
  const inFlight = networkOf(specification, before)
  const was = observable(variablesOf(specification, before, server))
  const changed = Object.entries(observable(variablesOf(specification, state, server)))
    .filter(([name, value]) => !unloggedVariables.has(name) && !deepEqual(value, was[name]))
    .map(([name, value]) => [name, loggedValue(name, value)] as const)
  return {
    server,
    action: label.name,
    ...(Object.keys(args).length === 0 ? {} : { args }),
    ...(message === undefined ? {} : { message }),
    state: Object.fromEntries(changed),
    sent: [...networkOf(specification, state)]
      .filter(([sent, copies]) => copies > (inFlight.get(sent) ?? 0))
      .map(([sent]) => object(toJson(sent))),
  }
}

/** The raft-trace that the servers would have logged during a run. */
export interface RunTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

/**
 * Converts a run to a raft-trace in which each line has the variables that the step changed and the
 * messages that it sent. Throws if the trace format cannot represent the run.
 */
export const traceOfRun = (specification: Specification, run: SpecRun): RunTrace => {
  const initialVoters = stringsOf(specification, 'InitialVoters')
  const allVote = stringsOf(specification, 'Server').every((id) => initialVoters.includes(id))
  const header = TraceHeader.decode({
    format: FORMAT,
    version: VERSION,
    servers: Object.keys(object(toJson(valueOf(specification, run.initial, 'currentTerm')))),
    ...(allVote ? {} : { initialVoters }),
    implementation: { name: 'spec/Raft.tla' },
    options: stringsOf(specification, 'Options'),
    complete: ['changes'],
  })
  if (E.isLeft(header)) throw new Error(explain('the run', header.left))
  const lines: TraceLine[] = []
  let before = run.initial
  for (const [k, step] of run.steps.entries()) {
    const line = TraceLine.decode(lineOf(specification, before, step))
    before = step.state
    // No server can log that a message was lost or duplicated.
    if (isNetworkAction(step.label.name)) continue
    if (E.isLeft(line))
      throw new Error(`step ${k + 1}, ${step.label.name}: ${explain('the line', line.left)}`)
    lines.push(line.right)
  }
  return { header: header.right, lines }
}
