/** The safety rules for acknowledged entries: a server must have them and keep them (§5.3). */
import { entriesOf, valueFor, withValue } from './ByServer.ts'
import {
  assuming,
  check,
  count,
  type Evidence,
  type FactAssumption,
  type RuleResult,
  recordGap,
  type Witness,
} from './Findings.ts'
import type { CoverageGap } from './Gaps.ts'
import { commonPrefix, logOf } from './LeaderLogs.ts'
import {
  acknowledgedIndex,
  endsInCrash,
  interruptedLeaderTerm,
  type LoggedMessage,
  mayReceiveEntries,
  type MonitoredStep,
} from './MonitoredStep.ts'
import {
  type LogPrefix,
  type MissingEntries,
  type MonitorState,
  type ServerFacts,
  termFacts,
} from './MonitorState.ts'
import { learnedCommit, pendingThrough } from './PendingWrites.ts'
import { allStepsRead } from './Quorums.ts'
import type { SafetyRule } from './Rules.ts'
import { logGapOf, snapshotOf } from './ServerLog.ts'
import { atLeast, knownLess } from './Unknown.ts'
import { boundOf } from './UpperBounds.ts'

const ACKNOWLEDGMENT_RULES: readonly SafetyRule[] = [
  'AcknowledgedEntriesHeld',
  'AcknowledgedEntriesDurable',
  'AcknowledgedEntriesKept',
]

/** Returns false if `server` cannot have had these entries in the term of their leader, and have stored them. */
export const mayHaveAcknowledged = (
  { logs }: MonitorState,
  { may }: ServerFacts,
  { term, index }: LogPrefix,
): boolean =>
  boundOf(may.stored, term) >= index &&
  (index < logOf(logs, term).firstOwn || boundOf(may.delivered, term) >= index)

/** Records that `server` must keep these entries until a later leader replaces them. */
export const requireKept = (server: ServerFacts, entries: LogPrefix): void => {
  if ((server.acknowledged?.index ?? 0) < entries.index) server.acknowledged = entries
}

/** Returns whether `server` had these entries in the term of their leader, and has stored them. */
const hasStored = (monitor: MonitorState, server: ServerFacts, entries: LogPrefix): RuleResult =>
  mayHaveAcknowledged(monitor, server, entries) &&
  (boundOf(server.may.stored, entries.term) < Infinity || 'replica')

const checkCounted = (monitor: MonitorState, follower: ServerFacts, entries: LogPrefix) => {
  const { term, index, at } = entries
  return check(
    monitor.findings,
    'AcknowledgedEntriesHeld',
    hasStored(monitor, follower, entries),
    () => [
      `The leader of term ${term} counts ${follower.id} as storing its log through index ${index}, but ${follower.id} cannot have stored those entries in that term.`,
      follower.at,
      at,
    ],
  )
}

/**
 * Records that a leader regards these entries as stored on `follower`, and checks that against the
 * follower's lines. Returns the evidence if they agree. If some of those lines may still be unread,
 * leaves the check to `checkCountedReplicas`.
 */
export const recordCountedReplica = (
  monitor: MonitorState,
  follower: ServerFacts,
  entries: LogPrefix,
): Witness | undefined => {
  const { term, index, at } = entries
  const facts = termFacts(monitor, term)
  if ((valueFor(facts.acks, follower.id)?.index ?? 0) >= index) return undefined
  const assumed = allStepsRead(monitor, follower, term, false)
  facts.acks = withValue(facts.acks, follower.id, { index, at, checked: assumed !== undefined })
  const witness = assumed && assuming(at, assumed)
  return witness && checkCounted(monitor, follower, { term, index, at: witness }) === true
    ? witness
    : undefined
}

/** Checks the replicas that `recordCountedReplica` postponed, after the last line. */
export const checkCountedReplicas = (monitor: MonitorState): void => {
  for (const [term, { acks }] of monitor.terms)
    for (const [id, { index, at, checked }] of entriesOf(acks)) {
      const follower = monitor.servers.get(id)
      if (checked || follower === undefined) continue
      const assumed = allStepsRead(monitor, follower, term, true)
      const entries = { term, index, at: assuming(at, assumed ?? []) }
      monitor.findings.at = at
      if (assumed !== undefined) checkCounted(monitor, follower, entries)
      else
        count(
          monitor.findings,
          'AcknowledgedEntriesHeld',
          hasStored(monitor, follower, entries) || 'replica',
        )
    }
}

/** Returns whether the server's log contains these entries, and the lines that show it does not. */
export const contains = (
  { logs }: MonitorState,
  server: ServerFacts,
  { term, index }: LogPrefix,
): { holds: RuleResult; witness: readonly (Witness | undefined)[] } => {
  const { least, most, witness } = commonPrefix(logs, server.logOwner, term)
  if (most < index) return { holds: false, witness: [server.logOwnerAt, ...witness] }
  if (server.maxLogLength < index) return { holds: false, witness: [] }
  return {
    holds: (least >= index && server.logLength !== undefined) || logGapOf(server),
    witness: [],
  }
}

/**
 * Returns the assumptions under which `recipient` was sent no AppendEntries or InstallSnapshot request in
 * `term`, or undefined if it may have been. Every sender counts, because followers may send snapshots.
 */
const noRequestSent = (
  monitor: MonitorState,
  recipient: string,
  term: number,
): readonly FactAssumption[] | undefined => {
  const senders = [...monitor.servers.values()].filter(({ id }) => id !== recipient)
  const leader = senders.find(({ id }) => id === termFacts(monitor, term).leader?.id)
  if (senders.some(({ may }) => boundOf(may.requestsSent, term, recipient) > 0)) return undefined
  return leader && allStepsRead(monitor, leader, term, true)
}

/**
 * Checks that a later leader may have replaced the missing entries in a lost step. A server may write a
 * request's entries before its term, and crash in between. A leader that won with the server's vote is no
 * explanation, because the server saved that term before the leader could send any entries.
 */
const checkLoss = (monitor: MonitorState, missing: MissingEntries): void => {
  const { findings, logs, terms } = monitor
  const { server, acknowledged, kept, savedTerm, at, evidence } = missing
  const conflicting = [...terms].filter(
    ([term, { leader, countedVotes }]) =>
      leader !== undefined &&
      leader.id !== server &&
      valueFor(countedVotes, server) !== leader.id &&
      term > savedTerm &&
      commonPrefix(logs, acknowledged.term, term).least <= kept,
  )
  const ruledOut = conflicting.map(([term]) => noRequestSent(monitor, server, term))
  const mayBeReplaced = ruledOut.includes(undefined)
  const assumed = ruledOut.flatMap((assumptions) => assumptions ?? [])
  check(findings, 'AcknowledgedEntriesKept', mayBeReplaced && 'ancestry', () => [
    ...evidence,
    assuming(at, assumed),
  ])
}

/** Checks the losses that `checkAcknowledgments` postponed, after the last line. */
export const checkPostponedLosses = (monitor: MonitorState): void => {
  for (const missing of monitor.missingEntries) {
    monitor.findings.at = missing.at
    checkLoss(monitor, missing)
  }
}

/** Allows the server to lose acknowledged entries that a later leader may have replaced. */
const releaseReplaced = (monitor: MonitorState, step: MonitoredStep): void => {
  const { logs, findings } = monitor
  const { server, inputUnknown, minTerm } = step
  const { acknowledged } = server
  const unsavedTerm = interruptedLeaderTerm(step)
  const term = Math.max(server.maxLeaderTerm, unsavedTerm)
  if (acknowledged === undefined || term <= acknowledged.term) return
  const mayBeSeveralLeaders =
    term === Infinity || (inputUnknown && term > Math.max(acknowledged.term + 1, minTerm))
  const { least, most } = commonPrefix(
    logs,
    mayBeSeveralLeaders ? undefined : acknowledged.term,
    term,
  )
  const index = Math.min(acknowledged.index, least)
  if (index < Math.min(acknowledged.index, most)) {
    // It is unknown whether the new leader has the entries. That matters only once they are gone.
    if (unsavedTerm === 0 && contains(monitor, server, acknowledged).holds === true) return
    count(findings, 'AcknowledgedEntriesKept', 'ancestry')
  }
  // A server that has not saved the term may still follow the leader of any term in between.
  const owner = unsavedTerm > 0 ? acknowledged.term : term
  server.acknowledged = index > 0 ? { term: owner, index, at: acknowledged.at } : undefined
}

/** Returns false if `m` is known to acknowledge no entry. */
const mayAcknowledge = ({ type, success, matchIndex, done }: LoggedMessage): boolean =>
  type === 'InstallSnapshotResponse'
    ? done !== false
    : (type ?? 'AppendEntriesResponse') === 'AppendEntriesResponse' &&
      success !== false &&
      matchIndex !== 0

/** Returns the entries that `m` acknowledges, if it is known to be a response to their leader. */
const acknowledgedBy = (
  monitor: MonitorState,
  { message: request, at }: MonitoredStep,
  m: LoggedMessage,
): LogPrefix | undefined => {
  const { term, dest } = m
  const index = acknowledgedIndex(m)
  if (index === 0 || term === undefined || dest === undefined) return undefined
  const respondsToRequest =
    request?.type === 'AppendEntriesRequest' && request.term === term && request.source === dest
  return respondsToRequest || termFacts(monitor, term).leader?.id === dest
    ? { term, index, at }
    : undefined
}

/** Returns the reason that the entries that a response acknowledges are unknown. */
const gapIn = (m: LoggedMessage): CoverageGap => {
  if (m.type === undefined || m.dest === undefined || m.term === undefined) return 'envelope'
  return acknowledgedIndex(m) === 0 ? 'matchIndex' : 'ancestry'
}

/** Checks that the entries that `m` acknowledges are on disk, and records that the server must keep them. */
const checkDurable = (
  monitor: MonitorState,
  step: MonitoredStep,
  m: LoggedMessage,
  entries: LogPrefix,
): void => {
  const { server, at } = step
  const { term, index } = entries
  // A server may confirm a snapshot without storing it if it knows the entries to be committed.
  if (
    m.type === 'InstallSnapshotResponse' &&
    snapshotOf(monitor, server)?.lastIncludedIndex !== index
  )
    return
  const { durableIndex } = step.state
  // The same goes for entries that it is still writing, because a quorum has already stored them.
  // A later leader's commit says nothing about the entries that it has replaced.
  const kept = term < server.minTerm ? server.pendingWrites.get(term)?.kept : undefined
  if (knownLess(durableIndex, index) && index <= Math.min(learnedCommit(step), kept ?? index))
    return
  check(
    monitor.findings,
    'AcknowledgedEntriesDurable',
    atLeast(durableIndex, index) ?? 'durableIndex',
    () => [
      `${server.id} acknowledged entries through index ${index}, but its durableIndex is ${String(durableIndex)}.`,
      at,
    ],
  )
  if (server.logOwner === undefined && server.logLength === index && step.term === term) {
    server.logOwner = term
    server.logOwnerAt = at
  }
  if (server.maxLeaderTerm <= term || server.maxLeaderTerm === Infinity)
    requireKept(server, entries)
}

const checkResponse = (monitor: MonitorState, step: MonitoredStep, m: LoggedMessage): void => {
  const entries = acknowledgedBy(monitor, step, m)
  if (entries === undefined) return recordGap(monitor.findings, ACKNOWLEDGMENT_RULES, gapIn(m))
  const { server, at } = step
  const { term, index } = entries
  // A response from a past term is correct if the server had the entries in that term, and has written them.
  const isLate = term < server.minTerm
  const isWriting =
    isLate && boundOf(server.may.stored, term) < index && index <= pendingThrough(server, term)
  const { holds, witness } = isLate
    ? { holds: isWriting || hasStored(monitor, server, entries), witness: [server.minTermAt] }
    : contains(monitor, server, entries)
  check(monitor.findings, 'AcknowledgedEntriesHeld', holds, () => [
    `${server.id} acknowledged the log of the leader of term ${term} through index ${index}, but it did not have those entries.`,
    ...witness,
    at,
  ])
  if (holds === false) return
  // If a later leader has replaced the entries, or has brought them back, durableIndex does not describe them.
  if (isLate && !isWriting && Math.max(server.maxLeaderTerm, server.unsavedLeaderTerm) > term)
    return
  checkDurable(monitor, step, m, entries)
}

/** Checks that a server still has the entries that it acknowledged, or counted for a commit as leader. */
export const checkKept = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, at } = step
  const { acknowledged } = server
  if (acknowledged === undefined || endsInCrash(step.line)) return
  const { holds, witness } = contains(monitor, server, acknowledged)
  const wasLeader = monitor.terms.get(acknowledged.term)?.leader?.id === server.id
  const evidence = (): Evidence => [
    `${server.id} no longer has entry ${acknowledged.index}, although it ${wasLeader ? 'counted its own copy to commit' : 'acknowledged'} that entry and no later leader has replaced it.`,
    acknowledged.at,
    ...witness,
    at,
  ]
  if (holds === false) server.acknowledged = undefined
  if (holds !== false || !step.restarts || monitor.header.logMayLoseTail !== true) {
    check(monitor.findings, 'AcknowledgedEntriesKept', holds, evidence)
    return
  }
  const { least, most } = commonPrefix(monitor.logs, server.logOwner, acknowledged.term)
  // Even if this loss has an explanation, the server must keep the entries that remain.
  requireKept(server, { ...acknowledged, index: Math.min(least, server.logLength ?? 0) })
  const kept = Math.min(most, server.maxLogLength)
  const missing = {
    server: server.id,
    acknowledged,
    kept,
    savedTerm: server.minTerm,
    at,
    evidence: evidence(),
  }
  if (monitor.order === 'per-server') monitor.missingEntries.push(missing)
  else checkLoss(monitor, missing)
}

/** Checks the acknowledgments that a step sends, and that earlier ones are still true. */
export const checkAcknowledgments = (monitor: MonitorState, step: MonitoredStep): void => {
  releaseReplaced(monitor, step)
  if (!step.showsSent && mayReceiveEntries(step))
    recordGap(monitor.findings, ACKNOWLEDGMENT_RULES, 'sent')
  for (const m of step.sent) if (mayAcknowledge(m)) checkResponse(monitor, step, m)
  checkKept(monitor, step)
}
