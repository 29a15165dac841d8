/**
 * Lists every server variable and message field with the kind of its value. The trace codecs, the
 * JSON Schema, the recorder, the mapping to TLA+ values, and the comparisons are all derived from
 * these tables.
 */
import type { Configuration } from '../raft/Configuration.ts'
import type { Entry } from '../raft/Log.ts'
import type { Message } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Options } from '../raft/Constants.ts'
import type { SnapshotData } from '../raft/StateMachine.ts'
import type { PerPeer, Role, Server } from '../raft/Server.ts'

export type RoleTag = Role['_tag']
export type MessageType = Message['type']

/** A run-time description of the type of a server variable or message field. */
export type ValueKind<A> = {
  /**
   * Returns the value of a variable or field that does not apply, because the server is in another
   * role or the required option is off.
   */
  readonly defaultValue: (peers?: readonly ServerId[]) => A
  /** If this option is off, the variable or field always has its default value. */
  readonly option?: keyof Options
} & (
  | { readonly kind: 'number' | 'flag' | 'server' | 'servers' }
  | { readonly kind: 'name'; readonly names: readonly string[] }
  /** An integer for each of the other servers. */
  | { readonly kind: 'perPeer' }
  | { readonly kind: 'entries' | 'configuration' | 'data' }
)

/**
 * A kind for every key of `A`, so that a field added to the core fails to compile until it is
 * listed.
 */
export type ValueKinds<A> = { readonly [K in keyof A]: ValueKind<A[K]> }

/** Calls `make` on the `ValueKind` of each field, and returns the results under the same keys. */
export const forEachKind = <A extends object, B>(
  kinds: ValueKinds<A>,
  make: (kind: ValueKind<unknown>, name: keyof A) => B,
): Readonly<Record<keyof A, B>> =>
  Object.fromEntries(
    Object.entries<ValueKind<unknown>>(kinds).map(([name, kind]) => [
      name,
      make(kind, name as keyof A),
    ]),
  ) as Readonly<Record<keyof A, B>>

const number: ValueKind<number> = { kind: 'number', defaultValue: () => 0 }
const flag: ValueKind<boolean> = { kind: 'flag', defaultValue: () => false }
const server: ValueKind<ServerId | null> = { kind: 'server', defaultValue: () => null }
const servers: ValueKind<readonly ServerId[]> = { kind: 'servers', defaultValue: () => [] }
const oneOf = <A extends string>(...names: readonly [A, ...A[]]): ValueKind<A> => ({
  kind: 'name',
  names,
  defaultValue: () => names[0],
})
const perPeer = (initial: number): ValueKind<PerPeer<number>> => ({
  kind: 'perPeer',
  defaultValue: (peers = []) => Object.fromEntries(peers.map((peer) => [peer, initial])),
})
const entries: ValueKind<readonly Entry[]> = { kind: 'entries', defaultValue: () => [] }
const data: ValueKind<SnapshotData> = { kind: 'data', defaultValue: () => [] }
const configuration: ValueKind<Configuration> = {
  kind: 'configuration',
  defaultValue: () => ({ voters: [], newVoters: [], learners: [] }),
}

export type VariablesOf<R extends RoleTag> = Omit<Extract<Role, { readonly _tag: R }>, '_tag'>

/** The variables that exist only in a particular role. */
export const roleVariables: { readonly [R in RoleTag]: ValueKinds<VariablesOf<R>> } = {
  Follower: { heardFromLeader: flag },
  PreCandidate: { votesGranted: servers },
  Candidate: { votesGranted: servers, leadershipTransfer: flag },
  Leader: {
    nextIndex: perPeer(1),
    matchIndex: perPeer(0),
    snapshotOffset: { ...perPeer(0), option: 'Compaction' },
    roundEnd: { ...perPeer(0), option: 'CatchUp' },
    transferTarget: { ...server, option: 'LeadershipTransfer' },
    readRound: { ...number, option: 'ReadIndex' },
    readIndex: { ...number, option: 'ReadIndex' },
    readAcks: { ...servers, option: 'ReadIndex' },
    leaseWindow: { ...oneOf('Closed', 'Open', 'GivenUp'), option: 'LeaseRead' },
  },
}

/**
 * The variables that a trace logs directly. The log and the snapshot have their own
 * representations.
 */
export interface Variables
  extends
    Pick<Server, 'currentTerm' | 'votedFor' | 'commitIndex' | 'lastApplied'>,
    VariablesOf<'Follower'>,
    VariablesOf<'Candidate'>,
    VariablesOf<'Leader'> {
  readonly role: RoleTag
}

export const variables: ValueKinds<Variables> = {
  currentTerm: number,
  votedFor: server,
  role: oneOf('Follower', 'PreCandidate', 'Candidate', 'Leader'),
  commitIndex: number,
  lastApplied: number,
  ...roleVariables.Follower,
  ...roleVariables.Candidate,
  ...roleVariables.Leader,
}

const endOfLog = { lastLogIndex: number, lastLogTerm: number }
const readRound: ValueKind<number> = { ...number, option: 'ReadIndex' }
const installed = { lastIncludedIndex: number, offset: number, done: flag }

type FieldsOf<T extends MessageType> = Omit<
  Extract<Message, { readonly type: T }>,
  'type' | 'source' | 'dest' | 'term'
>

/** The fields of each message type, other than type, source, dest, and term. */
export const messageFields: { readonly [T in MessageType]: ValueKinds<FieldsOf<T>> } = {
  RequestVoteRequest: {
    ...endOfLog,
    leadershipTransfer: { ...flag, option: 'LeadershipTransfer' },
  },
  RequestVoteResponse: { voteGranted: flag },
  PreVoteRequest: endOfLog,
  PreVoteResponse: { voteGranted: flag },
  TimeoutNowRequest: {},
  AppendEntriesRequest: {
    prevLogIndex: number,
    prevLogTerm: number,
    entries,
    leaderCommit: number,
    readRound,
  },
  AppendEntriesResponse: {
    success: flag,
    matchIndex: number,
    conflictTerm: { ...number, option: 'ConflictHint' },
    conflictIndex: { ...number, option: 'ConflictHint' },
    readRound,
  },
  InstallSnapshotRequest: { ...installed, lastIncludedTerm: number, configuration, data },
  InstallSnapshotResponse: installed,
}

export const messageTypes = Object.keys(messageFields) as readonly MessageType[]

type FieldName = { readonly [T in MessageType]: keyof FieldsOf<T> }[MessageType]

/** The fields of all message types combined, other than type, source, dest, and term. */
export type AnyFields = {
  readonly [F in FieldName]: Extract<Message, { readonly [K in F]: unknown }>[F]
}

export const allMessageFields = Object.fromEntries(
  Object.values(messageFields).flatMap((fields) => Object.entries(fields)),
) as ValueKinds<AnyFields>
