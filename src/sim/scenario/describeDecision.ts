/** Explains how a server decided on a request, for the narration of a scenario. */
import { entryAt, type Log, lastTerm } from '../../raft/Log.ts'
import type {
  AppendEntriesRequest,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  Message,
  PreVoteRequest,
  RequestVoteRequest,
} from '../../raft/Message.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Server } from '../../raft/Server.ts'
import { hearsFromLeader } from '../../raft/Terms.ts'
import { mayCampaign, upToDate } from '../../raft/LeaderElection.ts'
import { showLastEntry } from '../../trace/RaftValues.ts'

const moreUpToDate = (log: Log): string =>
  `its own log is more up-to-date (${showLastEntry(log.length, lastTerm(log))})`

const voteDenialReason = (s: Server, m: RequestVoteRequest): string => {
  if (m.term < s.currentTerm) return `its own term ${s.currentTerm} is higher`
  if (s.votedFor !== null && s.votedFor !== m.source) return `it already voted for ${s.votedFor}`
  return moreUpToDate(s.log)
}

const preVoteDenialReason = (s: Server, m: PreVoteRequest): string => {
  if (m.term < s.currentTerm) return `its own term ${s.currentTerm} is higher`
  if (s.role._tag === 'Leader') return 'it is the leader'
  if (hearsFromLeader(s)) return 'it is in contact with a leader'
  return upToDate(m, s.log)
    ? `it already voted for ${s.votedFor ?? 'another server'}`
    : moreUpToDate(s.log)
}

const entriesRejectionReason = (s: Server, m: AppendEntriesRequest): string => {
  if (m.term < s.currentTerm) return `its own term ${s.currentTerm} is higher`
  return m.prevLogIndex > s.log.length
    ? `it has no entry at index ${m.prevLogIndex}`
    : `its entry ${m.prevLogIndex} has term ${entryAt(s.log, m.prevLogIndex).term}, not ${m.prevLogTerm}`
}

const chunkDecision = (
  s: Server,
  m: InstallSnapshotRequest,
  { offset, done }: InstallSnapshotResponse,
): readonly string[] => {
  if (m.term < s.currentTerm) return [`rejects the chunk: its own term ${s.currentTerm} is higher`]
  if (m.lastIncludedIndex <= s.commitIndex)
    return [`ignores the snapshot: its commitIndex is already ${s.commitIndex}`]
  return !done && offset !== m.offset + m.data.length
    ? [`ignores the chunk: it expects chunk ${offset + 1}`]
    : []
}

const timeoutNowIgnoredReason = (constants: Constants, s: Server, term: number): string => {
  if (term < s.currentTerm) return `its own term ${s.currentTerm} is higher`
  return mayCampaign(constants, s) ? 'it is already the leader' : 'it is not a voter'
}

/**
 * Returns a line of narration that explains the server's decision on message `m`, or no lines if
 * the state changes need no explanation.
 *
 * @param s the server as the handler saw it, after adopting any higher term
 * @param response the server's response to the sender, if any
 */
export const describeDecision = (
  constants: Constants,
  s: Server,
  m: Message,
  response: Message | undefined,
): readonly string[] => {
  switch (m.type) {
    case 'RequestVoteRequest':
      if (response?.type !== 'RequestVoteResponse')
        return [
          `disregards the request and keeps its term: it is ${s.role._tag === 'Leader' ? 'the leader' : 'in contact with a leader'}`,
        ]
      return [
        response.voteGranted
          ? `votes for ${m.source}`
          : `denies its vote: ${voteDenialReason(s, m)}`,
      ]
    case 'PreVoteRequest':
      if (response?.type !== 'PreVoteResponse') return []
      return [
        response.voteGranted
          ? `grants a pre-vote to ${m.source}`
          : `denies the pre-vote: ${preVoteDenialReason(s, m)}`,
      ]
    case 'AppendEntriesRequest':
      if (response?.type !== 'AppendEntriesResponse' || response.success) return []
      return [`rejects the request: ${entriesRejectionReason(s, m)}`]
    case 'InstallSnapshotRequest':
      if (response?.type !== 'InstallSnapshotResponse') return []
      return chunkDecision(s, m, response)
    case 'TimeoutNowRequest':
      return m.term === s.currentTerm && s.role._tag !== 'Leader' && mayCampaign(constants, s)
        ? []
        : [`does not start an election: ${timeoutNowIgnoredReason(constants, s, m.term)}`]
    default:
      return []
  }
}
