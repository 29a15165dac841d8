/**
 * Every message that was sent along a trace: what may be received, once, again or never. It is
 * the one part of a check that grows with the number of lines, so a message takes 28 bytes and its
 * place in two indexes: its fields as integers, and the entries of an AppendEntries as a range of
 * the log of its term's leader, which only appends (Leader Append-Only).
 */
import {
  type FunctionValue,
  type Interner,
  prefix,
  type SequenceValue,
} from '../../tla/Embedding.ts'
import type { Value } from '../../tla/Tla.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import {
  beforeSlot,
  canBe,
  createCodec,
  entriesSlot,
  kindOf,
  known,
  later,
  marks,
  repeatsUpTo,
  open,
  termBeforeSlot,
  width,
  type Codec,
} from './MessageRows.ts'
import { fieldOf, textOf, termAt } from '../observed/Records.ts'
import { createRows, type Rows } from './Rows.ts'
import { inTurn, savedMaps, savedSet, type Restore } from '../Restore.ts'

export interface SentMessages {
  /** Takes a message of the specification; `log` is its sender's log at that time. */
  readonly add: (message: FunctionValue, log: SequenceValue) => void
  /**
   * For lines that do not say what was sent: takes a heartbeat of the specification, and with it
   * every AppendEntries that differs from it only in carrying entries of the sender's log.
   *
   * @param orLater whether also every one that follows a later entry of that log
   */
  readonly allow: (heartbeat: FunctionValue, log: SequenceValue, orLater: boolean) => void
  /** Takes a message that the specification would not send, as it is. */
  readonly addForeign: (message: FunctionValue) => void
  readonly isForeign: (message: FunctionValue) => boolean
  readonly has: (message: FunctionValue) => boolean
  /** Tells the messages apart that were added; -1 for any other. */
  readonly numberOf: (message: FunctionValue) => number
  /**
   * The AppendEntries that was sent with the indexes of a heartbeat and so many entries, or undefined.
   * What it carried, and the term before, are parts of the log of its term's leader.
   */
  readonly carrying: (heartbeat: FunctionValue, entries: number) => FunctionValue | undefined
  /**
   * Calls `visit` for every message to `dest` but those with a part of a snapshot, the latest first,
   * until it returns false. Where a part of the message was observed, those with other numbers are left
   * out, which costs far less than to look at each: not all that are left need fit.
   *
   * @param acknowledged leaves out answers of one sender that acknowledge no more than that, but for one
   *   of each kind
   */
  readonly to: (
    dest: Value,
    visit: (message: FunctionValue) => boolean,
    observed?: ObservedMessage,
    acknowledged?: number,
  ) => void
  /** Every message to `dest` with a part of a snapshot, the latest first. */
  readonly snapshotsTo: (dest: Value) => readonly FunctionValue[]
  /** Puts other logs in the place of those that leaders had from a term on. */
  readonly rewriteLogs: (fromTerm: number, rewrite: (log: SequenceValue) => SequenceValue) => void
  /** Takes the log that a server has as the leader of a term. */
  readonly keepLog: (leader: Value, term: number, log: SequenceValue) => void
  /** The log that a server had when it last sent entries, or could have, as the leader of a term. */
  readonly leaderLog: (leader: Value, term: number) => SequenceValue | undefined
  readonly size: () => number
  readonly save: () => Restore
  /** Bytes that the messages take, the leaders' logs apart. */
  readonly bytes: () => number
  /** The values that are held on to. */
  readonly roots: () => readonly Value[]
}

const termOf = (message: FunctionValue): number => fieldOf(message, 'term') as number
const beforeOf = (message: FunctionValue): number => fieldOf(message, 'prevLogIndex') as number

/** The log of each term's leader, of which the entries of its requests are parts. */
const createLeaderLogs = (interner: Interner) => {
  const logs = new Map<Value, Map<number, SequenceValue>>()
  const logOf = (source: Value, term: number): SequenceValue | undefined =>
    logs.get(source)?.get(term)
  return {
    logOf,
    keep: (source: Value, term: number, log: SequenceValue): void => {
      const ofSource = logs.get(source) ?? new Map<number, SequenceValue>()
      logs.set(source, ofSource)
      const kept = ofSource.get(term)
      // Of the logs that it may have, one may go on behind another.
      if (kept !== undefined && kept.length > log.length && prefix(kept, log.length) === log) return
      ofSource.set(term, log)
    },
    /** Whether the log of its sender has the entries of an AppendEntries, where it says. */
    hasEntriesOf: (message: FunctionValue): boolean => {
      const log = logOf(fieldOf(message, 'source'), termOf(message))
      const before = beforeOf(message)
      const entries = fieldOf(message, 'entries') as SequenceValue
      if (log === undefined || before + entries.length > log.length) return false
      let kept = prefix(log, before + entries.length)
      for (let rest = entries; rest.length > 0; rest = rest.parent, kept = kept.parent)
        if (rest.last !== kept.last) return false
      return true
    },
    /** Whether the log of its sender has the entry that an AppendEntries follows. */
    hasEntryBefore: (message: FunctionValue): boolean => {
      const log = logOf(fieldOf(message, 'source'), termOf(message)) as SequenceValue
      return termAt(log, beforeOf(message)) === fieldOf(message, 'prevLogTerm')
    },
    /** Of a log that was kept. */
    part: (source: Value, term: number, before: number, count: number): SequenceValue => {
      const entries: Value[] = []
      let kept = prefix(logOf(source, term) as SequenceValue, before + count)
      for (; entries.length < count; kept = kept.parent) entries.push(kept.last)
      return interner.sequence(entries.reverse())
    },
    rewrite: (fromTerm: number, change: (log: SequenceValue) => SequenceValue): void => {
      for (const ofSource of logs.values())
        for (const [term, log] of ofSource) if (term >= fromTerm) ofSource.set(term, change(log))
    },
    roots: (): readonly Value[] => [...logs.values()].flatMap((ofSource) => [...ofSource.values()]),
    save: (): Restore => inTurn(savedMaps(logs), savedMaps(...logs.values())),
  }
}

type LeaderLogs = ReturnType<typeof createLeaderLogs>

/** Numbers from here on are those of messages that are kept as they are. */
const firstWhole = 1 << 30

const isAppend = (message: FunctionValue): boolean =>
  textOf(fieldOf(message, 'type')) === 'AppendEntriesRequest'

const isSnapshot = (message: FunctionValue): boolean =>
  textOf(fieldOf(message, 'type')) === 'InstallSnapshotRequest'

/** Requests that lines without a word of sends may have sent, many to a row. */
const createAllowed = (rows: Rows, { encode, decode }: Codec, logs: LeaderLogs) => {
  /** The row of the heartbeat that stands for a request and all like it. */
  const openRow = (message: FunctionValue): Int32Array => {
    const row = encode(message)
    row[0] = (row[0] as number) | open
    row[entriesSlot] = 0
    return row
  }
  /** The row of all that follow a later entry than that of the heartbeat; by its number, which. */
  const laterRow = (message: FunctionValue): Int32Array => {
    const row = openRow(message)
    row[0] = (row[0] as number) | later
    row[beforeSlot] = 0
    row[termBeforeSlot] = 0
    return row
  }
  /**
   * Not taken back with the rows: within a term matchIndex only grows, so that a row has its earliest
   * entry from the line that brought it.
   */
  const earliest = new Map<number, number>()
  const isLater = (message: FunctionValue): boolean => {
    const before = earliest.get(rows.numberOf(laterRow(message)))
    return before !== undefined && beforeOf(message) > before && logs.hasEntryBefore(message)
  }
  const decodeRow = (row: Int32Array): FunctionValue =>
    decode(row, (source) => {
      const [, term, before] = row
      return logs.part(source, term as number, before as number, row[entriesSlot] as number)
    })
  /** A row, or all that a marked one stands for, until `visit` returns false. */
  const everyRow = (row: Int32Array, visit: (row: Int32Array) => boolean): boolean => {
    const head = row[0] as number
    if ((head & open) === 0) return visit(row)
    const heartbeat = decodeRow(row)
    const log = logs.logOf(fieldOf(heartbeat, 'source'), termOf(heartbeat)) as SequenceValue
    if ((head & later) === 0) {
      const most = log.length - (row[beforeSlot] as number)
      for (let n = 0; n <= most; n++) if (!visit(row.with(entriesSlot, n))) return false
      return true
    }
    const first = known(earliest, rows.numberOf(row)) + 1
    for (let before = first; before <= log.length; before++) {
      const following = row.with(0, head & ~later).with(beforeSlot, before)
      following[termBeforeSlot] = termAt(log, before) as number
      if (!everyRow(following, visit)) return false
    }
    return true
  }
  /** Whether all that an open row stands for is what another one stands for, too. */
  const isRepeated = (row: Int32Array): boolean =>
    ((row[0] as number) & marks) === open && isLater(decodeRow(row))
  return {
    decodeRow,
    everyRow,
    isRepeated,
    has: (message: FunctionValue): boolean => rows.has(openRow(message)) || isLater(message),
    allow: (heartbeat: FunctionValue, orLater: boolean): void => {
      rows.add(openRow(heartbeat))
      if (!orLater) return
      const isNew = !rows.has(laterRow(heartbeat))
      rows.add(laterRow(heartbeat))
      const row = rows.numberOf(laterRow(heartbeat))
      const before = beforeOf(heartbeat)
      earliest.set(row, isNew ? before : Math.min(before, known(earliest, row)))
    },
  }
}

export const createSentMessages = (interner: Interner, servers: readonly Value[]): SentMessages => {
  const rows = createRows(width, kindOf)
  const codec = createCodec(interner, servers)
  const { encode, kindsOf } = codec
  const logs = createLeaderLogs(interner)
  const allowed = createAllowed(rows, codec, logs)
  /** Rare, or of many fields: kept as they are. */
  const whole = new Set<FunctionValue>()
  const has = (message: FunctionValue): boolean => {
    if (whole.has(message)) return true
    if (isSnapshot(message)) return false
    if (!isAppend(message)) return rows.has(encode(message))
    return logs.hasEntriesOf(message) && (rows.has(encode(message)) || allowed.has(message))
  }
  const wholeTo = (dest: Value): readonly FunctionValue[] =>
    [...whole].filter((message) => fieldOf(message, 'dest') === dest).reverse()
  return {
    add: (message, log) => {
      if (isSnapshot(message)) {
        whole.add(message)
        return
      }
      if (isAppend(message)) logs.keep(fieldOf(message, 'source'), termOf(message), log)
      rows.add(encode(message))
    },
    addForeign: (message) => void whole.add(message),
    isForeign: (message) => whole.has(message) && !isSnapshot(message),
    allow: (heartbeat, log, orLater) => {
      logs.keep(fieldOf(heartbeat, 'source'), termOf(heartbeat), log)
      allowed.allow(heartbeat, orLater)
    },
    has,
    carrying: (heartbeat, entries) => {
      const log = logs.logOf(fieldOf(heartbeat, 'source'), termOf(heartbeat))
      const before = beforeOf(heartbeat)
      if (log === undefined || before + entries > log.length) return undefined
      const row = encode(heartbeat)
      row[termBeforeSlot] = before === 0 ? 0 : (termAt(log, before) as number)
      row[entriesSlot] = entries
      const message = allowed.decodeRow(row)
      return has(message) ? message : undefined
    },
    to: (dest, visit, observed = {}, acknowledged = -1) => {
      for (const message of wholeTo(dest)) if (!isSnapshot(message) && !visit(message)) return
      const fits = canBe(observed)
      const repeats = repeatsUpTo(acknowledged)
      rows.each(
        kindsOf(dest, observed),
        (row) =>
          !fits(row) ||
          repeats(row) ||
          allowed.isRepeated(row) ||
          allowed.everyRow(row, (one) => !fits(one) || visit(allowed.decodeRow(one))),
      )
    },
    numberOf: (message) => {
      const at = whole.has(message) ? [...whole].indexOf(message) : -1
      if (at >= 0) return firstWhole + at
      return isSnapshot(message) ? -1 : rows.numberOf(encode(message))
    },
    rewriteLogs: logs.rewrite,
    keepLog: logs.keep,
    leaderLog: logs.logOf,
    snapshotsTo: (dest) => wholeTo(dest).filter(isSnapshot),
    size: () => rows.size() + whole.size,
    save: () => inTurn(rows.save(), logs.save(), savedSet(whole)),
    bytes: rows.bytes,
    roots: () => [...logs.roots(), ...whole],
  }
}
