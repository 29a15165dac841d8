/**
 * Tracks one server's pending client requests and its leader hint. The core reports when an entry
 * is applied and when reads can be served, but only the host knows which client is waiting. All of
 * this state is lost in a crash.
 */
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import type { Constants, Index, Server, ServerId, Term } from '../raft/Server.ts'
import type { ClientResponse } from '../raft/StateMachine.ts'
import { type StoreCommand, formatStoreCommand } from './History.ts'

/** A message from a client to a server. */
export interface ClientRequest {
  readonly client: number
  /** Numbers the client's requests. A retry has the same ID as the original request. */
  readonly requestId: number
  /** Numbers the client's attempts, counting both new requests and retries. */
  readonly attempt: number
  readonly body:
    | { readonly _tag: 'Register' }
    | {
        readonly _tag: 'Execute'
        readonly command: StoreCommand
        readonly session: {
          readonly clientId: Index
          readonly sequenceNum: number
        } | null
      }
    | { readonly _tag: 'Read'; readonly command: StoreCommand }
}

/** A server's reply to a client. */
export type ClientReply =
  | ClientResponse
  /** The server cannot accept the request. `leader` is its leader hint, or null if it has none. */
  | { readonly _tag: 'NotLeader'; readonly leader: ServerId | null }

export type ReplySender = (request: ClientRequest, reply: ClientReply) => void

interface PendingRequest {
  readonly term: Term
  readonly request: ClientRequest
}

/** The client requests that a server has accepted but not yet replied to. */
export interface PendingRequests {
  /** The requests that wait for a log entry to be applied, by the entry's index. */
  readonly entries: Map<Index, PendingRequest>
  /** The reads that wait for the current read round. */
  reads: readonly PendingRequest[]
  /**
   * The reads that arrived during the current read round. They must wait for the next round,
   * because a round that started before a read arrived cannot confirm leadership for that read.
   */
  queuedReads: readonly PendingRequest[]
  /** The sender of the latest AppendEntries or InstallSnapshot request that was not stale. */
  leader: { readonly term: Term; readonly id: ServerId } | null
}

export const noPendingRequests = (): PendingRequests => ({
  entries: new Map(),
  reads: [],
  queuedReads: [],
  leader: null,
})

/**
 * Returns the leader of the server's current term, or null if the server is not a follower or has
 * not heard from that leader.
 */
export const leaderHint = (
  { leader }: PendingRequests,
  { role, currentTerm }: Server,
): ServerId | null => (role._tag === 'Follower' && leader?.term === currentTerm ? leader.id : null)

const isLeader = ({ role }: Server): boolean => role._tag === 'Leader'

const eventOf = ({ body }: ClientRequest): Event => {
  switch (body._tag) {
    case 'Register':
      return { _tag: 'RegisterClient' }
    case 'Read':
      return { _tag: 'Read' }
    case 'Execute': {
      const value = formatStoreCommand(body.command)
      return body.session === null
        ? { _tag: 'ClientRequest', value }
        : { _tag: 'SessionRequest', ...body.session, value }
    }
  }
}

/**
 * Registers a client request and returns the event for the server to handle. Returns null after
 * redirecting the client if the server is not the leader, or after queuing a read for the next read
 * round.
 */
export const admitRequest = (
  pending: PendingRequests,
  server: Server,
  request: ClientRequest,
  reply: ReplySender,
): Event | null => {
  if (server.role._tag !== 'Leader') {
    reply(request, { _tag: 'NotLeader', leader: leaderHint(pending, server) })
    return null
  }
  const waiter: PendingRequest = { term: server.currentTerm, request }
  if (request.body._tag !== 'Read') pending.entries.set(server.log.length + 1, waiter)
  else if (server.role.readIndex !== 0) {
    pending.queuedReads = [...pending.queuedReads, waiter]
    return null
  } else pending.reads = [...pending.reads, waiter]
  return eventOf(request)
}

/**
 * Unregisters a request that the leader could not handle, and replies with NotLeader. This happens
 * during a leadership transfer, and for reads until the leader commits an entry from its own term.
 */
export const rejectRequest = (
  pending: PendingRequests,
  server: Server,
  request: ClientRequest,
  reply: ReplySender,
): void => {
  if (request.body._tag === 'Read')
    pending.reads = pending.reads.filter((waiter) => waiter.request !== request)
  else pending.entries.delete(server.log.length + 1)
  reply(request, { _tag: 'NotLeader', leader: null })
}

/**
 * Moves the queued reads into a new read round and returns the event that starts the round. Returns
 * null if no reads are queued, a round is in progress, or the server is not the leader.
 */
export const startNextReadRound = (pending: PendingRequests, { role }: Server): Event | null => {
  if (role._tag !== 'Leader' || role.readIndex !== 0 || pending.queuedReads.length === 0)
    return null
  pending.reads = [...pending.reads, ...pending.queuedReads]
  pending.queuedReads = []
  return { _tag: 'Read' }
}

/** Executes a read-only query against the server's state machine. */
const readFrom = (
  { machine }: Constants,
  server: Server,
  { request }: PendingRequest,
): ClientReply => ({
  _tag: 'Executed',
  response:
    request.body._tag === 'Read'
      ? machine.apply(server.machine.state, formatStoreCommand(request.body.command)).response
      : null,
})

/**
 * Replies to the requests that a step completed, and updates the leader hint. Drops the pending
 * reads if the server is no longer the leader of the term in which they arrived.
 */
export const replyToClients = (
  constants: Constants,
  pending: PendingRequests,
  server: Server,
  { event, effects }: { readonly event: Event; readonly effects: readonly Effect[] },
  reply: ReplySender,
): void => {
  if (event._tag === 'Receive') {
    const { type, term, source } = event.message
    const isFromLeader = type === 'AppendEntriesRequest' || type === 'InstallSnapshotRequest'
    if (isFromLeader && term === server.currentTerm) pending.leader = { term, id: source }
  }
  for (const effect of effects) {
    if (effect._tag === 'Apply') {
      const waiter = pending.entries.get(effect.index)
      pending.entries.delete(effect.index)
      // If another leader overwrote the entry, the client gets no reply and times out.
      if (waiter?.term === effect.entry.term && effect.reply !== null)
        reply(waiter.request, effect.reply)
    } else if (effect._tag === 'AnswerRead') {
      for (const waiter of pending.reads) reply(waiter.request, readFrom(constants, server, waiter))
      pending.reads = []
    }
  }
  const isStillValid = ({ term }: PendingRequest): boolean =>
    isLeader(server) && term === server.currentTerm
  pending.reads = pending.reads.filter(isStillValid)
  pending.queuedReads = pending.queuedReads.filter(isStillValid)
}
