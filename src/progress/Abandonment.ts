/** Finds the servers to which a leader has stopped sending requests, by the leader's own lines. */
import type { ServerId } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'
import type { TraceLine } from '../trace/RaftTrace.ts'
import { repeated } from './Exchanges.ts'
import { type Repetition, STALL_EXCHANGES } from './ProgressResult.ts'
import { isLeaderRequest, receivedType } from './Received.ts'

/** The AppendEntries and InstallSnapshot requests of one leader. */
export interface SentRequests {
  total: number
  /** The value of `total` after the latest request to each server. */
  readonly latest: Map<ServerId, number>
  /** The vote and pre-vote requests received from each server since the latest request to it. */
  readonly voteRequests: Map<ServerId, Repetition>
  /** True if the leader has logged a heartbeat, so that the absence of heartbeats is evidence. */
  hasHeartbeat: boolean
}

export const newSentRequests = (): SentRequests => ({
  total: 0,
  latest: new Map(),
  voteRequests: new Map(),
  hasHeartbeat: false,
})

export const recordRequests = (
  requests: SentRequests,
  line: TraceLine,
  at: TraceLocation,
): void => {
  const { latest, voteRequests } = requests
  const { message, sent = [] } = line
  if (message?.source !== undefined) {
    const type = receivedType(line)
    if (type === 'PreVoteRequest' || type === 'RequestVoteRequest')
      voteRequests.set(message.source, repeated(voteRequests.get(message.source), at))
    // A response shows that there was a request, even if the trace omits it.
    else voteRequests.delete(message.source)
  }
  for (const { type, dest, entries } of sent) {
    if (dest === undefined || !isLeaderRequest(type)) continue
    requests.total += 1
    requests.hasHeartbeat ||= entries?.length === 0
    latest.set(dest, requests.total)
    voteRequests.delete(dest)
  }
}

/** Returns true if the leader has sent a server nothing for as long as a stall would take. */
export const isSkipped = ({ total, latest, voteRequests }: SentRequests, id: ServerId): boolean =>
  total - (latest.get(id) ?? 0) > STALL_EXCHANGES * latest.size ||
  (voteRequests.get(id)?.exchanges ?? 0) >= STALL_EXCHANGES
