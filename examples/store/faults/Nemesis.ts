/** What is done to a cluster. The seed decides what, to whom and for how long; not what it meets there. */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Rng } from '../../../src/sim/Dice.ts'
import { ask, leaderOf, type Question } from '../cluster/Client.ts'
import type { StoreCluster } from '../cluster/Cluster.ts'
import { cutPower, type DiskFault } from './Disk.ts'
import type { Link } from './Links.ts'

export interface Nemesis {
  readonly cluster: StoreCluster
  readonly folder: string
  readonly links: readonly Link[]
  readonly dice: Rng
  /** The servers' minimum election timeout, in milliseconds. */
  readonly timeout: number
  readonly count: (what: string, more?: number) => void
}

/** @param victims one or two servers */
type Fault = (nemesis: Nemesis, victims: readonly string[]) => Promise<void> | void

const shuffled = <A>(dice: Rng, items: readonly A[]): A[] => {
  const left = [...items]
  return items.flatMap(() => left.splice(dice.below(left.length), 1))
}

const order = ({ cluster }: Nemesis, ids: readonly string[], what: DiskFault | number): void => {
  for (const id of ids) cluster.running.get(id)?.send(what, () => undefined)
}

/** It gives up after a while: the fault before may have left no quorum. */
const administer = async (
  { cluster, timeout, count }: Nemesis,
  what: string,
  question: Question,
) => {
  await cluster.start()
  let status = 503
  for (let tries = 0; status === 503 && tries < 10; tries++) {
    if (tries > 0) await setTimeout(timeout / 2)
    status = (await ask(cluster, question, 4 * timeout)).status
  }
  if (status === 200) count(what)
}

/** The disks stall first, so that there is something to lose. */
export const powerCut = async (nemesis: Nemesis, ids: readonly string[]): Promise<void> => {
  const { cluster, folder, timeout, count } = nemesis
  order(nemesis, ids, 'stall')
  await setTimeout(timeout)
  await cluster.kill(ids)
  for (const id of ids) count('unsynced bytes dropped', cutPower(join(folder, id)))
  count(`power cuts of ${ids.length === cluster.ids.length ? 'all' : 'some'} servers`)
}

const FAULTS: readonly Fault[] = [
  ({ cluster, count }, victims) => {
    count('kills', victims.filter((id) => cluster.running.has(id)).length)
    return cluster.kill(victims)
  },
  ({ links, dice, count }, victims) => {
    const [outwards, inwards] =
      dice.oneOf([
        [true, true],
        [true, false],
        [false, true],
      ]) ?? []
    for (const link of links) {
      const [from, to] = [victims.includes(link.from), victims.includes(link.to)]
      if (from !== to && (from ? outwards : inwards)) link.delay = Infinity
    }
    count('cuts of links')
  },
  ({ links, dice, timeout, count }) => {
    for (const link of links) link.delay += dice.happens(0.5) ? dice.below(2 * timeout) : 0
    count('delays of links')
  },
  // These two are counted when a server says that it has met them.
  (nemesis, victims) => order(nemesis, victims, 'full'),
  (nemesis, victims) => order(nemesis, victims, 'tear'),
  (nemesis, victims) => {
    const isBack = nemesis.dice.happens(0.7)
    order(nemesis, victims, (isBack ? -1 : 1) * nemesis.dice.below(10 * nemesis.timeout))
    nemesis.count(`clocks turned ${isBack ? 'back' : 'forward'}`)
  },
  async (nemesis) => {
    const { cluster, dice } = nemesis
    const voters = shuffled(dice, cluster.ids).slice(dice.below(3))
    const present = (await leaderOf(cluster))?.configuration.voters ?? cluster.ids
    // From all to all would be no change.
    if (Math.min(voters.length, present.length) === cluster.ids.length) voters.pop()
    return administer(nemesis, 'changes of the membership', ['PUT', '/voters', voters.join(' ')])
  },
  (nemesis, victims) =>
    administer(nemesis, 'transfers begun', ['PUT', '/leader', victims.at(-1) ?? '']),
  powerCut,
  (nemesis) => powerCut(nemesis, nemesis.cluster.ids),
]

/** In so many rounds each kind of fault has its turn. */
export const ROUNDS = FAULTS.length / 2

/** Each round brings two faults, lets them last, and mends them. Half of them are aimed at the leader. */
export const roundsOf = (nemesis: Nemesis): (() => Promise<void>) => {
  const { cluster, links, dice, timeout } = nemesis
  let deck: Fault[] = []
  return async () => {
    if (deck.length === 0) deck = shuffled(dice, FAULTS)
    for (const fault of deck.splice(0, 2)) {
      const leader = dice.happens(0.5) ? await leaderOf(cluster) : undefined
      const victims = new Set([...(leader ? [leader.id] : []), ...shuffled(dice, cluster.ids)])
      await fault(nemesis, [...victims].slice(0, 1 + dice.below(2)))
      await setTimeout(dice.below(4 * timeout))
    }
    for (const link of links) link.delay = 0
    await cluster.start()
  }
}
