/**
 * With TCP, a server's id has the form NAME@HOST:PORT. Since the id includes the address, the configuration in
 * the log tells every server how to reach a new member.
 */
import net from 'node:net'
import type { ServerId } from '../../raft/Scalars.ts'

/** The parts of a server id. */
export interface TcpAddress {
  readonly name: string
  /** A host name or an IP address. An IPv6 address has brackets in the id, but not here. */
  readonly host: string
  readonly port: number
}

/** Returns the parts of an id of the form NAME@HOST:PORT, or undefined if it has another form. */
export const addressOf = (id: ServerId): TcpAddress | undefined => {
  const [, name, ipv6, host = ipv6, port] =
    /^([\w.-]+)@(?:\[([\da-fA-F:.]+)\]|([\w.-]+)):([1-9]\d{0,4})$/.exec(id) ?? []
  return name === undefined || host === undefined || Number(port) > 65_535
    ? undefined
    : { name, host, port: Number(port) }
}

/** Returns true for `localhost` and for a literal loopback address. */
export const isLoopback = (host: string): boolean =>
  host === 'localhost' || host === '::1' || (net.isIPv4(host) && host.startsWith('127.'))
