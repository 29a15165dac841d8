/**
 * The core, as `raft-conformance` exports it. A server is a value, and `step` takes it from event to
 * event. It has no clock, no disk and no network: its host has, and owes it this.
 *
 * 1. **Start** a server with `recover`, from its disk, and begin its election timer. The first time
 *    the disk is `emptyDisk`.
 * 2. **Tell** it what happens, one event after the other, and go on with the server that `step`
 *    returns.
 * 3. **Do** the effects, in their order, and all of them before those of the next event. What
 *    `Persist` names is on stable storage before anything behind it is sent: a server that forgets
 *    its vote votes twice, and one that forgets an entry may undo what is committed.
 * 4. **Keep time.** With a minimum election timeout T, say 150 ms, an `ElectionTimeout` is due when
 *    a time between T and 2T, chosen anew each time, has passed since the start, the last
 *    `ResetElectionTimer` and the last `ElectionTimeout`. A `HeartbeatTimeout` is due several times
 *    within T; it may go to every server, since only a leader heeds it.
 * 5. **Answer** a client when its entry is applied, not before: `Apply` brings the answer. If that entry
 *    is of another term than the one in which the client was heard, another leader's has taken its
 *    place. A server that took no action for a client (`labels`) does not lead, or is handing over;
 *    whoever sent the last `AppendEntriesRequest` leads.
 * 6. **After a crash**, begin at 1. Only the disk is left: no timer, no message, no client that waits.
 *    A change that is torn at the end of the disk never was. What was applied behind the snapshot is
 *    applied again, and `Apply` comes again for it.
 *
 * The state machine has to do the same on every server: `StateMachine` says what that means. Some
 * options ask for more: their events and effects say what.
 */
export { step, defaultPolicy } from './step.ts'
export { constantsOf } from './Server.ts'
export { recover, emptyDisk, applyChange } from './Disk.ts'
export type { Outcome, Policy } from './step.ts'
export type { Event } from './Event.ts'
export type { Label, Arguments } from './Actions.ts'
export type { Effect, DiskChange, LogChange } from './Effect.ts'
export { register } from './StateMachine.ts'
export type { StateMachine, Json, AppliedState, Session, SnapshotChunk } from './StateMachine.ts'
export type { ClientResponse } from './ClientSessions.ts'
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
