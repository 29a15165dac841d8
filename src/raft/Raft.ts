/**
 * The public API of the Raft core. A server's state is an immutable value, and `step` computes the
 * next state from an event. The core has no clock, disk or network. The program that runs it,
 * called the host, provides them and must do the following:
 *
 * 1. **Start the server** by calling `recover` with its disk, and start its election timer. On the
 *   first start, use `emptyDisk`.
 * 2. **Pass events** to `step` one at a time, and continue with the server that it returns.
 * 3. **Perform the effects** in order, and finish them before the effects of the next event. A
 *   `Persist` must reach stable storage before any later message is sent. A server that forgets its
 *   vote can vote twice, and a server that forgets an entry can lose committed data.
 * 4. **Run the timers.** Choose a minimum election timeout T, such as 150 ms. Deliver
 *   `ElectionTimeout` when the election timer expires. Restart that timer, with a new random
 *   duration between T and 2T, whenever it expires and on every `ResetElectionTimer`. Deliver
 *   `HeartbeatTimeout` several times per T. Servers other than the leader ignore it.
 * 5. **Reply to a client** only when an `Apply` effect reports its entry. If the entry at that
 *   index has a different term than the entry appended for the client, another leader has
 *   overwritten the client's entry. If `step` returns no `labels` for a client's request, the
 *   server is not the leader or is transferring leadership. The sender of the most recently
 *   accepted `AppendEntriesRequest` is the best guess for the current leader.
 * 6. **After a crash**, go back to step 1. Timers, messages and waiting clients are lost. Discard a
 *   partially written change at the end of the disk. The entries after the snapshot are applied
 *   again, and each produces another `Apply` effect.
 *
 * The state machine must be deterministic (see `StateMachine`). Some options need more from the
 * host, as described in the documentation of their events and effects.
 */
export { step, defaultPolicy } from './step.ts'
export { constantsOf } from './Server.ts'
export { recover, emptyDisk, applyChange } from './Disk.ts'
export type { Outcome, Policy } from './step.ts'
export type { Event } from './Event.ts'
export type { Label, Arguments } from './Actions.ts'
export type { Effect, DiskChange, LogChange } from './Effect.ts'
export { register } from './StateMachine.ts'
export type {
  StateMachine,
  Json,
  AppliedState,
  Session,
  SnapshotChunk,
  ClientResponse,
} from './StateMachine.ts'
export { configurationOf } from './ServerConfiguration.ts'
export { toEntries } from './Log.ts'
export { quorumContact } from './CheckQuorum.ts'
export type {
  Constants,
  Options,
  Server,
  ServerId,
  Term,
  Index,
  Command,
  Role,
  Leader,
  PerPeer,
  LeaseWindow,
  Disk,
  Snapshot,
  SnapshotData,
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
