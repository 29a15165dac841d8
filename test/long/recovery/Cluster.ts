/**
 * A simulated cluster with the Node runtime's options and tuning, and the faults that it can suffer.
 * Each seed picks the number of voters and the speed of the links and disks. Every fourth seed also
 * picks the speed of each processor.
 */
import assert from 'node:assert/strict'
import type { Tuning } from '../../../src/host/Host.ts'
import { RUNTIME_OPTIONS, runtimeTuning } from '../../../src/node/RuntimeSettings.ts'
import type { ServerId } from '../../../src/raft/Scalars.ts'
import { optionsNamed } from '../../../src/raft/Server.ts'
import { constantsOf, defaultConfig, type SimulationConfig } from '../../../src/sim/Config.ts'
import { devicesOf, newHardware, noCosts } from '../../../src/sim/Hardware.ts'
import { chunkedKeyValueStore } from '../../../src/sim/KeyValueStore.ts'
import { type LinkSettings, newLink } from '../../../src/sim/Link.ts'
import { crash } from '../../../src/sim/Machine.ts'
import { newRng, type Rng } from '../../../src/sim/Rng.ts'
import { randomLeader, submit } from '../../../src/sim/Simulation.ts'
import { newWorld, type SimulatedServer, type SimulatedWorld } from '../../../src/sim/World.ts'

export const pick = <A>(rng: Rng, ...choices: readonly A[]): A =>
  rng.oneOf(choices) ?? assert.fail('no choices')

/** One megabit per second, in bytes per millisecond. */
const MBIT = 125
export const LARGE_VALUE = 'x'.repeat(30_000)
/** A number of large commands that exceeds a follower's window. */
export const WINDOW_BURST =
  Math.ceil(runtimeTuning().flowControl.maxBytesInFlight / LARGE_VALUE.length) + 5

/**
 * Returns the runtime's tuning with a lower snapshot threshold, which a short run can reach. Every fifth
 * seed also lowers the limits on the log and on unsynced writes, for the same reason.
 */
const tuningOf = (seed: number, rng: Rng): Tuning => {
  const tuning = { ...runtimeTuning(), snapshotEvery: pick(rng, 5, 20, 100) }
  if (seed % 5 !== 0) return tuning
  return {
    ...tuning,
    maxLogBytes: pick(rng, 2000, 50_000, 300_000),
    maxUnsyncedWrites: pick(rng, 1, 4, 32),
  }
}

/** Submits commands that set keys which no client uses. Each such key adds a chunk to the snapshot. */
export const submitBurst = (world: SimulatedWorld, count: number, value = 'x'): void => {
  const leader = randomLeader(world)
  if (leader === undefined) return
  for (let k = 0; k < count; k++)
    submit(world, leader, { _tag: 'ClientRequest', value: `set filler${k % 6} ${value}` })
}

/** Returns a healthy cluster that has not been started. */
export const newCluster = (seed: number, observers: Pick<SimulatedWorld, 'record' | 'observe'>) => {
  const rng = newRng(seed)
  const tuning = tuningOf(seed, rng)
  const healthy: SimulationConfig = {
    ...defaultConfig,
    seed: rng.below(2 ** 32),
    options: optionsNamed(RUNTIME_OPTIONS),
    voters: pick(rng, 1, 2, 3, 3, 3, 4, 5),
    loss: 0,
    duplicate: 0,
    crash: 0,
    delay: { least: 1, most: 1 },
    downtime: { least: 1, most: 3000 },
    requests: 0,
    reads: 0,
    clients: 3,
    clientTimeout: 1500,
    think: { least: 5, most: 500 },
  }
  const link: LinkSettings = {
    latencyMs: pick(rng, 0, 5, 40),
    bytesPerMs: pick(rng, 2, 10, 1000) * MBIT,
    maxBacklogBytes: 3 * tuning.flowControl.maxBytesInFlight,
  }
  const syncMs = pick(rng, 1, 10, 40)
  const constants = { ...constantsOf(healthy), machine: chunkedKeyValueStore(1) }
  const { servers } = constants
  const hardware = newHardware(servers, link, syncMs)
  if (seed % 4 === 0)
    for (const devices of hardware.values())
      devices.costs = {
        ...noCosts,
        applyMs: pick(rng, 0, 1, 8, 20),
        snapshotMs: pick(rng, 20, 1500),
      }
  const world = newWorld(healthy, {
    ...observers,
    hardware,
    hostSettings: { ...tuning, constants },
  })

  const reconfigure = (change: Partial<SimulationConfig>): void => {
    world.config = { ...world.config, ...change }
  }
  /** The links that `heal` replaces. Messages that wait on them still arrive, but late. */
  const degraded: (readonly [source: ServerId, dest: ServerId])[] = []
  const degradeLink = (source: ServerId, dest: ServerId, change: Partial<LinkSettings>): void => {
    degraded.push([source, dest])
    devicesOf(hardware, source).linkTo.set(dest, newLink({ ...link, ...change }))
  }
  const degradeLinksOf = (id: ServerId, change: Partial<LinkSettings>): void => {
    for (const peer of servers) {
      degradeLink(id, peer, change)
      degradeLink(peer, id, change)
    }
  }
  const down = { maxBacklogBytes: 0 }
  const isolate = (id: ServerId): void => degradeLinksOf(id, down)
  /** Ends all faults. Crashed servers restart, and slow syncs finish, at their scheduled times. */
  const heal = (): void => {
    world.config = healthy
    for (const devices of hardware.values()) devices.syncMs = syncMs
    for (const [source, dest] of degraded.splice(0))
      devicesOf(hardware, source).linkTo.set(dest, newLink(link))
  }
  const disturbances: readonly ((node: SimulatedServer) => void)[] = [
    (node) => {
      if (node.up) crash(world, node)
    },
    ({ id }) => isolate(id),
    ({ id }) => degradeLink(id, pick(rng, ...servers), down),
    ({ id }) => degradeLink(pick(rng, ...servers), id, down),
    ({ id }) => degradeLinksOf(id, { bytesPerMs: 0.3 * MBIT, latencyMs: pick(rng, 5, 200) }),
    ({ id }) => (devicesOf(hardware, id).syncMs = pick(rng, 100, 700, 7000)),
    () => reconfigure({ loss: pick(rng, 0.02, 0.2) }),
    () => reconfigure({ duplicate: 0.1, delay: { least: 1, most: pick(rng, 30, 300) } }),
    () => reconfigure({ crash: 0.003 }),
    () => world.queue.add(world.nowUs, { _tag: 'Change' }),
    () => world.queue.add(world.nowUs, { _tag: 'Transfer' }),
    () => submitBurst(world, pick(rng, 10, 150)),
    () => submitBurst(world, pick(rng, 6, WINDOW_BURST), LARGE_VALUE),
    heal,
    heal,
  ]
  /** Starts a random fault, administrative request or burst of commands, or ends all faults. */
  const disturb = (): void => {
    const leader = rng.happens(0.4) ? randomLeader(world) : undefined
    pick(rng, ...disturbances)(leader ?? pick(rng, ...world.nodes))
  }
  const hangDisk = (id: ServerId): void => {
    devicesOf(hardware, id).syncMs = Infinity
  }
  /** Makes one chunk of each snapshot so large that it takes several election timeouts to reach `id`. */
  const slowDownTransfersTo = (id: ServerId): void => {
    const [offset, chunkBytes] = [pick(rng, 0, 1, 3), pick(rng, 4e6, 8e6)]
    for (const source of servers) {
      const slow = newLink({ ...link, bytesPerMs: 20 * MBIT })
      degraded.push([source, id])
      devicesOf(hardware, source).linkTo.set(id, (nowMs, bytes, m) =>
        slow(
          nowMs,
          m.type === 'InstallSnapshotRequest' && m.offset === offset ? chunkBytes : bytes,
        ),
      )
    }
  }
  return { world, disturb, isolate, hangDisk, slowDownTransfersTo, heal }
}
