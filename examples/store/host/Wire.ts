/**
 * The transport between servers: one outgoing TCP connection per peer, and one line of JSON per
 * message. A message that cannot be sent immediately is dropped, because Raft retries as needed.
 */
import { once } from 'node:events'
import net from 'node:net'
import tls from 'node:tls'
import type { Message, ServerId } from 'raft-conformance'

export interface Address {
  readonly host: string
  readonly port: number
}

/**
 * The CA certificate and this server's certificate and private key, in PEM format. The common name
 * in the server's certificate must be its server ID.
 */
export type Credentials = Readonly<Record<'ca' | 'cert' | 'key', string>>

export interface TransportConfig {
  /** The address on which each server listens for its peers. */
  readonly addresses: ReadonlyMap<ServerId, Address>
  readonly credentials: Credentials | undefined
}

/** Messages to a peer are dropped while at least this many bytes are waiting to be sent to it. */
const MAX_BACKLOG_BYTES = 1 << 20
/** The maximum length of a message, in characters. A whole snapshot must fit in one message. */
const MAX_MESSAGE_LENGTH = 1 << 28
const RECONNECT_MS = 100
const IDLE_TIMEOUT_MS = 10_000

/** Returns true for a literal loopback IP address. A host name could resolve to any address. */
export const isLoopback = (host: string): boolean =>
  host === '::1' || (net.isIPv4(host) && host.startsWith('127.'))

const connect = (id: ServerId, { host, port }: Address, credentials?: Credentials): net.Socket => {
  const checkServerIdentity = (_host: string, { subject }: tls.PeerCertificate) =>
    subject.CN === id
      ? undefined
      : new Error(`the peer's certificate does not have the common name ${id}`)
  const socket = credentials
    ? tls.connect({ host, port, ...credentials, checkServerIdentity })
    : net.connect({ host, port })
  const drop = (): void => void socket.destroy()
  return socket.setNoDelay().setTimeout(IDLE_TIMEOUT_MS, drop).on('error', drop).resume()
}

/** Returns a function that sends a message on a best-effort basis, without blocking or throwing. */
export const createSender = ({
  addresses,
  credentials,
}: TransportConfig): ((message: Message) => void) => {
  const sockets = new Map<ServerId, net.Socket>()
  return (message) => {
    const { dest } = message
    const address = addresses.get(dest)
    if (address !== undefined && !sockets.has(dest)) {
      const forget = (): void => void setTimeout(() => sockets.delete(dest), RECONNECT_MS)
      sockets.set(dest, connect(dest, address, credentials).on('close', forget))
    }
    const socket = sockets.get(dest)
    if (socket?.writable === true && socket.writableLength < MAX_BACKLOG_BYTES)
      socket.write(`${JSON.stringify(message)}\n`)
  }
}

const parseMessage = (line: string): Message | null => {
  try {
    return JSON.parse(line) as Message | null
  } catch {
    return null
  }
}

/**
 * Calls `onLine` for each line received. Avoids `node:readline`, which has no length limit and, in
 * some versions, also splits lines at a U+2028 inside a JSON string.
 */
const onLines = (socket: net.Socket, onLine: (line: string) => void): void => {
  let partial = ''
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    const [first = '', ...others] = chunk.split('\n')
    const lines = [partial + first, ...others]
    partial = lines.pop() ?? ''
    if (partial.length > MAX_MESSAGE_LENGTH) socket.destroy()
    lines.forEach(onLine)
  })
}

/**
 * Listens for messages to server `id`, and resolves once the port is open. With TLS, a connection
 * is closed if a message's source differs from the common name in the peer's certificate.
 */
export const listen = async (
  id: ServerId,
  { addresses, credentials }: TransportConfig,
  receive: (message: Message) => void,
): Promise<void> => {
  const accept = (socket: net.Socket): void => {
    const drop = (): void => void socket.destroy()
    const names = [...addresses.keys()].filter(
      (name) =>
        !(socket instanceof tls.TLSSocket) || socket.getPeerCertificate().subject.CN === name,
    )
    if (names.length === 0) drop()
    onLines(socket.setTimeout(IDLE_TIMEOUT_MS, drop).on('error', drop), (line) => {
      const message = socket.destroyed ? null : parseMessage(line)
      if (message !== null && names.includes(message.source)) receive(message)
      else drop()
    })
  }
  const server = credentials
    ? tls.createServer({ ...credentials, requestCert: true }, accept)
    : net.createServer(accept)
  await once(server.listen(addresses.get(id)), 'listening')
}
