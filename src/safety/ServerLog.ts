/**
 * Tracks each server's log. Every log is a prefix of some leader's log, so it is stored as a length
 * and that leader's term, `logOwner`. LeaderLogs.ts has the entries.
 */
import type { LogTail } from '../trace/Observed.ts'
import { count } from './Findings.ts'
import type { CoverageGap } from './Gaps.ts'
import { commonPrefix, recordEntries, recordEntry, termAt } from './LeaderLogs.ts'
import type { KnownState } from './KnownState.ts'
import {
  endsInCrash,
  lastIndexDelivered,
  logsChangesOn,
  type MonitoredStep,
  mayHandle,
  mayInstallSnapshot,
  mayReceiveEntries,
} from './MonitoredStep.ts'
import type { MonitorState, ServerFacts } from './MonitorState.ts'
import { knownEqual, knownLess } from './Unknown.ts'

/** The facts that one line gives about its server's log, from whichever fields it uses. */
interface ShownLog {
  readonly length: number | undefined
  readonly tail: LogTail | undefined
  /** The index of the last entry in the snapshot, or 0 if there is no snapshot. */
  readonly snapshotIndex: number | undefined
  /** True if the header implies that the log has not changed, because the line omits it. */
  readonly unchanged: boolean
}

/** Returns the reason that a server's log cannot be compared with another log. */
export const logGapOf = ({ at, logLength, logOwner }: ServerFacts): CoverageGap => {
  if (at?.content !== undefined && endsInCrash(at.content)) return 'interrupted'
  // Without the snapshot, even a whole log does not show its indexes.
  if (logLength === undefined) return at?.content?.state?.log ? 'snapshot' : 'lastLogIndex'
  return logOwner === undefined ? 'lastLogTerm' : 'ancestry'
}

/** Returns the server's snapshot after its latest line, if it is known. */
export const snapshotOf = ({ logged, initializing }: MonitorState, server: ServerFacts) =>
  logged.snapshot || initializing ? server.snapshot : undefined

/** Returns the last index of the server's snapshot, which is 0 if it has none, if it is known. */
export const snapshotIndexOf = (monitor: MonitorState, server: ServerFacts): number | undefined =>
  snapshotOf(monitor, server)?.lastIncludedIndex ?? (monitor.mayCompact ? undefined : 0)

/**
 * Returns the logged entries with their first index. For `log`, that index follows from
 * lastLogIndex or from the snapshot.
 */
const tailOf = (
  { log, logTail, lastLogIndex: length }: KnownState,
  snapshotIndex: number | undefined,
): LogTail | undefined => {
  if (log === undefined) return logTail
  const offset = length === undefined ? snapshotIndex : length - log.length
  return offset === undefined || offset < 0 ? logTail : { from: offset + 1, entries: log }
}

/** Returns true if the trace has no entries, but every change of lastLogIndex and lastLogTerm. */
const logsChangedEnd = (monitor: MonitorState, { line }: MonitoredStep): boolean => {
  const { lastLogIndex, lastLogTerm, logTail } = monitor.logged
  return lastLogIndex && lastLogTerm && !logTail && logsChangesOn(monitor, line)
}

const shownLog = (monitor: MonitorState, step: MonitoredStep): ShownLog => {
  const { server, state: shown } = step
  const snapshotIndex = snapshotIndexOf(monitor, server)
  const tail = tailOf(shown, snapshotIndex)
  const keepsLength = shown.lastLogTerm !== undefined && logsChangedEnd(monitor, step)
  const lastIndex = shown.lastLogIndex ?? (keepsLength ? server.logLength : undefined)
  const length = tail === undefined ? lastIndex : tail.from - 1 + tail.entries.length
  const omitsLog = (length ?? shown.log ?? shown.lastLogTerm) === undefined
  if (!omitsLog || !logsChangesOn(monitor, step.line) || !monitor.logged.lastLogIndex)
    return { length, tail, snapshotIndex, unchanged: false }
  const previous = server.logLength
  return {
    length: previous === undefined ? undefined : Math.max(previous, snapshotIndex ?? 0),
    tail,
    snapshotIndex,
    unchanged: true,
  }
}

const mayAppendAsLeader = ({ inputUnknown, state, before }: MonitoredStep): boolean =>
  inputUnknown || (state.role ?? 'Leader') === 'Leader' || (before.role ?? 'Leader') === 'Leader'

const deliveredBy = (step: MonitoredStep): number =>
  mayReceiveEntries(step) ? lastIndexDelivered(step.message) : 0

/** Returns an upper bound on the length of a log that the line does not show. */
const maxLengthAfter = (step: MonitoredStep): number =>
  mayAppendAsLeader(step) ? Infinity : Math.max(step.server.maxLogLength, deliveredBy(step))

/** Returns true if the step may have installed a snapshot that the line does not show. */
const mayHideSnapshot = (step: MonitoredStep, { snapshotIndex }: ShownLog): boolean =>
  snapshotIndex === undefined && mayInstallSnapshot(step)

/**
 * Returns an index through which the log is still a prefix of the same leader's log as before the
 * step. A server gains entries only as a leader or from one, so other steps can only remove them.
 */
const untouchedThrough = (monitor: MonitorState, step: MonitoredStep, log: ShownLog): number => {
  const { server, message } = step
  const owner = server.logOwner
  if (owner === undefined) return 0
  if (mayHideSnapshot(step, log)) return 0
  const delivered = deliveredBy(step)
  if (step.leadableTerm === owner && delivered === 0) return Infinity
  const existing = mayAppendAsLeader(step) ? (server.logLength ?? 0) : server.maxLogLength
  // An unchanged length alone does not rule out that entries were replaced.
  const showsAllChanges =
    monitor.logsChanges &&
    (step.state.logTail !== undefined || (log.unchanged && monitor.logged.lastLogTerm))
  if (!mayHandle(step, 'AppendEntriesRequest') || delivered === 0 || showsAllChanges)
    return existing
  if (step.inputUnknown || message === undefined) return 0
  const matching = commonPrefix(monitor.logs, message.term, owner).least
  return Math.min(existing, Math.max(message.prevLogIndex ?? 0, matching))
}

/** Returns the term of the entry at `index`, which precedes the logged tail, if it is known. */
const termBeforeTail = (
  { logs }: MonitorState,
  { server }: MonitoredStep,
  { snapshotIndex }: ShownLog,
  { index, untouched }: { readonly index: number; readonly untouched: number },
): number | undefined => {
  if (index === snapshotIndex) return server.snapshot?.lastIncludedTerm
  if (index > untouched || knownLess(index, snapshotIndex)) return undefined
  return server.logOwner === undefined ? undefined : termAt(logs, server.logOwner, index)
}

/** Returns the reason that some entries of the log are unknown. */
const gapOfHiddenEntries = (
  { header }: MonitorState,
  step: MonitoredStep,
  log: ShownLog,
): CoverageGap => {
  if (log.tail === undefined) return step.state.log === undefined ? 'logTail' : 'snapshot'
  if (!header.complete?.includes('changes')) return 'predecessor'
  return mayHideSnapshot(step, log) ? 'snapshot' : 'beforeTail'
}

/** Records the entries that the line shows. Returns the term of the last entry, if it is known. */
const readEntries = (
  monitor: MonitorState,
  step: MonitoredStep,
  log: ShownLog,
  untouched: number,
): number | undefined => {
  const { tail, length, snapshotIndex, unchanged } = log
  const { lastLogTerm, snapshot } = step.state
  let lastTerm = lastLogTerm
  if (tail !== undefined) {
    const previousTerm = termBeforeTail(monitor, step, log, { index: tail.from - 1, untouched })
    const leaderTerm = lastLogTerm ?? step.leaderTerm
    const derived = recordEntries(monitor.logs, {
      from: tail.from,
      entries: tail.entries,
      previousTerm,
      leaderTerm,
      isStored: true,
      at: step.at,
    })
    lastTerm ??= derived
    if (tail.entries.length > 0)
      count(
        monitor.findings,
        'LogMatching',
        tail.from === 1 || previousTerm !== undefined || gapOfHiddenEntries(monitor, step, log),
      )
  }
  if (length === 0) return 0
  const { ownerBefore, lengthBefore = 0 } = step
  if (!unchanged && ownerBefore !== undefined && lengthBefore > 0 && logsChangedEnd(monitor, step))
    lastTerm ??= termAt(monitor.logs, ownerBefore, lengthBefore)
  const endsWithSnapshot =
    knownEqual(length, snapshotIndex) && (!unchanged || snapshot !== undefined)
  return lastTerm ?? (endsWithSnapshot ? step.server.snapshot?.lastIncludedTerm : undefined)
}

/** Returns true if the step may have replaced the whole log with a snapshot. */
const mayDiscardLog = (
  step: MonitoredStep,
  { snapshotIndex, length, unchanged }: ShownLog,
): boolean =>
  mayInstallSnapshot(step) &&
  !(unchanged && step.state.snapshot === undefined) &&
  knownLess(0, snapshotIndex) &&
  !knownLess(snapshotIndex, length)

/** Returns true if the step rejects its request, which is then not the source of any entry. */
const rejects = ({ inputUnknown, message, minTerm, sent }: MonitoredStep): boolean =>
  !inputUnknown &&
  (knownLess(message?.term, minTerm) ||
    (sent.length > 0 && sent.every(({ success }) => success === false)))

/** Marks Log Matching as not fully checked if a line omits entries that may be new. */
const countHiddenEntries = (
  monitor: MonitorState,
  step: MonitoredStep,
  log: ShownLog,
  untouched: number,
): void => {
  const { findings, logsChanges, logged } = monitor
  const { tail, length, snapshotIndex = 0 } = log
  const { leaderTerm, lengthBefore, restarts, inputUnknown, line } = step
  // A Restart can recover entries from a step whose line was lost, and which thus logged no change.
  const mayRecover = restarts && inputUnknown
  const keepsEntries =
    leaderTerm !== undefined || rejects(step) || (logsChanges && logged.logTail && !mayRecover)
  const known = keepsEntries
    ? (lengthBefore ?? (leaderTerm === undefined ? 0 : Infinity))
    : untouched
  const lastHidden = tail === undefined ? (length ?? Infinity) : tail.from - 1
  if (lastHidden <= Math.max(known, snapshotIndex) || endsInCrash(line)) return
  const gap = gapOfHiddenEntries(monitor, step, log)
  count(findings, 'LogMatching', mayRecover && logged.logTail ? 'recoveredLog' : gap)
}

/**
 * Returns the term of the leader whose log the server has, which is the term of its last entry. If
 * the server's snapshot conflicts with that leader's log, reports a violation of Log Matching and
 * returns undefined.
 */
const ownerOf = (
  { logs }: MonitorState,
  { server, at }: MonitoredStep,
  { tail, snapshotIndex = 0 }: ShownLog,
  lastTerm: number | undefined,
): number | undefined => {
  const term = server.snapshot?.lastIncludedTerm ?? 0
  const followsSnapshot = term > 0 && tail?.from === snapshotIndex + 1 && tail.entries.length > 0
  if (lastTerm === undefined || !followsSnapshot) return lastTerm
  const conflicts = lastTerm < term || (termAt(logs, lastTerm, snapshotIndex) ?? term) !== term
  if (!conflicts) return lastTerm
  recordEntry(logs, lastTerm, { index: snapshotIndex, term, at })
  return undefined
}

/** Updates the facts about the server's log and snapshot, and records the entries that it shows. */
export const trackLog = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, at, leaderTerm } = step
  const { snapshot } = step.state
  if (snapshot !== undefined || !logsChangesOn(monitor, step.line)) server.snapshot = snapshot
  const log = shownLog(monitor, step)
  const { length, tail } = log
  const maxLength = length ?? maxLengthAfter(step)
  const untouched = untouchedThrough(monitor, step, log)
  const lastTerm = readEntries(monitor, step, log, untouched)
  if (lastTerm !== undefined && length !== undefined)
    recordEntry(monitor.logs, leaderTerm ?? lastTerm, { index: length, term: lastTerm, at })
  const owner = leaderTerm ?? ownerOf(monitor, step, log, lastTerm)
  if (owner !== undefined) server.logOwnerAt = at
  const keepsOwner = maxLength <= untouched && !mayDiscardLog(step, log) && !tail?.entries.length
  if (leaderTerm !== undefined || (!keepsOwner && maxLength > 0))
    countHiddenEntries(monitor, step, log, untouched)
  if (Math.min(untouched, maxLength) < (server.mismatchedPrefix?.index ?? 0))
    server.mismatchedPrefix = undefined
  server.logOwner = owner ?? (keepsOwner ? server.logOwner : undefined)
  server.logLength = length
  server.maxLogLength = maxLength
}
