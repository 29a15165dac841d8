/**
 * Figure 3 of the paper, evaluated along a trace: the same five properties as `spec/Safety.tla`,
 * under the same names, with the two records that it keeps, who led each term and what was
 * committed in which term. Both only grow, so they do not depend on how the servers' lines are
 * interleaved. A line costs O(log n) in the length of the logs, since equal sequences are identical
 * and so are their equal prefixes.
 */
import { commonLength, prefix, type SequenceValue } from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ServerId } from '../../raft/Server.ts'
import type { Place } from '../../trace/RaftTrace.ts'
import { inTurn, savedMaps, type Restore } from '../Restore.ts'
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

/** What the paper's Raft rests on besides Figure 3, and another can do without. */
const free: readonly string[] = [
  'CommitIndexMonotonic',
  'MatchIndexMonotonic',
  'NextIndexAboveMatchIndex',
] satisfies readonly PropertyName[]

export const isFree = ({ property }: Violation): boolean => free.includes(property)

/** A property that does not hold after a line. */
export interface Violation {
  /** Of Figure 3, or a promise. */
  readonly property: string
  /** The earlier line that it contradicts, where there is one. */
  readonly earlier?: Place
  /** One sentence with the servers, terms and indexes concerned. */
  readonly because: string
}

/** One server before and after a line. */
export interface Change {
  readonly at: Place
  readonly before: ServerView
  readonly after: ServerView
  /** Its log, with what its snapshot covers. */
  readonly logs: { readonly before: SequenceValue; readonly after: SequenceValue }
  readonly restarted: boolean
}

/** Committed entries up to index `upTo`, first seen committed at a line, in term `committedIn`. */
interface CommittedRange {
  readonly upTo: number
  readonly committedIn: number
  readonly at: Place
}

export interface Properties {
  /** The first property that the change breaks; nothing is recorded then. */
  readonly violated: (change: Change) => Violation | undefined
  /** Takes the change into the records. */
  readonly record: (change: Change) => void
  /** How often each property was evaluated on something that could have broken it. */
  readonly evaluations: () => Readonly<Record<string, number>>
  /** Puts other logs in the place of those that the records hold on to, of leaders from a term on. */
  readonly rewriteLogs: (fromTerm: number, rewrite: (log: SequenceValue) => SequenceValue) => void
  /** The terms that somebody is known to have led, and who led one. */
  readonly terms: () => readonly number[]
  readonly leaderOf: (term: number) => ServerId | undefined
  /** All entries that are known to be committed. */
  readonly committed: () => SequenceValue
  readonly save: () => Restore
  /** The values that the records hold on to. */
  readonly roots: () => readonly Value[]
}

const name = (server: Value): string =>
  typeof server === 'object' && server.kind === 'String' ? server.text : 'a server'

/** An index at which two logs have an entry of one term but differ up to it; 0 if there is none. */
const mismatch = (log: SequenceValue, other: SequenceValue, from: number): number => {
  for (let k = Math.min(log.length, other.length); k >= from; k--) {
    if (termAt(log, k) !== termAt(other, k)) continue
    return prefix(log, k) === prefix(other, k) ? 0 : k
  }
  return 0
}

/** Not concerned by the change, not broken by it, or broken. */
export type Judgement = 'idle' | 'holds' | Omit<Violation, 'property'>

/** A log, and the line that it is known from. */
interface Seen {
  readonly log: SequenceValue
  readonly at: Place
}

/** The two records, and each server's log as it was last seen. */
interface Records {
  /** By term, the first line after which somebody led it. */
  readonly leaders: Map<number, Seen>
  /** The last of these terms. */
  latestTerm: number
  readonly logs: Map<ServerId, Seen>
  readonly ranges: CommittedRange[]
  /** Of the ranges in a row that were committed in one term, the last; few, where ranges are many. */
  readonly ends: CommittedRange[]
  committed: SequenceValue
  /** The value of `role` at a leader. */
  readonly leader: Value
}

type Check = (records: Records, change: Change) => Judgement

const stillLeads = ({ leader }: Records, { before, after }: Change): boolean =>
  before.role === leader && after.role === leader && before.currentTerm === after.currentTerm

const committedAt = ({ ranges }: Records, index: number): CommittedRange | undefined =>
  ranges.find(({ upTo }) => upTo >= index)

const electionSafety: Check = ({ leaders, leader }, { at: { server }, after }) => {
  if (after.role !== leader) return 'idle'
  const earlier = leaders.get(after.currentTerm)?.at
  if (earlier === undefined || earlier.server === server) return 'holds'
  return {
    earlier,
    because: `${server} leads term ${after.currentTerm}, which ${earlier.server} has led`,
  }
}

const leaderAppendOnly: Check = (records, change) => {
  const { at, after, logs } = change
  if (!stillLeads(records, change) || logs.before === logs.after) return 'idle'
  const kept = commonLength(logs.before, logs.after)
  if (kept === logs.before.length) return 'holds'
  return {
    because: `${at.server}, leader of term ${after.currentTerm}, overwrites or deletes its entry ${kept + 1}`,
  }
}

const logMatching: Check = (records, { at: { server }, logs }) => {
  if (logs.before === logs.after) return 'idle'
  const from = commonLength(logs.before, logs.after) + 1
  for (const [other, { log, at: earlier }] of records.logs) {
    const index = other === server ? 0 : mismatch(logs.after, log, from)
    if (index > 0)
      return {
        earlier,
        because: `${server} and ${other} have an entry of one term at index ${index}, but not the same log up to it`,
      }
  }
  return 'holds'
}

/** Where several logs are merged, a leader may be known before what was committed in an earlier term. */
const laterLeadersHave: Check = (records, { at, after, logs }) => {
  const { leaders, latestTerm, committed } = records
  const upTo = Math.min(after.commitIndex, logs.after.length)
  if (latestTerm <= after.currentTerm || upTo <= committed.length) return 'idle'
  for (const [term, { log, at: earlier }] of leaders) {
    const shared = term > after.currentTerm ? commonLength(log, logs.after) : upTo
    if (shared < upTo)
      return {
        earlier,
        because: `${at.server} commits the entry at index ${shared + 1} in term ${after.currentTerm}, without which ${earlier.server} leads term ${term}`,
      }
  }
  return 'holds'
}

const leaderCompleteness: Check = (records, change) => {
  const { at, after, logs } = change
  const { ends, committed, leader } = records
  const ofOthers = laterLeadersHave(records, change)
  if (typeof ofOthers === 'object') return ofOthers
  if (after.role !== leader) return ofOthers
  const range = ends.findLast(({ committedIn }) => committedIn < after.currentTerm)
  if (range === undefined) return ofOthers
  const { upTo } = range
  if (logs.after.length >= upTo && prefix(logs.after, upTo) === prefix(committed, upTo))
    return 'holds'
  const shared = commonLength(logs.after, committed)
  const missing = committedAt(records, shared + 1) ?? range
  return {
    earlier: missing.at,
    because: `${at.server} leads term ${after.currentTerm} without the entry at index ${shared + 1} that was committed in term ${missing.committedIn}`,
  }
}

const stateMachineSafety: Check = (records, { at, before, after, logs }) => {
  const { committed } = records
  const applied = Math.min(after.lastApplied, logs.after.length, committed.length)
  if (after.lastApplied <= before.lastApplied || applied === 0) return 'idle'
  if (prefix(logs.after, applied) === prefix(committed, applied)) return 'holds'
  const index = commonLength(logs.after, committed) + 1
  const range = committedAt(records, index)
  return {
    ...(range && { earlier: range.at }),
    because: `${at.server} applies another entry at index ${index} than the one that was committed there`,
  }
}

const commitIndexMonotonic: Check = (_, { at, before, after, restarted }) => {
  if (restarted || before.commitIndex === after.commitIndex) return 'idle'
  if (after.commitIndex > before.commitIndex) return 'holds'
  return {
    because: `commitIndex of ${at.server} goes back from ${before.commitIndex} to ${after.commitIndex}`,
  }
}

/** The indexes that a leader keeps of its peers; a cluster of one server has none. */
const peerIndexes = (value: Value): ReadonlyMap<Value, number> =>
  typeof value === 'object' && value.kind === 'Function'
    ? new Map(value.domain.items.map((peer, k) => [peer, Number(value.values[k])]))
    : new Map<Value, number>()

const matchIndexMonotonic: Check = (records, change) => {
  const { at, before, after } = change
  if (!stillLeads(records, change) || before.matchIndex === after.matchIndex) return 'idle'
  const past = peerIndexes(before.matchIndex)
  for (const [peer, known] of peerIndexes(after.matchIndex)) {
    const was = past.get(peer) ?? 0
    if (known < was)
      return {
        because: `matchIndex of ${name(peer)} at ${at.server} goes back from ${was} to ${known}`,
      }
  }
  return 'holds'
}

const nextIndexAboveMatchIndex: Check = ({ leader }, { at, before, after }) => {
  const same = before.matchIndex === after.matchIndex && before.nextIndex === after.nextIndex
  if (after.role !== leader || same) return 'idle'
  const next = peerIndexes(after.nextIndex)
  for (const [peer, known] of peerIndexes(after.matchIndex)) {
    const goesOn = next.get(peer) ?? 0
    if (goesOn <= known)
      return {
        because: `nextIndex of ${name(peer)} at ${at.server} is ${goesOn}, not above its matchIndex ${known}`,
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

const record = (records: Records, { at, after, logs }: Change): void => {
  if (after.role === records.leader && !records.leaders.has(after.currentTerm))
    records.leaders.set(after.currentTerm, { at, log: logs.after })
  if (after.role === records.leader)
    records.latestTerm = Math.max(records.latestTerm, after.currentTerm)
  records.logs.set(at.server, { log: logs.after, at })
  const upTo = Math.min(after.commitIndex, logs.after.length)
  if (upTo <= records.committed.length) return
  records.committed = prefix(logs.after, upTo)
  const range = { upTo, committedIn: after.currentTerm, at }
  records.ranges.push(range)
  if (records.ends.at(-1)?.committedIn === range.committedIn) records.ends.pop()
  records.ends.push(range)
}

const saveRecords = (records: Records): Restore => {
  const { leaders, latestTerm, logs, ranges, ends, committed } = records
  const [rangeCount, lastRanges] = [ranges.length, [...ends]]
  return inTurn(savedMaps(leaders), savedMaps(logs), () => {
    ranges.length = rangeCount
    ends.splice(0, ends.length, ...lastRanges)
    Object.assign(records, { latestTerm, committed })
  })
}

/** @param leader the value of `role` at a leader */
export const createProperties = (empty: SequenceValue, leader: Value): Properties => {
  const records: Records = {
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
    violated: (change) => {
      for (const property of propertyNames) {
        const judgement = checks[property](records, change)
        if (judgement === 'idle') continue
        counts.set(property, (counts.get(property) ?? 0) + 1)
        if (judgement !== 'holds') return { property, ...judgement }
      }
      return undefined
    },
    record: (change) => {
      record(records, change)
    },
    evaluations: () =>
      Object.fromEntries(propertyNames.map((property) => [property, counts.get(property) ?? 0])),
    rewriteLogs: (fromTerm, rewrite) => {
      records.committed = rewrite(records.committed)
      for (const { log, at } of records.logs.values())
        records.logs.set(at.server, { log: rewrite(log), at })
      for (const [term, { log, at }] of records.leaders)
        if (term >= fromTerm) records.leaders.set(term, { log: rewrite(log), at })
    },
    terms: () => [...records.leaders.keys()],
    leaderOf: (term) => records.leaders.get(term)?.at.server,
    committed: () => records.committed,
    save: () => inTurn(savedMaps(counts), saveRecords(records)),
    roots: () => [
      records.committed,
      ...[...records.logs.values(), ...records.leaders.values()].map(({ log }) => log),
    ],
  }
}
