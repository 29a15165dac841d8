/** A relay on loopback for each direction between two servers, which can be cut or slow. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import type { Config } from '../Config.ts'
import { LOOPBACK } from '../cluster/Cluster.ts'

export interface Link {
  readonly from: string
  readonly to: string
  readonly relay: Server
  /** In milliseconds; Infinity: it is cut. */
  delay: number
}

const openLink = async (from: string, to: string, port: number): Promise<Link> => {
  const relay = createServer((near) => {
    const far = connect({ host: LOOPBACK, port, noDelay: true }).resume()
    let passed: Promise<unknown> = Promise.resolve()
    // What is under way arrives though its sender is dead, maybe after what it sends in its next life.
    near.on('close', () => void passed.then(() => far.end()))
    far.on('close', () => near.destroy())
    for (const end of [near, far]) end.on('error', () => end.destroy())
    near.on('data', (bytes) => {
      if (link.delay === Infinity) near.destroy()
      else
        passed = Promise.all([passed, link.delay > 0 && setTimeout(link.delay)]).then(() =>
          far.write(bytes),
        )
    })
  })
  const link = { from, to, relay, delay: 0 }
  await once(relay.listen(0, LOOPBACK), 'listening')
  return link
}

export const openLinks = (servers: Config['servers']): Promise<readonly Link[]> =>
  Promise.all(
    Object.keys(servers).flatMap((from) =>
      Object.entries(servers).flatMap(([to, { port }]) =>
        to === from ? [] : [openLink(from, to, port)],
      ),
    ),
  )

/** The servers as one of them is to know them: behind its relays. */
export const seenBy = (
  id: string,
  servers: Config['servers'],
  links: readonly Link[],
): Config['servers'] =>
  Object.fromEntries(
    Object.entries(servers).map(([other, place]) => {
      const relay = links.find(({ from, to }) => from === id && to === other)?.relay
      return [other, relay ? { ...place, port: (relay.address() as AddressInfo).port } : place]
    }),
  )
