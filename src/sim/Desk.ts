/**
 * Where a server meets its clients: what each of them waits for, and who leads. The rules know
 * neither: they say when an entry is applied and when reads may be answered, and the layer around
 * them knows for whom. All of it is lost in a crash.
 */
import type { ClientResponse } from '../raft/ClientSessions.ts'
import type { Effect } from '../raft/Effect.ts'
import type { Event } from '../raft/Event.ts'
import type { Constants, Index, Server, ServerId, Term } from '../raft/Server.ts'
import { type Command, commandText } from './History.ts'

/** What a client sends to a server. */
export interface ClientRequest {
  readonly client: number
  /** Counts what the client asks for; the same when it asks again. */
  readonly number: number
  /** Counts how often it asks. */
  readonly attempt: number
  readonly asks:
    | { readonly _tag: 'Register' }
    | {
        readonly _tag: 'Execute'
        readonly command: Command
        readonly session: {
          readonly clientId: Index
          readonly sequenceNum: number
        } | null
      }
    | { readonly _tag: 'Read'; readonly command: Command }
}

/** What a server tells a client. */
export type Reply =
  | ClientResponse
  /** The server does not lead; it knows who does, or nobody. */
  | { readonly _tag: 'NotLeader'; readonly leader: ServerId | null }

export type Replies = (request: ClientRequest, reply: Reply) => void

interface Waiting {
  readonly term: Term
  readonly request: ClientRequest
}

/** It lives inside one life of its server. */
export interface PendingRequests {
  /** Who waits for which entry of the log. */
  readonly entries: Map<Index, Waiting>
  /** Who waits for the present round of reads. */
  reads: readonly Waiting[]
  /** Who came while others waited for theirs: a round that began before a read proves nothing for it. */
  next: readonly Waiting[]
  /** Whom the last message of a leader came from. */
  leader: { readonly term: Term; readonly id: ServerId } | null
}

export const emptyDesk = (): PendingRequests => ({
  entries: new Map(),
  reads: [],
  next: [],
  leader: null,
})

/** Who leads, as far as the server knows: forgotten in a new term, and when it stands for election. */
export const leaderKnown = (
  { leader }: PendingRequests,
  { role, currentTerm }: Server,
): ServerId | null => (role._tag === 'Follower' && leader?.term === currentTerm ? leader.id : null)

const isLeading = ({ role }: Server): boolean => role._tag === 'Leader'

const eventOf = ({ asks }: ClientRequest): Event => {
  switch (asks._tag) {
    case 'Register':
      return { _tag: 'RegisterClient' }
    case 'Read':
      return { _tag: 'Read' }
    case 'Execute': {
      const value = commandText(asks.command)
      return asks.session === null
        ? { _tag: 'ClientRequest', value }
        : { _tag: 'SessionRequest', ...asks.session, value }
    }
  }
}

/**
 * Notes who waits for what, before the server takes the event.
 *
 * @returns what to tell the server; null: nothing, at least for now
 */
export const admit = (
  desk: PendingRequests,
  server: Server,
  request: ClientRequest,
  reply: Replies,
): Event | null => {
  if (server.role._tag !== 'Leader') {
    reply(request, { _tag: 'NotLeader', leader: leaderKnown(desk, server) })
    return null
  }
  const waiting: Waiting = { term: server.currentTerm, request }
  if (request.asks._tag !== 'Read') desk.entries.set(server.log.length + 1, waiting)
  else if (server.role.readIndex !== 0) {
    desk.next = [...desk.next, waiting]
    return null
  } else desk.reads = [...desk.reads, waiting]
  return eventOf(request)
}

/** The leader did not take it: it is handing over, or has not yet committed an entry of its term. */
export const refuse = (
  desk: PendingRequests,
  server: Server,
  request: ClientRequest,
  reply: Replies,
): void => {
  if (request.asks._tag === 'Read')
    desk.reads = desk.reads.filter((waiting) => waiting.request !== request)
  else desk.entries.delete(server.log.length + 1)
  reply(request, { _tag: 'NotLeader', leader: null })
}

/** The reads that came during a round are to begin the next one. */
export const beginNext = (desk: PendingRequests, { role }: Server): Event | null => {
  if (role._tag !== 'Leader' || role.readIndex !== 0 || desk.next.length === 0) return null
  desk.reads = [...desk.reads, ...desk.next]
  desk.next = []
  return { _tag: 'Read' }
}

/** What the store says to a command that changes nothing. */
const readFrom = ({ machine }: Constants, server: Server, { request }: Waiting): Reply => ({
  _tag: 'Executed',
  response:
    request.asks._tag === 'Read'
      ? machine.apply(server.machine.state, commandText(request.asks.command)).response
      : null,
})

/** Tells clients what a step of their server has brought them. */
export const deliver = (
  constants: Constants,
  desk: PendingRequests,
  server: Server,
  { event, effects }: { readonly event: Event; readonly effects: readonly Effect[] },
  reply: Replies,
): void => {
  if (event._tag === 'Receive') {
    const { type, term, source } = event.message
    const isLeaders = type === 'AppendEntriesRequest' || type === 'InstallSnapshotRequest'
    if (isLeaders && term === server.currentTerm) desk.leader = { term, id: source }
  }
  for (const effect of effects) {
    if (effect._tag === 'Apply') {
      const waiting = desk.entries.get(effect.index)
      desk.entries.delete(effect.index)
      // Another leader's entry may have taken its place; then its client hears nothing.
      if (waiting?.term === effect.entry.term && effect.answer !== null)
        reply(waiting.request, effect.answer)
    } else if (effect._tag === 'AnswerRead') {
      for (const waiting of desk.reads) reply(waiting.request, readFrom(constants, server, waiting))
      desk.reads = []
    }
  }
  const stays = ({ term }: Waiting): boolean => isLeading(server) && term === server.currentTerm
  desk.reads = desk.reads.filter(stays)
  desk.next = desk.next.filter(stays)
}
