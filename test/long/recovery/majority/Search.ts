/** Searches for reachable states from which a live quorum makes no progress, although §2 promises it. */
import type { Mutant } from '../../../../scripts/mutants/Mutant.ts'
import type { Rules } from '../../../../src/raft/Actions.ts'
import { isJoint } from '../../../../src/raft/Configuration.ts'
import { initialServer } from '../../../../src/raft/Disk.ts'
import { lastTerm } from '../../../../src/raft/Log.ts'
import { findOptionConflict } from '../../../../src/raft/OptionConflicts.ts'
import { constantsOf, optionsNamed, type Server } from '../../../../src/raft/Server.ts'
import { configurationOf } from '../../../../src/raft/ServerConfiguration.ts'
import { newRng, type Rng } from '../../../../src/sim/Rng.ts'
import { createAdversary } from './Adversary.ts'
import { type CoreCluster, leadersOf, pick } from './CoreCluster.ts'
import { runFairly } from './FairRun.ts'
import { chooseSurvivors } from './Survivors.ts'

export const STATES_PER_SEED = 20
const MAX_MOVES_BETWEEN_STATES = 50

export interface MajorityResult {
  /** The unmet goal, and lines that describe the stuck cluster. Null if every state led to progress. */
  readonly stuck: { readonly goal: string; readonly details: readonly string[] } | null
  /** The number of tested states of each kind. */
  readonly counts: ReadonlyMap<string, number>
}

/**
 * Returns compatible options. Of every six seeds, exactly one has ConfigurationAppliedLate, and at least
 * two have both AsynchronousStorage and Compaction.
 */
const randomOptions = (seed: number, rng: Rng): readonly string[] => {
  const names = Object.keys(optionsNamed([])).filter((name) => {
    if (name === 'ConfigurationAppliedLate') return seed % 6 === 0
    if (seed % 3 === 1 && (name === 'AsynchronousStorage' || name === 'Compaction')) return true
    return rng.happens(0.55)
  })
  return findOptionConflict(names) === undefined ? names : randomOptions(seed, rng)
}

const randomCluster = (options: readonly string[], rng: Rng, rules?: Rules): CoreCluster => {
  const ids = ['s1', 's2', 's3', 's4', 's5'].slice(0, pick(rng, [2, 3, 3, 3, 4, 4, 5, 5]))
  const canGrow = options.includes('JointConsensus') || options.includes('SingleServerChanges')
  const initialVoters = canGrow ? ids.slice(0, 1 + rng.below(ids.length)) : ids
  const constants = constantsOf(pick(rng, [ids, initialVoters]), { options, initialVoters })
  return {
    constants,
    policy: { maxEntries: pick(rng, [1, 2, 64]), maxChunks: pick(rng, [1, 2]) },
    rules,
    servers: new Map(ids.map((id) => [id, initialServer(constants, id)])),
    network: [],
    mostCommitted: initialServer(constants, 's1'),
  }
}

const kindsOf = (
  survivors: CoreCluster,
  clusterSize: number,
): Readonly<Record<string, boolean>> => {
  const { constants } = survivors
  const { AsynchronousStorage, Compaction, ConfigurationAppliedLate } = constants.options
  const live = [...survivors.servers.values()]
  return {
    'states with AsynchronousStorage and Compaction': AsynchronousStorage && Compaction,
    'states with ConfigurationAppliedLate': ConfigurationAppliedLate,
    'states without ConfigurationAppliedLate': !ConfigurationAppliedLate,
    'states with a server down': live.length < clusterSize,
    'states with a snapshot': live.some((s) => s.snapshot.lastIncludedIndex > 0),
    'states with a joint configuration': live.some((s) => isJoint(configurationOf(constants, s))),
    'states without a leader': leadersOf(survivors).length === 0,
  }
}

const describeServer = ({ constants }: CoreCluster, s: Server): string =>
  JSON.stringify({
    id: s.id,
    currentTerm: s.currentTerm,
    lastIncludedIndex: s.snapshot.lastIncludedIndex,
    commitIndex: s.commitIndex,
    lastLogIndex: s.log.length,
    lastLogTerm: lastTerm(s.log),
    configuration: configurationOf(constants, s),
    role: s.role,
  })

/** Tests states along one adversarial run, and stops at the first from which the cluster is stuck. */
export const searchSeed = (seed: number, rules?: Rules): MajorityResult => {
  const rng = newRng(seed)
  const options = randomOptions(seed, rng)
  const cluster = randomCluster(options, rng, rules)
  const move = createAdversary(cluster, rng)
  const counts = new Map<string, number>()
  for (let state = 0; state < STATES_PER_SEED; state++) {
    for (let moves = rng.below(MAX_MOVES_BETWEEN_STATES); moves >= 0; moves--) move()
    const survivors = chooseSurvivors(cluster, rng)
    for (const [kind, holds] of Object.entries(kindsOf(survivors, cluster.servers.size)))
      counts.set(kind, (counts.get(kind) ?? 0) + Number(holds))
    const goal = runFairly(survivors, rng)
    if (goal === undefined) continue
    const servers = [...survivors.servers.values()].map((s) => describeServer(survivors, s))
    return { stuck: { goal, details: [`options: ${options.join()}`, ...servers] }, counts }
  }
  return { stuck: null, counts }
}

/** Returns the first of the seeds in which the mutant is stuck and the core is not, or undefined. */
export const detectMutant = (
  { options, replaces }: Mutant,
  seeds: readonly number[],
): { readonly seed: number; readonly goal: string } | undefined => {
  for (const seed of seeds) {
    const names = randomOptions(seed, newRng(seed))
    if (Object.entries(options).some(([name, isOn]) => names.includes(name) !== isOn)) continue
    const { stuck } = searchSeed(seed, replaces)
    if (stuck !== null && searchSeed(seed).stuck === null) return { seed, goal: stuck.goal }
  }
  return undefined
}
