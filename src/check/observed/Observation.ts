/**
 * Compares the values logged in a trace line with the values in the specification. Every logged
 * field must match exactly, and fields that were not logged are ignored.
 */
import type {
  LogTail,
  ObservedConfiguration,
  ObservedEntry,
  ObservedMessage,
  ObservedChunk,
  ObservedSession,
  ObservedSnapshot,
  ObservedState,
} from '../../trace/Observed.ts'
import { allMessageFields, forEachKind, type ValueKind, variables } from '../../trace/Variables.ts'
import {
  at as entryAt,
  type FunctionValue,
  prefix,
  type SequenceValue,
  show,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import { numberMappingOf } from '../../mapping/readValue.ts'
import { field, textOf } from './Records.ts'
import { lastIncluded, lastIndex, type ServerView, durableIndex } from './ServerView.ts'

/** A field whose logged value differs from the specification's, with both values as strings. */
export interface FieldDifference {
  readonly field: string
  readonly expected: string
  readonly observed: string
  readonly direction: Direction
}

/**
 * The ways in which a logged value can differ from the expected one. A flag or a role is described
 * by its logged value.
 */
export const DIRECTIONS = [
  ...['higher', 'lower', 'longer', 'shorter', 'set', 'cleared', 'different'],
  ...['true', 'false', 'Follower', 'PreCandidate', 'Candidate', 'Leader'],
] as const

type Direction = (typeof DIRECTIONS)[number]

type Scalar = string | number | boolean | null

/** Returns true if a TLA+ value equals a JSON scalar. JSON null corresponds to Nil. */
const matchesScalar = (value: Value | undefined, given: Scalar): boolean => {
  if (given === null) return typeof value === 'object' && value.kind === 'ModelValue'
  return typeof given === 'string' ? textOf(value) === given : value === given
}

/** Returns true if a TLA+ set contains exactly the listed servers, in any order. */
const matchesSet = (value: Value | undefined, given: readonly string[]): boolean => {
  const items = typeof value === 'object' && value.kind === 'Set' ? value.items : []
  return items.length === given.length && items.every((item) => given.includes(textOf(item) ?? ''))
}

const matchesConfiguration = (value: Value | undefined, given: ObservedConfiguration): boolean => {
  if (value === undefined) return false
  for (const name in given) {
    const listed = given[name as keyof ObservedConfiguration]
    if (listed !== undefined && !matchesSet(field(value as FunctionValue, name), listed))
      return false
  }
  return true
}

/** Returns true if an entry matches every field of a partially logged entry. */
export const matchesEntry = (value: Value, given: ObservedEntry): boolean => {
  const entry = value as FunctionValue
  return (
    (given.term === undefined || field(entry, 'term') === given.term) &&
    (given.value === undefined || matchesScalar(field(entry, 'value'), given.value)) &&
    (given.clientId === undefined || field(entry, 'clientId') === given.clientId) &&
    (given.sequenceNum === undefined || field(entry, 'sequenceNum') === given.sequenceNum) &&
    (given.registration === undefined || field(entry, 'registration') === given.registration) &&
    (given.configuration === undefined ||
      matchesConfiguration(field(entry, 'configuration'), given.configuration))
  )
}

/** Returns true if the last entries of `sequence` match `given`. Takes O(given.length) time. */
export const endsWith = (sequence: SequenceValue, given: readonly ObservedEntry[]): boolean => {
  if (sequence.length < given.length) return false
  let s = sequence
  for (let k = given.length - 1; k >= 0; k--, s = s.parent)
    if (!matchesEntry(s.last, given[k] ?? {})) return false
  return true
}

const matchesEntries = (value: Value | undefined, given: readonly ObservedEntry[]): boolean =>
  typeof value === 'object' &&
  value.kind === 'Sequence' &&
  value.length === given.length &&
  endsWith(value, given)

/**
 * Caches the most recent successful comparison of a full log, keyed by the first logged entry. This
 * works because consecutive lines share their entry objects.
 */
const lastMatchedLog = new WeakMap<
  ObservedEntry,
  readonly [SequenceValue, readonly ObservedEntry[]]
>()

/** Compares a full log like `matchesEntries`, but skips any prefix that has already matched. */
const matchesLog = (value: Value, given: readonly ObservedEntry[]): boolean => {
  const [log, first] = [value as SequenceValue, given[0]]
  if (first === undefined || log.length !== given.length) return log.length === given.length
  const [logBefore, givenBefore] = lastMatchedLog.get(first) ?? [log, []]
  const both = Math.min(log.length, logBefore.length)
  const shared = prefix(log, both) === prefix(logBefore, both) ? both : 0
  let same = 0
  while (same < shared && given[same] === givenBefore[same]) same++
  if (!endsWith(log, given.slice(same))) return false
  lastMatchedLog.set(first, [log, given])
  return true
}

/** Returns true if a per-peer function, such as nextIndex, matches for every logged peer. */
const matchesPerPeer = (value: Value, given: Readonly<Record<string, number>>): boolean =>
  Object.entries(given).every(([peer, index]) => field(value as FunctionValue, peer) === index)

const lastTerm = ({ log, snapshot }: ServerView): Value =>
  (log.length === 0
    ? field(snapshot as FunctionValue, 'lastIncludedTerm')
    : field(log.last as FunctionValue, 'term')) ?? 0

const matchesSnapshot = (value: Value | undefined, given: ObservedSnapshot): boolean => {
  const { lastIncludedIndex, lastIncludedTerm, configuration } = given
  const snapshot = value as FunctionValue
  return (
    (lastIncludedIndex === undefined ||
      field(snapshot, 'lastIncludedIndex') === lastIncludedIndex) &&
    (lastIncludedTerm === undefined || field(snapshot, 'lastIncludedTerm') === lastIncludedTerm) &&
    (configuration === undefined ||
      matchesConfiguration(field(snapshot, 'configuration'), configuration))
  )
}

/**
 * Returns true if `value` is Nil or equals `given`. The checker does not execute the state machine,
 * so Nil stands for any state or response.
 */
const isUnknownOrMatches = (value: Value | undefined, given: Scalar): boolean =>
  matchesScalar(value, null) || matchesScalar(value, given)

/** Returns true if a (clientId, session) pair matches every logged field. */
const matchesSession = (
  [clientId, session]: readonly [number, Value],
  given: ObservedSession,
): boolean => {
  const { sequenceNum, response, lastIndex } = given
  const record = session as FunctionValue
  return (
    (given.clientId === undefined || given.clientId === clientId) &&
    (sequenceNum === undefined || field(record, 'sequenceNum') === sequenceNum) &&
    (response === undefined || isUnknownOrMatches(field(record, 'response'), response)) &&
    (lastIndex === undefined || field(record, 'lastIndex') === lastIndex)
  )
}

/** Returns true if the session counts are equal and each logged session matches a known one. */
const matchesSessions = (value: Value | undefined, given: readonly ObservedSession[]): boolean => {
  if (value === undefined) return false
  const { domain, images } = numberMappingOf(value)
  const known = domain.map((clientId, k) => [clientId, images[k] as Value] as const)
  return (
    known.length === given.length &&
    given.every((one) => known.some((session) => matchesSession(session, one)))
  )
}

/** Returns true if a snapshot chunk matches every logged field. */
const matchesChunk = (value: Value, { sessions, state }: ObservedChunk): boolean => {
  const chunk = value as FunctionValue
  const known = field(chunk, 'state')
  return (
    (sessions === undefined || matchesSessions(field(chunk, 'sessions'), sessions)) &&
    (state === undefined || (known !== undefined && isUnknownOrMatches(known, state)))
  )
}

const matchesChunks = (value: Value | undefined, given: readonly ObservedChunk[]): boolean => {
  const data = value as SequenceValue
  return (
    data.length === given.length &&
    given.every((chunk, k) => matchesChunk(entryAt(data, k + 1), chunk))
  )
}

type Matcher = (value: Value, given: never) => boolean

/** The comparison function for each kind of field. */
const matcherOf: Readonly<Record<ValueKind<unknown>['kind'], Matcher>> = {
  number: matchesScalar,
  flag: matchesScalar,
  name: matchesScalar,
  server: matchesScalar,
  servers: matchesSet,
  perPeer: matchesPerPeer,
  entries: matchesEntries,
  configuration: matchesConfiguration,
  data: matchesChunks,
}

/** The parts of a server that a line can log: its variables and its effective configuration. */
export interface Observable {
  readonly view: ServerView
  readonly configuration: () => Value
}

/** Reads and compares one field of a line's `state`. */
interface Comparison {
  readonly expected: (of: Observable) => Value
  readonly matches: (of: Observable, given: unknown) => boolean
}

const compare = (
  expected: (of: Observable) => Value,
  matches: Matcher = matchesScalar,
): Comparison => ({
  expected,
  matches: (of, given) => matches(expected(of), given as never),
})

const { currentTerm, votedFor, role, commitIndex, lastApplied, ...roleComparisons } = forEachKind(
  variables,
  ({ kind }, name) => compare(({ view }) => view[name], matcherOf[kind]),
)

const log = compare(({ view }) => view.log, matchesLog)
const length = compare(({ view }) => lastIndex(view))

/** The comparison for every field that a line's `state` can contain. */
const comparisons: Readonly<Record<keyof ObservedState, Comparison>> = {
  currentTerm,
  votedFor,
  log,
  logTail: {
    expected: log.expected,
    matches: ({ view }, given) => {
      const { from, entries } = given as LogTail
      return lastIndex(view) === from - 1 + entries.length && endsWith(view.log, entries)
    },
  },
  snapshot: compare(({ view }) => view.snapshot, matchesSnapshot),
  logLength: length,
  lastLogIndex: length,
  lastLogTerm: compare(({ view }) => lastTerm(view)),
  durableIndex: compare(({ view }) => durableIndex(view)),
  role,
  commitIndex,
  lastApplied,
  configuration: compare(({ configuration }) => configuration(), matchesConfiguration),
  ...roleComparisons,
}

export const stateFields = Object.keys(comparisons) as readonly (keyof ObservedState)[]

const matchesStateField = (
  of: Observable,
  state: ObservedState,
  key: keyof ObservedState,
): boolean => state[key] === undefined || comparisons[key].matches(of, state[key])

/** Returns true if the server matches every field of the logged state. */
export const matchesState = (of: Observable, state: ObservedState): boolean => {
  for (const key in state)
    if (!matchesStateField(of, state, key as keyof ObservedState)) return false
  return true
}

/** Reports abbreviate a longer log to this many entries from its end. */
const maxReportedEntries = 8

const showLog = (log: SequenceValue): string => {
  if (log.length <= maxReportedEntries) return show(log)
  const tail: string[] = []
  let s = log
  for (; tail.length < maxReportedEntries; s = s.parent) tail.unshift(show(s.last))
  return `<<... ${s.length} entries, ${tail.join(', ')}>>`
}

/** Formats a value in TLA+ syntax for a report. A long log is abbreviated to its last entries. */
export const showValue = (value: Value): string =>
  typeof value === 'object' && value.kind === 'Sequence' ? showLog(value) : show(value)

const lengthDirection = (expected: number, given: number): Direction => {
  if (given === expected) return 'different'
  return given > expected ? 'longer' : 'shorter'
}

const directionOf = (expected: Value, given: unknown): Direction => {
  if (typeof given === 'number') return given > Number(expected) ? 'higher' : 'lower'
  if (typeof given === 'boolean') return given ? 'true' : 'false'
  if (given === null) return 'cleared'
  if (typeof expected !== 'object') return 'different'
  if (expected.kind === 'ModelValue') return 'set'
  if (Array.isArray(given))
    return expected.kind === 'Sequence'
      ? lengthDirection(expected.length, given.length)
      : 'different'
  if (expected.kind !== 'Function' || typeof given !== 'object') return 'different'
  // A record, such as matchIndex, has a direction if all of its differing integers agree on one.
  const [only = 'different', another] = new Set(
    Object.entries(given).flatMap(([key, value]) => {
      const known = field(expected, key)
      return typeof known === 'number' && known !== value ? [directionOf(known, value)] : []
    }),
  )
  return another === undefined ? only : 'different'
}

/** The state fields that describe the log. They share the directions longer, shorter, different. */
export const LOG_FIELDS: readonly string[] = [
  'log',
  'logTail',
  'logLength',
  'lastLogIndex',
  'lastLogTerm',
]

/** Returns the last log index that a logged state shows, or undefined if it shows none. */
export const observedLastIndex = (
  { lastLogIndex, logLength, logTail, log, snapshot }: ObservedState = {},
  snapshotIndex = 0,
): number | undefined => {
  if (logTail !== undefined) return logTail.from - 1 + logTail.entries.length
  return (
    lastLogIndex ??
    logLength ??
    (log && (snapshot?.lastIncludedIndex ?? snapshotIndex) + log.length)
  )
}

const stateDirection = (
  of: Observable,
  state: ObservedState,
  key: keyof ObservedState,
): Direction => {
  if (key === 'role') return state.role ?? 'different'
  if (!LOG_FIELDS.includes(key)) return directionOf(comparisons[key].expected(of), state[key])
  const last = lastIndex(of.view)
  return lengthDirection(last, observedLastIndex(state, lastIncluded(of.view)) ?? last)
}

/**
 * Returns the logged state fields whose values differ from the server's values in the
 * specification, or an empty list if all match.
 */
export const stateDifferences = (
  of: Observable,
  state: ObservedState,
): readonly FieldDifference[] =>
  stateFields
    .filter((key) => !matchesStateField(of, state, key))
    .map((key) => ({
      field: key,
      expected: showValue(comparisons[key].expected(of)),
      observed: JSON.stringify(state[key]),
      direction: stateDirection(of, state, key),
    }))

type MessageFields = Readonly<Record<string, unknown>>

const messageMatchers = new Map<string, Matcher>(
  Object.entries(allMessageFields).map(([name, { kind }]) => [name, matcherOf[kind]]),
)

const matchesMessageField = (message: FunctionValue, key: string, given: unknown): boolean => {
  if (given === undefined) return true
  const value = field(message, key)
  // `messageMatchers` has no entry for type, source, dest or term, so compare those as scalars.
  return value !== undefined && (messageMatchers.get(key) ?? matchesScalar)(value, given as never)
}

/** Returns true if the message matches every field of a partially logged message. */
export const matchesMessage = (message: FunctionValue, observed: ObservedMessage): boolean => {
  const fields = observed as MessageFields
  for (const key in fields) if (!matchesMessageField(message, key, fields[key])) return false
  return true
}

/** Returns the logged fields that differ from the message, or an empty list if all match. */
export const messageDifferences = (
  message: FunctionValue,
  observed: ObservedMessage,
): readonly FieldDifference[] =>
  Object.entries(observed as MessageFields)
    .filter(([key, given]) => !matchesMessageField(message, key, given))
    .map(([key, given]) => {
      const expected = field(message, key)
      return {
        field: key,
        expected: expected === undefined ? 'no such field' : showValue(expected),
        observed: JSON.stringify(given),
        direction: expected === undefined ? 'set' : directionOf(expected, given),
      }
    })
