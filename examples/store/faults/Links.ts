/**
 * Network fault injection. Each direction between two servers goes through its own TCP proxy, which
 * can delay or block the traffic.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import type { Config } from '../Config.ts'
import { LOOPBACK } from '../cluster/Cluster.ts'

export interface Link {
  readonly from: string
  readonly to: string
  readonly proxy: Server
  /** The added latency. Infinity blocks the link. */
  delayMs: number
}

const openLink = async (from: string, to: string, port: number): Promise<Link> => {
  const proxy = createServer((inbound) => {
    const outbound = connect({ host: LOOPBACK, port, noDelay: true }).resume()
    let forwarded: Promise<unknown> = Promise.resolve()
    // Deliver in-flight data even if the sender has died. The data may then arrive after messages
    // that the sender sends once it has restarted.
    inbound.on('close', () => void forwarded.then(() => outbound.end()))
    outbound.on('close', () => inbound.destroy())
    for (const end of [inbound, outbound]) end.on('error', () => end.destroy())
    inbound.on('data', (bytes) => {
      if (link.delayMs === Infinity) inbound.destroy()
      else
        forwarded = Promise.all([forwarded, link.delayMs > 0 && setTimeout(link.delayMs)]).then(
          () => outbound.write(bytes),
        )
    })
  })
  const link = { from, to, proxy, delayMs: 0 }
  await once(proxy.listen(0, LOOPBACK), 'listening')
  return link
}

/** Starts a proxy for each ordered pair of servers. */
export const openLinks = (servers: Config['servers']): Promise<readonly Link[]> =>
  Promise.all(
    Object.keys(servers).flatMap((from) =>
      Object.entries(servers).flatMap(([to, { port }]) =>
        to === from ? [] : [openLink(from, to, port)],
      ),
    ),
  )

/** Returns the addresses that server `id` must use so that its messages go through the proxies. */
export const proxiedAddresses = (
  id: string,
  servers: Config['servers'],
  links: readonly Link[],
): Config['servers'] =>
  Object.fromEntries(
    Object.entries(servers).map(([other, address]) => {
      const proxy = links.find(({ from, to }) => from === id && to === other)?.proxy
      return [other, proxy ? { ...address, port: (proxy.address() as AddressInfo).port } : address]
    }),
  )
