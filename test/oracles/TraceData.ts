/**
 * Traces as a TLA+ module, for TLC to judge through `spec/TraceRaft.tla`. This version of TLC reads
 * no JSON, so each line becomes a record with the fields that were observed and no others.
 */
import { requestsShown } from '../../src/check/observed/Commands.ts'
import { determined } from '../../src/check/observed/ImpliedFields.ts'
import { lastTold } from '../../src/check/search/LostLines.ts'
import { isComplete } from '../../src/check/observed/Vocabulary.ts'
import { actions } from '../../src/raft/Actions.ts'
import { defaultMaxSessions, optionsNamed, type ServerId } from '../../src/raft/Server.ts'
import { ACTIONS, namesOf, type TraceHeader, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { literal, record, set } from './Literal.ts'
import { NEVER_MENTIONED, startLines } from './Start.ts'

export interface Trace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

/** The module that `TraceRaft` extends, and the configuration of TLC's run. */
export interface TraceData {
  readonly module: string
  readonly config: string
}

export const TRACE_DATA = 'TraceData'

/** Every command that a trace mentions. */
const commandsIn = (value: unknown): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap(commandsIn)
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, part]: [string, unknown]) =>
    (key === 'value' || key === 'v') && typeof part === 'string' ? [part] : commandsIn(part),
  )
}

/**
 * What a client may have asked for: what the line says, by its arguments or by the log after it;
 * otherwise any command that the trace mentions, or one that it never does.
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
  const shown = commands.map(({ value }) => value)
  return [...new Set(shown.filter((value) => typeof value === 'string'))]
}

type Field = readonly [name: string, value: unknown]

/**
 * The message received, if it may be from before the trace: it is known whole, and its sender had its
 * term then, unless it is a pre-vote.
 */
const olderMessage = (header: TraceHeader, { message }: TraceLine): readonly Field[] => {
  const { inFlight, options = [], initial = {} } = header
  if (inFlight !== 'unknown' || message === undefined) return []
  const whole = determined(optionsNamed(options), message)
  const { source = '', term = 0 } = whole
  const isPreVote = 'type' in whole && whole.type.startsWith('PreVote')
  const isOlder = isPreVote || term <= (initial[source]?.currentTerm ?? Infinity)
  return isComplete(whole) && isOlder ? [['older', whole]] : []
}

const mayLackSteps = ({ logMayLoseTail }: TraceHeader, line: TraceLine): boolean =>
  logMayLoseTail === true && namesOf(line).includes('Restart')

/** The term and the end of the log that a restarted server found, where lines before may be missing. */
const lostBefore = (header: TraceHeader, line: TraceLine): readonly Field[] => {
  if (!mayLackSteps(header, line)) return []
  const { state = {} } = line
  const entries = state.log ?? state.logTail?.entries ?? []
  const { currentTerm: term = 0 } = state
  return [['found', { term, from: lastTold(state) - entries.length + 1, entries }]]
}

/** What a client may have asked for in its session: its id, the number and the command. */
const requestsOf = (observed: TraceLine): readonly (readonly [number, number, string])[] => {
  const { c, n, v } = observed.args ?? {}
  if (c !== undefined && n !== undefined && v !== undefined) return [[c, n, v]]
  return requestsShown(observed).map(({ clientId, sequenceNum, value }) => [
    clientId,
    sequenceNum,
    value,
  ])
}

const line = (header: TraceHeader, observed: TraceLine, mentioned: readonly string[]): string => {
  const { note: _note, server, ...said } = observed
  return record([
    ['server', server],
    ['commands', commandsOf(header, observed, mentioned)],
    ['requests', requestsOf(observed)],
    ...lostBefore(header, observed),
    ...olderMessage(header, observed),
    ...Object.entries(said),
  ])
}

const traceOf = ({ header, lines }: Trace): string => {
  const mentioned = [...new Set(commandsIn(lines))]
  const begun = new Set<ServerId>()
  const records = lines.flatMap((each) => {
    const starts = begun.has(each.server) ? [] : startLines(header, lines, each.server)
    begun.add(each.server)
    return [...starts, line(header, each, mentioned)]
  })
  const ordered = literal(header.network === 'ordered')
  return `[ordered |-> ${ordered}, lines |-> <<\n    ${records.join(',\n    ')}\n  >>]`
}

/** What traces must have in common to be judged in one run: the constants of the specification. */
export const constantsOf = ({ header }: Trace): string =>
  [
    `Server = ${set(header.servers)}`,
    `InitialVoters = ${set(header.initialVoters ?? header.servers)}`,
    'Value = {}',
    'VoterSets = {}',
    'ClientId = {}',
    'SequenceNum = {}',
    `MaxSessions = ${String(header.maxSessions ?? defaultMaxSessions)}`,
    'Nil = Nil',
    `Options = ${set(header.options ?? [])}`,
  ].join('\n  ')

const config = (constants: string): string => `SPECIFICATION TraceSpec
CHECK_DEADLOCK FALSE
CONSTANTS
  ${constants}
  NoMessages <- NothingSent
  WithMessage <- SentAlso
  WithoutMessage <- StillThere
  LeaseMayRestOn <- NotKnownHere
`

/** The actions that have just these parameters: their names, and each by its name. */
const actionsWith = (name: string, parameters: string): string => {
  const names = ACTIONS.filter((action) => actions[action].parameters.join(', ') === parameters)
  const each = names.map((action) => `\n  \\/ action = "${action}" /\\ ${action}(${parameters})`)
  return `${name}s == ${set(names)}\n${name}(action, ${parameters}) ==${each.join('')}`
}

/**
 * @param traces at least one, of the same constants, each with at least one line and nothing that
 *   is unsupported
 */
export const traceData = (traces: readonly [Trace, ...Trace[]]): TraceData => ({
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
  config: config(constantsOf(traces[0])),
})

/**
 * The number of lines of each trace that some behaviour of the specification explains.
 *
 * @param output what TLC printed
 */
export const acceptedLines = (output: string, traces: number): readonly number[] => {
  const accepted = new Set(
    Array.from(output.matchAll(/<<"accepted", (\d+), \d+>>/g), ([said]) => said),
  )
  const counts = new Map<number, number>()
  for (const said of accepted) {
    const trace = Number(/\d+/.exec(said)?.[0])
    counts.set(trace, (counts.get(trace) ?? 0) + 1)
  }
  return Array.from({ length: traces }, (_, k) => counts.get(k + 1) ?? 0)
}
