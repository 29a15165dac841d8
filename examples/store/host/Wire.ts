/**
 * The network: a connection to each peer, with a line of JSON for each message. Raft repeats what
 * matters, so a message that cannot be sent now is dropped.
 */
import { once } from 'node:events'
import net from 'node:net'
import tls from 'node:tls'
import type { Message, ServerId } from 'raft-conformance'

export interface Address {
  readonly host: string
  readonly port: number
}

/** In PEM: who signs certificates, and our own, whose common name is the server's id, with its key. */
export type Credentials = Readonly<Record<'ca' | 'cert' | 'key', string>>

export interface Network {
  /** Where each server listens for the others. */
  readonly addresses: ReadonlyMap<ServerId, Address>
  readonly credentials: Credentials | undefined
}

/** Bytes that may wait for a slow peer. */
const BACKLOG = 1 << 20
/** In characters; a snapshot is one message. */
const LONGEST_MESSAGE = 1 << 28
const RECONNECT_MS = 100
const SILENCE_MS = 10_000

/** By its number: a name may stand for anything. */
export const isLoopback = (host: string): boolean =>
  host === '::1' || (net.isIPv4(host) && host.startsWith('127.'))

const connect = (id: ServerId, { host, port }: Address, credentials?: Credentials): net.Socket => {
  const checkServerIdentity = (_host: string, { subject }: tls.PeerCertificate) =>
    subject.CN === id ? undefined : new Error(`the certificate is not that of ${id}`)
  const socket = credentials
    ? tls.connect({ host, port, ...credentials, checkServerIdentity })
    : net.connect({ host, port })
  const drop = (): void => void socket.destroy()
  return socket.setNoDelay().setTimeout(SILENCE_MS, drop).on('error', drop).resume()
}

/** @returns how to send; it never waits and never fails */
export const sender = ({ addresses, credentials }: Network): ((message: Message) => void) => {
  const sockets = new Map<ServerId, net.Socket>()
  return (message) => {
    const { dest } = message
    const address = addresses.get(dest)
    if (address !== undefined && !sockets.has(dest)) {
      const forget = (): void => void setTimeout(() => sockets.delete(dest), RECONNECT_MS)
      sockets.set(dest, connect(dest, address, credentials).on('close', forget))
    }
    const socket = sockets.get(dest)
    if (socket?.writable === true && socket.writableLength < BACKLOG)
      socket.write(`${JSON.stringify(message)}\n`)
  }
}

const parsed = (line: string): Message | null => {
  try {
    return JSON.parse(line) as Message | null
  } catch {
    return null
  }
}

/** Not by `node:readline`, which has no limit, and in some versions ends a line at U+2028 within a value. */
const onLines = (socket: net.Socket, take: (line: string) => void): void => {
  let begun = ''
  socket.setEncoding('utf8').on('data', (piece: string) => {
    const [first = '', ...others] = piece.split('\n')
    const lines = [begun + first, ...others]
    begun = lines.pop() ?? ''
    if (begun.length > LONGEST_MESSAGE) socket.destroy()
    lines.forEach(take)
  })
}

/** Resolves when server `id` listens. With TLS a peer speaks only in the name on its certificate. */
export const listen = async (
  id: ServerId,
  { addresses, credentials }: Network,
  receive: (message: Message) => void,
): Promise<void> => {
  const accept = (socket: net.Socket): void => {
    const drop = (): void => void socket.destroy()
    const names = [...addresses.keys()].filter(
      (name) =>
        !(socket instanceof tls.TLSSocket) || socket.getPeerCertificate().subject.CN === name,
    )
    if (names.length === 0) drop()
    onLines(socket.setTimeout(SILENCE_MS, drop).on('error', drop), (line) => {
      const message = socket.destroyed ? null : parsed(line)
      if (message !== null && names.includes(message.source)) receive(message)
      else drop()
    })
  }
  const server = credentials
    ? tls.createServer({ ...credentials, requestCert: true }, accept)
    : net.createServer(accept)
  await once(server.listen(addresses.get(id)), 'listening')
}
