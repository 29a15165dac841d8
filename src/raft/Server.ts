/**
 * The state of one server: Figure 2 of the extended Raft paper, box "State". Each field has a
 * variable of the same name in `spec/RaftState.tla`; there is nothing else in it: no timer, no
 * clock, no knowledge that the specification does not have.
 */
import { brokenInvariant } from './Invariant.ts'
import { type Configuration, stable } from './Configuration.ts'
import { contradictionIn } from './Combination.ts'
import type { Log } from './Log.ts'
import {
  initialMachine,
  type AppliedState,
  register,
  type SnapshotChunk,
  type StateMachine,
} from './StateMachine.ts'

/** Any text that no other server of the cluster has. */
export type ServerId = string
/** The logical clock (5.1), from 1; 0 stands for "before the first". */
export type Term = number
/** A place in the log (5.3), from 1; 0 stands for "before the first". */
export type Index = number
/** What a client asks of the state machine, opaque to Raft. */
export type Command = string

/** One value for each other server of the cluster, by its id. */
export type PerPeer<A> = Readonly<Record<ServerId, A>>

/** What a server is in its term (5.1), and what it knows only as that. */
export type Role =
  /**
   * What every server is at first. Whether it heardFromLeader, within the minimum election timeout,
   * counts with PreVote or CheckQuorum.
   */
  | { readonly _tag: 'Follower'; readonly heardFromLeader: boolean }
  /** It asks whether it could win (dissertation, 9.6). */
  | { readonly _tag: 'PreCandidate'; readonly votesGranted: readonly ServerId[] }
  /** votesGranted is sorted and holds no server twice. */
  | {
      readonly _tag: 'Candidate'
      readonly votesGranted: readonly ServerId[]
      /** A leader told it to begin its election (dissertation, 3.10). */
      readonly leadershipTransfer: boolean
    }
  | Leader

/** Figure 2, "Volatile state on leaders". The dissertation adds to it. */
export interface Leader {
  readonly _tag: 'Leader'
  /** The entry to be sent next. */
  readonly nextIndex: PerPeer<Index>
  /** The last entry that is known to be on disk there. */
  readonly matchIndex: PerPeer<Index>
  /** How much of the leader's snapshot has arrived there (7). */
  readonly snapshotOffset: PerPeer<number>
  /** The last entry of each peer's round of catching up, or 0. */
  readonly roundEnd: PerPeer<Index>
  /** The server that is to take over. */
  readonly transferTarget: ServerId | null
  /** How many rounds of confirming that it leads it has begun (dissertation, 6.4). */
  readonly readRound: number
  /** Its commitIndex when the present round began, while reads wait for that; otherwise 0. */
  readonly readIndex: Index
  /** Who has confirmed the present round; sorted, no server twice. */
  readonly readAcks: readonly ServerId[]
  readonly leaseWindow: LeaseWindow
}

/**
 * Open from the beginning of a round until a lease that rests on it would run out; given up for the
 * rest of the term with a TimeoutNowRequest (dissertation, 6.4.1).
 */
export type LeaseWindow = 'Closed' | 'Open' | 'GivenUp'

/** What has taken the place of the entries that were discarded (7). */
export interface Snapshot {
  /** Both 0 where nothing has been discarded. */
  readonly lastIncludedIndex: Index
  readonly lastIncludedTerm: Term
  /** The latest among what it covers; the initial one if there is none. */
  readonly configuration: Configuration
  /** After the last entry that it covers. */
  readonly machine: AppliedState
}

/** Where nothing has been discarded. */
export const noSnapshot = (constants: Constants): Snapshot => ({
  lastIncludedIndex: 0,
  lastIncludedTerm: 0,
  configuration: stable(constants.initialVoters),
  machine: initialMachine(constants),
})

/** What survives a crash (Figure 2, "Persistent state on all servers"). */
export interface Disk {
  readonly currentTerm: Term
  /** In the current term. */
  readonly votedFor: ServerId | null
  /** All entries (5.3). It starts where the snapshot ends. */
  readonly log: Log
  /**
   * With `AsynchronousStorage`, the log as it is on stable storage, and as each write that is under
   * way will leave it, the oldest first; otherwise nothing.
   */
  readonly stored: readonly Log[]
  readonly snapshot: Snapshot
  /**
   * In a crash what was applied is lost, and these begin anew. With `Compaction` they are as in the snapshot;
   * with `ConfigurationAppliedLate` they are durable.
   */
  readonly commitIndex: Index
  readonly lastApplied: Index
  readonly machine: AppliedState
}

/** A snapshot as it is sent (7): in pieces, each small enough for a message. */
export type SnapshotData = readonly SnapshotChunk[]

/** The part of a leader's snapshot that has arrived, in order, and is not complete (7). */
export interface IncomingSnapshot {
  readonly lastIncludedIndex: Index
  readonly lastIncludedTerm: Term
  readonly data: SnapshotData
}

/** A value: `step` makes another of it, and never changes one. */
export interface Server extends Disk {
  readonly id: ServerId
  readonly incoming: IncomingSnapshot | null
  readonly role: Role
}

export const follower: Role = { _tag: 'Follower', heardFromLeader: false }
/** One that heard from a leader, or cannot know that it did not. */
export const hearingFollower: Role = { _tag: 'Follower', heardFromLeader: true }

/** What the specification calls CONSTANTS: the same for every server of a cluster. */
export interface Constants {
  /** All servers, sorted. Some may join later (6). */
  readonly servers: readonly ServerId[]
  /** The servers that the cluster starts with (6), sorted. */
  readonly initialVoters: readonly ServerId[]
  /** What every server replicates. */
  readonly machine: StateMachine
  /** How many sessions a server keeps (8); at least 1. */
  readonly maxSessions: number
  readonly options: Options
}

/** What the paper leaves free; each is a member of `KnownOptions` in `spec/RaftState.tla`. */
export interface Options {
  /** A follower that refuses AppendEntries says where its log conflicts (5.3). */
  readonly ConflictHint: boolean
  /** A leader begins its term by appending an entry without a command (8). */
  readonly LeaderNoOp: boolean
  /** A server asks whether it could win before it begins an election (dissertation, 9.6). */
  readonly PreVote: boolean
  /**
   * A leader that no quorum answers steps down (dissertation, 6.2), and a server that hears from a
   * leader disregards who asks for its vote (6; dissertation, 4.2.3).
   */
  readonly CheckQuorum: boolean
  /** A leader can hand over to a server of its choice (dissertation, 3.10). */
  readonly LeadershipTransfer: boolean
  /** The membership changes through a joint configuration (6). */
  readonly JointConsensus: boolean
  /** The membership changes by one voter at a time (dissertation, 4.1). */
  readonly SingleServerChanges: boolean
  /** A server becomes a voter only after it has caught up (dissertation, 4.2.1). */
  readonly CatchUp: boolean
  /** A server replaces the entries that it has applied by a snapshot (7). */
  readonly Compaction: boolean
  /** A request that a client sends more than once takes effect once (8; dissertation, 6.3). */
  readonly ClientSessions: boolean
  /** A leader answers a read when a quorum confirms that it still leads (8; dissertation, 6.4). */
  readonly ReadIndex: boolean
  /** For a while after that, it answers reads at once (8; dissertation, 6.4.1). */
  readonly LeaseRead: boolean
  /** A server goes on while its log is being written (dissertation, 10.2.1). */
  readonly AsynchronousStorage: boolean
  /**
   * A server goes by the latest configuration that it has applied, not by the latest in its log;
   * what is applied, the configuration with it, is durable. The paper has it otherwise; etcd so.
   */
  readonly ConfigurationAppliedLate: boolean
}

/** Options by their names in the specification; other names are ignored. */
export const optionsNamed = (names: readonly string[]): Options => ({
  ConflictHint: names.includes('ConflictHint'),
  LeaderNoOp: names.includes('LeaderNoOp'),
  PreVote: names.includes('PreVote'),
  CheckQuorum: names.includes('CheckQuorum'),
  LeadershipTransfer: names.includes('LeadershipTransfer'),
  JointConsensus: names.includes('JointConsensus'),
  SingleServerChanges: names.includes('SingleServerChanges'),
  CatchUp: names.includes('CatchUp'),
  Compaction: names.includes('Compaction'),
  ClientSessions: names.includes('ClientSessions'),
  ReadIndex: names.includes('ReadIndex'),
  LeaseRead: names.includes('LeaseRead'),
  AsynchronousStorage: names.includes('AsynchronousStorage'),
  ConfigurationAppliedLate: names.includes('ConfigurationAppliedLate'),
})

const unknownIn = (names: readonly string[]): string | undefined => {
  const known = Object.keys(optionsNamed([]))
  const unknown = names.find((name) => !known.includes(name))
  return unknown && `${unknown} is no option; known are ${known.join(', ')}`
}

/** How many sessions a server keeps, unless it is said. */
export const defaultMaxSessions = 64

/**
 * A cluster that all of `servers` belong to from the start, unless `initialVoters` says otherwise.
 * It replicates a register, unless it is given a `machine`.
 *
 * @param named options by name: none, unless said
 * @throws Error for a name that is none, and for options that do not go together
 */
export const constantsOf = (
  servers: readonly ServerId[],
  named: {
    readonly options?: readonly string[]
    readonly initialVoters?: readonly ServerId[]
    readonly machine?: StateMachine
    readonly maxSessions?: number
  } = {},
): Constants => {
  const names = named.options ?? []
  const wrong = unknownIn(names) ?? contradictionIn(names)
  if (wrong !== undefined) throw new Error(wrong)
  return {
    servers: servers.toSorted(),
    initialVoters: (named.initialVoters ?? servers).toSorted(),
    machine: named.machine ?? register,
    maxSessions: named.maxSessions ?? defaultMaxSessions,
    options: optionsNamed(names),
  }
}

/** Every other server, sorted. */
export const peersOf = (constants: Constants, id: ServerId): readonly ServerId[] =>
  constants.servers.filter((other) => other !== id)

/** The same value for each peer. */
export const forEachPeer = <A>(constants: Constants, id: ServerId, value: A): PerPeer<A> =>
  Object.fromEntries(peersOf(constants, id).map((peer) => [peer, value]))

export const ofPeer = <A>(perPeer: PerPeer<A>, peer: ServerId): A =>
  perPeer[peer] ?? brokenInvariant(`${peer} is no peer`)
