/**
 * Tests whether trace validation detects a mutant. Simulates a cluster that runs the faulty rules
 * with fault injection, and checks the resulting traces. Some mutants cannot be detected this way,
 * because incorrect writes appear only after a crash and Apply effects are not logged.
 */
import { createChecker } from '../../src/check/Checker.ts'
import { createSpecCache } from '../../src/check/RaftModel.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { type Options, optionsNamed } from '../../src/raft/Server.ts'
import { plural } from '../../src/report/Format.ts'
import { type SimulationConfig, defaultConfig } from '../../src/sim/Config.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import type { CompiledSpec } from '../../src/tla/Tla.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import type { MutantResult } from './kill.ts'
import type { RequiredOptions } from './Mutant.ts'

/** Returns the compiled specification for a trace header. Results are cached by constants. */
type SpecForHeader = (header: TraceHeader) => CompiledSpec

export const makeSpecCache = async (): Promise<SpecForHeader> =>
  createSpecCache(await raftSpecification())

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
 * Yields trace lines until the simulation ends. An exception from the core also ends the trace,
 * like a panic in a real server.
 */
export function* linesOf(config: SimulationConfig, faulty: Rules): Generator<TraceLine> {
  const run = simulate(config, faulty)
  for (;;) {
    let next: ReturnType<typeof run.next>
    try {
      next = run.next()
    } catch {
      return
    }
    if (next.done === true) return
    yield next.value.line
  }
}

/** The result of checking one trace. */
type TraceResult = MutantResult | { readonly _tag: 'Undecided' }

const tryTrace = (specs: SpecForHeader, config: SimulationConfig, faulty: Rules): TraceResult => {
  const header = headerOf(config, { name: 'mutant' })
  const checker = createChecker(specs(header), header)
  let number = 1
  for (const line of linesOf(config, faulty)) {
    number += 1
    const verdict = checker.line(line, number)
    if (verdict?.verdict === 'undecided') return { _tag: 'Undecided' }
    if (verdict?.verdict !== 'diverges') continue
    const { property } = verdict.divergence
    const detail =
      property === undefined
        ? 'no action of the specification matches'
        : `${property.property} is violated`
    return { _tag: 'Killed', model: `seed ${String(config.seed)}`, depth: number, detail }
  }
  return { _tag: 'Survived', detail: '' }
}

/**
 * Checks one simulated trace per seed. Returns 'Killed' with the first seed and line that do not
 * conform, or 'Survived' if there is none.
 */
export const killByCheck = (
  specs: SpecForHeader,
  wanted: RequiredOptions,
  faulty: Rules,
  seeds = SEEDS,
): MutantResult => {
  let inconclusive = 0
  for (let seed = 1; seed <= seeds; seed++) {
    const end = tryTrace(specs, configOf(seed, wanted), faulty)
    if (end._tag === 'Killed') return end
    if (end._tag === 'Undecided') inconclusive += 1
  }
  const limits = inconclusive === 0 ? '' : `, ${String(inconclusive)} of them inconclusive`
  return { _tag: 'Survived', detail: `in ${plural(seeds, 'trace')}${limits}` }
}
