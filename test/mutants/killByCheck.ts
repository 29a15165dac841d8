/**
 * Tests whether trace validation detects a mutant. Simulates a cluster that runs the faulty rules
 * with fault injection, and checks the resulting traces. Some mutants cannot be detected this way,
 * because incorrect writes appear only after a crash and responses to clients are not logged.
 */
import { isLeft } from 'fp-ts/lib/Either.js'
import { failsRun } from '../../src/check/ConformanceResult.ts'
import type { CheckedRun } from '../../src/check/runs/checkRun.ts'
import { checkRuns } from '../../src/check/runs/checkRuns.ts'
import { textSource } from '../../src/check/runs/TraceSources.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import type { Options } from '../../src/raft/Constants.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { plural } from '../../src/report/Format.ts'
import { type SimulationConfig, defaultConfig } from '../../src/sim/Config.ts'
import { completeHeaderOf, simulate } from '../../src/sim/Simulation.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../src/trace/Write.ts'
import type { MutantResult } from './Kill.ts'
import type { RequiredOptions } from '../../scripts/mutants/Mutant.ts'

/** The number of traces to simulate per mutant. Each has at most LINES lines. */
export const SEEDS = 20
const LINES = 400

/**
 * Returns the simulation's cluster size, initial voter count, and membership change rate. With
 * membership changes, three of five servers start as voters.
 */
const clusterOf = (seed: number, { JointConsensus, SingleServerChanges }: Partial<Options>) =>
  JointConsensus === true || SingleServerChanges === true
    ? { servers: 5, voters: 3, changes: 3 }
    : { servers: seed % 5 === 0 ? 5 : 3, voters: 5, changes: 0 }

/**
 * Returns the configuration of a simulation with every kind of fault. The seed also determines
 * ConflictHint and LeaderNoOp, unless the mutant's options set them.
 */
export const configOf = (seed: number, { options }: RequiredOptions): SimulationConfig => ({
  ...defaultConfig,
  ...clusterOf(seed, options),
  transfers: options.LeadershipTransfer === true ? 3 : 0,
  steps: LINES,
  seed,
  loss: 0.05,
  duplicate: 0.05,
  crash: 0.03,
  requests: 60,
  partition: 0.005,
  policy: { maxEntries: seed % 4 === 0 ? 1 : 16, maxChunks: 1 },
  options: {
    ...optionsNamed([]),
    ConflictHint: seed % 2 === 0,
    LeaderNoOp: seed % 3 === 0,
    ...options,
  },
})

/**
 * Yields steps until the simulation ends. An exception from the core also ends the run, like a
 * panic in a real server.
 */
export function* stepsOf(config: SimulationConfig, faulty: Rules) {
  try {
    yield* simulate(config, faulty)
  } catch {
    return
  }
}

export const linesOf = (config: SimulationConfig, faulty: Rules): readonly TraceLine[] =>
  Array.from(stepsOf(config, faulty), ({ line }) => line)

/** Checks one simulated run as `check` does by default. Returns a problem if it is unusable. */
const checkSimulation = async (config: SimulationConfig, faulty: Rules) => {
  const header = headerText(completeHeaderOf(config, { name: 'mutant' }))
  const text = [header, ...linesOf(config, faulty).map(lineText), ''].join('\n')
  const runs = await checkRuns([textSource('trace', text)])
  if (isLeft(runs)) return runs
  const [run] = runs.right
  if (run === undefined) throw new Error('expected the trace to contain a run')
  return run.check()
}

/** Returns the most serious violation and the first failing deviation, where they exist. */
const findingsOf = ({ safety, conformance }: CheckedRun) => {
  const [violation] = safety.violations
  const deviation = conformance?.deviations.find((each) => failsRun(each))
  return [
    violation && { line: violation.witness.at(-1)?.line ?? 1, text: `violates ${violation.rule}` },
    deviation && { line: deviation.first.line, text: `deviates (${deviation.name})` },
  ].filter((finding) => finding !== undefined)
}

/**
 * Checks one simulated trace per seed. Returns 'Killed' with the first seed and line that `check`
 * rejects. Otherwise, returns 'Survived' and lists the benign deviations that occurred.
 */
export const killByCheck = async (
  wanted: RequiredOptions,
  faulty: Rules,
  seeds = SEEDS,
): Promise<MutantResult> => {
  const benign = new Set<string>()
  let inconclusive = 0
  for (let seed = 1; seed <= seeds; seed++) {
    const killed = { _tag: 'Killed', model: `seed ${String(seed)}` } as const
    const checked = await checkSimulation(configOf(seed, wanted), faulty)
    if (isLeft(checked))
      return { ...killed, depth: checked.left.line ?? 1, detail: checked.left.message }
    const { verdict, conformance } = checked.right
    if (verdict === 'failed') {
      const findings = findingsOf(checked.right)
      const depth = Math.min(...findings.map(({ line }) => line))
      return { ...killed, depth, detail: findings.map(({ text }) => text).join(', ') }
    }
    if (verdict === 'inconclusive') inconclusive += 1
    for (const { name } of conformance?.deviations ?? []) benign.add(name)
  }
  const details = [
    `in ${plural(seeds, 'trace')}`,
    ...(inconclusive === 0 ? [] : [`${String(inconclusive)} of them inconclusive`]),
    ...(benign.size === 0 ? [] : [`benign: ${[...benign].join(', ')}`]),
  ]
  return { _tag: 'Survived', detail: details.join(', ') }
}
