/**
 * Measures how long a cluster has no leader after its leader crashes, as in §9.3 and Figure 16.
 * Like the paper's experiment, this is a worst case. The last heartbeat reaches all followers at
 * the same time, and two of the four followers cannot win because their logs are shorter.
 */
import type { RangeMs } from '../../../src/host/HostSettings.ts'
import { emptyDisk } from '../../../src/raft/Disk.ts'
import { fromEntries } from '../../../src/raft/Log.ts'
import { namesOf } from '../../../src/trace/RaftTrace.ts'
import { type SimulationConfig, defaultConfig } from '../../../src/sim/Config.ts'
import { boot } from '../../../src/sim/Machine.ts'
import { US_PER_MS } from '../../../src/sim/Rng.ts'
import { run } from '../../../src/sim/Simulation.ts'
import { newWorld, type SimulatedWorld } from '../../../src/sim/World.ts'

/** The timing parameters of the experiment, in milliseconds. */
export type ElectionTiming = Pick<SimulationConfig, 'electionTimeout' | 'delay' | 'disk'>

/** A trial gives up after this many maximum election timeouts. */
export const MAX_ELECTION_TIMEOUTS = 50

const reliable = { loss: 0, duplicate: 0, crash: 0, requests: 0, steps: Number.MAX_SAFE_INTEGER }

/** Returns a cluster in term 1 whose first server, the former leader, is down. */
const leaderlessCluster = (config: SimulationConfig): SimulatedWorld => {
  const world = newWorld(config)
  world.nodes.forEach((node, k) => {
    const entries = ['x', 'y'].slice(0, k < 3 ? 2 : 1).map((value) => ({ term: 1, value }))
    node.disk = { ...emptyDisk(world.constants), currentTerm: 1, log: fromEntries(entries) }
    if (k > 0) boot(world, node)
  })
  return world
}

/**
 * Runs one trial. The leader crashes at a random time within its heartbeat interval, which is half
 * the minimum election timeout. Returns the milliseconds from the crash until a server receives
 * AppendEntries from a new leader, or Infinity if that takes longer than MAX_ELECTION_TIMEOUTS
 * times the maximum election timeout.
 */
export const timeWithoutLeaderMs = (timing: ElectionTiming, seed: number): number => {
  const world = leaderlessCluster({ ...defaultConfig, ...reliable, ...timing, seed })
  const heartbeatInterval: RangeMs = { least: 0, most: timing.electionTimeout.least / 2 }
  const crashedAtUs = world.rng.durationUs(heartbeatInterval)
  for (const { line } of run(world)) {
    const elapsedMs = (world.nowUs - crashedAtUs) / US_PER_MS
    if (elapsedMs > MAX_ELECTION_TIMEOUTS * timing.electionTimeout.most) break
    if (namesOf(line).includes('HandleAppendEntriesRequest')) return elapsedMs
  }
  return Number.POSITIVE_INFINITY
}
