/**
 * Injects faults into a running cluster, like a Jepsen nemesis. The seed determines the choice of
 * faults, victims, and durations. Runs are still not reproducible, because the servers are real
 * processes.
 */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Rng } from '../../../src/sim/Rng.ts'
import { sendToAny, findLeader, type StoreRequest, waitFor } from '../cluster/Client.ts'
import type { StoreCluster } from '../cluster/Cluster.ts'
import { cutPower, type DiskFault } from './Disk.ts'
import type { ProxyNetwork } from './Links.ts'

export interface Nemesis {
  readonly cluster: StoreCluster
  readonly directory: string
  readonly network: ProxyNetwork
  /** Returns the name for a new server if one should join now. */
  readonly nextNewcomer: () => string | undefined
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
  names: readonly string[],
  fault: DiskFault | number,
): void => {
  for (const name of names) cluster.running.get(name)?.send(fault, () => undefined)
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

/** Simulates a power failure on servers `names`. Stalls their disks first, to leave data unsynced. */
export const injectPowerFailure = async (
  nemesis: Nemesis,
  names: readonly string[],
): Promise<void> => {
  const { cluster, directory, electionTimeoutMs, count } = nemesis
  sendFault(nemesis, names, 'stall')
  await setTimeout(electionTimeoutMs)
  await cluster.kill(names)
  for (const name of names) count('unsynced bytes dropped', cutPower(join(directory, name)))
  count(`power failures on ${names.length === cluster.names().length ? 'all' : 'some'} servers`)
}

/** Makes a random majority of the servers the voters. The others keep running, and may return later. */
const changeVoters = async (nemesis: Nemesis): Promise<void> => {
  const { cluster, rng } = nemesis
  const all = cluster.names().map(cluster.idOf)
  const voters = shuffled(rng, all).slice(rng.below(3))
  const currentVoters = (await findLeader(cluster))?.configuration.voters ?? all
  // If the old and new configurations both contain every server, drop one to force a change.
  if (Math.min(voters.length, currentVoters.length) === all.length) voters.pop()
  await sendAdminRequest(nemesis, 'membership changes', ['PUT', '/voters', voters.join(' ')])
}

/**
 * Replaces a server with one whose id no server knows, and retires the old server once the change is
 * committed. The first attempt runs under any current network faults, and later attempts without them.
 */
const replaceServer = async (nemesis: Nemesis, old: string, newcomer: string): Promise<void> => {
  const { cluster, network, electionTimeoutMs, count } = nemesis
  await network.add(newcomer)
  cluster.add(newcomer)
  const voters = cluster.names().filter((name) => name !== old)
  const request: StoreRequest = ['PUT', '/voters', voters.map(cluster.idOf).join(' ')]
  await waitFor(`${newcomer} to replace ${old}`, async () => {
    await cluster.start()
    const { status } = await sendToAny(cluster, request, 4 * electionTimeoutMs)
    if (status !== 200) network.heal()
    return status === 200
  })
  await cluster.retire(old)
  count('servers replaced under a new id')
}

const FAULTS: readonly Fault[] = [
  ({ cluster, count }, victims) => {
    count('kills', victims.filter((name) => cluster.running.has(name)).length)
    return cluster.kill(victims)
  },
  ({ network, rng, count }, victims) => {
    const [blockOutgoing, blockIncoming] =
      rng.oneOf([
        [true, true],
        [true, false],
        [false, true],
      ]) ?? []
    for (const link of network.links) {
      const [from, to] = [victims.includes(link.from), victims.includes(link.to)]
      if (from !== to && (from ? blockOutgoing : blockIncoming)) link.delayMs = Infinity
    }
    count('network partitions')
  },
  ({ network, rng, electionTimeoutMs, count }) => {
    for (const link of network.links)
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
  (nemesis, [victim = '']) => {
    const newcomer = nemesis.nextNewcomer()
    return newcomer === undefined ? changeVoters(nemesis) : replaceServer(nemesis, victim, newcomer)
  },
  (nemesis, victims) =>
    sendAdminRequest(nemesis, 'leadership transfers', [
      'PUT',
      '/leader',
      nemesis.cluster.idOf(victims.at(-1) ?? ''),
    ]),
  injectPowerFailure,
  (nemesis) => injectPowerFailure(nemesis, nemesis.cluster.names()),
]

/** The number of rounds needed to inject every kind of fault once. */
export const ROUNDS = FAULTS.length / 2

/**
 * Returns a function that runs one round of faults. A round injects two faults, waits after each,
 * and then heals the network and restarts any dead servers. Each fault targets the leader with a
 * probability of at least one half.
 */
export const createRoundRunner = (nemesis: Nemesis): (() => Promise<void>) => {
  const { cluster, network, rng, electionTimeoutMs } = nemesis
  let remaining: Fault[] = []
  return async () => {
    if (remaining.length === 0) remaining = shuffled(rng, FAULTS)
    for (const fault of remaining.splice(0, 2)) {
      const leader = rng.happens(0.5) ? await findLeader(cluster) : undefined
      const victims = new Set([...(leader ? [leader.name] : []), ...shuffled(rng, cluster.names())])
      await fault(nemesis, [...victims].slice(0, 1 + rng.below(2)))
      await setTimeout(rng.below(4 * electionTimeoutMs))
    }
    network.heal()
    await cluster.start()
  }
}
