/** Records the facts that a message proves about its sender, whichever server logged it. */
import { valueFor, withValue } from './ByServer.ts'
import { recordCountedReplica, requireKept } from './Acknowledgments.ts'
import { recordLeaderCommit, recordSnapshot } from './Commitment.ts'
import { latestKnownTerm } from './LeaderCompleteness.ts'
import { isCandidateIn, recordLeader, recordLogClaim, recordVote } from './Elections.ts'
import { assuming, check, count, type Witness } from './Findings.ts'
import {
  commonPrefix,
  noteConfiguration,
  recordEntries,
  recordEntry,
  termAt,
} from './LeaderLogs.ts'
import {
  acknowledgedIndex,
  grantsVote,
  isLeading,
  isStaleRequest,
  type LoggedMessage,
  type MonitoredStep,
} from './MonitoredStep.ts'
import {
  type MonitorState,
  type ServerFacts,
  termFacts,
  usesAsynchronousStorage,
} from './MonitorState.ts'
import { snapshotIndexOf } from './ServerLog.ts'
import { knownLess } from './Unknown.ts'
import { boundOf } from './UpperBounds.ts'

/** A message whose term is known. */
interface MessageFact {
  readonly m: LoggedMessage
  readonly term: number
  readonly sender: ServerFacts | undefined
  readonly at: Witness
}

/** Returns true if the step stores entries from the leader of `term`, rather than its own. */
const gainsEntries = (step: MonitoredStep, term: number | undefined): boolean => {
  const { server, actions, lengthBefore, ownerBefore } = step
  return (
    // The log grew, and not because the server also led in this step and appended an entry.
    (knownLess(lengthBefore, server.logLength) && !actions.some(isLeading)) ||
    // The log need not grow: the leader's entry 3 may replace entries 3 and 4 of an earlier term.
    (server.logOwner === term && knownLess(ownerBefore, term))
  )
}

const responds = ({ sent }: MonitoredStep, success: boolean): boolean =>
  sent.some((m) => m.type === 'AppendEntriesResponse' && m.success === success)

/** Returns true if the step is known to have acknowledged or stored the request `m`. */
const accepts = (step: MonitoredStep, m: LoggedMessage): boolean => {
  if (m !== step.message || step.inputUnknown || responds(step, false)) return false
  return gainsEntries(step, m.term) || responds(step, true)
}

/** Returns true unless a follower may skip the consistency check because `index` is committed. */
const mustCheck = (monitor: MonitorState, step: MonitoredStep, index: number): boolean =>
  knownLess(step.before.commitIndex, index) &&
  knownLess(snapshotIndexOf(monitor, step.server), index)

/** Checks that a follower accepts a request only if its log matches at prevLogIndex (§5.3). */
const checkConsistency = (
  monitor: MonitorState,
  step: MonitoredStep,
  { m, term }: MessageFact,
  index: number,
): void => {
  const { logs, findings } = monitor
  const { server, previousAt, ownerBefore, at } = step
  // A follower with a snapshot through index 5 has no entry to compare at prevLogIndex 3. After a
  // restart, the line shows the recovered log rather than the result of the request.
  if (step.restarts || index <= (snapshotIndexOf(monitor, server) ?? step.before.commitIndex ?? 0))
    return
  const { most, witness } = commonPrefix(logs, previousAt && ownerBefore, term)
  // The log before a server's first line is only assumed to be empty.
  const length = (previousAt === undefined ? server.logLength : step.lengthBefore) ?? Infinity
  const stores = gainsEntries(step, term)
  // A follower appends the leader's entry 4 after its own conflicting entry 3. Its last entry now
  // suggests that it has the leader's log, so remember the old entries in case it commits them.
  if (
    stores &&
    previousAt &&
    ownerBefore !== undefined &&
    commonPrefix(logs, server.logOwner, ownerBefore).most < index
  )
    server.mismatchedPrefix = { term: ownerBefore, index, at: previousAt }
  // A mismatch must be proved: the log ends before prevLogIndex, or conflicts at or before it.
  if (Math.min(most, length) >= index || !accepts(step, m)) return
  // With a lower matchIndex or asynchronous writes, the response may be to an earlier request.
  const acknowledges = step.sent.some(
    ({ success, matchIndex = index }) => success === true && matchIndex >= index,
  )
  if (!stores && (!acknowledges || usesAsynchronousStorage(monitor))) return
  const fault =
    length <= most ? `ended at index ${length}` : `conflicts with the leader's at index ${most + 1}`
  // A follower that appends after a mismatch corrupts its log. One that only reports success, as to
  // a heartbeat, lets the leader count entries that the follower lacks.
  check(findings, stores ? 'LogMatching' : 'AcknowledgedEntriesHeld', false, () => [
    `${server.id} accepted a request with prevLogIndex ${index} from the leader of term ${term}, although its log ${fault} (§5.3).`,
    previousAt,
    ...witness,
    at,
  ])
}

/**
 * Records the entries of an AppendEntries request. A request whose prevLogIndex and prevLogTerm are
 * not in its sender's log does no damage if it is rejected. It is therefore evidence only if those
 * fields agree with known facts, or if a follower accepts it.
 */
const recordRequestEntries = (
  monitor: MonitorState,
  step: MonitoredStep,
  fact: MessageFact,
): void => {
  const { logs, findings } = monitor
  const { m, term, at } = fact
  const { prevLogIndex: index, prevLogTerm, entries = [] } = m
  if (index === undefined) return
  const agrees = prevLogTerm !== undefined && termAt(logs, term, index) === prevLogTerm
  // A leader may send a placeholder prevLogTerm of 0 for an index that it has compacted.
  const isAccepted = !agrees && prevLogTerm !== 0 && accepts(step, m)
  // A follower that has committed index 5 may accept prevLogIndex 3 without comparing terms, so its
  // acceptance does not confirm prevLogTerm.
  const previousTerm =
    agrees || (isAccepted && mustCheck(monitor, step, index)) ? prevLogTerm : undefined
  if (previousTerm !== undefined) {
    count(findings, 'LogMatching', true)
    recordEntry(logs, term, { index, term: previousTerm, at })
  }
  if (m === step.message) checkConsistency(monitor, step, fact, index)
  if (agrees || isAccepted || prevLogTerm === undefined)
    recordEntries(logs, {
      from: index + 1,
      entries,
      previousTerm,
      leaderTerm: term,
      isStored: false,
      at,
    })
}

const recordContents = (monitor: MonitorState, step: MonitoredStep, fact: MessageFact): void => {
  const { m, term, sender, at } = fact
  if (m.type === 'AppendEntriesRequest') recordRequestEntries(monitor, step, fact)
  if (sender === undefined) return
  const { lastLogIndex: index, lastLogTerm, dest } = m
  // A request that its sender builds after it has won may end with an entry from the new term.
  const isClaim =
    m.type === 'RequestVoteRequest' &&
    (knownLess(lastLogTerm, term) || (sender === step.server && isCandidateIn(step, term)))
  if (isClaim && index !== undefined && lastLogTerm !== undefined)
    recordLogClaim(monitor, term, sender.id, { index, term: lastLogTerm, at })
  if (grantsVote(m) && dest !== undefined)
    recordVote(monitor, step, sender, { term, candidate: dest, at })
  const wasCandidate = step.before.role === 'Candidate' && step.before.currentTerm === term
  // A vote that arrives during the candidacy was cast before the winner could send entries. If the
  // voter later restarts in an earlier term, that leader cannot excuse its lost entries.
  if (wasCandidate && m === step.message && grantsVote(m)) {
    const facts = termFacts(monitor, term)
    facts.countedVotes = withValue(facts.countedVotes, sender.id, step.server.id)
  }
}

/** Returns false for an acknowledgment of committed entries that its sender may not have written, and so may lose. */
const provesStored = (monitor: MonitorState, sender: ServerFacts, m: LoggedMessage): boolean => {
  const index = acknowledgedIndex(m)
  const mayBeWriting = usesAsynchronousStorage(monitor) && index > (sender.state.durableIndex ?? 0)
  return m.type === 'AppendEntriesResponse' && !(mayBeWriting && index <= sender.justifiedCommit)
}

const recordReceivedResponse = (monitor: MonitorState, { m, term, sender, at }: MessageFact) => {
  const index = acknowledgedIndex(m)
  if (sender === undefined || (index === 0 && !grantsVote(m))) return
  // A response that precedes every line that could have sent it disproves the assumed order.
  const isEarly = sender.minTerm < term && boundOf(sender.may.contacted, term) === 0
  if (isEarly && monitor.order !== 'per-server') {
    monitor.order = 'per-server'
    monitor.outOfOrderAt = at
  }
  const facts = termFacts(monitor, term)
  // Only a granted vote gets here without an acknowledged index.
  if (index === 0) facts.receivedVotes = withValue(facts.receivedVotes, sender.id, true)
  if (index === 0 || m.dest === undefined || facts.leader?.id !== m.dest) return
  if (index > (valueFor(facts.receivedAcks, sender.id) ?? 0))
    facts.receivedAcks = withValue(facts.receivedAcks, sender.id, index)
  const confirmed = recordCountedReplica(monitor, sender, { term, index, at })
  const leaderTerm = Math.max(sender.maxLeaderTerm, sender.unsavedLeaderTerm)
  // The acknowledgment may be delayed. If a later leader has since reached the follower, or its
  // disk was lost, the entries may be gone already. Without a global order, neither can be ruled
  // out.
  const isCurrent =
    monitor.order !== 'per-server' && leaderTerm <= term && sender.diskLostInTerm < term
  if (confirmed !== undefined && isCurrent && provesStored(monitor, sender, m))
    requireKept(sender, { term, index, at: assuming(confirmed, ['causal']) })
}

/**
 * Returns the commitIndex that a received request proves for its term. A deposed leader may send
 * its successor's commitIndex under its own term (see `isStaleRequest`), which proves nothing.
 */
const claimedCommit = (monitor: MonitorState, { m, term, sender }: MessageFact): number => {
  const { leaderCommit = 0, prevLogIndex = Infinity, entries } = m
  // The lines that depose the sender, or that raise its commitIndex, may be unread or lost.
  const mayLackLines = monitor.order === 'per-server' || monitor.header.mayLoseLines === true
  if (sender !== undefined && sender.minTerm > term) {
    // The leader of term 2 has since learned commitIndex 7 in term 3. A leaderCommit of up to 7 may
    // come from term 3, but a higher one can only be its own claim.
    const learned = Math.max(sender.justifiedCommit, sender.commitIndex)
    return mayLackLines || leaderCommit <= learned ? 0 : leaderCommit
  }
  // Even a deposed leader's request commits the entries that it covers.
  return mayLackLines && monitor.logged.commitIndex
    ? Math.min(leaderCommit, prevLogIndex + (entries?.length ?? Infinity))
    : leaderCommit
}

/** Records what a received message proves about the sender's role, commitIndex or log. */
const recordReceived = (monitor: MonitorState, fact: MessageFact): void => {
  const { m, term, sender, at } = fact
  // Followers may send snapshots, so only AppendEntries proves leadership.
  if (m.type !== 'AppendEntriesRequest') return recordReceivedResponse(monitor, fact)
  if (sender !== undefined) recordLeader(monitor, sender, { term, at, logged: false })
  const index = claimedCommit(monitor, fact)
  recordLeaderCommit(monitor, { term, index, at, logged: false })
}

/** Returns the part of a message that is evidence. A stale request shows only who led its term. */
const evidenceIn = (step: MonitoredStep, m: LoggedMessage): LoggedMessage =>
  isStaleRequest(step, m) ? { ...m, prevLogIndex: undefined, leaderCommit: undefined } : m

/** Records the facts in any message. Returns undefined if the message's term is unknown. */
const recordMessage = (
  monitor: MonitorState,
  step: MonitoredStep,
  logged: LoggedMessage,
  sender: ServerFacts | undefined,
): MessageFact | undefined => {
  const { at } = step
  const m = evidenceIn(step, logged)
  // A deposed leader with several threads can send a later leader's snapshot with its own old term.
  if (m.type === 'InstallSnapshotRequest') {
    const byTerm = sender === step.server ? latestKnownTerm(step) : Infinity
    recordSnapshot(monitor, m, { at, byTerm }, false)
  }
  for (const { configuration } of m.entries ?? [])
    noteConfiguration(monitor.logs, configuration, at)
  if (m.term === undefined) return undefined
  const fact = { m, term: m.term, sender, at }
  recordContents(monitor, step, fact)
  return fact
}

/** Records the messages that a step receives and sends. */
export const recordMessages = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, message, sent } = step
  const sender = message?.source === undefined ? undefined : monitor.servers.get(message.source)
  const received = message && recordMessage(monitor, step, message, sender)
  if (received !== undefined) recordReceived(monitor, received)
  for (const m of sent) recordMessage(monitor, step, m, server)
}
