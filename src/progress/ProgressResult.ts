/** The results of the progress tracker (docs/check/stuck-cluster.md). */
import type { Index, ServerId, Term } from '../raft/Scalars.ts'
import type { TraceLocation } from '../safety/Findings.ts'

/**
 * The number of exchanges without effect that cause a warning. An exchange is a request from the
 * leader followed by a response from the follower. A trace has no clock, so exchanges measure time.
 */
export const STALL_EXCHANGES = 16

/**
 * A follower that is behind no longer counts as advancing after this many requests without effect.
 * Fewer may simply be in flight when a healthy run ends. The same holds for writes without a commit.
 */
export const LAG_REQUESTS = 8

/** A sequence of exchanges that had no effect. The locations are the leader's, unless noted. */
export interface Repetition {
  readonly exchanges: number
  readonly since: TraceLocation
  readonly until: TraceLocation
}

/** The logged fields of a request that show which part of the log or snapshot it carries. */
export type RequestOutline =
  | {
      readonly type: 'AppendEntriesRequest'
      readonly prevLogIndex: Index | undefined
      /** The number of entries. */
      readonly entries: number | undefined
    }
  | {
      readonly type: 'InstallSnapshotRequest'
      readonly lastIncludedIndex: Index | undefined
      readonly offset: number | undefined
      readonly done: boolean | undefined
    }

/** The logged fields of a response that show the request's outcome. */
export type ResponseOutline =
  | {
      readonly type: 'AppendEntriesResponse'
      readonly success: boolean | undefined
      readonly matchIndex: Index | undefined
    }
  | {
      readonly type: 'InstallSnapshotResponse'
      readonly lastIncludedIndex: Index | undefined
      readonly offset: number | undefined
      readonly done: boolean | undefined
    }

interface Stall extends Repetition {
  readonly leader: ServerId
  readonly term: Term
}

/**
 * Exchanges with one follower have no effect. The kind is `follower-stuck` if the follower is known
 * to lack entries, and `exchange-repeats` otherwise.
 */
export interface FollowerStall extends Stall {
  readonly kind: 'follower-stuck' | 'exchange-repeats'
  readonly follower: ServerId
  /** The highest index that the follower has acknowledged in this term. */
  readonly matchIndex: Index
  /** The highest index that the leader is known to have. */
  readonly lastLogIndex: Index
  /** The latest request. Absent if the trace does not log it. */
  readonly request: RequestOutline | undefined
  readonly response: ResponseOutline
}

/** The leader does not commit an entry of its own term that a quorum has acknowledged. */
export interface CommitStall extends Stall {
  readonly kind: 'commit-stalled'
  readonly commitIndex: Index
  /** The index of an entry that the leader could commit. */
  readonly committable: Index
}

/** A running server does not react to the leader's requests. The locations are its own lines. */
export interface IgnoredLeader extends Stall {
  readonly kind: 'leader-ignored'
  readonly follower: ServerId
}

/** The leader sends a voter no requests, although it has received `exchanges` vote requests from it. */
export interface AbandonedFollower extends Stall {
  readonly kind: 'follower-abandoned'
  readonly follower: ServerId
}

/** The leader does not serve a read. `since` is the line on which the read began. */
export interface ReadStall extends Stall {
  readonly kind: 'read-stalled'
  readonly read: string
  /** The voters that the leader has sent nothing since, if it lacks responses from a quorum. */
  readonly unasked: readonly ServerId[]
}

/** A server does not answer a request, although the leader has a quorum. `since` is the line of its arrival. */
export interface UnansweredRequest extends Stall {
  readonly kind: 'request-unanswered'
  readonly server: ServerId
  readonly request: 'command' | 'read'
  /** The command, or the read's ID. */
  readonly name: string
}

/** The leader does not add the voters of a requested change, although they have caught up. */
export interface ChangeStall extends Stall {
  readonly kind: 'change-stalled'
  readonly joining: readonly ServerId[]
}

/** The elections in which a server received votes or pre-votes from a quorum, and did not act on them. */
export interface UnusedQuorum extends Repetition {
  readonly server: ServerId
  readonly isPreVote: boolean
}

/**
 * A quorum has no leader, and a candidate has lost `exchanges` elections although a quorum
 * responded. The locations are the candidate's lines.
 */
export interface ElectionStall extends Repetition {
  readonly kind: 'elections-fail'
  readonly candidate: ServerId
  /** The term of a denial that the candidate received, if its own term is still lower. */
  readonly ignoredTerm?: Term
  readonly unusedQuorum?: UnusedQuorum
}

export type ProgressWarning =
  | FollowerStall
  | CommitStall
  | IgnoredLeader
  | AbandonedFollower
  | ReadStall
  | UnansweredRequest
  | ChangeStall
  | ElectionStall

export interface FollowerProgress {
  readonly server: ServerId
  /** The highest index acknowledged in this term. Absent if the trace does not show it. */
  readonly matchIndex: Index | undefined
  /** The leader's line with the follower's latest response, if there is one in this term. */
  readonly lastResponse: TraceLocation | undefined
}

/** A server that is behind, and that the trace does not show to be catching up. */
export interface LaggingServer {
  readonly server: ServerId
  readonly gap: 'silence' | 'requests' | 'transfer' | 'lag'
}

/** A membership change or leadership transfer that has taken as long as a stall, which may be intended. */
export interface UnfinishedWork {
  readonly gap: 'joint' | 'change' | 'nonMember' | 'leadershipTransfer'
  /** The new voters of a joint change, or else the server that the work concerns, if it is logged. */
  readonly servers: readonly ServerId[]
  readonly since: TraceLocation
}

/** The state of replication, as the leader of the highest term sees it. */
export interface ReplicationStatus {
  readonly leader: ServerId
  readonly term: Term
  /** Absent if the trace does not show where the leader's log ends. */
  readonly lastLogIndex: Index | undefined
  /** The highest value that the trace shows, if any. */
  readonly commitIndex: Index | undefined
  readonly followers: readonly FollowerProgress[]
  readonly lagging: readonly LaggingServer[]
  /** Absent if there is none. */
  readonly unfinished?: readonly UnfinishedWork[]
}

/** The evidence that a trace lacks for a result other than `inconclusive`. */
export type ProgressGap =
  | 'leader'
  | 'responses'
  | LaggingServer['gap']
  | 'matchIndex'
  | 'nextIndex'
  | 'lastLogIndex'
  | 'commitIndex'
  | 'commit'
  | 'read'
  | 'unanswered'
  | UnfinishedWork['gap']

export interface ProgressResult {
  /**
   * `stuck` if there is a warning. `no stall found` requires that a stall would have been visible,
   * that no server is lagging, that no work is unfinished, and that the leader has committed its whole log or has committed recently.
   */
  readonly progress: 'stuck' | 'no stall found' | 'inconclusive'
  readonly warnings: readonly ProgressWarning[]
  /** Empty unless the result is `inconclusive`. */
  readonly gaps: readonly ProgressGap[]
  /** The fields that the trace omits and that would close its gaps, such as `state.role`. */
  readonly missingFields: readonly string[]
  /** Absent if no server is known to lead at the end of the trace. */
  readonly replication?: ReplicationStatus
}
