/** Lists a server's state field by field, so that a trace and the core can be compared and shown side by side. */
import type { Constants } from '../../raft/Constants.ts'
import { lastTerm } from '../../raft/Log.ts'
import type { Server } from '../../raft/Server.ts'
import { configurationOf } from '../../raft/ServerConfiguration.ts'
import { isObject } from '../../trace/Codec.ts'
import { digestOf } from '../../trace/Digest.ts'
import { stateOf } from '../../trace/Observe.ts'
import type {
  LogTail,
  ObservedEntry,
  ObservedMessage,
  ObservedState,
} from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'
import { servedIds, type ReadMarks } from '../../trace/Requests.ts'
import { sameStructure } from '../sameStructure.ts'

/** Values by their names, such as `commitIndex`, `nextIndex[s2]`, `log[3]` and `sent[1]`. */
export type FieldValues = ReadonlyMap<string, unknown>

type Field = readonly [name: string, value: unknown]

/** Sorts the sets of servers in a logged value, because a trace may list them in any order. */
export const withSortedSets = <A>(value: A): A =>
  JSON.parse(JSON.stringify(value), (_key, part: unknown) =>
    Array.isArray(part) && typeof part[0] === 'string' ? part.toSorted() : part,
  ) as A

const entryFields = (from: number, entries: readonly ObservedEntry[]): readonly Field[] =>
  entries.map((entry, k) => [`log[${from + k}]`, entry])

/** Returns one field for each variable, for each peer of a leader, and for each part of the snapshot. */
const variableFields = (variables: Omit<ObservedState, 'log' | 'logTail'>): readonly Field[] =>
  Object.entries(variables).flatMap(([name, value]): readonly Field[] => {
    if (name === 'configuration' || !isObject(value)) return [[name, value]]
    const nameOf = (key: string) => (name === 'snapshot' ? `${name}.${key}` : `${name}[${key}]`)
    return Object.entries(value).map(([key, part]) => [nameOf(key), part])
  })

const sentFields = (sent: readonly ObservedMessage[]): readonly Field[] =>
  sent.map((message, k) => [`sent[${k + 1}]`, message])

const readFields = (reads: ReadMarks = {}): readonly Field[] =>
  Object.entries({ begun: reads.begun ?? [], served: servedIds(reads) })
    .filter(([, ids]) => ids.length > 0)
    .map(([name, ids]) => [`reads.${name}`, ids.toSorted()])

/** Returns the fields of a server of the core, and of the messages and reads of its last step. */
export const fieldsOfCore = (
  constants: Constants,
  server: Server,
  sent: readonly ObservedMessage[],
  reads?: ReadMarks,
): FieldValues => {
  const { log, ...variables } = stateOf(constants, server)
  return new Map([
    ...variableFields({ ...variables, configuration: configurationOf(constants, server) }),
    ...entryFields(server.snapshot.lastIncludedIndex + 1, log),
    ['digest', digestOf(server.machine)],
    ...readFields(reads),
    ...sentFields(sent),
  ])
}

/**
 * Returns the fields after a line of a trace, which logs only what has changed.
 *
 * @param before the fields of the line's server before that line, without any sent messages or reads
 */
export const fieldsOfTrace = (before: FieldValues, line: TraceLine): FieldValues => {
  const { log, logTail, logLength, lastLogIndex, lastLogTerm: _, ...variables } = line.state ?? {}
  const after = new Map([...before, ...variableFields(variables)])
  const first = Number(after.get('snapshot.lastIncludedIndex')) + 1
  const tail = log === undefined ? logTail : { from: first, entries: log }
  const end = tail?.from ?? (logLength ?? lastLogIndex ?? Infinity) + 1
  for (const name of before.keys()) {
    const index = Number(/^log\[(\d+)\]$/.exec(name)?.[1])
    if (index < first || index >= end) after.delete(name)
  }
  return new Map([
    ...after,
    ...(tail === undefined ? [] : entryFields(tail.from, tail.entries)),
    ...(line.digest === undefined ? [] : [['digest', line.digest] as const]),
    ...readFields(line.reads),
    ...sentFields(line.sent ?? []),
  ])
}

/** A field that a step changes on at least one side. A value is undefined if the field does not exist. */
export interface FieldChange {
  readonly name: string
  readonly spec: unknown
  readonly core: unknown
}

/** Returns the fields that have changed on either side, with the messages last. */
export const changedFields = (
  before: FieldValues,
  spec: FieldValues,
  core: FieldValues,
): readonly FieldChange[] =>
  [...new Set([...before.keys(), ...spec.keys(), ...core.keys()])]
    .map((name) => ({ name, spec: spec.get(name), core: core.get(name) }))
    .filter((field) =>
      [field.spec, field.core].some((v) => !sameStructure(v, before.get(field.name))),
    )
    .toSorted((a, b) => Number(a.name.startsWith('sent')) - Number(b.name.startsWith('sent')))

const lastIndexOf = ({ from, entries }: LogTail): number => from + entries.length - 1

/** Returns the line's summaries of the log, such as a restart has, that differ from the core's log. */
export const differingSummaries = (
  { state = {} }: TraceLine,
  { log }: Server,
): readonly FieldChange[] =>
  [
    { name: 'logLength', spec: state.logLength, core: log.length },
    { name: 'lastLogIndex', spec: state.lastLogIndex, core: log.length },
    { name: 'lastLogIndex', spec: state.logTail && lastIndexOf(state.logTail), core: log.length },
    { name: 'lastLogTerm', spec: state.lastLogTerm, core: lastTerm(log) },
  ].filter(({ spec, core }) => spec !== undefined && spec !== core)
