/**
 * The set of all messages sent during a trace. Any of them may be received any number of times, so
 * the set only grows and must be compact.
 *
 * A message takes a 28-byte row of integers, plus space in a hash table and a linked list. The
 * entries of an AppendEntries request are stored as a range of the sender's log for that term. The
 * range stays valid because a leader only appends to its log (Leader Append-Only, Figure 3).
 */
import {
  at,
  type FunctionValue,
  type Interner,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import {
  prevLogIndexSlot,
  rowFilter,
  createCodec,
  entriesSlot,
  listOf,
  mustGet,
  anyIndexFlag,
  wildcardFlags,
  rangeOfRows,
  anyEntriesFlag,
  prevLogTermSlot,
  width,
  type MessageCodec,
  type MessageRange,
} from './MessageRows.ts'
import { matchesMessage } from '../observed/Observation.ts'
import {
  field,
  fieldOf,
  endsWithAll,
  numberAt,
  slice,
  termAt,
  typeOf,
} from '../observed/Records.ts'
import { createRows, type RowFilter, type Rows } from './Rows.ts'
import type { UndoLog } from '../UndoLog.ts'

export interface SentMessages {
  /** Records a message that the specification sent. `log` is the sender's full log at that time. */
  readonly add: (message: FunctionValue, log: SequenceValue) => void
  /**
   * Records that a leader may have sent `heartbeat`, or the same request with any number of entries
   * from `log`. Used for lines that do not log their sends, or the entries in them.
   *
   * @param orLater If true, also includes the requests with any higher prevLogIndex in `log`.
   */
  readonly addPossible: (heartbeat: FunctionValue, log: SequenceValue, orLater: boolean) => void
  /** Records, verbatim, a message that a divergent line shows, unless it has been sent already. */
  readonly addDivergent: (message: FunctionValue) => void
  readonly isDivergent: (message: FunctionValue) => boolean
  readonly has: (message: FunctionValue) => boolean
  /**
   * Returns the unique number of a message if it was added, followed by those of the wildcards that represent
   * it, from the narrowest to the broadest.
   */
  readonly numbersOf: (message: FunctionValue) => readonly number[]
  /**
   * Visits the messages sent to `dest`, except InstallSnapshot requests, until `visit` returns
   * false. Messages from divergent lines come first, followed by the others from newest to oldest.
   *
   * @param observed A partially logged message, used as a cheap filter. Visited messages may still
   *   fail to match it.
   * @param isNeeded Returns false if no message in a range needs a visit. It also gets an upper bound
   *   for their `numbersOf`. It is not asked about the messages from divergent lines.
   */
  readonly forEachTo: (
    dest: Value,
    visit: (message: FunctionValue) => boolean,
    observed?: ObservedMessage,
    isNeeded?: (range: MessageRange, highestNumber: number) => boolean,
  ) => void
  /** Returns the InstallSnapshot requests sent to `dest`, newest first. */
  readonly snapshotsTo: (dest: Value) => readonly FunctionValue[]
  /** Applies `rewrite` to the stored log of every leader of term `fromTerm` or later. */
  readonly rewriteLogs: (fromTerm: number, rewrite: (log: SequenceValue) => SequenceValue) => void
  /** Records a leader's log for the given term. */
  readonly keepLog: (leader: Value, term: number, log: SequenceValue) => void
  /** Returns the recorded log of a leader in the given term, or undefined if there is none. */
  readonly leaderLog: (leader: Value, term: number) => SequenceValue | undefined
  readonly size: () => number
  /**
   * Returns the size in bytes of the message rows and their lookup tables, excluding leader logs
   * and verbatim messages.
   */
  readonly bytes: () => number
  /** Returns the TLA+ values that this set references, as garbage collection roots. */
  readonly roots: () => readonly Value[]
}

const termOf = (message: FunctionValue): number => numberAt(message, 'term')
const prevLogIndexOf = (message: FunctionValue): number => numberAt(message, 'prevLogIndex')

/**
 * Creates a store of each leader's log per term. The entries of AppendEntries requests are
 * reconstructed from these logs.
 */
const createLeaderLogs = (undo: UndoLog, interner: Interner) => {
  const logs = new Map<Value, ReadonlyMap<number, SequenceValue>>()
  const logOf = (source: Value, term: number): SequenceValue | undefined =>
    logs.get(source)?.get(term)
  return {
    logOf,
    keep: (source: Value, term: number, log: SequenceValue): void => {
      const ofSource = logs.get(source) ?? new Map<number, SequenceValue>()
      logs.set(source, ofSource)
      const kept = ofSource.get(term)
      // One of the leader's possible logs may be a prefix of another. Keep the longer one.
      if (kept !== undefined && kept.length > log.length && prefix(kept, log.length) === log) return
      if (kept !== log) undo.set(ofSource, term, log)
    },
    /**
     * Returns true if the sender's log has the request's entries immediately after prevLogIndex.
     */
    hasEntriesOf: (message: FunctionValue): boolean => {
      const log = logOf(fieldOf(message, 'source'), termOf(message))
      const before = prevLogIndexOf(message)
      const entries = fieldOf(message, 'entries') as SequenceValue
      if (log === undefined || before + entries.length > log.length) return false
      return endsWithAll(prefix(log, before + entries.length), entries)
    },
    /** Returns true if the sender's log has an entry at prevLogIndex with term prevLogTerm. */
    hasEntryBefore: (message: FunctionValue): boolean => {
      const log = logOf(fieldOf(message, 'source'), termOf(message)) as SequenceValue
      const before = prevLogIndexOf(message)
      // The request may come from another of the leader's possible logs, which was longer.
      return before <= log.length && termAt(log, before) === fieldOf(message, 'prevLogTerm')
    },
    /** Returns the `count` entries after index `before`. The log must have been recorded. */
    part: (source: Value, term: number, before: number, count: number): SequenceValue =>
      interner.sequence(slice(logOf(source, term) as SequenceValue, before, count)),
    rewrite: (fromTerm: number, change: (log: SequenceValue) => SequenceValue): void => {
      for (const ofSource of logs.values())
        for (const [term, log] of ofSource)
          if (term >= fromTerm) undo.set(ofSource, term, change(log))
    },
    roots: (): readonly Value[] => [...logs.values()].flatMap((ofSource) => [...ofSource.values()]),
  }
}

type LeaderLogs = ReturnType<typeof createLeaderLogs>

/** The first number assigned to messages that are stored verbatim rather than as rows. */
const firstVerbatimNumber = 1 << 30

const isAppend = (message: FunctionValue): boolean => typeOf(message) === 'AppendEntriesRequest'

const isSnapshot = (message: FunctionValue): boolean => typeOf(message) === 'InstallSnapshotRequest'

/**
 * Returns the last index that a leader's log can have had while its commitIndex was `leaderCommit`,
 * up to `end`. A leader appends a membership change only after it has committed the previous one.
 */
const lastIndexAtCommit = (log: SequenceValue, leaderCommit: number, end: number): number => {
  let uncommitted: Value | undefined
  for (let index = leaderCommit + 1; index <= end; index++) {
    const configuration = field(at(log, index) as FunctionValue, 'configuration')
    uncommitted ??= configuration
    if (configuration !== undefined && configuration !== uncommitted) return index - 1
  }
  return end
}

/** Changes a request's row into the wildcard for the same request with any number of entries. */
const withAnyEntries = (row: Int32Array): Int32Array => {
  row[0] = (row[0] as number) | anyEntriesFlag
  row[entriesSlot] = 0
  return row
}

/** Widens a wildcard row to any prevLogIndex above a lower bound, which is stored separately. */
const withAnyIndex = (row: Int32Array): Int32Array => {
  row[0] = (row[0] as number) | anyIndexFlag
  row[prevLogIndexSlot] = 0
  row[prevLogTermSlot] = 0
  return row
}

/** Narrows the range `low..high` to its logged value, if there is one. */
const narrowed = (low: number, high: number, logged: number | undefined) =>
  [Math.max(low, logged ?? low), Math.min(high, logged ?? high)] as const

/** A scan of the requests that one wildcard represents. None of them extends beyond index `last`. */
interface RequestScan {
  readonly rowAt: (prevLogIndex: number, count: number) => Int32Array
  readonly last: number
  readonly isWanted: (low: Int32Array, high: Int32Array) => boolean
  readonly visit: (row: Int32Array) => boolean
}

/** Visits the requests in a range of prevLogIndex and of lengths. Halving the ranges skips most of a long backlog. */
const everyRequest = (
  scan: RequestScan,
  [first, end]: readonly [number, number],
  [least, atMost]: readonly [number, number],
): boolean => {
  const most = Math.min(atMost, scan.last - first)
  if (first > end || least > most) return true
  const lowest = scan.rowAt(first, least)
  if (!scan.isWanted(lowest, scan.rowAt(end, most))) return true
  if (first === end && least === most) return scan.visit(lowest)
  // Halve the positions until one is left, and then the lengths.
  const [before, count] = [(first + end) >> 1, (least + most) >> 1]
  return first < end
    ? everyRequest(scan, [first, before], [least, most]) &&
        everyRequest(scan, [before + 1, end], [least, most])
    : everyRequest(scan, [first, end], [least, count]) &&
        everyRequest(scan, [first, end], [count + 1, most])
}

/**
 * Manages wildcard rows, each of which represents many possible unlogged AppendEntries requests.
 */
const createWildcards = (
  undo: UndoLog,
  rows: Rows,
  { encode, decode }: MessageCodec,
  logs: LeaderLogs,
  isAppliedLate: boolean,
) => {
  /**
   * Returns the last index, up to `end`, that a wildcard with this request's leaderCommit covers. A
   * wildcard also covers entries that the leader appended later. With ConfigurationAppliedLate, that
   * would admit an unsafe request: a membership change that does not commit the previous one.
   */
  const lastCovered = (request: FunctionValue, end: number): number => {
    if (!isAppliedLate) return end
    const log = logs.logOf(fieldOf(request, 'source'), termOf(request)) as SequenceValue
    return lastIndexAtCommit(log, numberAt(request, 'leaderCommit'), end)
  }
  const anyEntriesRow = (message: FunctionValue): Int32Array => withAnyEntries(encode(message))
  const anyIndexRow = (message: FunctionValue): Int32Array => withAnyIndex(anyEntriesRow(message))
  /**
   * Maps the row number of each `anyIndexRow` to the lowest prevLogIndex recorded for that row.
   */
  const earliest: ReadonlyMap<number, number> = new Map()
  const matchesAnyIndexRow = (message: FunctionValue): boolean => {
    const before = earliest.get(rows.numberOf(anyIndexRow(message)))
    return before !== undefined && prevLogIndexOf(message) > before && logs.hasEntryBefore(message)
  }
  const decodeRow = (row: Int32Array): FunctionValue =>
    decode(row, (source) => {
      const [, term, before] = row
      return logs.part(source, term as number, before as number, row[entriesSlot] as number)
    })
  /**
   * Visits a row, or each row that a wildcard row represents and the filter accepts. Returns false as
   * soon as `visit` does.
   */
  const everyRow = (
    row: Int32Array,
    filter: RowFilter,
    observed: ObservedMessage,
    visit: (row: Int32Array) => boolean,
  ): boolean => {
    const head = row[0] as number
    if ((head & anyEntriesFlag) === 0) return visit(row)
    const heartbeat = decodeRow(row)
    const log = logs.logOf(fieldOf(heartbeat, 'source'), termOf(heartbeat)) as SequenceValue
    const last = lastCovered(heartbeat, log.length)
    const number = rows.numberOf(row)
    const own = row[prevLogIndexSlot] as number
    const isAnyIndex = (head & anyIndexFlag) !== 0
    const rowAt = (before: number, count: number): Int32Array => {
      const one = row.with(0, head & ~wildcardFlags)
      one[prevLogIndexSlot] = before
      one[entriesSlot] = count
      if (isAnyIndex) one[prevLogTermSlot] = termAt(log, before)
      return one
    }
    return everyRequest(
      { rowAt, last, isWanted: (low, high) => filter(low, high, number), visit },
      isAnyIndex
        ? narrowed(mustGet(earliest, number) + 1, last, observed.prevLogIndex)
        : [own, own],
      narrowed(0, Infinity, observed.entries?.length),
    )
  }
  /**
   * Returns true if `row` is a wildcard for any number of entries, and a broader wildcard row (for
   * any prevLogIndex) already represents the same requests.
   */
  const isRepeated = (row: Int32Array): boolean =>
    ((row[0] as number) & wildcardFlags) === anyEntriesFlag && matchesAnyIndexRow(decodeRow(row))
  return {
    decodeRow,
    everyRow,
    isRepeated,
    numbersOf: (message: FunctionValue): readonly number[] => [
      rows.numberOf(anyEntriesRow(message)),
      matchesAnyIndexRow(message) ? rows.numberOf(anyIndexRow(message)) : -1,
    ],
    has: (message: FunctionValue): boolean => {
      if (!rows.has(anyEntriesRow(message)) && !matchesAnyIndexRow(message)) return false
      const end = prevLogIndexOf(message) + (fieldOf(message, 'entries') as SequenceValue).length
      return lastCovered(message, end) === end
    },
    addPossible: (heartbeat: FunctionValue, orLater: boolean): void => {
      rows.add(anyEntriesRow(heartbeat))
      if (!orLater) return
      rows.add(anyIndexRow(heartbeat))
      const row = rows.numberOf(anyIndexRow(heartbeat))
      const before = prevLogIndexOf(heartbeat)
      undo.set(earliest, row, Math.min(before, earliest.get(row) ?? before))
    },
  }
}

export const createSentMessages = (
  undo: UndoLog,
  interner: Interner,
  servers: readonly Value[],
  isAppliedLate = false,
): SentMessages => {
  const rows = createRows(undo, width, listOf)
  const codec = createCodec(interner, servers)
  const { encode, listsOf } = codec
  const logs = createLeaderLogs(undo, interner)
  const wildcards = createWildcards(undo, rows, codec, logs, isAppliedLate)
  /** The messages that are not stored as rows: InstallSnapshot requests and divergent messages. */
  const verbatim: ReadonlySet<FunctionValue> = new Set()
  /** The messages in `verbatim` that are not InstallSnapshot requests, of which a long trace has many. */
  const divergent: ReadonlySet<FunctionValue> = new Set()
  const has = (message: FunctionValue): boolean => {
    if (verbatim.has(message)) return true
    if (isSnapshot(message)) return false
    if (!isAppend(message)) return rows.has(encode(message))
    return logs.hasEntriesOf(message) && (rows.has(encode(message)) || wildcards.has(message))
  }
  const newestTo = (messages: ReadonlySet<FunctionValue>, dest: Value): readonly FunctionValue[] =>
    [...messages].filter((message) => fieldOf(message, 'dest') === dest).reverse()
  return {
    add: (message, log) => {
      if (isSnapshot(message)) {
        undo.add(verbatim, message)
        return
      }
      if (isAppend(message)) logs.keep(fieldOf(message, 'source'), termOf(message), log)
      rows.add(encode(message))
    },
    addDivergent: (message) => {
      if (has(message)) return
      undo.add(verbatim, message)
      if (!isSnapshot(message)) undo.add(divergent, message)
    },
    isDivergent: (message) => divergent.has(message),
    addPossible: (heartbeat, log, orLater) => {
      logs.keep(fieldOf(heartbeat, 'source'), termOf(heartbeat), log)
      wildcards.addPossible(heartbeat, orLater)
    },
    has,
    forEachTo: (dest, visit, observed = {}, isNeeded) => {
      for (const message of newestTo(divergent, dest))
        if (matchesMessage(message, observed) && !visit(message)) return
      const fits = rowFilter(observed)
      const filter: RowFilter = (low, high, newest) =>
        fits(low, high) && isNeeded?.(rangeOfRows(servers, low, high), newest) !== false
      rows.each(
        listsOf(dest, observed),
        filter,
        (row) =>
          wildcards.isRepeated(row) ||
          wildcards.everyRow(row, filter, observed, (one) => visit(wildcards.decodeRow(one))),
      )
    },
    numbersOf: (message) => {
      if (verbatim.has(message)) return [firstVerbatimNumber + [...verbatim].indexOf(message)]
      if (isSnapshot(message)) return []
      const broader = isAppend(message) ? wildcards.numbersOf(message) : []
      return [rows.numberOf(encode(message)), ...broader].filter((number) => number >= 0)
    },
    rewriteLogs: logs.rewrite,
    keepLog: logs.keep,
    leaderLog: logs.logOf,
    snapshotsTo: (dest) => newestTo(verbatim, dest).filter(isSnapshot),
    size: () => rows.size() + verbatim.size,
    bytes: rows.bytes,
    roots: () => [...logs.roots(), ...verbatim],
  }
}
