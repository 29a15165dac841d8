/**
 * The `raft-conformance/node` entry point, which runs a Raft server in a Node process. Create the
 * server's data directory once with `createJournal`, and then call `startNode` on every start.
 */
export { startNode } from './startNode.ts'
export type { NodeSettings } from './startNode.ts'
export type { NodeError, NodeResult, NodeStatus, RaftNode, SessionPosition } from './RaftNode.ts'
export type { NodeCounters, NodeEvent, NodeRole } from './Observer.ts'
export { createJournal, openJournal } from './journal/Journal.ts'
export { forceNewCluster, repairJournal } from './journal/Recovery.ts'
export type { NewClusterSettings, RecoveryReport } from './journal/Recovery.ts'
export type { PeerJournal, ServerIdentity, StableStorage, StoredChange } from './storage/Storage.ts'
export { tcpTransport } from './transport/Tcp.ts'
export type { TcpSettings } from './transport/Tcp.ts'
export { addressOf, isLoopback } from './transport/TcpAddress.ts'
export type { TcpAddress } from './transport/TcpAddress.ts'
export type { KnownJournals, Transport, TransportListener } from './transport/Transport.ts'
export type { Membership, RejectionReason } from '../host/Requests.ts'
export type { Configuration } from '../raft/Configuration.ts'
export type { DiskChange } from '../raft/Effect.ts'
export type { Message } from '../raft/Message.ts'
export type { ServerId } from '../raft/Scalars.ts'
export type { Json } from '../raft/EncodedMachine.ts'
export type { StateMachine } from '../raft/TypedMachine.ts'
