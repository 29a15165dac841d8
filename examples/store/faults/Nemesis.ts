/**
 * Injects faults into a running cluster, like a Jepsen nemesis. The seed determines the choice of
 * faults, victims, and durations. Runs are still not reproducible, because the servers are real
 * processes.
 */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Rng } from '../../../src/sim/Rng.ts'
import { sendToAny, findLeader, type StoreRequest } from '../cluster/Client.ts'
import type { StoreCluster } from '../cluster/Cluster.ts'
import { cutPower, type DiskFault } from './Disk.ts'
import type { Link } from './Links.ts'

export interface Nemesis {
  readonly cluster: StoreCluster
  readonly directory: string
  readonly links: readonly Link[]
  readonly rng: Rng
  /** The servers' minimum election timeout. */
  readonly electionTimeoutMs: number
  readonly count: (label: string, amount?: number) => void
}

/** Injects one kind of fault. `victims` lists one or two target servers. Some faults ignore it. */
type Fault = (nemesis: Nemesis, victims: readonly string[]) => Promise<void> | void

const shuffled = <A>(rng: Rng, items: readonly A[]): A[] => {
  const rest = [...items]
  return items.flatMap(() => rest.splice(rng.below(rest.length), 1))
}

const sendFault = (
  { cluster }: Nemesis,
  ids: readonly string[],
  fault: DiskFault | number,
): void => {
  for (const id of ids) cluster.running.get(id)?.send(fault, () => undefined)
}

/**
 * Starts all servers, sends an administrative request, and counts a success under `label`. Gives up
 * after 10 attempts, because the previous fault may have left the cluster without a quorum.
 */
const sendAdminRequest = async (
  { cluster, electionTimeoutMs, count }: Nemesis,
  label: string,
  request: StoreRequest,
) => {
  await cluster.start()
  let status = 503
  for (let tries = 0; status === 503 && tries < 10; tries++) {
    if (tries > 0) await setTimeout(electionTimeoutMs / 2)
    status = (await sendToAny(cluster, request, 4 * electionTimeoutMs)).status
  }
  if (status === 200) count(label)
}

/** Simulates a power failure on servers `ids`. Stalls their disks first, to leave data unsynced. */
export const injectPowerFailure = async (
  nemesis: Nemesis,
  ids: readonly string[],
): Promise<void> => {
  const { cluster, directory, electionTimeoutMs, count } = nemesis
  sendFault(nemesis, ids, 'stall')
  await setTimeout(electionTimeoutMs)
  await cluster.kill(ids)
  for (const id of ids) count('unsynced bytes dropped', cutPower(join(directory, id)))
  count(`power failures on ${ids.length === cluster.ids.length ? 'all' : 'some'} servers`)
}

const FAULTS: readonly Fault[] = [
  ({ cluster, count }, victims) => {
    count('kills', victims.filter((id) => cluster.running.has(id)).length)
    return cluster.kill(victims)
  },
  ({ links, rng, count }, victims) => {
    const [blockOutgoing, blockIncoming] =
      rng.oneOf([
        [true, true],
        [true, false],
        [false, true],
      ]) ?? []
    for (const link of links) {
      const [from, to] = [victims.includes(link.from), victims.includes(link.to)]
      if (from !== to && (from ? blockOutgoing : blockIncoming)) link.delayMs = Infinity
    }
    count('network partitions')
  },
  ({ links, rng, electionTimeoutMs, count }) => {
    for (const link of links)
      link.delayMs += rng.happens(0.5) ? rng.below(2 * electionTimeoutMs) : 0
    count('network delays')
  },
  // Full disks and torn writes are counted only once a server's output shows that they occurred.
  (nemesis, victims) => sendFault(nemesis, victims, 'full'),
  (nemesis, victims) => sendFault(nemesis, victims, 'tear'),
  (nemesis, victims) => {
    const isBackward = nemesis.rng.happens(0.7)
    sendFault(
      nemesis,
      victims,
      (isBackward ? -1 : 1) * nemesis.rng.below(10 * nemesis.electionTimeoutMs),
    )
    nemesis.count(`clock jumps ${isBackward ? 'backward' : 'forward'}`)
  },
  async (nemesis) => {
    const { cluster, rng } = nemesis
    const voters = shuffled(rng, cluster.ids).slice(rng.below(3))
    const currentVoters = (await findLeader(cluster))?.configuration.voters ?? cluster.ids
    // If the old and new configurations both contain every server, drop one to force a change.
    if (Math.min(voters.length, currentVoters.length) === cluster.ids.length) voters.pop()
    return sendAdminRequest(nemesis, 'membership changes', ['PUT', '/voters', voters.join(' ')])
  },
  (nemesis, victims) =>
    sendAdminRequest(nemesis, 'leadership transfers started', [
      'PUT',
      '/leader',
      victims.at(-1) ?? '',
    ]),
  injectPowerFailure,
  (nemesis) => injectPowerFailure(nemesis, nemesis.cluster.ids),
]

/** The number of rounds needed to inject every kind of fault once. */
export const ROUNDS = FAULTS.length / 2

/**
 * Returns a function that runs one round of faults. A round injects two faults, waits after each,
 * and then heals the network and restarts any dead servers. Each fault targets the leader with a
 * probability of at least one half.
 */
export const createRoundRunner = (nemesis: Nemesis): (() => Promise<void>) => {
  const { cluster, links, rng, electionTimeoutMs } = nemesis
  let remaining: Fault[] = []
  return async () => {
    if (remaining.length === 0) remaining = shuffled(rng, FAULTS)
    for (const fault of remaining.splice(0, 2)) {
      const leader = rng.happens(0.5) ? await findLeader(cluster) : undefined
      const victims = new Set([...(leader ? [leader.id] : []), ...shuffled(rng, cluster.ids)])
      await fault(nemesis, [...victims].slice(0, 1 + rng.below(2)))
      await setTimeout(rng.below(4 * electionTimeoutMs))
    }
    for (const link of links) link.delayMs = 0
    await cluster.start()
  }
}
