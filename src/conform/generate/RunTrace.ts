/** Converts a run of the specification to a raft-trace with one line per action. */
import * as E from 'fp-ts/lib/Either.js'
import type { SpecJson } from '../../mapping/toJson.ts'
import { explain } from '../../trace/explain.ts'
import { FORMAT, TraceHeader, TraceLine, VERSION } from '../../trace/RaftTrace.ts'
import type { JsonObject, JsonRun, JsonRunState, JsonRunStep } from './SpecRun.ts'

/** Actions that produce no trace line, because no server can log a lost or duplicated message. */
const networkActions: ReadonlySet<string> = new Set(['DropMessage', 'DuplicateMessage'])

const same = (a: SpecJson | undefined, b: SpecJson | undefined): boolean =>
  JSON.stringify(a) === JSON.stringify(b)

const copiesIn = ({ messages }: JsonRunState, message: JsonObject): number =>
  messages.find((known) => same(known.message, message))?.copies ?? 0

/** Returns the server that takes a step: parameter `i`, or the destination of message `m`. */
const serverOf = ({ args }: JsonRunStep): string => {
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
  const difference = log.findIndex((entry, k) => !same(entry, other[k]))
  return difference < 0 ? log.length : difference
}

/** Returns a server's variables, plus durableIndex if the AsynchronousStorage option is enabled. */
const observable = (variables: JsonObject = {}): JsonObject => {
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

const lineOf = (step: JsonRunStep, before: JsonRunState): unknown => {
  const server = serverOf(step)
  const { i: _server, m: message, ...args } = step.args
  const was = observable(before.servers[server])
  const changed = Object.entries(observable(step.state.servers[server]))
    .filter(([name, value]) => !unloggedVariables.has(name) && !same(value, was[name]))
    .map(([name, value]) => [name, loggedValue(name, value)] as const)
  return {
    server,
    action: step.action,
    ...(Object.keys(args).length === 0 ? {} : { args }),
    ...(message === undefined ? {} : { message }),
    state: Object.fromEntries(changed),
    sent: step.state.messages
      .filter((known) => known.copies > copiesIn(before, known.message))
      .map((known) => known.message),
  }
}

/** The raft-trace that the servers would have logged during a run. */
export interface RunTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

/**
 * Converts a run to a raft-trace in which each line has the variables that the step changed and the
 * messages that it sent. Returns an error message if the trace format cannot represent the run,
 * which can happen with a modified specification.
 */
export const traceOfRun = (run: JsonRun): E.Either<string, RunTrace> => {
  const header = TraceHeader.decode({
    format: FORMAT,
    version: VERSION,
    servers: Object.keys(run.initial.servers),
    ...(run.initialVoters && { initialVoters: run.initialVoters }),
    implementation: { name: 'spec/Raft.tla' },
    options: run.options,
    complete: ['changes'],
  })
  if (E.isLeft(header)) return E.left(explain('the run', header.left))
  const lines: TraceLine[] = []
  let before = run.initial
  for (const [k, step] of run.steps.entries()) {
    const line = TraceLine.decode(lineOf(step, before))
    before = step.state
    if (networkActions.has(step.action)) continue
    if (E.isLeft(line))
      return E.left(`step ${k + 1}, ${step.action}: ${explain('the line', line.left)}`)
    lines.push(line.right)
  }
  return E.right({ header: header.right, lines })
}
