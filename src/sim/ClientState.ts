/** The state, requests and events of simulated clients. Their behavior is in `Clients.ts`. */
import type { HostRequest, HostResult } from '../host/Requests.ts'
import type { Index, ServerId } from '../raft/Scalars.ts'
import type { StoreCommand } from './History.ts'

/** A message from a client to a server. */
export interface ClientRequest {
  readonly client: number
  /** Numbers the client's requests. A retry has the same ID as the original request. */
  readonly requestId: number
  /** Numbers the client's attempts, counting both new requests and retries. */
  readonly attempt: number
  readonly body: HostRequest
}

/** An event that a client handles. */
export type ClientEvent =
  /** The client's think time is over, so it starts its next request. */
  | { readonly _tag: 'ClientTurn'; readonly client: number }
  | { readonly _tag: 'ClientTimeout'; readonly client: number; readonly attempt: number }
  | { readonly _tag: 'ClientReply'; readonly request: ClientRequest; readonly reply: HostResult }

/** The mutable state of one client. */
export interface SimulatedClient {
  readonly id: number
  /** The server that the client sends its requests to. */
  server: ServerId
  session: Index | null
  /** The sequence number of the latest request in the current session. */
  sequenceNum: number
  /** The number of requests that the client has started, not counting retries. */
  requestId: number
  /** The number of times that the client has sent a request, counting retries. */
  attempt: number
  /** The request that awaits a reply. Its command is null if the request opens a session. */
  pending: {
    readonly body: HostRequest
    readonly command: StoreCommand | null
    readonly invoke: number
  } | null
}

/** Returns `count` clients, numbered from 1, that start by contacting the first given server. */
export const newClients = (
  count: number,
  [first = '']: readonly ServerId[],
): readonly SimulatedClient[] =>
  Array.from({ length: count }, (_, k) => ({
    id: k + 1,
    server: first,
    session: null,
    sequenceNum: 0,
    requestId: 0,
    attempt: 0,
    pending: null,
  }))
