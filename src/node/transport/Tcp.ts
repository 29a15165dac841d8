/**
 * The default transport: one outgoing TCP connection per peer, and one line of JSON per message. The
 * first line on a connection has the sender's protocol version and identity. A message that cannot be
 * sent immediately is dropped, because Raft retries as needed.
 */
import { once } from 'node:events'
import net from 'node:net'
import tls from 'node:tls'
import type { Message } from '../../raft/Message.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import { commonNameOf, type Greeting, greetingLine } from './Handshake.ts'
import { accept, type IncomingConnections, rememberAddress, serve } from './IncomingConnections.ts'
import { createOutgoing } from './OutgoingConnections.ts'
import { sharedLookup } from './sharedLookup.ts'
import { addressOf, isLoopback, type TcpAddress } from './TcpAddress.ts'
import {
  createTlsServer,
  prepareCredentials,
  type TlsCredentials,
  withAdvice,
} from './TlsCredentials.ts'
import type { Transport, TransportListener } from './Transport.ts'
import { watchReachability } from './watchReachability.ts'

/** The settings of the TCP transport. */
export interface TcpSettings {
  /**
   * The CA certificate and this server's certificate and private key, in PEM format, for mutual TLS. The
   * common name in a server's certificate must be the NAME in its id. The CA may be an intermediate one.
   * The CAs above it are then not trusted, even if `ca` includes them.
   */
  readonly tls?: Readonly<Record<'ca' | 'cert' | 'key', string>> | undefined
  /**
   * Allows addresses other than loopback without TLS. Any program that can reach the port can then act as
   * a server, and read or overwrite the data.
   */
  readonly trustNetwork?: boolean
  /** Returns the address to use instead of the one in an id, for example that of a proxy. */
  readonly redirect?: (address: TcpAddress) => TcpAddress
}

/** Returns the current TLS credentials. It is undefined without TLS. */
type Credentials = (() => TlsCredentials) | undefined

const IDLE_TIMEOUT_MS = 10_000

const findIdProblem = (settings: TcpSettings, id: ServerId): string | undefined => {
  const address = addressOf(id)
  if (address === undefined)
    return `the server id ${JSON.stringify(id)} has no address; expected NAME@HOST:PORT, such as s1@127.0.0.1:7001`
  return isLoopback(address.host) || settings.tls !== undefined || settings.trustNetwork === true
    ? undefined
    : `${id} is not on a loopback address; set "tls" or "trustNetwork" in the transport's settings`
}

const connect = (credentials: Credentials, { name, host, port }: TcpAddress): net.Socket => {
  const checkServerIdentity = (_host: string, certificate: tls.PeerCertificate) =>
    commonNameOf(certificate) === name
      ? undefined
      : new Error(`the certificate's common name is not ${name}`)
  // Without rejectUnauthorized, NODE_TLS_REJECT_UNAUTHORIZED=0 would turn off both checks.
  const checks = { rejectUnauthorized: true, checkServerIdentity }
  return credentials === undefined
    ? net.connect({ host, port, lookup: sharedLookup })
    : tls.connect({ host, port, lookup: sharedLookup, ...credentials(), ...checks })
}

/** Describes a failed handshake on an incoming connection. Node has closed its socket by then. */
const describeFailedHandshake = (
  { code }: NodeJS.ErrnoException,
  socket: tls.TLSSocket,
): string => {
  // The certificate and the address are gone, except that the underlying TCP socket has cached the latter.
  const tcp = '_parent' in socket && socket._parent instanceof net.Socket ? socket._parent : socket
  // For a rejected certificate, the error is only ECONNRESET. Despite its type, this field is a code or null.
  const reason: unknown = socket.authorizationError
  // Other failures omit the address, or port probes from many hosts would use up the limit on warnings.
  return typeof reason === 'string'
    ? `rejected a certificate from ${tcp.remoteAddress ?? 'a peer'}: ${withAdvice(reason, socket)}`
    : `a TLS handshake failed: ${code ?? 'unknown error'}`
}

/**
 * Creates the listening socket and the connections of one start of a server. Starts share none of these,
 * or a server that has failed or stopped could receive its successor's messages.
 */
const createEndpoint = (
  settings: TcpSettings,
  credentials: Credentials,
  listener: TransportListener,
) => {
  const redirect = settings.redirect ?? ((address) => address)
  const server: net.Server =
    credentials === undefined ? net.createServer() : createTlsServer(credentials)
  const sockets = new Set<net.Socket>()
  const incoming: IncomingConnections = {
    unauthenticated: new Map(),
    authenticated: new Map(),
    // A new member never dials first, so it would know no peer when the leader connects.
    peerAddresses: listener.identity.initialVoters.flatMap((id) => addressOf(id)?.host ?? []),
    bufferedBytes: 0,
  }
  let checkReachability: ((peerHost: string) => void) | undefined
  const manage = (socket: net.Socket): net.Socket => {
    const drop = (): void => void socket.destroy()
    sockets.add(socket)
    return socket.on('error', drop).on('close', () => sockets.delete(socket))
  }
  const watch = (socket: net.Socket): net.Socket =>
    manage(socket)
      .setNoDelay()
      .setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy())
  const dial = (dest: ServerId, address: TcpAddress): net.Socket => {
    const target = redirect(address)
    checkReachability?.(target.host)
    const socket = watch(connect(credentials, target))
    socket.once('error', ({ message }) => {
      if (socket instanceof tls.TLSSocket && Boolean(socket.authorizationError))
        listener.warn(`rejected the certificate of ${dest}: ${withAdvice(message, socket)}`)
    })
    socket.write(greetingLine(listener.identity))
    return socket.once('connect', () => rememberAddress(incoming, socket))
  }
  const outgoing = createOutgoing(listener, (dest) => {
    const address = findIdProblem(settings, dest) === undefined ? addressOf(dest) : undefined
    return address && (() => dial(dest, address))
  })
  const admit = (peer: Greeting): string | undefined => {
    outgoing.noteGreeting(peer)
    const refusal = listener.journals?.admit(peer)
    // The peer learns the cause from this list, and a follower would otherwise never send it anything.
    if (refusal !== undefined) outgoing.send({ type: 'the known journals', dest: peer.id })
    return refusal
  }
  server.on('connection', (socket) => accept(incoming, manage(socket)))
  server.on(settings.tls === undefined ? 'connection' : 'secureConnection', (socket: net.Socket) =>
    serve(listener, incoming, watch(socket), admit),
  )
  server.on('tlsClientError', (error: Error, socket: tls.TLSSocket) => {
    if (server.listening) listener.warn(describeFailedHandshake(error, socket))
  })
  return {
    listen: async (address: TcpAddress): Promise<void> => {
      const { host, port } = redirect(address)
      await once(server.listen({ host, port }), 'listening')
      const bound = (server.address() as net.AddressInfo).address
      checkReachability = watchReachability(host, bound, listener.warn)
      // A new member dials only after a peer has reached it.
      const { id, initialVoters } = listener.identity
      for (const voter of initialVoters)
        if (voter !== id) checkReachability(addressOf(voter)?.host ?? host)
      server.on('error', ({ message }) =>
        listener.warn(`could not accept a connection: ${message}`),
      )
    },
    send: (message: Message): void => {
      if (server.listening) outgoing.send(message)
    },
    close: (): Promise<void> => {
      for (const socket of sockets) socket.destroy()
      return new Promise((done) => server.close(() => done()))
    },
  }
}

/**
 * Returns a transport that uses TCP, or TLS if the settings include certificates. It serves one server at
 * a time, and can be used again after that server has stopped or failed to start.
 *
 * @throws Error if a field of `tls` is empty or invalid
 */
export const tcpTransport = (settings: TcpSettings = {}): Transport => {
  const credentials = settings.tls && prepareCredentials(settings.tls)
  let endpoint: ReturnType<typeof createEndpoint> | undefined
  return {
    findIdProblem: (id) => findIdProblem(settings, id),
    listen: async (listener) => {
      const address = addressOf(listener.identity.id)
      if (address === undefined) throw new Error(findIdProblem(settings, listener.identity.id))
      if (endpoint !== undefined)
        throw new Error(
          'the transport is in use by a running server. Stop that server, or give each server its own transport.',
        )
      endpoint = createEndpoint(settings, credentials, listener)
      await endpoint.listen(address).catch((error: unknown) => {
        endpoint = undefined
        throw error
      })
    },
    send: (message) => endpoint?.send(message),
    close: async () => {
      const closed = endpoint?.close()
      endpoint = undefined
      await closed
    },
  }
}
