/**
 * Network fault injection. Each server's incoming connections pass through a TCP proxy, which can
 * delay or block the traffic from each sender separately.
 */
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import { LOOPBACK, peerPortOf } from '../cluster/Cluster.ts'

/** The proxy for a server listens this far above the server's peer port. */
export const PROXY_PORT_OFFSET = 2

/** One direction between two servers, which are given by name. */
interface Link {
  readonly from: string
  readonly to: string
  /** The added latency. Infinity blocks the link. */
  delayMs: number
}

export interface ProxyNetwork {
  readonly links: readonly Link[]
  /** Starts the proxy for a new server, and links the server with all earlier ones. */
  readonly add: (name: string) => Promise<void>
  /** Removes all delays and partitions. */
  readonly heal: () => void
}

const forward = (inbound: Socket, port: number, linksToServer: () => readonly Link[]): void => {
  const outbound = connect({ host: LOOPBACK, port, noDelay: true })
  outbound.on('data', (acknowledgment) => inbound.writable && inbound.write(acknowledgment))
  let link: Link | undefined
  let forwarded: Promise<unknown> = Promise.resolve()
  // Deliver in-flight data even if the sender has died. The data may then arrive after messages
  // that the sender sends once it has restarted.
  inbound.on('close', () => void forwarded.then(() => outbound.end()))
  outbound.on('close', () => inbound.destroy())
  for (const end of [inbound, outbound]) end.on('error', () => end.destroy())
  inbound.on('data', (bytes) => {
    // A connection starts with the sender's identity.
    link ??= linksToServer().find(({ from }) => bytes.includes(`"id":"${from}@`))
    if (link === undefined || link.delayMs === Infinity) inbound.destroy()
    else
      forwarded = Promise.all([forwarded, link.delayMs > 0 && setTimeout(link.delayMs)]).then(() =>
        outbound.write(bytes),
      )
  })
}

/** Returns a network without servers, for a cluster whose port range starts at `firstPort`. */
export const createNetwork = (firstPort: number): ProxyNetwork => {
  const names: string[] = []
  const links: Link[] = []
  return {
    links,
    add: async (name) => {
      for (const other of names)
        links.push({ from: name, to: other, delayMs: 0 }, { from: other, to: name, delayMs: 0 })
      names.push(name)
      const port = peerPortOf(firstPort, name)
      const proxy = createServer((inbound) =>
        forward(inbound, port, () => links.filter(({ to }) => to === name)),
      )
      await once(proxy.listen(port + PROXY_PORT_OFFSET, LOOPBACK), 'listening')
      proxy.unref()
    },
    heal: () => {
      for (const link of links) link.delayMs = 0
    },
  }
}
