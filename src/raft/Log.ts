/**
 * The log of a server (5.3): a sequence of entries, in which `length` is the index of the last one. A
 * snapshot may have taken the place of the first ones (7): indexes count from the first entry that
 * there ever was, and only this file knows which entries are still there.
 *
 * It is persistent: append shares the whole log that it started from and takes constant time; an
 * entry is found, or the log cut, in O(log n), so that a long run stays linear. The shape is the
 * random-access stack of Myers (1983): beside the log before its last entry, each node holds a
 * `jump` to a shorter one, at distances that a skew binary number system gives. Where it leads
 * depends alone on how many entries there are, so equal entries always make equal logs.
 */
import { type Configuration, sameConfiguration } from './Configuration.ts'
import { brokenInvariant } from './Invariant.ts'
import type { Command, Index, Term } from './Server.ts'

/** A client's command (5.3). */
export interface CommandEntry {
  readonly term: Term
  /** What it asks. There is none in a no-op, the entry with which a leader may begin its term (8). */
  readonly value: Command | null
}

/** A change of membership (6). */
export interface ConfigurationEntry {
  readonly term: Term
  readonly configuration: Configuration
}

/** A client opens a session, whose id is the index of this entry (8; dissertation, 6.3). */
export interface RegistrationEntry {
  readonly term: Term
  readonly registration: true
}

/** A request of a session (8), which takes effect once however often it is in the log. */
export interface SessionRequestEntry {
  readonly term: Term
  readonly value: Command
  readonly clientId: Index
  readonly sequenceNum: number
}

/** What a log holds at each index. */
export type Entry = CommandEntry | SessionRequestEntry | ConfigurationEntry | RegistrationEntry

export const isConfigurationEntry = (entry: Entry): entry is ConfigurationEntry =>
  'configuration' in entry

export const isRegistration = (entry: Entry): entry is RegistrationEntry => 'registration' in entry

export const isSessionRequest = (entry: Entry): entry is SessionRequestEntry => 'clientId' in entry

/** Before the first entry. With a snapshot, the entries up to `length` have been discarded. */
interface Start {
  readonly length: Index
  readonly entry: null
  /** 0 if there never was an entry. Otherwise that of the last one which the snapshot covers. */
  readonly term: Term
}

interface NonEmpty {
  readonly length: number
  /** The last entry. */
  readonly entry: Entry
  readonly previous: Log
  readonly jump: Log
  /** The log up to its latest configuration entry, or its start; null for this log itself. */
  readonly upToConfiguration: Log | null
}

/** Opaque but for its `length`, the index of its last entry. */
export type Log = Start | NonEmpty

/** The log behind a snapshot that covers everything up to an index, whose entry is of this term. */
export const startAfter = (lastIncludedIndex: Index, lastIncludedTerm: Term): Log => ({
  length: lastIncludedIndex,
  entry: null,
  term: lastIncludedTerm,
})

export const emptyLog: Log = startAfter(0, 0)

/** The log up to its latest configuration entry, or its start. */
const configurationPart = (log: Log): Log =>
  log.entry === null ? log : (log.upToConfiguration ?? log)

const jumpOf = (log: Log): Log => (log.entry === null ? log : log.jump)

/** O(1). */
export const append = (log: Log, entry: Entry): Log => {
  const once = jumpOf(log)
  const twice = jumpOf(once)
  const jump = log.length - once.length === once.length - twice.length ? twice : log
  const upToConfiguration = isConfigurationEntry(entry) ? null : configurationPart(log)
  return { length: log.length + 1, entry, previous: log, jump, upToConfiguration }
}

export const appendAll = (log: Log, entries: readonly Entry[]): Log => entries.reduce(append, log)

/**
 * The log up to index `keep`, in O(log n); the whole log where it is not longer, and its start where
 * nothing up to there is left.
 */
export const truncate = (log: Log, keep: Index): Log => {
  let node = log
  while (node.entry !== null && node.length > keep)
    node = node.jump.length >= keep ? node.jump : node.previous
  return node
}

/** The entry at an index that the log still has, in O(log n). */
export const entryAt = (log: Log, index: Index): Entry => {
  const upTo = truncate(log, index)
  return upTo.entry !== null && upTo.length === index
    ? upTo.entry
    : brokenInvariant(`the log, whose last index is ${log.length}, has no entry at ${index}`)
}

/** 0 for the empty log. */
export const lastTerm = (log: Log): Term => (log.entry === null ? log.term : log.entry.term)

/** The term of the entry at an index from the last discarded one on; 0 before the first of all. */
export const termAt = (log: Log, index: Index): Term => {
  if (index === 0) return 0
  const upTo = truncate(log, index)
  return upTo.length === index
    ? lastTerm(upTo)
    : brokenInvariant(`the log, whose last index is ${log.length}, knows no term at ${index}`)
}

/** The entries that the log has from one index to another, both included, in O(to - from + log n). */
export const slice = (log: Log, from: Index, to: Index): readonly Entry[] => {
  const mutableBackwards: Entry[] = []
  let node = truncate(log, to)
  while (node.entry !== null && node.length >= from) {
    mutableBackwards.push(node.entry)
    node = node.previous
  }
  return mutableBackwards.reverse()
}

/** The log without its entries up to an index, which it forgets: O(length - index). */
const discardUpTo = (log: Log, index: Index): Log =>
  appendAll(startAfter(index, termAt(log, index)), slice(log, index + 1, log.length))

/**
 * The log behind a snapshot (Figure 13): where it has the last entry that the snapshot covers, of
 * the same index and term, what follows it is kept; otherwise nothing is.
 */
export const discardThrough = (log: Log, lastIncludedIndex: Index, lastIncludedTerm: Term): Log =>
  lastIncludedIndex <= log.length && termAt(log, lastIncludedIndex) === lastIncludedTerm
    ? discardUpTo(log, lastIncludedIndex)
    : startAfter(lastIncludedIndex, lastIncludedTerm)

export const fromEntries = (entries: readonly Entry[]): Log => appendAll(emptyLog, entries)

/** All that are still there. */
export const toEntries = (log: Log): readonly Entry[] => slice(log, 1, log.length)

/** What a log says, whatever its shape: where it starts, and its entries. */
export const contentOf = (log: Log) => {
  const start = truncate(log, 0)
  return { index: start.length, term: lastTerm(start), entries: toEntries(log) }
}

/**
 * The last index up to which two logs that start alike are the same, in O(log n): where they have the
 * same term at an index they are the same up to it (Log Matching).
 */
export const sharedIndex = (a: Log, b: Log): Index => {
  let left = truncate(a, b.length)
  let right = truncate(b, a.length)
  while (left.entry !== null && right.entry !== null && left.entry.term !== right.entry.term) {
    const further = lastTerm(left.jump) !== lastTerm(right.jump)
    left = further ? left.jump : left.previous
    right = further ? right.jump : right.previous
  }
  return left.length
}

/**
 * The log up to its last entry of at most this term, in O(log n): terms never decrease along a log,
 * since a leader appends only entries of its own term to a log of earlier ones.
 */
const upToTerm = (log: Log, term: Term): Log => {
  let node = log
  while (node.entry !== null && node.entry.term > term)
    node = lastTerm(node.jump) > term ? node.jump : node.previous
  return node
}

/** The last index that is known to be of a term, or 0 where there is none. */
export const lastIndexOfTerm = (log: Log, term: Term): Index => {
  const upTo = upToTerm(log, term)
  return lastTerm(upTo) === term ? upTo.length : 0
}

/** The first index that is known to be of a term which the log has. */
export const firstIndexOfTerm = (log: Log, term: Term): Index => {
  const before = upToTerm(log, term - 1)
  return lastTerm(before) === term ? before.length : before.length + 1
}

/** The index of the latest configuration in the log, or 0; in constant time. */
export const latestConfigurationIndex = (log: Log): Index => {
  const part = configurationPart(log)
  return part.entry === null ? 0 : part.length
}

/** The latest configuration in the log, or the one before it; in constant time. */
export const latestConfiguration = (log: Log, before: Configuration): Configuration => {
  const { entry } = configurationPart(log)
  return entry !== null && isConfigurationEntry(entry) ? entry.configuration : before
}

export const sameEntry = (a: Entry, b: Entry): boolean => {
  if (a.term !== b.term) return false
  if (isConfigurationEntry(a))
    return isConfigurationEntry(b) && sameConfiguration(a.configuration, b.configuration)
  if (isRegistration(a)) return isRegistration(b)
  if (isConfigurationEntry(b) || isRegistration(b) || a.value !== b.value) return false
  return isSessionRequest(a)
    ? isSessionRequest(b) && a.clientId === b.clientId && a.sequenceNum === b.sequenceNum
    : !isSessionRequest(b)
}

/** Whether two logs start and go on alike; what they share is not looked at. */
export const sameLog = (a: Log, b: Log): boolean => {
  if (a.length !== b.length) return false
  let left = a
  let right = b
  while (left !== right && left.entry !== null && right.entry !== null) {
    if (!sameEntry(left.entry, right.entry)) return false
    left = left.previous
    right = right.previous
  }
  return left === right || (left.entry === null && right.entry === null && left.term === right.term)
}
