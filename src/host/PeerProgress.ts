/**
 * The state of replication to one peer. The states have the same names as in etcd-io/raft:
 *
 * - Probe: the leader is not sure where the peer's log ends. It sends one request, and repeats it if no
 *   response comes. Without Pipelining, a peer receives all of its entries in this way.
 * - Replicate: the peer has accepted a probe, so the leader sends a window of consecutive requests. If one
 *   is lost, the peer rejects the request or heartbeat after it, which leads back to Probe.
 * - Snapshot: the peer lacks entries that the leader no longer has, and gets one chunk at a time.
 */
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  InstallSnapshotRequest,
} from '../raft/Message.ts'
import type { Index } from '../raft/Scalars.ts'
import type { HostSettings } from './HostSettings.ts'
import { entryBytes } from './LogSize.ts'

/** A peer's state. `awaited` is the request that blocks further ones, or null if one may be sent. */
type ReplicationState =
  | { readonly _tag: 'Probe'; readonly awaited: AppendEntriesRequest | null }
  | { readonly _tag: 'Replicate'; readonly awaited: null }
  | { readonly _tag: 'Snapshot'; readonly awaited: InstallSnapshotRequest | null }

/** A request whose entries the peer has not acknowledged. */
interface Inflight {
  readonly message: AppendEntriesRequest
  readonly lastIndex: Index
  readonly bytes: number
}

/** The host's record of a peer, which adds to the core's nextIndex and matchIndex. */
export interface PeerProgress {
  readonly state: ReplicationState
  /** In log order. Requests at or after nextIndex were lost, and stay until the core sends from there. */
  readonly inflights: readonly Inflight[]
  /** The time of the latest probe, chunk or repeated request. */
  readonly sentAtMs: number
  /** How long that request may go unanswered before it is presumed lost. */
  readonly waitMs: number
}

export const probe: ReplicationState = { _tag: 'Probe', awaited: null }
const replicate: ReplicationState = { _tag: 'Replicate', awaited: null }

/** The progress of a peer to which this leader has sent nothing. */
export const newPeer: PeerProgress = { state: probe, inflights: [], sentAtMs: -Infinity, waitMs: 0 }

export const lastIndexIn = (m: AppendEntriesRequest): Index => m.prevLogIndex + m.entries.length

/**
 * Returns true if rejection `m` can be the response to `request`. It cannot be if the peer is known to
 * have the entry before the request, either from matchIndex or from the rejection's own hint.
 *
 * A single loss makes the peer reject the whole rest of the window, and those rejections keep arriving
 * after the probe has left. If each one caused another probe, the leader would fill the link with copies.
 */
export const couldAnswer = (
  m: AppendEntriesResponse,
  request: AppendEntriesRequest,
  matchIndex: Index,
): boolean =>
  matchIndex < request.prevLogIndex &&
  m.conflictIndex <= request.prevLogIndex &&
  m.conflictTerm !== request.prevLogTerm

const stateAfterResponse = (
  { constants }: HostSettings,
  state: ReplicationState,
  m: AppendEntriesResponse,
  matchIndex: Index,
): ReplicationState => {
  switch (state._tag) {
    case 'Probe': {
      const { awaited } = state
      if (!m.success) return awaited !== null && couldAnswer(m, awaited, matchIndex) ? probe : state
      // The response to a heartbeat says nothing about a probe that is still on its way.
      if (awaited !== null && matchIndex < lastIndexIn(awaited)) return state
      return constants.options.Pipelining ? replicate : probe
    }
    case 'Replicate':
      return m.success ? state : probe
    case 'Snapshot':
      return state
  }
}

/** Returns a peer's progress after its response `m`, given the matchIndex that resulted. */
export const afterResponse = (
  settings: HostSettings,
  peer: PeerProgress,
  m: AppendEntriesResponse,
  matchIndex: Index,
): PeerProgress => ({
  ...peer,
  state: stateAfterResponse(settings, peer.state, m, matchIndex),
  inflights: peer.inflights.filter(({ lastIndex }) => lastIndex > matchIndex),
})

/** Returns a peer's progress with request `m` in flight, in place of the lost requests from there on. */
export const withInflight = (peer: PeerProgress, m: AppendEntriesRequest): PeerProgress => {
  const earlier = peer.inflights.filter(({ message }) => message.prevLogIndex < m.prevLogIndex)
  const bytes = m.entries.reduce((sum, entry) => sum + entryBytes(entry), 0)
  return { ...peer, inflights: [...earlier, { message: m, lastIndex: lastIndexIn(m), bytes }] }
}

/** The current time, and the time since a peer's last response. */
interface PeerTimes {
  readonly nowMs: number
  readonly silenceMs: number
}

/**
 * Returns how long to wait for the response to a new probe or chunk. The time doubles with each
 * resend, because duplicates would keep a slow link congested forever, and shrinks slowly after prompt
 * responses. A peer that seems to be down gets the shortest time, so that it catches up once it is back.
 */
const nextWaitMs = (
  { flowControl, heartbeatMs, electionTimeoutMs }: HostSettings,
  { state, sentAtMs, waitMs }: PeerProgress,
  { nowMs, silenceMs }: PeerTimes,
): number => {
  const leastMs = flowControl.resendAfterHeartbeats * heartbeatMs
  // A peer is silent while it installs a snapshot, and decoding copies of the last chunk would delay it.
  // The peer must have acknowledged an earlier chunk. Otherwise, a dead peer whose snapshot fits in one
  // request would also get the long wait, and could time out and depose the leader when it returns.
  const isInstalling =
    state._tag === 'Snapshot' && state.awaited?.done === true && state.awaited.offset > 0
  if (silenceMs > 2 * electionTimeoutMs.most && !isInstalling) return leastMs
  if (state.awaited !== null) return Math.min(2 * waitMs, electionTimeoutMs.most)
  // A probe that follows a long stretch of Replicate has no recent delay to go by.
  if (state._tag === 'Probe' && nowMs - sentAtMs > 2 * electionTimeoutMs.most) return leastMs
  const wasPrompt = nowMs - sentAtMs < waitMs / 2
  return Math.max(wasPrompt ? 0.9 * waitMs : waitMs, leastMs)
}

/** Returns a peer's progress once the leader has sent the probe or chunk `m`, and waits for a response. */
export const awaiting = (
  settings: HostSettings,
  peer: PeerProgress,
  m: AppendEntriesRequest | InstallSnapshotRequest,
  times: PeerTimes,
): PeerProgress => ({
  state:
    m.type === 'AppendEntriesRequest'
      ? { _tag: 'Probe', awaited: m }
      : { _tag: 'Snapshot', awaited: m },
  inflights: peer.inflights,
  sentAtMs: times.nowMs,
  waitMs: nextWaitMs(settings, peer, times),
})
