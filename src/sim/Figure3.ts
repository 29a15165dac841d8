/**
 * The properties of Figure 3, held against a run with the two records that only grow: who led each
 * term, and what was committed at each index. Independent of the specification on purpose.
 */
import { type Entry, entryAt, isSessionRequest, type Log, sameEntry, slice } from '../raft/Log.ts'
import type { Server, ServerId, Term } from '../raft/Server.ts'

/** By the paper's names. */
export const PROPERTIES = [
  'Election Safety',
  'Leader Append-Only',
  'Log Matching',
  'Leader Completeness',
  'State Machine Safety',
] as const

export type Property = (typeof PROPERTIES)[number]

interface Committed {
  readonly entry: Entry
  readonly committedIn: Term
}

/** What a run must not contradict from here on. */
export interface Past {
  readonly servers: ReadonlyMap<ServerId, Server>
  readonly leaders: ReadonlyMap<Term, ServerId>
  /** The entry at each index, from 1. */
  readonly committed: readonly Committed[]
}

export const nothingYet: Past = { servers: new Map(), leaders: new Map(), committed: [] }

/** Whether two logs hold the same entries from one index to another. */
const agree = (a: Log, b: Log, from: number, to: number): boolean => {
  const others = slice(b, from, to)
  return slice(a, from, to).every((entry, k) => {
    const other = others[k]
    return other !== undefined && sameEntry(entry, other)
  })
}

const covered = ({ snapshot }: Server): number => snapshot.lastIncludedIndex

/** What a register holds after these entries; with sessions that is not told by them alone. */
const holdsRegisterAfter = ({ machine }: Server, entries: readonly Committed[]): boolean =>
  entries.some(({ entry }) => isSessionRequest(entry)) ||
  machine.state ===
    entries.reduce<string | null>(
      (state, { entry }) => ('value' in entry ? (entry.value ?? state) : state),
      null,
    )

const electionSafety = ({ leaders }: Past, s: Server): boolean =>
  s.role._tag !== 'Leader' || leaders.get(s.currentTerm) === s.id

const leaderAppendOnly = (before: Server | undefined, s: Server): boolean =>
  before?.role._tag !== 'Leader' ||
  s.role._tag !== 'Leader' ||
  before.currentTerm !== s.currentTerm ||
  before.log === s.log ||
  (s.log.length >= before.log.length && agree(before.log, s.log, covered(s) + 1, before.log.length))

/** From the last index at which the terms agree on, the logs agree; before it, since it holds. */
const logMatching = ({ servers }: Past, s: Server): boolean =>
  [...servers.values()].every((other) => {
    const first = Math.max(covered(s), covered(other)) + 1
    for (let k = Math.min(s.log.length, other.log.length); k >= first; k -= 1)
      if (entryAt(s.log, k).term === entryAt(other.log, k).term)
        return agree(s.log, other.log, first, k)
    return true
  })

const has = (s: Server, { entry }: Committed, k: number): boolean =>
  k < covered(s) || (k < s.log.length && sameEntry(entryAt(s.log, k + 1), entry))

const leaderCompleteness = ({ committed }: Past, s: Server): boolean =>
  s.role._tag !== 'Leader' ||
  committed.every((one, k) => one.committedIn >= s.currentTerm || has(s, one, k))

const stateMachineSafety = ({ committed }: Past, s: Server): boolean => {
  const applied = committed.slice(0, s.lastApplied)
  return holdsRegisterAfter(s, applied) && applied.every((one, k) => has(s, one, k))
}

const withServer = ({ servers, leaders, committed }: Past, s: Server): Past => {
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

/** What a server's latest step breaks, of those that replicate a register; from the first step on. */
export const witness = (
  before: Past,
  s: Server,
): { readonly past: Past; readonly broken: readonly Property[] } => {
  const was = before.servers.get(s.id)
  const past = withServer(before, s)
  const changed = was?.log !== s.log || was.role !== s.role
  // A later leader may be there already when an earlier one commits.
  const concerned = past.committed === before.committed ? [s] : [...past.servers.values()]
  const holds: Readonly<Record<Property, boolean>> = {
    'Election Safety': electionSafety(past, s),
    'Leader Append-Only': leaderAppendOnly(was, s),
    'Log Matching': !changed || logMatching(past, s),
    'Leader Completeness': concerned.every((one) => leaderCompleteness(past, one)),
    'State Machine Safety': was?.lastApplied === s.lastApplied || stateMachineSafety(past, s),
  }
  return { past, broken: PROPERTIES.filter((property) => !holds[property]) }
}
