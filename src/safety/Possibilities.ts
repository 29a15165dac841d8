/**
 * Records the votes that a step may have cast, the entries that it may have stored, and the
 * messages that it may have sent or received. Quorums.ts rules out a quorum if even these are too few.
 */
import { mayRecoverUnseenCommit } from './LeaderCompleteness.ts'
import { commonPrefix } from './LeaderLogs.ts'
import {
  interruptedLeaderTerm,
  lastIndexDelivered,
  type LoggedMessage,
  type MonitoredStep,
  mayHandle,
  mayReceiveEntries,
} from './MonitoredStep.ts'
import type { MonitorState } from './MonitorState.ts'
import { learnedCommit, trackPendingWrites } from './PendingWrites.ts'
import { knownEqual, knownLess } from './Unknown.ts'
import { endUnboundedAt, markUnbounded, raise, type StepTerm } from './UpperBounds.ts'

const recordVote = (step: MonitoredStep, received: StepTerm): void => {
  const { server, message, state, term, sent } = step
  if (sent.some((m) => m.type === 'RequestVoteResponse' && m.voteGranted === false)) return
  const votedFor = knownEqual(term, received.term) ? state.votedFor : undefined
  if (votedFor !== null) raise(server.may.votedFor, received, 1, votedFor ?? message?.source)
}

/** Returns an upper bound on how many entries of the leader of `term` the server has on disk. */
const mayHaveStored = ({ logs }: MonitorState, step: MonitoredStep, term: number | undefined) => {
  const { server, state } = step
  // A server may confirm committed entries, such as those of a snapshot, before they are on disk.
  const durable = mayHandle(step, 'InstallSnapshotRequest') ? undefined : state.durableIndex
  const matching = term === undefined ? Infinity : commonPrefix(logs, server.logOwner, term).most
  return Math.min(server.maxLogLength, Math.max(durable ?? Infinity, learnedCommit(step)), matching)
}

/** Records the entries that the server may have stored while it was in `term`. */
const recordStored = (monitor: MonitorState, step: MonitoredStep, term: StepTerm): void => {
  const { may, logOwner } = step.server
  const length = mayHaveStored(monitor, step, term.term)
  raise(may.stored, term, length)
  raise(
    may.held,
    logOwner === undefined || term.term === undefined ? term : { term: logOwner, minTerm: 0 },
    length,
  )
}

const recordRequests = (monitor: MonitorState, step: MonitoredStep, received: StepTerm): void => {
  const { server } = step
  const asksForVote = mayHandle(step, 'RequestVoteRequest')
  if (asksForVote || mayReceiveEntries(step)) raise(server.may.contacted, received, 1)
  // A server rejects a request from an earlier term.
  if (knownLess(received.term, step.minTerm)) return
  if (asksForVote) recordVote(step, received)
  if (!mayReceiveEntries(step)) return
  server.maxLeaderTerm = Math.max(server.maxLeaderTerm, received.term ?? Infinity)
  if (!step.inputUnknown || step.sent.some(({ type }) => type === 'AppendEntriesResponse'))
    server.followedTerm = Math.max(server.followedTerm, received.term ?? 0)
  raise(server.may.delivered, received, lastIndexDelivered(step.message))
  if (received.term !== step.term) recordStored(monitor, step, received)
}

/** Returns an upper bound on the last index that a leader can count for a response. */
const countableIndex = (m: LoggedMessage): number => {
  if (m.type === 'InstallSnapshotResponse')
    return m.done === false ? 0 : (m.lastIncludedIndex ?? Infinity)
  // A follower that fetches entries can count for no more than the length of its log.
  return m.success === false ? 0 : (m.matchIndex ?? m.lastLogIndex ?? Infinity)
}

const recordResponses = (
  { server, message, inputUnknown }: MonitoredStep,
  received: StepTerm,
): void => {
  const { votesReceived, acksReceived } = server.may
  if (inputUnknown) {
    raise(votesReceived, received, 1)
    raise(acksReceived, received, Infinity)
  } else if (message?.type === 'RequestVoteResponse') {
    if (message.voteGranted !== false) raise(votesReceived, received, 1, message.source)
  } else if (
    message?.type === 'AppendEntriesResponse' ||
    message?.type === 'InstallSnapshotResponse'
  )
    raise(acksReceived, received, countableIndex(message), message.source)
}

/** Records the requests that may have changed their recipient's log in a step whose line was lost. */
const recordSentRequests = ({ server, showsSent, sent, term, minTerm }: MonitoredStep): void => {
  const { requestsSent } = server.may
  if (!showsSent) {
    if (term === undefined) raise(requestsSent, { term, minTerm }, 1)
    else markUnbounded(requestsSent, minTerm, term)
  }
  for (const m of sent)
    if (
      m.type === undefined ||
      m.type === 'AppendEntriesRequest' ||
      m.type === 'InstallSnapshotRequest'
    )
      raise(requestsSent, { term: m.term ?? term, minTerm }, 1, m.dest)
}

/** Raises the server's upper bounds. Call this after `trackLog`, because it reads the new log. */
export const trackPossibilities = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, term, minTerm } = step
  const received = { term: step.message?.term ?? term, minTerm }
  recordRequests(monitor, step, received)
  recordResponses(step, received)
  if (monitor.header.logMayLoseTail === true) recordSentRequests(step)
  recordStored(monitor, step, step)
  trackPendingWrites(monitor, step)
  raise(server.may.committed, step, step.state.commitIndex ?? Infinity)
  server.unsavedLeaderTerm = Math.max(server.unsavedLeaderTerm, interruptedLeaderTerm(step))
  // A lost step may have written the entries of any leader so far, but not that leader's term.
  if (step.restarts && monitor.header.logMayLoseTail === true)
    server.unsavedLeaderTerm = Math.max(server.unsavedLeaderTerm, monitor.latestLeaderTerm)
  server.mayHaveUnseenCommit = mayRecoverUnseenCommit(step)
  if (term === undefined) return
  server.maxLeaderTerm = Math.min(server.maxLeaderTerm, term)
  // If the previous line showed the same term, there are no steps with an unknown term to resolve.
  if (step.before.currentTerm === term && term === minTerm) return
  const commitsNothing = knownEqual(step.before.commitIndex, step.state.commitIndex)
  for (const bounds of Object.values(server.may)) {
    // A line with an unknown input may stand for steps in every term since the previous line.
    const isShown = bounds === server.may.committed && commitsNothing
    if (step.inputUnknown && term > minTerm && !isShown) markUnbounded(bounds, minTerm, term - 1)
    endUnboundedAt(bounds, term)
  }
}
