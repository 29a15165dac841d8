/** Records everything that a step may have done. The quorum rules argue from these upper bounds. */
import { commonPrefix } from './LeaderLogs.ts'
import {
  lastIndexDelivered,
  type MonitoredStep,
  mayHandle,
  mayReceiveEntries,
} from './MonitoredStep.ts'
import type { MonitorState } from './MonitorState.ts'
import { knownEqual, knownLess } from './Unknown.ts'
import { closeAt, lift, raise, type StepTerm } from './UpperBounds.ts'

const recordVote = (step: MonitoredStep, received: StepTerm): void => {
  const { server, message, state, term, sent } = step
  if (sent.some((m) => m.type === 'RequestVoteResponse' && m.voteGranted === false)) return
  const votedFor = knownEqual(term, received.term) ? state.votedFor : undefined
  if (votedFor !== null) raise(server.may.votedFor, received, 1, votedFor ?? message?.source)
}

/** Returns an upper bound on how many entries of the leader of `term` the server has on disk. */
const mayHaveStored = ({ logs }: MonitorState, step: MonitoredStep, term: number | undefined) => {
  const { server, state } = step
  // A snapshot contains only committed entries, so a server may confirm it before it is on disk.
  const durable = mayHandle(step, 'InstallSnapshotRequest') ? undefined : state.durableIndex
  const matching = term === undefined ? Infinity : commonPrefix(logs, server.logOwner, term).most
  return Math.min(server.maxLogLength, durable ?? Infinity, matching)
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
  raise(server.may.delivered, received, lastIndexDelivered(step.message))
  if (received.term !== step.term)
    raise(server.may.stored, received, mayHaveStored(monitor, step, received.term))
}

const recordResponses = (step: MonitoredStep, received: StepTerm): void => {
  const { votesReceived, acksReceived } = step.server.may
  const { source, voteGranted, success, matchIndex, done, lastIncludedIndex } = step.message ?? {}
  if (mayHandle(step, 'RequestVoteResponse') && voteGranted !== false)
    raise(votesReceived, received, 1, source)
  if (mayHandle(step, 'AppendEntriesResponse') && success !== false)
    raise(acksReceived, received, matchIndex ?? Infinity, source)
  if (mayHandle(step, 'InstallSnapshotResponse') && done !== false)
    raise(acksReceived, received, lastIncludedIndex ?? Infinity, source)
}

/** Raises the server's upper bounds. Call this after `trackLog`, because it reads the new log. */
export const trackPossibilities = (monitor: MonitorState, step: MonitoredStep): void => {
  const { server, term, minTerm } = step
  const received = { term: step.message?.term ?? term, minTerm }
  recordRequests(monitor, step, received)
  recordResponses(step, received)
  raise(server.may.stored, step, mayHaveStored(monitor, step, term))
  if (term === undefined) return
  server.maxLeaderTerm = Math.min(server.maxLeaderTerm, term)
  for (const bounds of Object.values(server.may)) {
    // An opaque line may stand for steps in every term that it passes through.
    if (step.opaque && term > minTerm) lift(bounds, minTerm, term - 1)
    closeAt(bounds, term)
  }
}
