/**
 * Comparing what a line observed with what the specification has: each field that is given must
 * hold exactly, what is absent is not compared.
 */
import type {
  LogTail,
  ObservedConfiguration,
  ObservedEntry,
  ObservedMessage,
  ObservedPiece,
  ObservedSession,
  ObservedSnapshot,
  ObservedState,
} from '../../trace/Observed.ts'
import { allMessageFields, forEachKind, type Kind, variables } from '../../trace/Variables.ts'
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
import { lastIndex, type ServerView, durableIndex } from './ServerView.ts'

/** A field in which a line and the specification differ; both sides as text. */
export interface Difference {
  readonly field: string
  readonly expected: string
  readonly observed: string
}

type Scalar = string | number | boolean | null

/** Whether a value of the specification is what JSON says: null is Nil. */
const isScalar = (value: Value | undefined, given: Scalar): boolean => {
  if (given === null) return typeof value === 'object' && value.kind === 'ModelValue'
  return typeof given === 'string' ? textOf(value) === given : value === given
}

/** Whether a set of servers is what JSON lists, in any order. */
const isSet = (value: Value | undefined, given: readonly string[]): boolean => {
  const items = typeof value === 'object' && value.kind === 'Set' ? value.items : []
  return items.length === given.length && items.every((item) => given.includes(textOf(item) ?? ''))
}

const isConfiguration = (value: Value | undefined, given: ObservedConfiguration): boolean => {
  if (value === undefined) return false
  for (const name in given) {
    const listed = given[name as keyof ObservedConfiguration]
    if (listed !== undefined && !isSet(field(value as FunctionValue, name), listed)) return false
  }
  return true
}

const isEntry = (value: Value, given: ObservedEntry): boolean => {
  const entry = value as FunctionValue
  return (
    (given.term === undefined || field(entry, 'term') === given.term) &&
    (given.value === undefined || isScalar(field(entry, 'value'), given.value)) &&
    (given.clientId === undefined || field(entry, 'clientId') === given.clientId) &&
    (given.sequenceNum === undefined || field(entry, 'sequenceNum') === given.sequenceNum) &&
    (given.registration === undefined || field(entry, 'registration') === given.registration) &&
    (given.configuration === undefined ||
      isConfiguration(field(entry, 'configuration'), given.configuration))
  )
}

/** Whether `given` are the last entries of a sequence; from its end, in time of their number. */
export const endsWith = (sequence: SequenceValue, given: readonly ObservedEntry[]): boolean => {
  if (sequence.length < given.length) return false
  let s = sequence
  for (let k = given.length - 1; k >= 0; k--, s = s.parent)
    if (!isEntry(s.last, given[k] ?? {})) return false
  return true
}

const isSequence = (value: Value | undefined, given: readonly ObservedEntry[]): boolean =>
  typeof value === 'object' &&
  value.kind === 'Sequence' &&
  value.length === given.length &&
  endsWith(value, given)

/** By its first entry, the last whole log that was as shown: lines share entries (`sharingLogs`). */
const lastShown = new WeakMap<ObservedEntry, readonly [SequenceValue, readonly ObservedEntry[]]>()

/** As `isSequence`, without comparing again what is the very same on both sides. */
const isLog = (value: Value, given: readonly ObservedEntry[]): boolean => {
  const [log, first] = [value as SequenceValue, given[0]]
  if (first === undefined || log.length !== given.length) return log.length === given.length
  const [logBefore, givenBefore] = lastShown.get(first) ?? [log, []]
  const both = Math.min(log.length, logBefore.length)
  const shared = prefix(log, both) === prefix(logBefore, both) ? both : 0
  let same = 0
  while (same < shared && given[same] === givenBefore[same]) same++
  if (!endsWith(log, given.slice(same))) return false
  lastShown.set(first, [log, given])
  return true
}

/** A function of the peers; a cluster of one server has none. */
const isMapPart = (value: Value, given: Readonly<Record<string, number>>): boolean =>
  Object.entries(given).every(([peer, index]) => field(value as FunctionValue, peer) === index)

const lastTerm = ({ log, snapshot }: ServerView): Value =>
  (log.length === 0
    ? field(snapshot as FunctionValue, 'lastIncludedTerm')
    : field(log.last as FunctionValue, 'term')) ?? 0

const isSnapshot = (value: Value | undefined, given: ObservedSnapshot): boolean => {
  const { lastIncludedIndex, lastIncludedTerm, configuration } = given
  const snapshot = value as FunctionValue
  return (
    (lastIncludedIndex === undefined ||
      field(snapshot, 'lastIncludedIndex') === lastIncludedIndex) &&
    (lastIncludedTerm === undefined || field(snapshot, 'lastIncludedTerm') === lastIncludedTerm) &&
    (configuration === undefined ||
      isConfiguration(field(snapshot, 'configuration'), configuration))
  )
}

/** A state machine that is not executed may be in any state, and answer anything: both are Nil. */
const isUnknownOr = (value: Value | undefined, given: Scalar): boolean =>
  isScalar(value, null) || isScalar(value, given)

/** One of the sessions, which of a function are its pairs. */
const isSession = (
  [clientId, session]: readonly [number, Value],
  given: ObservedSession,
): boolean => {
  const { sequenceNum, response, lastIndex } = given
  const record = session as FunctionValue
  return (
    (given.clientId === undefined || given.clientId === clientId) &&
    (sequenceNum === undefined || field(record, 'sequenceNum') === sequenceNum) &&
    (response === undefined || isUnknownOr(field(record, 'response'), response)) &&
    (lastIndex === undefined || field(record, 'lastIndex') === lastIndex)
  )
}

/** Whether as many sessions are known as are given, and each given one is one of them. */
const areSessions = (value: Value | undefined, given: readonly ObservedSession[]): boolean => {
  if (value === undefined) return false
  const { domain, images } = numberMappingOf(value)
  const known = domain.map((clientId, k) => [clientId, images[k] as Value] as const)
  return (
    known.length === given.length &&
    given.every((one) => known.some((session) => isSession(session, one)))
  )
}

/** Whether a piece of a snapshot is what JSON says. */
const isPiece = (value: Value, { sessions, state }: ObservedPiece): boolean => {
  const piece = value as FunctionValue
  const known = field(piece, 'state')
  return (
    (sessions === undefined || areSessions(field(piece, 'sessions'), sessions)) &&
    (state === undefined || (known !== undefined && isUnknownOr(known, state)))
  )
}

const isData = (value: Value | undefined, given: readonly ObservedPiece[]): boolean => {
  const data = value as SequenceValue
  return (
    data.length === given.length && given.every((piece, k) => isPiece(entryAt(data, k + 1), piece))
  )
}

type Holds = (value: Value, given: never) => boolean

/** How what is observed of each kind is compared. */
const holdsOf: Readonly<Record<Kind<unknown>['kind'], Holds>> = {
  number: isScalar,
  flag: isScalar,
  name: isScalar,
  server: isScalar,
  servers: isSet,
  perPeer: isMapPart,
  entries: isSequence,
  configuration: isConfiguration,
  data: isData,
}

/** What of a server can be observed: its variables, and the configuration that it goes by. */
export interface Observable {
  readonly view: ServerView
  readonly configuration: () => Value
}

/** How one key of `state` is compared. */
interface Comparison {
  readonly expected: (of: Observable) => Value
  readonly holds: (of: Observable, given: unknown) => boolean
}

const compare = (expected: (of: Observable) => Value, holds: Holds = isScalar): Comparison => ({
  expected,
  holds: (of, given) => holds(expected(of), given as never),
})

const { currentTerm, votedFor, role, commitIndex, lastApplied, ...ofRoles } = forEachKind(
  variables,
  ({ kind }, name) => compare(({ view }) => view[name], holdsOf[kind]),
)

const log = compare(({ view }) => view.log, isLog)
const length = compare(({ view }) => lastIndex(view))

/** Every key that `state` of a line may have. */
const comparisons: Readonly<Record<keyof ObservedState, Comparison>> = {
  currentTerm,
  votedFor,
  log,
  logTail: {
    expected: log.expected,
    holds: ({ view }, given) => {
      const { from, entries } = given as LogTail
      return lastIndex(view) === from - 1 + entries.length && endsWith(view.log, entries)
    },
  },
  snapshot: compare(({ view }) => view.snapshot, isSnapshot),
  logLength: length,
  lastLogIndex: length,
  lastLogTerm: compare(({ view }) => lastTerm(view)),
  durableIndex: compare(({ view }) => durableIndex(view)),
  role,
  commitIndex,
  lastApplied,
  configuration: compare(({ configuration }) => configuration(), isConfiguration),
  ...ofRoles,
}

export const stateFields = Object.keys(comparisons) as readonly (keyof ObservedState)[]

const holdsInState = (of: Observable, state: ObservedState, key: keyof ObservedState): boolean =>
  state[key] === undefined || comparisons[key].holds(of, state[key])

export const matchesState = (of: Observable, state: ObservedState): boolean => {
  for (const key in state) if (!holdsInState(of, state, key as keyof ObservedState)) return false
  return true
}

/** How many entries of a long log a report shows. */
const shownEntries = 8

const showLog = (log: SequenceValue): string => {
  if (log.length <= shownEntries) return show(log)
  const tail: string[] = []
  let s = log
  for (; tail.length < shownEntries; s = s.parent) tail.unshift(show(s.last))
  return `<<... ${s.length} entries, ${tail.join(', ')}>>`
}

/** A value as a report shows it: as TLA+ writes it, a long log by its end. */
export const showValue = (value: Value): string =>
  typeof value === 'object' && value.kind === 'Sequence' ? showLog(value) : show(value)

export const stateDifferences = (of: Observable, state: ObservedState): readonly Difference[] =>
  stateFields
    .filter((key) => !holdsInState(of, state, key))
    .map((key) => ({
      field: key,
      expected: showValue(comparisons[key].expected(of)),
      observed: JSON.stringify(state[key]),
    }))

type MessageFields = Readonly<Record<string, unknown>>

const messageHolds = new Map<string, Holds>(
  Object.entries(allMessageFields).map(([name, { kind }]) => [name, holdsOf[kind]]),
)

const holdsInMessage = (message: FunctionValue, key: string, given: unknown): boolean => {
  if (given === undefined) return true
  const value = field(message, key)
  // What is of no kind is of the envelope: names and a number.
  return value !== undefined && (messageHolds.get(key) ?? isScalar)(value, given as never)
}

export const matchesMessage = (message: FunctionValue, observed: ObservedMessage): boolean => {
  const fields = observed as MessageFields
  for (const key in fields) if (!holdsInMessage(message, key, fields[key])) return false
  return true
}

export const messageDifferences = (
  message: FunctionValue,
  observed: ObservedMessage,
): readonly Difference[] =>
  Object.entries(observed as MessageFields)
    .filter(([key, given]) => !holdsInMessage(message, key, given))
    .map(([key, given]) => {
      const expected = field(message, key)
      return {
        field: key,
        expected: expected === undefined ? 'no such field' : showValue(expected),
        observed: JSON.stringify(given),
      }
    })
