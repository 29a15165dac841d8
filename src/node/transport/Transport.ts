/** The interface between the runtime and the network. */
import type { Message } from '../../raft/Message.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { PeerJournal, ServerIdentity } from '../storage/Storage.ts'

/**
 * The journals that a server has heard of. A transport uses them to keep out a server that has lost its data
 * and returned under its old id.
 */
export interface KnownJournals {
  /** Call this before delivering anything from a peer's process. Returns the reason to refuse it, if any. */
  readonly admit: (peer: ServerIdentity) => string | undefined
  /**
   * Returns the same list until it grows. Send it to every peer, even a refused one, before the first message
   * to that peer's process, and again before the next message whenever it has grown.
   */
  readonly all: () => readonly PeerJournal[]
  /** Takes the list of an admitted peer. Stops the server if the list has another journal for its own id. */
  readonly learn: (journals: readonly PeerJournal[], from: ServerId) => void
}

/** The runtime's side of a transport. */
export interface TransportListener {
  readonly identity: ServerIdentity
  /** The server's minimum election timeout, from which a transport can derive its own timeouts. */
  readonly electionTimeoutMs: number
  /**
   * The server's window. A transport should buffer entries of this size for each peer, as well as one more
   * request and the overhead of its encoding.
   */
  readonly maxBytesInFlight: number
  /**
   * Validates and delivers a parsed JSON value that server `from` sent. Returns undefined if it is a
   * valid message, and otherwise the problem, in which case the transport should disconnect the sender.
   */
  readonly receive: (value: unknown, from: ServerId) => string | undefined
  /** The runtime always sets this. */
  readonly journals?: KnownJournals
  /** Reports a problem that the server survives, such as a rejected connection. */
  readonly warn: (warning: string) => void
}

/**
 * Carries messages between the servers of one cluster. It may lose, duplicate, delay and reorder them,
 * but it must not deliver messages from another cluster.
 */
export interface Transport {
  /** Returns the reason that the transport cannot address a server with this id, if there is one. */
  readonly findIdProblem: (id: ServerId) => string | undefined
  /**
   * Starts receiving. The runtime calls this function once per start, before it sends any message. If it
   * rejects, it must release whatever it has acquired, because the runtime does not call `close`.
   */
  readonly listen: (listener: TransportListener) => Promise<void>
  /** Sends a message to `message.dest` on a best-effort basis, without blocking or throwing. */
  readonly send: (message: Message) => void
  readonly close: () => Promise<void>
}
