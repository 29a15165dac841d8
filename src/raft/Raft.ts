/**
 * The public API of the Raft core. A server's state is an immutable value, and `step` computes the
 * next state from an event. The core has no clock, disk or network. The program that runs it, called
 * the host, provides them.
 *
 * Most programs should use `raft-conformance/node`, which runs a complete server, or
 * `raft-conformance/host`, which adds timers and client requests to the core but performs no I/O.
 */
export { configure } from './Settings.ts'
export type { CoreSettings } from './Settings.ts'
export { encodeCommand, responseOf, stateOf } from './TypedMachine.ts'
export type { StateMachine } from './TypedMachine.ts'
export { configurationCodec, diskChangeCodec, messageCodec, serverIdCodec } from './Codecs.ts'
export { step } from './step.ts'
export { defaultPolicy } from './Policy.ts'
export { recover, emptyDisk } from './Disk.ts'
export { applyChange, checkpointOf } from './Replay.ts'
export { toPlainState } from './toPlainState.ts'
export type { Policy, ReplicationLabel } from './Policy.ts'
export type { Outcome } from './step.ts'
export type { Event, BatchableEvent } from './Event.ts'
export type { Label, Arguments } from './Actions.ts'
export type { Effect, DiskChange, LogChange } from './Effect.ts'
export type { EncodedMachine, Json } from './EncodedMachine.ts'
export type {
  AppliedState,
  Session,
  SnapshotChunk,
  ClientResponse,
  SnapshotData,
} from './StateMachine.ts'
export { configurationOf } from './ServerConfiguration.ts'
export { toEntries } from './Log.ts'
export { quorumContact } from './CheckQuorum.ts'
export type { ServerId, Term, Index, Command } from './Scalars.ts'
export type { Constants, Options, OptionName } from './Constants.ts'
export type {
  Server,
  Role,
  Leader,
  PerPeer,
  LeaseWindow,
  Disk,
  Snapshot,
  IncomingSnapshot,
} from './Server.ts'
export type { Configuration } from './Configuration.ts'
export type {
  Log,
  Entry,
  CommandEntry,
  SessionRequestEntry,
  RegistrationEntry,
  ConfigurationEntry,
} from './Log.ts'
export type {
  Message,
  Envelope,
  RequestVoteRequest,
  RequestVoteResponse,
  AppendEntriesRequest,
  AppendEntriesResponse,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  PreVoteRequest,
  PreVoteResponse,
  TimeoutNowRequest,
} from './Message.ts'
