/**
 * The messages that servers exchange (Figure 2). Each RPC is a request message and a response
 * message, with the same field names as in the specification. The options add further messages from
 * §7 and the dissertation.
 */
import type { Entry } from './Log.ts'
import type { Configuration } from './Configuration.ts'
import type { Index, ServerId, Term } from './Scalars.ts'
import type { SnapshotData } from './StateMachine.ts'

/** The fields that every message has. */
export interface Envelope {
  /** The sender. In a request, this is the paper's leaderId or candidateId (Figure 2). */
  readonly source: ServerId
  readonly dest: ServerId
  readonly term: Term
}

/** A candidate's request for a vote (§5.2). */
export interface RequestVoteRequest extends Envelope {
  readonly type: 'RequestVoteRequest'
  readonly lastLogIndex: Index
  readonly lastLogTerm: Term
  /** True if a leader asked for this election with TimeoutNow (dissertation §3.10, §4.2.3). */
  readonly leadershipTransfer: boolean
}

/** A server's decision to grant or deny its vote (§5.2). */
export interface RequestVoteResponse extends Envelope {
  readonly type: 'RequestVoteResponse'
  readonly voteGranted: boolean
}

/**
 * Asks whether the recipient would vote for the sender (dissertation §9.6). Its `term` is the term
 * that the sender would use in its election.
 */
export interface PreVoteRequest extends Envelope {
  readonly type: 'PreVoteRequest'
  readonly lastLogIndex: Index
  readonly lastLogTerm: Term
}

/**
 * The response to a PreVote request (dissertation §9.6). Its `term` is the request's term if the
 * pre-vote is granted, and the responding server's current term otherwise.
 */
export interface PreVoteResponse extends Envelope {
  readonly type: 'PreVoteResponse'
  readonly voteGranted: boolean
}

/** Tells the target of a leadership transfer to start an election now (dissertation §3.10). */
export interface TimeoutNowRequest extends Envelope {
  readonly type: 'TimeoutNowRequest'
}

/** A leader's request to replicate log entries (§5.3). It also serves as a heartbeat (§5.2). */
export interface AppendEntriesRequest extends Envelope {
  readonly type: 'AppendEntriesRequest'
  /** The index of the entry just before `entries`. The recipient must have that entry. */
  readonly prevLogIndex: Index
  readonly prevLogTerm: Term
  /** The entries to store. Empty in a heartbeat. */
  readonly entries: readonly Entry[]
  readonly leaderCommit: Index
  /** The leader's current read round, or 0 before the first. The response echoes it. */
  readonly readRound: number
}

/** Reports whether the follower accepted an AppendEntries request (§5.3). */
export interface AppendEntriesResponse extends Envelope {
  readonly type: 'AppendEntriesResponse'
  readonly success: boolean
  /**
   * On success, the index through which the follower's log is known to match the leader's, and 0 on
   * rejection. With AsynchronousStorage, it includes only durable entries.
   */
  readonly matchIndex: Index
  /**
   * With `ConflictHint`, conflictTerm and conflictIndex tell the leader where the follower's log
   * conflicts after a failed consistency check. In all other cases, conflictTerm and conflictIndex
   * are 0.
   */
  readonly conflictTerm: Term
  readonly conflictIndex: Index
  /** The request's read round, or 0 if the request was from an earlier term. */
  readonly readRound: number
}

/** One or more consecutive chunks of the leader's snapshot (§7, Figure 13). */
export interface InstallSnapshotRequest extends Envelope {
  readonly type: 'InstallSnapshotRequest'
  readonly lastIncludedIndex: Index
  readonly lastIncludedTerm: Term
  /** The configuration as of `lastIncludedIndex`. */
  readonly configuration: Configuration
  /** The number of chunks that precede `data`. The paper counts bytes instead. */
  readonly offset: number
  /** The snapshot chunks that this request carries. Never empty. */
  readonly data: SnapshotData
  /** True if `data` includes the last chunk. */
  readonly done: boolean
}

/** Reports the follower's progress in receiving a snapshot (§7). */
export interface InstallSnapshotResponse extends Envelope {
  readonly type: 'InstallSnapshotResponse'
  readonly lastIncludedIndex: Index
  /** The number of chunks received so far, or 0 if the request was stale or `done` is true. */
  readonly offset: number
  /** True if the follower has everything that the snapshot covers. */
  readonly done: boolean
}

/** Any message between servers. Messages are plain JSON values, distinguished by `type`. */
export type Message =
  | RequestVoteRequest
  | RequestVoteResponse
  | PreVoteRequest
  | PreVoteResponse
  | TimeoutNowRequest
  | AppendEntriesRequest
  | AppendEntriesResponse
  | InstallSnapshotRequest
  | InstallSnapshotResponse
