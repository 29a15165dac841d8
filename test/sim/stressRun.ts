/**
 * Short simulations under heavy faults, for tests that examine every step of the core. Each seed also
 * picks the rates of faults and requests (swarm testing), because a rare state often needs one kind
 * of fault to be frequent and another to be absent.
 */
import type { HostStep } from '../../src/host/HostStep.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { defaultConfig, type SimulationConfig } from '../../src/sim/Config.ts'
import { newRng } from '../../src/sim/Rng.ts'
import { run, start } from '../../src/sim/Simulation.ts'
import { newWorld } from '../../src/sim/World.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { deepFreeze } from '../raft/deepFreeze.ts'

export interface StressRun {
  readonly constants: Constants
  /** Every step of the core, in order. A restart is not a step, but it has a trace line. */
  readonly steps: readonly HostStep[]
  readonly lines: readonly TraceLine[]
}

const stressConfig = (seed: number, names: readonly string[], servers: number) => {
  const rng = newRng(seed)
  const oneOf = (...choices: readonly number[]): number => rng.oneOf(choices) ?? 0
  const options = optionsNamed(names)
  const changesMembership = options.JointConsensus || options.SingleServerChanges
  return {
    ...defaultConfig,
    seed,
    options,
    servers,
    steps: 300,
    voters: changesMembership ? oneOf(2, 3) : servers,
    // With one entry per request, leaderCommit is often past the request's last entry.
    policy: { maxEntries: oneOf(1, 1, 4), maxChunks: 1 },
    loss: oneOf(0.02, 0.1, 0.3),
    duplicate: oneOf(0.05, 0.3),
    delay: { least: 1, most: oneOf(15, 60, 200) },
    heartbeat: oneOf(50, 140),
    crash: oneOf(0.005, 0.03),
    partition: oneOf(0, 0.02, 0.1),
    partitionTime: { least: 100, most: 600 },
    write: { least: 1, most: oneOf(20, 200) },
    snapshotEvery: oneOf(1, 2, 4),
    requests: options.ClientSessions ? 0 : oneOf(2, 10, 40),
    reads: oneOf(3, 20),
    transfers: options.LeadershipTransfer ? oneOf(1, 5) : 0,
    changes: changesMembership ? oneOf(2, 10) : 0,
    clients: options.ClientSessions ? oneOf(1, 2, 3) : 0,
    clientTimeout: oneOf(30, 200),
    maxSessions: oneOf(1, 2, 3),
  } satisfies SimulationConfig
}

/** Simulates 300 steps. Every state is frozen, so a rule that mutates one throws. */
export const stressRun = (seed: number, options: readonly string[], servers = 3): StressRun => {
  const steps: HostStep[] = []
  const world = newWorld(stressConfig(seed, options, servers), {
    observe: ({ effects }) => {
      for (const effect of effects)
        if (effect._tag === 'Record') steps.push(deepFreeze(effect.step))
    },
  })
  start(world)
  const lines = Array.from(run(world), ({ line }) => line)
  return { constants: deepFreeze(world.constants), steps, lines }
}

/** Returns the runs with seeds 1 through `count`. */
export const stressRuns = (count: number, options: readonly string[], servers = 3) =>
  Array.from({ length: count }, (_, k) => stressRun(k + 1, options, servers))
