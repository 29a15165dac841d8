/** Generates varied runs of the Raft core, and feeds lines to the progress tracker. */
import { createProgressTracker } from '../../src/progress/ProgressTracker.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { defaultConfig, type SimulationConfig } from '../../src/sim/Config.ts'
import { completeHeaderOf, simulate } from '../../src/sim/Simulation.ts'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { createDice } from '../safety/adversary/Dice.ts'
import type { InMemoryTrace } from '../check/TestTraces.ts'

/** Returns a configuration with random options, size, load and faults. */
export const variedConfig = (seed: number, steps: number): SimulationConfig => {
  const dice = createDice(seed)
  let names
  do names = OPTIONS.filter(() => dice.chance(0.4))
  while (findOptionConflict(names) !== undefined)
  const options = optionsNamed(names)
  const servers = dice.pick([1, 2, 3, 3, 3, 4, 5, 5, 6, 7])
  const changesVoters = options.JointConsensus || options.SingleServerChanges
  return {
    ...defaultConfig,
    seed,
    steps,
    options,
    servers,
    voters: changesVoters ? 1 + dice.below(servers) : servers,
    changes: changesVoters ? dice.pick([1, 5]) : 0,
    transfers: options.LeadershipTransfer ? dice.pick([0, 1]) : 0,
    clients: options.ClientSessions ? 3 : 0,
    policy: { maxEntries: dice.pick([1, 4, 64]), maxChunks: 1 },
    snapshotEvery: dice.pick([3, 20, 100]),
    requests: dice.pick([2, 20, 100, 400]),
    loss: dice.pick([0, 0.01, 0.1, 0.3]),
    duplicate: dice.pick([0, 0.01, 0.2]),
    crash: dice.pick([0, 0.001, 0.005]),
    partition: dice.pick([0, 0.001, 0.01]),
    delay: { least: 1, most: dice.pick([2, 15, 60]) },
  }
}

export const simulatedTrace = (config: SimulationConfig, rules?: Rules): InMemoryTrace => ({
  header: completeHeaderOf(config, { name: 'simulator' }),
  lines: Array.from(simulate(config, rules), ({ line }) => line),
})

/** Returns the tracker's result after the last line. The first line has the number 2. */
export const progressOf = ({ header, lines }: InMemoryTrace) => {
  const tracker = createProgressTracker(header)
  for (const [k, line] of lines.entries()) tracker.add(line, { file: 'run', line: k + 2 })
  return tracker.result()
}

/** Returns the first warning that the trace would have if it ended after any of its lines. */
export const firstWarningOf = ({ header, lines }: InMemoryTrace) => {
  const tracker = createProgressTracker(header)
  for (const [k, line] of lines.entries()) {
    tracker.add(line, { file: 'run', line: k + 2 })
    const [warning] = tracker.warnings()
    if (warning !== undefined) return warning
  }
  return undefined
}
