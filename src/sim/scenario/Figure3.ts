/**
 * Checks a run against the five safety properties of Figure 3. The check keeps two append-only
 * records: the leader of each term, and the entry committed at each index. It deliberately does not
 * use the TLA+ specification, so that it is an independent oracle.
 */
import {
  type Entry,
  entryAt,
  isSessionRequest,
  type Log,
  sameEntry,
  slice,
} from '../../raft/Log.ts'
import type { ServerId, Term } from '../../raft/Scalars.ts'
import type { Server } from '../../raft/Server.ts'

/** The safety properties, under their names in Figure 3. */
export const PROPERTIES = [
  'Election Safety',
  'Leader Append-Only',
  'Log Matching',
  'Leader Completeness',
  'State Machine Safety',
] as const

export type SafetyProperty = (typeof PROPERTIES)[number]

interface Committed {
  readonly entry: Entry
  readonly committedIn: Term
}

/** Each server's latest state, and the leaders and committed entries observed so far. */
export interface SafetyHistory {
  readonly servers: ReadonlyMap<ServerId, Server>
  readonly leaders: ReadonlyMap<Term, ServerId>
  /** The committed entries in log order. Element k has log index k + 1. */
  readonly committed: readonly Committed[]
}

export const emptyHistory: SafetyHistory = { servers: new Map(), leaders: new Map(), committed: [] }

/** Returns true if both logs have the same entries from index `from` through index `to`. */
const entriesMatch = (a: Log, b: Log, from: number, to: number): boolean => {
  const others = slice(b, from, to)
  return slice(a, from, to).every((entry, k) => {
    const other = others[k]
    return other !== undefined && sameEntry(entry, other)
  })
}

const snapshotIndex = ({ snapshot }: Server): number => snapshot.lastIncludedIndex

/**
 * Returns true if the server's register holds the value that applying `entries` produces. Always
 * returns true if the entries include session requests, which may be skipped as duplicates.
 */
const holdsRegisterAfter = ({ machine }: Server, entries: readonly Committed[]): boolean =>
  entries.some(({ entry }) => isSessionRequest(entry)) ||
  machine.state ===
    entries.reduce<string | null>(
      (state, { entry }) => ('value' in entry ? (entry.value ?? state) : state),
      null,
    )

const electionSafety = ({ leaders }: SafetyHistory, s: Server): boolean =>
  s.role._tag !== 'Leader' || leaders.get(s.currentTerm) === s.id

const leaderAppendOnly = (before: Server | undefined, s: Server): boolean =>
  before?.role._tag !== 'Leader' ||
  s.role._tag !== 'Leader' ||
  before.currentTerm !== s.currentTerm ||
  before.log === s.log ||
  (s.log.length >= before.log.length &&
    entriesMatch(before.log, s.log, snapshotIndex(s) + 1, before.log.length))

/**
 * Checks Log Matching between `s` and every other server. Finds the last index at which both logs
 * have the same term, and compares all entries up to that index that neither server has compacted.
 */
const logMatching = ({ servers }: SafetyHistory, s: Server): boolean =>
  [...servers.values()].every((other) => {
    const first = Math.max(snapshotIndex(s), snapshotIndex(other)) + 1
    for (let k = Math.min(s.log.length, other.log.length); k >= first; k -= 1)
      if (entryAt(s.log, k).term === entryAt(other.log, k).term)
        return entriesMatch(s.log, other.log, first, k)
    return true
  })

const hasCommittedEntry = (s: Server, { entry }: Committed, k: number): boolean =>
  k < snapshotIndex(s) || (k < s.log.length && sameEntry(entryAt(s.log, k + 1), entry))

const leaderCompleteness = ({ committed }: SafetyHistory, s: Server): boolean =>
  s.role._tag !== 'Leader' ||
  committed.every((item, k) => item.committedIn >= s.currentTerm || hasCommittedEntry(s, item, k))

const stateMachineSafety = ({ committed }: SafetyHistory, s: Server): boolean => {
  const applied = committed.slice(0, s.lastApplied)
  return holdsRegisterAfter(s, applied) && applied.every((item, k) => hasCommittedEntry(s, item, k))
}

const withServer = ({ servers, leaders, committed }: SafetyHistory, s: Server): SafetyHistory => {
  const { id, currentTerm: term, commitIndex, role, log } = s
  const isFirst = role._tag === 'Leader' && !leaders.has(term)
  return {
    servers: new Map(servers).set(id, s),
    leaders: isFirst ? new Map(leaders).set(term, id) : leaders,
    committed:
      commitIndex <= committed.length
        ? committed
        : [
            ...committed,
            ...slice(log, committed.length + 1, commitIndex).map((entry) => ({
              entry,
              committedIn: term,
            })),
          ],
  }
}

/**
 * Records a server's state after a step. Returns the new history and the properties that the step
 * violates. Must be called for every step of a run, and assumes that the state machine is a
 * register.
 */
export const observeStep = (
  before: SafetyHistory,
  s: Server,
): { readonly history: SafetyHistory; readonly violated: readonly SafetyProperty[] } => {
  const previous = before.servers.get(s.id)
  const history = withServer(before, s)
  const changed = previous?.log !== s.log || previous.role !== s.role
  // After a commit, check Leader Completeness on every server, because a leader of a later term may
  // already exist and must also have the newly committed entries.
  const affected = history.committed === before.committed ? [s] : [...history.servers.values()]
  const holds: Readonly<Record<SafetyProperty, boolean>> = {
    'Election Safety': electionSafety(history, s),
    'Leader Append-Only': leaderAppendOnly(previous, s),
    'Log Matching': !changed || logMatching(history, s),
    'Leader Completeness': affected.every((item) => leaderCompleteness(history, item)),
    'State Machine Safety':
      previous?.lastApplied === s.lastApplied || stateMachineSafety(history, s),
  }
  return { history, violated: PROPERTIES.filter((property) => !holds[property]) }
}
