/** The sending side of the TCP transport, which keeps one link per peer and bounds its backlog. */
import type net from 'node:net'
import * as E from 'fp-ts/lib/Either.js'
import type { Message } from '../../raft/Message.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { Greeting } from './Handshake.ts'
import { MAX_MESSAGE_BYTES, MAX_PEER_CONNECTIONS } from './IncomingConnections.ts'
import { openLink, type PeerLink } from './PeerLink.ts'
import type { PeerJournal } from '../storage/Storage.ts'
import type { TransportListener } from './Transport.ts'

/** The maximum number of messages that wait for a connection to be established. */
const MAX_DEFERRED = 8

/** A message, or the known journals alone. Those also precede a message whenever they have changed. */
type Outgoing = Message | { readonly type: 'the known journals'; readonly dest: ServerId }

/** A server's outgoing connections. */
export interface OutgoingConnections {
  /** Sends on a best-effort basis, and turns an exception into a warning. */
  readonly send: (outgoing: Outgoing) => void
  /** Notes which lines a peer accepts. */
  readonly noteGreeting: (peer: Greeting) => void
}

const encode = (message: Message): string => {
  const json = JSON.stringify(message)
  if (Buffer.byteLength(json) <= MAX_MESSAGE_BYTES) return `${json}\n`
  throw new Error(
    `it is larger than ${MAX_MESSAGE_BYTES} bytes; split the state into smaller chunks`,
  )
}

/**
 * Returns the amount of unsent data at which further messages to a peer are dropped. A whole window must
 * fit, with its headers, even if escaping doubles the length of every command.
 */
const maxBacklogOf = ({ maxBytesInFlight }: TransportListener): number =>
  2 * maxBytesInFlight + 1024 * 1024

/** @param dialerOf returns a function that connects to a peer, or undefined if the peer has no valid address */
export const createOutgoing = (
  listener: TransportListener,
  dialerOf: (dest: ServerId) => (() => net.Socket) | undefined,
): OutgoingConnections => {
  /** The link to each peer. A closed one stays here for a while, to delay reconnecting. */
  const links = new Map<ServerId, PeerLink<Outgoing>>()
  const takesJournals = new Set<ServerId>()
  const sentJournals = new WeakMap<net.Socket, readonly PeerJournal[]>()
  const attempt = ({ type, dest }: Outgoing, send: () => void): void => {
    try {
      send()
    } catch (error) {
      listener.warn(`could not send ${type} to ${dest}: ${E.toError(error).message}`)
    }
  }
  const writeNow = (socket: net.Socket, outgoing: Outgoing): void => {
    const journals = takesJournals.has(outgoing.dest) ? listener.journals?.all() : undefined
    if (journals !== undefined && journals !== sentJournals.get(socket)) {
      sentJournals.set(socket, journals)
      socket.write(`${JSON.stringify({ journals })}\n`)
    }
    if (outgoing.type !== 'the known journals') socket.write(encode(outgoing))
  }
  /**
   * Writes, unless the socket is closed or congested. Encoding waits for the connection, because a leader
   * would otherwise encode its snapshot on every attempt to reach a peer that is down.
   */
  const write = (socket: net.Socket, outgoing: Outgoing): void => {
    if (socket.connecting) {
      if (socket.listenerCount('ready') < MAX_DEFERRED)
        socket.once('ready', () => write(socket, outgoing))
    } else if (socket.writable && socket.writableLength < maxBacklogOf(listener))
      attempt(outgoing, () => writeNow(socket, outgoing))
  }
  const open = (dest: ServerId): PeerLink<Outgoing> | undefined => {
    const dial = dialerOf(dest)
    if (dial === undefined) return undefined
    if (links.size >= MAX_PEER_CONNECTIONS)
      throw new Error(`this server already has connections to ${MAX_PEER_CONNECTIONS} peers`)
    const onClosed = (): void => void links.delete(dest)
    const link = openLink({ silenceMs: listener.electionTimeoutMs, dial, write, onClosed })
    links.set(dest, link)
    return link
  }
  return {
    send: (outgoing) =>
      attempt(outgoing, () => (links.get(outgoing.dest) ?? open(outgoing.dest))?.(outgoing)),
    noteGreeting: (peer) => {
      if (peer.takesJournals === true) takesJournals.add(peer.id)
      else takesJournals.delete(peer.id)
    },
  }
}
