/**
 * Checks the five properties of Figure 3 along a trace, using the names in `spec/Safety.tla`, plus
 * three auxiliary invariants on commitIndex, matchIndex, and nextIndex.
 *
 * Like the specification's history variables, the monitor records the leader of each term and the
 * term in which each entry was committed. These records only grow, so they do not depend on how the
 * servers' lines are interleaved. Logs are interned, so equal prefixes are compared by identity.
 */
import { commonLength, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ServerId } from '../../raft/Server.ts'
import type { LineLocation } from '../../trace/RaftTrace.ts'
import { restoreAll, saveMaps, type Restore } from '../Restore.ts'
import type { ServerView } from '../observed/ServerView.ts'
import { termAt } from '../observed/Records.ts'

export const propertyNames = [
  'ElectionSafety',
  'LeaderAppendOnly',
  'LogMatching',
  'LeaderCompleteness',
  'StateMachineSafety',
  'CommitIndexMonotonic',
  'MatchIndexMonotonic',
  'NextIndexAboveMatchIndex',
] as const

export type PropertyName = (typeof propertyNames)[number]

/** Invariants of basic Raft that safety does not require. Breaking one is only a deviation. */
const auxiliary: readonly string[] = [
  'CommitIndexMonotonic',
  'MatchIndexMonotonic',
  'NextIndexAboveMatchIndex',
] satisfies readonly PropertyName[]

/** Returns true if the violated property is an auxiliary invariant, not a safety requirement. */
export const isAuxiliary = ({ property }: PropertyViolation): boolean =>
  auxiliary.includes(property)

/** A property or safety rule that does not hold after a trace line. */
export interface PropertyViolation {
  /** The name of the property or safety rule. */
  readonly property: string
  /** The earlier trace line that this line contradicts, if any. */
  readonly earlier?: LineLocation
  /** An explanation in one sentence with no final period. Reports append the `earlier` location. */
  readonly because: string
}

/** One server's variables before and after a trace line. */
export interface ServerTransition {
  readonly at: LineLocation
  readonly before: ServerView
  readonly after: ServerView
  /** The server's full logs, including compacted entries. */
  readonly logs: { readonly before: SequenceValue; readonly after: SequenceValue }
  readonly restarted: boolean
}

/**
 * A range of committed entries that ends at index `upTo`. Line `at` first showed these entries as
 * committed, in term `committedIn`.
 */
interface CommittedRange {
  readonly upTo: number
  readonly committedIn: number
  readonly at: LineLocation
}

/** Checks each transition against the history of earlier transitions. */
export interface PropertyMonitor {
  /**
   * Returns the first property that a transition violates, if any. Updates the evaluation counts,
   * but does not add the transition to the history.
   */
  readonly violated: (transition: ServerTransition) => PropertyViolation | undefined
  /** Adds a transition's leader, log, and committed entries to the history. */
  readonly record: (transition: ServerTransition) => void
  /** Returns, for each property, the number of transitions to which it applied. */
  readonly evaluations: () => Readonly<Record<string, number>>
  /**
   * Applies `rewrite` to the recorded logs, except the logs with which leaders of terms before
   * `fromTerm` were elected.
   */
  readonly rewriteLogs: (fromTerm: number, rewrite: (log: SequenceValue) => SequenceValue) => void
  /** Returns the terms that are known to have had a leader. */
  readonly terms: () => readonly number[]
  readonly leaderOf: (term: number) => ServerId | undefined
  /** Returns all entries that are known to be committed. */
  readonly committed: () => SequenceValue
  readonly save: () => Restore
  /** Returns the values that garbage collection must keep. */
  readonly roots: () => readonly Value[]
}

const name = (server: Value): string =>
  typeof server === 'object' && server.kind === 'String' ? server.text : 'a server'

/**
 * Returns the highest index, `from` or later, at which two logs have entries with the same term, if
 * the logs differ at or before that index. Otherwise, returns 0.
 */
const logMatchingConflict = (log: SequenceValue, other: SequenceValue, from: number): number => {
  for (let k = Math.min(log.length, other.length); k >= from; k--) {
    if (termAt(log, k) !== termAt(other, k)) continue
    return prefix(log, k) === prefix(other, k) ? 0 : k
  }
  return 0
}

/** The result of checking one property or safety rule on one step. An object is a violation. */
export type RuleResult = 'notApplicable' | 'holds' | Omit<PropertyViolation, 'property'>

/** A full log and the trace line at which it was recorded. */
interface RecordedLog {
  readonly log: SequenceValue
  readonly at: LineLocation
}

/** The history against which the properties are checked. */
interface History {
  /**
   * For each term, the line on which its leader first appeared and the leader's log at that line.
   */
  readonly leaders: Map<number, RecordedLog>
  /** The highest term in `leaders`. */
  latestTerm: number
  readonly logs: Map<ServerId, RecordedLog>
  readonly ranges: CommittedRange[]
  /**
   * The elements of `ranges` that end a group of consecutive ranges committed in the same term.
   * This list is much shorter, so it is faster to search.
   */
  readonly ends: CommittedRange[]
  committed: SequenceValue
  /** The interned TLA+ string "Leader". */
  readonly leader: Value
}

type Check = (history: History, transition: ServerTransition) => RuleResult

const remainsLeader = ({ leader }: History, { before, after }: ServerTransition): boolean =>
  before.role === leader && after.role === leader && before.currentTerm === after.currentTerm

const committedAt = ({ ranges }: History, index: number): CommittedRange | undefined =>
  ranges.find(({ upTo }) => upTo >= index)

const electionSafety: Check = ({ leaders, leader }, { at: { server }, after }) => {
  if (after.role !== leader) return 'notApplicable'
  const earlier = leaders.get(after.currentTerm)?.at
  if (earlier === undefined || earlier.server === server) return 'holds'
  return {
    earlier,
    because: `${server} is leader of term ${after.currentTerm}, but ${earlier.server} was already leader of that term`,
  }
}

const leaderAppendOnly: Check = (history, transition) => {
  const { at, after, logs } = transition
  if (!remainsLeader(history, transition) || logs.before === logs.after) return 'notApplicable'
  const kept = commonLength(logs.before, logs.after)
  if (kept === logs.before.length) return 'holds'
  return {
    because: `Leader ${at.server} overwrote or deleted its entry at index ${kept + 1} in term ${after.currentTerm}, but a leader may only append to its log`,
  }
}

const logMatching: Check = (history, { at: { server }, logs }) => {
  if (logs.before === logs.after) return 'notApplicable'
  const from = commonLength(logs.before, logs.after) + 1
  for (const [other, { log, at: earlier }] of history.logs) {
    const index = other === server ? 0 : logMatchingConflict(logs.after, log, from)
    if (index > 0)
      return {
        earlier,
        because: `${server} and ${other} both have an entry with term ${termAt(log, index) as number} at index ${index}, but their logs differ at or before that index`,
      }
  }
  return 'holds'
}

/**
 * Checks that leaders of higher terms have the entries that this transition commits. A later leader
 * can appear in the trace before a commit from an earlier term, as when trace files are merged.
 */
const laterLeadersHaveCommitted: Check = (history, { at, after, logs }) => {
  const { leaders, latestTerm, committed } = history
  const upTo = Math.min(after.commitIndex, logs.after.length)
  if (latestTerm <= after.currentTerm || upTo <= committed.length) return 'notApplicable'
  for (const [term, { log, at: earlier }] of leaders) {
    const shared = term > after.currentTerm ? commonLength(log, logs.after) : upTo
    if (shared < upTo)
      return {
        earlier,
        because: `${at.server} committed the entry at index ${shared + 1} in term ${after.currentTerm}, but ${earlier.server} became leader of term ${term} without that entry`,
      }
  }
  return 'holds'
}

const leaderCompleteness: Check = (history, transition) => {
  const { at, after, logs } = transition
  const { ends, committed, leader } = history
  const laterLeaders = laterLeadersHaveCommitted(history, transition)
  if (typeof laterLeaders === 'object') return laterLeaders
  if (after.role !== leader) return laterLeaders
  const range = ends.findLast(({ committedIn }) => committedIn < after.currentTerm)
  if (range === undefined) return laterLeaders
  const { upTo } = range
  if (logs.after.length >= upTo && prefix(logs.after, upTo) === prefix(committed, upTo))
    return 'holds'
  const shared = commonLength(logs.after, committed)
  const missing = committedAt(history, shared + 1) ?? range
  return {
    earlier: missing.at,
    because: `${at.server} is leader of term ${after.currentTerm}, but its log lacks the entry at index ${shared + 1} that was committed in term ${missing.committedIn}`,
  }
}

const stateMachineSafety: Check = (history, { at, before, after, logs }) => {
  const { committed } = history
  const applied = Math.min(after.lastApplied, logs.after.length, committed.length)
  if (after.lastApplied <= before.lastApplied || applied === 0) return 'notApplicable'
  if (prefix(logs.after, applied) === prefix(committed, applied)) return 'holds'
  const index = commonLength(logs.after, committed) + 1
  const range = committedAt(history, index)
  return {
    ...(range && { earlier: range.at }),
    because: `${at.server} applied an entry at index ${index} that differs from the entry committed at that index`,
  }
}

const commitIndexMonotonic: Check = (_, { at, before, after, restarted }) => {
  if (restarted || before.commitIndex === after.commitIndex) return 'notApplicable'
  if (after.commitIndex > before.commitIndex) return 'holds'
  return {
    because: `${at.server} decreased commitIndex from ${before.commitIndex} to ${after.commitIndex}, but commitIndex may decrease only on a restart`,
  }
}

/** Converts nextIndex or matchIndex to a map by peer. The map is empty in a one-server cluster. */
const peerIndexes = (value: Value): ReadonlyMap<Value, number> =>
  typeof value === 'object' && value.kind === 'Function'
    ? new Map(value.domain.items.map((peer, k) => [peer, Number(value.values[k])]))
    : new Map<Value, number>()

const matchIndexMonotonic: Check = (history, transition) => {
  const { at, before, after } = transition
  if (!remainsLeader(history, transition) || before.matchIndex === after.matchIndex)
    return 'notApplicable'
  const past = peerIndexes(before.matchIndex)
  for (const [peer, known] of peerIndexes(after.matchIndex)) {
    const previous = past.get(peer) ?? 0
    if (known < previous)
      return {
        because: `Leader ${at.server} decreased matchIndex[${name(peer)}] from ${previous} to ${known}, but matchIndex must not decrease within a term`,
      }
  }
  return 'holds'
}

const nextIndexAboveMatchIndex: Check = ({ leader }, { at, before, after }) => {
  const same = before.matchIndex === after.matchIndex && before.nextIndex === after.nextIndex
  if (after.role !== leader || same) return 'notApplicable'
  const next = peerIndexes(after.nextIndex)
  for (const [peer, known] of peerIndexes(after.matchIndex)) {
    const nextIndex = next.get(peer) ?? 0
    if (nextIndex <= known)
      return {
        because: `Leader ${at.server} has nextIndex[${name(peer)}] = ${nextIndex} and matchIndex[${name(peer)}] = ${known}, but nextIndex must be greater than matchIndex`,
      }
  }
  return 'holds'
}

const checks: Readonly<Record<PropertyName, Check>> = {
  ElectionSafety: electionSafety,
  LeaderAppendOnly: leaderAppendOnly,
  LogMatching: logMatching,
  LeaderCompleteness: leaderCompleteness,
  StateMachineSafety: stateMachineSafety,
  CommitIndexMonotonic: commitIndexMonotonic,
  MatchIndexMonotonic: matchIndexMonotonic,
  NextIndexAboveMatchIndex: nextIndexAboveMatchIndex,
}

const record = (history: History, { at, after, logs }: ServerTransition): void => {
  if (after.role === history.leader && !history.leaders.has(after.currentTerm))
    history.leaders.set(after.currentTerm, { at, log: logs.after })
  if (after.role === history.leader)
    history.latestTerm = Math.max(history.latestTerm, after.currentTerm)
  history.logs.set(at.server, { log: logs.after, at })
  const upTo = Math.min(after.commitIndex, logs.after.length)
  if (upTo <= history.committed.length) return
  history.committed = prefix(logs.after, upTo)
  const range = { upTo, committedIn: after.currentTerm, at }
  history.ranges.push(range)
  if (history.ends.at(-1)?.committedIn === range.committedIn) history.ends.pop()
  history.ends.push(range)
}

const saveHistory = (history: History): Restore => {
  const { leaders, latestTerm, logs, ranges, ends, committed } = history
  const [rangeCount, lastRanges] = [ranges.length, [...ends]]
  return restoreAll(saveMaps(leaders), saveMaps(logs), () => {
    ranges.length = rangeCount
    ends.splice(0, ends.length, ...lastRanges)
    Object.assign(history, { latestTerm, committed })
  })
}

/** Creates a monitor with no history, given the interned empty sequence and string "Leader". */
export const createPropertyMonitor = (empty: SequenceValue, leader: Value): PropertyMonitor => {
  const history: History = {
    leaders: new Map(),
    latestTerm: 0,
    logs: new Map(),
    ranges: [],
    ends: [],
    committed: empty,
    leader,
  }
  const counts = new Map<PropertyName, number>()
  return {
    violated: (transition) => {
      for (const property of propertyNames) {
        const result = checks[property](history, transition)
        if (result === 'notApplicable') continue
        counts.set(property, (counts.get(property) ?? 0) + 1)
        if (result !== 'holds') return { property, ...result }
      }
      return undefined
    },
    record: (transition) => {
      record(history, transition)
    },
    evaluations: () =>
      Object.fromEntries(propertyNames.map((property) => [property, counts.get(property) ?? 0])),
    rewriteLogs: (fromTerm, rewrite) => {
      history.committed = rewrite(history.committed)
      for (const { log, at } of history.logs.values())
        history.logs.set(at.server, { log: rewrite(log), at })
      for (const [term, { log, at }] of history.leaders)
        if (term >= fromTerm) history.leaders.set(term, { log: rewrite(log), at })
    },
    terms: () => [...history.leaders.keys()],
    leaderOf: (term) => history.leaders.get(term)?.at.server,
    committed: () => history.committed,
    save: () => restoreAll(saveMaps(counts), saveHistory(history)),
    roots: () => [
      history.committed,
      ...[...history.logs.values(), ...history.leaders.values()].map(({ log }) => log),
    ],
  }
}
