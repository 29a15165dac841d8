/** The receiving side of the TCP transport, which bounds the resources that any sender can take. */
import { isUtf8 } from 'node:buffer'
import type net from 'node:net'
import * as E from 'fp-ts/lib/Either.js'
import { parse } from 'fp-ts/lib/Json.js'
import type { ServerId } from '../../raft/Scalars.ts'
import { authenticate, type Greeting, journalsLineCodec } from './Handshake.ts'
import { acknowledgeData } from './PeerLink.ts'
import { addToPool, type SocketPool } from './SocketPool.ts'
import type { TransportListener } from './Transport.ts'

const MAX_IDENTITY_BYTES = 1 << 16
/** The maximum length of a message: a snapshot chunk of 64 MiB, and room for the other fields. */
export const MAX_MESSAGE_BYTES = 65 * 1024 * 1024
/** The limit on the incomplete messages of all connections together. */
const MAX_BUFFERED_BYTES = 2 * MAX_MESSAGE_BYTES
const MAX_UNAUTHENTICATED = 64
/** The limit on authenticated incoming connections, and on the peers that have an outgoing one. */
export const MAX_PEER_CONNECTIONS = 128
/** The time in which a new connection must authenticate. Sending data does not extend it. */
const HANDSHAKE_TIMEOUT_MS = 5000
const NEWLINE = 0x0a
const NO_BYTES = Buffer.alloc(0)

/** A server's incoming connections. */
export interface IncomingConnections {
  /** These are TCP sockets even with TLS, because Node reveals a TLS socket only after its handshake. */
  readonly unauthenticated: SocketPool
  readonly authenticated: SocketPool
  /** The IP addresses of the peers that were most recently connected, in either direction. */
  peerAddresses: readonly string[]
  /** The total length of the incomplete lines. */
  bufferedBytes: number
}

/**
 * Gives a new connection a limited time to authenticate. The peers' addresses form their own group, so that
 * a stranger with many addresses cannot displace them. So do the connections that have sent nothing, which
 * protects a handshake from idle connections that share its address, such as that of a proxy.
 */
export const accept = (
  { unauthenticated, peerAddresses }: IncomingConnections,
  socket: net.Socket,
): void => {
  const { remoteAddress = '' } = socket
  const source = peerAddresses.includes(remoteAddress) ? 'peer' : 'unknown'
  const groups = () => [source, remoteAddress, socket.bytesRead === 0 ? 'silent' : 'active']
  const timer = setTimeout(() => {
    if (unauthenticated.has(socket)) socket.destroy()
  }, HANDSHAKE_TIMEOUT_MS)
  socket.once('close', () => clearTimeout(timer))
  addToPool(unauthenticated, MAX_UNAUTHENTICATED, socket, groups)
}

export const rememberAddress = (
  incoming: IncomingConnections,
  { remoteAddress = '' }: net.Socket,
): void => {
  const others = incoming.peerAddresses.filter((address) => address !== remoteAddress)
  incoming.peerAddresses = [remoteAddress, ...others].slice(0, MAX_PEER_CONNECTIONS)
}

const markAuthenticated = (
  incoming: IncomingConnections,
  socket: net.Socket,
  id: ServerId,
): void => {
  for (const tcp of incoming.unauthenticated.keys())
    if (tcp.remoteAddress === socket.remoteAddress && tcp.remotePort === socket.remotePort)
      incoming.unauthenticated.delete(tcp)
  addToPool(incoming.authenticated, MAX_PEER_CONNECTIONS, socket, () => [id])
  rememberAddress(incoming, socket)
}

/**
 * Returns a buffer that starts with `length` bytes of `buffer`, followed by `part`. A list of parts
 * would need an object for every byte of a line that arrives one byte at a time.
 */
const extend = (buffer: Buffer, length: number, part: Buffer): Buffer => {
  if (length === 0) return part
  const needed = length + part.length
  const target = needed <= buffer.length ? buffer : Buffer.concat([buffer], 2 * needed)
  part.copy(target, length)
  return target
}

/** Reads messages from an incoming connection, and closes it after the first invalid one. */
export const serve = (
  listener: TransportListener,
  incoming: IncomingConnections,
  socket: net.Socket,
  admit: (peer: Greeting) => string | undefined,
): void => {
  let from: ServerId | undefined
  let buffer: Buffer = NO_BYTES
  let length = 0
  const discardLine = (): void => {
    incoming.bufferedBytes -= length
    buffer = NO_BYTES
    length = 0
  }
  const handleLine = (line: Buffer): string | undefined => {
    const value = isUtf8(line) ? parse(line.toString()) : E.left(undefined)
    if (E.isLeft(value)) return 'a line is not JSON in UTF-8'
    if (from !== undefined)
      return journalsLineCodec.is(value.right)
        ? void listener.journals?.learn(value.right.journals, from)
        : listener.receive(value.right, from)
    const peer = authenticate(listener.identity, socket, value.right)
    if (E.isLeft(peer)) return peer.left
    const refusal = admit(peer.right)
    if (refusal !== undefined) return refusal
    from = peer.right.id
    markAuthenticated(incoming, socket, from)
    return undefined
  }
  const handleData = (data: Buffer): string | undefined => {
    for (let start = 0; start < data.length;) {
      const end = data.indexOf(NEWLINE, start)
      const part = data.subarray(start, end < 0 ? data.length : end)
      buffer = extend(buffer, length, part)
      length += part.length
      incoming.bufferedBytes += part.length
      if (length > (from === undefined ? MAX_IDENTITY_BYTES : MAX_MESSAGE_BYTES))
        return 'a line is too long'
      if (end < 0)
        return incoming.bufferedBytes > MAX_BUFFERED_BYTES
          ? 'too many long messages are arriving at once'
          : undefined
      const problem = handleLine(buffer.subarray(0, length))
      if (problem !== undefined) return problem
      discardLine()
      start = end + 1
    }
    return undefined
  }
  socket.on('data', (data: Buffer) => {
    const problem = socket.destroyed ? undefined : handleData(data)
    if (problem === undefined) return
    listener.warn(
      `closed a connection from ${from ?? socket.remoteAddress ?? 'a peer'}: ${problem}`,
    )
    socket.destroy()
  })
  socket.once('close', discardLine)
  acknowledgeData(socket, listener.electionTimeoutMs)
}
