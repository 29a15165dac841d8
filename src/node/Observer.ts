/**
 * The application's view of a server: its state, events and counters. The driver reports a step only
 * after the step's Persist, so the application never sees a term or a vote that a crash could undo.
 */
import * as E from 'fp-ts/lib/Either.js'
import * as O from 'fp-ts/lib/Option.js'
import { type Host, type HostResult, type HostSettings, leaderOf } from '../host/Host.ts'
import { type HostStep, responderIn } from '../host/HostStep.ts'
import {
  type Configuration,
  membersOf,
  sameConfiguration,
  withoutServers,
} from '../raft/Configuration.ts'
import type { ServerId, Term } from '../raft/Scalars.ts'
import type { Role, Server } from '../raft/Server.ts'
import { configurationOf } from '../raft/ServerConfiguration.ts'

/** A server's role in Raft, or Stopped once it has stopped or failed. */
export type NodeRole = Role['_tag'] | 'Stopped'

/** A change in a server's status. */
export type NodeEvent =
  | { readonly _tag: 'RoleChanged'; readonly role: NodeRole; readonly term: Term }
  /** `leader` is null if the server no longer knows of a leader. */
  | { readonly _tag: 'LeaderChanged'; readonly leader: ServerId | null; readonly term: Term }
  /** The server uses another configuration, which may be uncommitted and can then be rolled back (§6). */
  | { readonly _tag: 'MembershipChanged'; readonly configuration: Configuration }
  /** On a leader, a member has not responded during the heartbeats of one minimum election timeout. */
  | { readonly _tag: 'PeerUnreachable'; readonly peer: ServerId }
  /** On a leader, an unreachable member has responded. */
  | { readonly _tag: 'PeerReachable'; readonly peer: ServerId }

/** Totals since the server started. */
export interface NodeCounters {
  /** The times that the server has learned of a leader, which may be itself or the previous one. */
  readonly leaderChanges: number
  readonly entriesCommitted: number
  readonly snapshotsTaken: number
  readonly snapshotsInstalled: number
  readonly messagesSent: number
  readonly messagesReceived: number
  /** The requests of all kinds that succeeded. A membership change includes a read. */
  readonly requestsSucceeded: number
  /** The requests that ended with any error other than Invalid. */
  readonly requestsFailed: number
  /** The failed requests that were rejected as Overloaded. */
  readonly requestsOverloaded: number
}

/** The mutable record of a server's steps. */
export interface Observer {
  readonly settings: HostSettings
  readonly warn: (warning: string) => void
  readonly listeners: Set<(event: NodeEvent) => unknown>
  readonly counters: Record<keyof NodeCounters, number>
  /**
   * On a leader, the number of heartbeats since each peer's last response. Unlike a clock, this count
   * does not blame the peers for a pause of the leader.
   */
  readonly missedHeartbeats: Map<ServerId, number>
  /** The terms in which the server has been sent a snapshot since its commitIndex last advanced. */
  readonly transferTerms: Set<Term>
  server: Server
  role: NodeRole
  leader: ServerId | null
}

export const createObserver = (
  settings: HostSettings,
  server: Server,
  warn: Observer['warn'],
): Observer => ({
  settings,
  warn,
  listeners: new Set(),
  counters: {
    leaderChanges: 0,
    entriesCommitted: 0,
    snapshotsTaken: 0,
    snapshotsInstalled: 0,
    messagesSent: 0,
    messagesReceived: 0,
    requestsSucceeded: 0,
    requestsFailed: 0,
    requestsOverloaded: 0,
  },
  missedHeartbeats: new Map(),
  transferTerms: new Set(),
  server,
  role: server.role._tag,
  leader: null,
})

/** Calls each listener in a microtask, so that it can neither interrupt a step nor fail it. */
const emit = ({ listeners, warn }: Observer, event: NodeEvent): void => {
  for (const listener of listeners)
    Promise.resolve()
      .then(() => listeners.has(listener) && listener(event))
      .catch((error: unknown) =>
        warn(`a listener failed on ${event._tag}: ${E.toError(error).message}`),
      )
}

/** Records the server's role and the leader that it knows, and reports those that have changed. */
export const observeLeadership = (
  observer: Observer,
  role: NodeRole,
  leader: ServerId | null,
): void => {
  const term = observer.server.currentTerm
  if (role !== observer.role) {
    observer.role = role
    observer.missedHeartbeats.clear()
    emit(observer, { _tag: 'RoleChanged', role, term })
  }
  if (leader !== observer.leader) {
    observer.leader = leader
    if (leader !== null) observer.counters.leaderChanges++
    emit(observer, { _tag: 'LeaderChanged', leader, term })
  }
}

const isUnreachable = ({ settings, missedHeartbeats }: Observer, peer: ServerId): boolean =>
  (missedHeartbeats.get(peer) ?? 0) * settings.heartbeatMs > settings.electionTimeoutMs.least

export const unreachablePeers = (observer: Observer): readonly ServerId[] =>
  [...observer.missedHeartbeats.keys()].filter((peer) => isUnreachable(observer, peer))

const setMissedHeartbeats = (observer: Observer, peer: ServerId, count: number): void => {
  const wasUnreachable = isUnreachable(observer, peer)
  observer.missedHeartbeats.set(peer, count)
  if (isUnreachable(observer, peer) !== wasUnreachable)
    emit(observer, { _tag: wasUnreachable ? 'PeerReachable' : 'PeerUnreachable', peer })
}

const observeMembers = (observer: Observer, step: HostStep): void => {
  const { settings, missedHeartbeats } = observer
  const previous = configurationOf(settings.constants, step.before)
  const configuration = configurationOf(settings.constants, step.after)
  if (previous !== configuration && !sameConfiguration(previous, configuration)) {
    for (const peer of withoutServers(membersOf(previous), membersOf(configuration)))
      missedHeartbeats.delete(peer)
    emit(observer, { _tag: 'MembershipChanged', configuration })
  }
  const responder = responderIn(step)
  if (O.isSome(responder)) setMissedHeartbeats(observer, responder.value, 0)
  if (step.event._tag === 'HeartbeatTimeout')
    for (const peer of withoutServers(membersOf(configuration), [step.after.id]))
      setMissedHeartbeats(observer, peer, (missedHeartbeats.get(peer) ?? 0) + 1)
}

/** Warns about each transfer that a new snapshot restarts, because the next one may fare no better. */
const observeOutgoingTransfers = (
  { warn }: Observer,
  { event, before: { role } }: HostStep,
): void => {
  if (event._tag !== 'TakeSnapshot' || role._tag !== 'Leader') return
  for (const [peer, offset] of Object.entries(role.snapshotOffset))
    if (offset > 0)
      warn(
        `a new snapshot restarted the transfer to ${peer}. If that server is up but does not catch up, ` +
          'raise maxLogBytes or slow down the writes.',
      )
}

/** Warns if new terms keep restarting the transfer to this server. One restart is an ordinary failover. */
const observeIncomingTransfer = ({ warn, transferTerms }: Observer, step: HostStep): void => {
  const { before, after, event } = step
  if (transferTerms.size > 0 && after.commitIndex > before.commitIndex) transferTerms.clear()
  if (event._tag !== 'Receive' || event.message.type !== 'InstallSnapshotRequest') return
  const { source, term, lastIncludedIndex } = event.message
  if (lastIncludedIndex <= after.commitIndex || transferTerms.has(term)) return
  const restarts = transferTerms.size
  transferTerms.add(term)
  if (restarts > 1)
    warn(
      `new terms have restarted the snapshot transfer to this server ${restarts} times. ` +
        `Check the link from ${source}, split the state into smaller chunks, or raise electionTimeoutMs.`,
    )
}

/** Records a step, given the host that it led to. A stopped server stays stopped. */
export const observeStep = (observer: Observer, host: Host<unknown>, step: HostStep): void => {
  const { settings, counters } = observer
  const { before, after, event } = step
  if (observer.role === 'Stopped') return
  observer.server = after
  counters.entriesCommitted += after.commitIndex - before.commitIndex
  if (after.snapshot.lastIncludedIndex > before.snapshot.lastIncludedIndex)
    counters[event._tag === 'Receive' ? 'snapshotsInstalled' : 'snapshotsTaken']++
  observeLeadership(observer, after.role._tag, O.toNullable(leaderOf(settings, host)))
  observeMembers(observer, step)
  observeOutgoingTransfers(observer, step)
  observeIncomingTransfer(observer, step)
}

export const countResult = ({ counters }: Observer, result: HostResult): void => {
  if (E.isRight(result)) counters.requestsSucceeded++
  else {
    counters.requestsFailed++
    if (result.left._tag === 'Rejected' && result.left.reason === 'Overloaded')
      counters.requestsOverloaded++
  }
}
