/**
 * Converts traces into a TLA+ module, so that TLC can validate them with spec/TraceRaft.tla. The
 * TLC version in use cannot read JSON, so each line becomes a record literal of its logged fields.
 */
import type { ClientId } from '../../src/trace/ClientIds.ts'
import { constantsSection } from '../../src/mapping/ModelConstants.ts'
import { observedRanges, sessionRequestsIn } from '../../src/check/observed/Commands.ts'
import { withImpliedFields } from '../../src/check/observed/ImpliedFields.ts'
import { observedLastIndex } from '../../src/check/observed/Observation.ts'
import { isComplete } from '../../src/check/observed/Vocabulary.ts'
import { actions } from '../../src/raft/Actions.ts'
import type { ServerId } from '../../src/raft/Scalars.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { ACTIONS, namesOf, type TraceHeader, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { literal, record, set } from './Literal.ts'
import { NEVER_MENTIONED, startLines } from './Start.ts'

export interface OracleTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

/** The source of the module that TraceRaft extends, and of the configuration file for TLC. */
export interface TraceData {
  readonly module: string
  readonly config: string
}

export const TRACE_DATA = 'TraceData'

/** Returns every client command that appears anywhere in a JSON value. */
const commandsIn = (value: unknown): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap(commandsIn)
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, part]: [string, unknown]) =>
    (key === 'value' || key === 'v') && typeof part === 'string' ? [part] : commandsIn(part),
  )
}

/**
 * Returns the commands that a client may have submitted on this line. Uses the line's arguments or
 * logged entries if they identify the command. Otherwise, allows every command in the trace and a
 * placeholder for any other command.
 */
const commandsOf = (
  header: TraceHeader,
  line: TraceLine,
  mentioned: readonly string[],
): readonly string[] => {
  if (mayLackSteps(header, line)) return [...mentioned, NEVER_MENTIONED]
  const { args, state: after } = line
  const commands = (after?.logTail?.entries ?? after?.log ?? []).filter(
    ({ configuration }) => configuration === undefined,
  )
  if (args?.v !== undefined) return [args.v]
  if (typeof commands.at(-1)?.value !== 'string') return [...mentioned, NEVER_MENTIONED]
  const values = commands.map(({ value }) => value)
  return [...new Set(values.filter((value) => typeof value === 'string'))]
}

type Field = readonly [name: string, value: unknown]

/**
 * Returns the `older` field, which tells TraceRaft.tla that the line's received message may have
 * been sent before the trace began. The field is present only if the message is fully logged and,
 * except for PreVote messages, its term does not exceed the sender's initial term.
 */
const olderMessage = (header: TraceHeader, { message }: TraceLine): readonly Field[] => {
  const { inFlight, options = [], initial = {} } = header
  if (inFlight !== 'unknown' || message === undefined) return []
  const fullMessage = withImpliedFields(optionsNamed(options), message)
  const { source = '', term = 0 } = fullMessage
  const isPreVote = 'type' in fullMessage && fullMessage.type.startsWith('PreVote')
  const isOlder = isPreVote || term <= (initial[source]?.currentTerm ?? Infinity)
  return isComplete(fullMessage) && isOlder ? [['older', fullMessage]] : []
}

const mayLackSteps = ({ logMayLoseTail }: TraceHeader, line: TraceLine): boolean =>
  logMayLoseTail === true && namesOf(line).includes('Restart')

/**
 * Returns the `found` field, which gives TraceRaft.tla the term and log tail recovered in a
 * restart. The field is present only if the crash may have lost earlier trace lines.
 */
const lostBefore = (header: TraceHeader, line: TraceLine): readonly Field[] => {
  if (!mayLackSteps(header, line)) return []
  const { state = {} } = line
  const entries = state.log ?? state.logTail?.entries ?? []
  const { currentTerm: term = 0 } = state
  const lastIndex = observedLastIndex(state) ?? 0
  return [['found', { term, from: lastIndex - entries.length + 1, entries }]]
}

/** Returns the session requests that the line may carry, as [clientId, sequenceNum, command]. */
const requestsOf = (observed: TraceLine): readonly (readonly [ClientId, number, string])[] => {
  const { c, n, v } = observed.args ?? {}
  if (c !== undefined && n !== undefined && v !== undefined) return [[c, n, v]]
  const shown = observedRanges(observed, undefined).flatMap(({ entries }) => entries)
  return sessionRequestsIn(shown).map(({ clientId, sequenceNum, value }) => [
    clientId,
    sequenceNum,
    value,
  ])
}

const line = (header: TraceHeader, observed: TraceLine, mentioned: readonly string[]): string => {
  // The specification has no state machine and no clients, and a written key need not be a TLA+ identifier.
  const { note: _note, applied: _applied, results: _results, server, ...logged } = observed
  return record([
    ['server', server],
    ['commands', commandsOf(header, observed, mentioned)],
    ['requests', requestsOf(observed)],
    ...lostBefore(header, observed),
    ...olderMessage(header, observed),
    ...Object.entries(logged),
  ])
}

const traceOf = ({ header, lines }: OracleTrace): string => {
  const mentioned = [...new Set(commandsIn(lines))]
  const started = new Set<ServerId>()
  const records = lines.flatMap((each) => {
    const starts = started.has(each.server) ? [] : startLines(header, lines, each.server)
    started.add(each.server)
    return [...starts, line(header, each, mentioned)]
  })
  const ordered = literal(header.network === 'ordered')
  return `[ordered |-> ${ordered}, lines |-> <<\n    ${records.join(',\n    ')}\n  >>]`
}

const config = (constants: string): string => `SPECIFICATION TraceSpec
CHECK_DEADLOCK FALSE
${constants}
  NoMessages <- NothingSent
  WithMessage <- AddSent
  WithoutMessage <- KeepSent
  LeaseMayDependOn <- NoLeaseAssumption
`

/**
 * Returns two TLA+ definitions for the actions that take exactly `parameters`: the set of their
 * names, and an operator that dispatches on the name.
 */
const actionsWith = (name: string, parameters: string): string => {
  const names = ACTIONS.filter((action) => actions[action].parameters.join(', ') === parameters)
  const each = names.map((action) => `\n  \\/ action = "${action}" /\\ ${action}(${parameters})`)
  return `${name}s == ${set(names)}\n${name}(action, ${parameters}) ==${each.join('')}`
}

/**
 * Returns the TLA+ module and TLC configuration for a batch of traces.
 *
 * @param traces non-empty traces that have the same constants and use only features that
 *   spec/TraceRaft.tla supports
 */
export const traceData = (traces: readonly [OracleTrace, ...OracleTrace[]]): TraceData => ({
  module: `---- MODULE ${TRACE_DATA} ----
EXTENDS Raft

${actionsWith('ServerAction', 'i')}
${actionsWith('PeerAction', 'i, j')}
${actionsWith('MessageAction', 'm')}

Traces == <<
  ${traces.map(traceOf).join(',\n  ')}
>>
====
`,
  config: config(constantsSection(traces[0].header)),
})

/**
 * Parses TLC's output and returns, for each trace, the length of the longest prefix that matches a
 * behavior of the specification.
 *
 * @param traces the number of traces in the batch
 */
export const acceptedLines = (output: string, traces: number): readonly number[] => {
  const accepted = new Set(
    Array.from(output.matchAll(/<<"accepted", (\d+), \d+>>/g), ([logged]) => logged),
  )
  const counts = new Map<number, number>()
  for (const logged of accepted) {
    const trace = Number(/\d+/.exec(logged)?.[0])
    counts.set(trace, (counts.get(trace) ?? 0) + 1)
  }
  return Array.from({ length: traces }, (_, k) => counts.get(k + 1) ?? 0)
}
