/** The types of a cluster's fixed settings, which every rule receives. */
import type { EncodedMachine } from './EncodedMachine.ts'
import type { ServerId } from './Scalars.ts'

/** The settings that all servers of a cluster share: the specification's CONSTANTS. */
export interface Constants {
  /**
   * The ids of the servers that are known in advance, sorted. With membership changes (§6), servers
   * can also join under other ids.
   */
  readonly servers: readonly ServerId[]
  /** The voters in the initial configuration (§6), sorted. */
  readonly initialVoters: readonly ServerId[]
  /** The state machine that the servers replicate. */
  readonly machine: EncodedMachine
  /** The maximum number of client sessions that a server keeps (§8). Must be at least 1. */
  readonly maxSessions: number
  readonly options: Options
}

/** The optional extensions to basic Raft, as listed in `KnownOptions` in `spec/RaftState.tla`. */
export interface Options {
  /** A follower that rejects AppendEntries reports where its log conflicts (§5.3). */
  readonly ConflictHint: boolean
  /** A new leader appends a no-op entry at the start of its term (§8). */
  readonly LeaderNoOp: boolean
  /** A server checks that it could win an election before it starts one (dissertation §9.6). */
  readonly PreVote: boolean
  /**
   * A leader steps down if a quorum stops responding (dissertation §6.2). A server that is in
   * contact with a leader disregards RequestVote requests (§6, dissertation §4.2.3).
   */
  readonly CheckQuorum: boolean
  /** A leader can transfer leadership to another voter (dissertation §3.10). */
  readonly LeadershipTransfer: boolean
  /** Membership changes go through a joint configuration (§6). */
  readonly JointConsensus: boolean
  /** Membership changes add or remove one voter at a time (dissertation §4.1). */
  readonly SingleServerChanges: boolean
  /** A new server must catch up as a learner before it becomes a voter (dissertation §4.2.1). */
  readonly CatchUp: boolean
  /** A leader discards its nextIndex and matchIndex for a server that joins, as etcd does. */
  readonly ProgressReset: boolean
  /** A server can replace its applied entries with a snapshot (§7). */
  readonly Compaction: boolean
  /** A request that a client retries is executed at most once (§8, dissertation §6.3). */
  readonly ClientSessions: boolean
  /**
   * A leader serves read-only queries without appending to its log, once a quorum has confirmed its
   * leadership (§8, dissertation §6.4).
   */
  readonly ReadIndex: boolean
  /** A leader with a lease serves reads without contacting its peers (dissertation §6.4.1). */
  readonly LeaseRead: boolean
  /** A server keeps running while its log writes are in progress (dissertation §10.2.1). */
  readonly AsynchronousStorage: boolean
  /**
   * A configuration takes effect when it is applied. In the paper, it does so when it is appended.
   * In this variant of etcd's design, commitIndex, lastApplied and the state machine are persistent.
   */
  readonly ConfigurationAppliedLate: boolean
  /**
   * A leader advances nextIndex as soon as it sends entries, so it can send more without waiting
   * for the response (dissertation §10.2.2). Requires ConflictHint.
   */
  readonly Pipelining: boolean
}

/** The name of an option, such as 'PreVote'. */
export type OptionName = keyof Options
