/** Writes a run of the specification as a raft-trace, one action on each line. */
import type { Either } from 'fp-ts/lib/Either.js'
import { left, right } from 'fp-ts/lib/Either.js'
import { explain } from '../../trace/explain.ts'
import { FORMAT, TraceHeader, TraceLine, VERSION } from '../../trace/RaftTrace.ts'
import type { SpecJson, JsonObject, Run, RunState, RunStep } from './SpecRun.ts'

/** The network's own steps, which no server logs: a lost or repeated message takes no line. */
const networkActions: ReadonlySet<string> = new Set(['DropMessage', 'DuplicateMessage'])

const same = (a: SpecJson | undefined, b: SpecJson | undefined): boolean =>
  JSON.stringify(a) === JSON.stringify(b)

const copiesIn = ({ messages }: RunState, message: JsonObject): number =>
  messages.find((known) => same(known.message, message))?.copies ?? 0

/** The server that takes an action: its parameter i, or the destination of m. */
const serverOf = ({ args }: RunStep): string => {
  const { i, m } = args as { readonly i?: string; readonly m?: { readonly dest: string } }
  return i ?? m?.dest ?? ''
}

/**
 * What no raft-trace shows: the state machine is the system's own, and what has arrived of a snapshot;
 * of what is stored it shows how much of the log that is.
 */
const hidden: ReadonlySet<string> = new Set(['machine', 'incoming', 'stored'])

const listOf = (json: SpecJson | undefined): readonly SpecJson[] =>
  Array.isArray(json) ? (json as readonly SpecJson[]) : []

/** How many entries a log has in common with another, from the first one on. */
const sharedWith = (log: readonly SpecJson[], other: readonly SpecJson[]): number => {
  const difference = log.findIndex((entry, k) => !same(entry, other[k]))
  return difference < 0 ? log.length : difference
}

/** The variables of a server, and with AsynchronousStorage up to where its log is written. */
const observable = (variables: JsonObject = {}): JsonObject => {
  const log = listOf(variables['log'])
  const shared = listOf(variables['stored']).map((written) => sharedWith(log, listOf(written)))
  if (shared.length === 0) return variables
  const { lastIncludedIndex } = variables['snapshot'] as JsonObject
  return { ...variables, durableIndex: Number(lastIncludedIndex) + Math.min(...shared) }
}

/** A variable as a line shows it: of a snapshot what Raft reads. */
const shownValue = (name: string, value: SpecJson): SpecJson => {
  if (name !== 'snapshot') return value
  const { machine: _, ...read } = value as JsonObject
  return read
}

const lineOf = (step: RunStep, before: RunState, showsSends: boolean): unknown => {
  const server = serverOf(step)
  const { i: _server, m: message, ...args } = step.args
  const was = observable(before.servers[server])
  const changed = Object.entries(observable(step.state.servers[server]))
    .filter(([name, value]) => !hidden.has(name) && !same(value, was[name]))
    .map(([name, value]) => [name, shownValue(name, value)] as const)
  return {
    server,
    action: step.action,
    ...(Object.keys(args).length === 0 ? {} : { args }),
    ...(message === undefined ? {} : { message }),
    state: Object.fromEntries(changed),
    ...(showsSends && {
      sent: step.state.messages
        .filter((known) => known.copies > copiesIn(before, known.message))
        .map((known) => known.message),
    }),
  }
}

/** A run as the servers would have logged it. */
export interface RunTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

/** @returns what no raft-trace can show, in a run that others have written */
export const showRun = (run: Run): Either<string, RunTrace> => {
  const header = TraceHeader.decode({
    format: FORMAT,
    version: VERSION,
    servers: Object.keys(run.initial.servers),
    ...(run.initialVoters && { initialVoters: run.initialVoters }),
    implementation: { name: 'spec/Raft.tla' },
    options: run.options,
  })
  if (header._tag === 'Left') return left(explain('the run', header.left))
  const lines: TraceLine[] = []
  let before = run.initial
  for (const [k, step] of run.steps.entries()) {
    const line = TraceLine.decode(lineOf(step, before, run.sendsUnknown !== true))
    before = step.state
    if (networkActions.has(step.action)) continue
    if (line._tag === 'Left')
      return left(`step ${k + 1}, ${step.action}: ${explain('the line', line.left)}`)
    lines.push(line.right)
  }
  return right({ header: header.right, lines })
}

/** The trace that the servers would have logged, each line with what the step changed and sent. */
export const traceOfRun = (run: Run): RunTrace => {
  const trace = showRun(run)
  if (trace._tag === 'Left') throw new Error(trace.left)
  return trace.right
}
