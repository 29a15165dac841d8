/**
 * Warns if a server listens where its peers cannot reach it. Debian maps a machine's own name to 127.0.1.1, so
 * a server with that name in its id listens on loopback, while its peers dial the machine's real address.
 */
import net from 'node:net'
import { constVoid } from 'fp-ts/lib/function.js'
import { sharedLookup } from './sharedLookup.ts'
import { isLoopback } from './TcpAddress.ts'

/**
 * Returns a function that takes the host of each peer, and warns unless the peer is evidently on this machine.
 *
 * @param host the host on which the server was told to listen
 * @param bound the IP address on which it listens
 */
export const watchReachability = (
  host: string,
  bound: string,
  warn: (warning: string) => void,
): ((peerHost: string) => void) => {
  if (isLoopback(host) || !isLoopback(bound)) return constVoid
  const seen = new Set([host, bound])
  const report = (peerHost: string): void =>
    warn(
      `${host} resolves to the loopback address ${bound}, so this server listens only there, and a peer at ` +
        `${peerHost} cannot reach it unless it is on this machine. Map ${host} to the machine's real address ` +
        'in /etc/hosts, or use the transport\'s "redirect" to listen on that address.',
    )
  return (peerHost) => {
    if (seen.has(peerHost)) return
    seen.add(peerHost)
    if (net.isIP(peerHost) !== 0) return report(peerHost)
    sharedLookup(peerHost, {}, (_error, address) => {
      if (typeof address !== 'string' || !isLoopback(address)) report(peerHost)
    })
  }
}
