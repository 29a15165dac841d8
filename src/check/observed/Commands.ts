/** Extracts the client commands that appear in a trace line, along with their log positions. */
import type { ClientId } from '../../trace/ClientIds.ts'
import type { ObservedEntry } from '../../trace/Observed.ts'
import type { TraceLine } from '../../trace/RaftTrace.ts'

/** An entry's value in a trace line, with its term and index if the line determines them. */
export interface ObservedEntryValue {
  readonly term: number | undefined
  readonly index: number | undefined
  /** A command, or null for a no-op entry. */
  readonly value: string | null
}

/** Consecutive entries that a line shows, and the index before them if the line determines it. */
interface ObservedRange {
  readonly entries: readonly ObservedEntry[]
  readonly before: number | undefined
}

/**
 * Returns the lists of entries in a line's state, received message and sent messages.
 *
 * @param covered The snapshot's last index, used if the line does not log it. If undefined, the
 *   indexes of the entries in `state.log` may be unknown.
 */
export const observedRanges = (
  { state = {}, message = {}, sent = [] }: TraceLine,
  covered: number | undefined,
): readonly ObservedRange[] => {
  const { log, logTail, snapshot } = state
  const ranges: ObservedRange[] = []
  if (log) ranges.push({ entries: log, before: snapshot?.lastIncludedIndex ?? covered })
  if (logTail) ranges.push({ entries: logTail.entries, before: logTail.from - 1 })
  for (const { entries, prevLogIndex } of [message, ...sent])
    if (entries?.length) ranges.push({ entries, before: prevLogIndex })
  return ranges
}

/** Returns each version of the entry at `index` that the ranges show. */
export const entriesAt = (
  ranges: readonly ObservedRange[],
  index: number,
): readonly ObservedEntry[] => {
  const found: ObservedEntry[] = []
  for (const { entries, before = Infinity } of ranges) {
    const entry = index > before ? entries[index - before - 1] : undefined
    if (entry !== undefined) found.push(entry)
  }
  return found
}

/** Returns the entries whose indexes are unknown. */
export const unindexedEntries = (ranges: readonly ObservedRange[]): readonly ObservedEntry[] =>
  ranges.flatMap(({ entries, before }) => (before === undefined ? entries : []))

/** Returns an entry's command, or undefined if it shows none or belongs to a client session. */
export const commandOf = ({ value, clientId }: ObservedEntry): string | undefined =>
  clientId === undefined ? (value ?? undefined) : undefined

/**
 * Returns the value of every entry in a line's state, received message and sent messages. Skips
 * entries that belong to a client session.
 */
export const observedEntryValues = (
  line: TraceLine,
  covered: number | undefined,
): readonly ObservedEntryValue[] => {
  const observed: ObservedEntryValue[] = []
  for (const { entries, before } of observedRanges(line, covered))
    entries.forEach(({ term, value, clientId }, k) => {
      if (value !== undefined && clientId === undefined)
        observed.push({ term, index: before === undefined ? before : before + 1 + k, value })
    })
  return observed
}

/** A client session request whose fields all appear in a trace line. */
export interface ObservedSessionRequest {
  readonly clientId: ClientId
  readonly sequenceNum: number
  readonly value: string
}

/** Returns the distinct, fully logged session requests among some entries. */
export const sessionRequestsIn = (
  entries: readonly ObservedEntry[],
): readonly ObservedSessionRequest[] => {
  const observed = entries.flatMap(({ clientId, sequenceNum, value }) =>
    clientId === undefined || sequenceNum === undefined || typeof value !== 'string'
      ? []
      : [{ clientId, sequenceNum, value }],
  )
  return [...new Map(observed.map((request) => [JSON.stringify(request), request])).values()]
}
