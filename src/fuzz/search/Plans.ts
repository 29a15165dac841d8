/**
 * Chooses the cluster and the faults of each run of the search. Each run leaves out some kinds of faults
 * entirely, which reaches deeper states than always mixing all of them (swarm testing, Groce et al., 2012).
 */
import * as E from 'fp-ts/lib/Either.js'
import { findOptionConflict } from '../../raft/OptionConflicts.ts'
import type { OptionName } from '../../raft/Constants.ts'
import { serverIds } from '../../sim/Config.ts'
import { newRng, type Rng } from '../../sim/Rng.ts'
import type { InitRequest } from '../../trace/Adapter.ts'
import { OPTIONS } from '../../trace/RaftTrace.ts'
import type { RunPlan } from '../AdapterRun.ts'
import type { AdapterClient, AdapterResult } from '../Client.ts'
import type { Inputs, Schedule } from '../Schedule.ts'
import { type Chooser, createChooser, type FaultMix } from './Choices.ts'
import { leaderRounds } from './LeaderRounds.ts'
import { randomWalk } from './RandomWalk.ts'
import type { InputClassCounts } from './InputClasses.ts'
import { type FuzzStage, STAGE_OPTIONS, stagesThrough } from '../Stages.ts'

/** The cluster sizes, in rotation. Small clusters reach the same input classes in fewer steps. */
const SIZES = [3, 4, 2, 3, 1, 5, 3, 4, 3, 6, 3, 2, 4, 3, 5, 3, 7]
/** The cluster sizes for leader rounds, which need a minority to leave behind. */
const ROUNDS_SIZES = [3, 4, 3, 4, 5]
/** The number of runs with leader rounds that follow the walks of one cluster. */
const ROUNDS_PER_WALK = 3
export const MAX_CLUSTER_SIZE = 7
/** The maximum number of consecutive runs of one cluster. */
const MAX_REPEATS = 2

/** The options that an option needs, or without which it has no effect. */
const COMPANIONS: Partial<Record<OptionName, readonly (readonly OptionName[])[]>> = {
  Pipelining: [['ConflictHint']],
  LeaseRead: [['ReadIndex', 'CheckQuorum']],
  ...Object.fromEntries(
    (['CatchUp', 'ProgressReset', 'ConfigurationAppliedLate'] as const).map((option) => [
      option,
      [['JointConsensus'], ['SingleServerChanges']],
    ]),
  ),
}

/** The clusters that an adapter accepts. */
export interface SupportedClusters {
  readonly sizes: readonly number[]
  /** For each supported option, the sets of options that enable it. */
  readonly features: ReadonlyMap<OptionName, readonly (readonly OptionName[])[]>
  /** The options to request if the adapter refuses basic Raft. */
  readonly required: readonly OptionName[]
  /** The adapter's reason for refusing basic Raft on three servers, if it did. */
  readonly rejection?: string | undefined
}

/** Finds the cluster sizes and options that an adapter accepts, by requesting each of them. Returns a `Left` if the process fails. */
export const probe = async (client: AdapterClient): AdapterResult<SupportedClusters> => {
  const features = new Map<OptionName, (readonly OptionName[])[]>()
  const sizes: number[] = []
  let required: readonly OptionName[] | undefined
  let rejection: string | undefined
  const wanted = OPTIONS.flatMap((option) =>
    (COMPANIONS[option] ?? [[]]).map((others) => [option, ...others]),
  )
  for (const size of [3, 5, 4, 2, 1, 6, 7])
    for (const options of required === undefined ? [[], ...wanted] : [required]) {
      const response = await client.begin({ servers: serverIds(size), options })
      if (E.isLeft(response)) return response
      if ('refused' in response.right) rejection ??= response.right.refused
      else {
        const [option] = options
        required ??= options
        sizes.push(size)
        if (option !== undefined && (response.right.options ?? options).includes(option))
          features.set(option, [...(features.get(option) ?? []), options])
      }
    }
  return E.right({
    sizes: [...new Set(sizes)].toSorted(),
    features,
    required: required ?? [],
    rejection,
  })
}

const pick = <A>(rng: Rng, first: A, ...others: readonly A[]): A =>
  rng.oneOf([first, ...others]) ?? first

const randomMix = (rng: Rng): FaultMix => ({
  load: pick(rng, 0.05, 0.2, 0.8),
  loss: pick(rng, 0, 0, 0.05, 0.2),
  reordering: pick(rng, 0, 0.2, 0.9),
  duplication: pick(rng, 0, 0.03, 0.15),
  shortening: pick(rng, 0, 0.1, 0.4),
  impatience: pick(rng, 0, 0.3, 1, 1),
  partition: pick(rng, 0, 0.02, 0.05),
  asymmetry: pick(rng, 0, 0.3, 0.7),
  isolation: pick(rng, 0.2, 0.5, 0.65),
  crash: pick(rng, 0, 0.02),
  batchSize: pick(rng, 1, 1, 3, 6),
  weights: {
    timeout: pick(rng, 0.05, 0.2, 0.6),
    restart: pick(rng, 0, 0.1, 0.4),
    command: pick(rng, 0.5, 1.5, 3),
    snapshot: pick(rng, 0.2, 1, 4),
    change: pick(rng, 0.1, 1, 3),
    read: pick(rng, 0.1, 0.5),
  },
})

/** Returns a random subset of the supported options. */
const randomOptions = (rng: Rng, { features, required }: SupportedClusters) => {
  const share = pick(rng, 0.15, 0.4, 0.8)
  return [...features.values()]
    .map((sets) => ({ options: rng.oneOf(sets) ?? [], key: rng.fraction() }))
    .filter(({ key }) => key < share)
    .toSorted((a, b) => a.key - b.key)
    .reduce(
      (all, { options }) => (findOptionConflict([...all, ...options]) ? all : [...all, ...options]),
      required,
    )
}

/** Returns one supported option for each stage so far that has options. */
const stageOptions = (rng: Rng, { features, required }: SupportedClusters, stage: FuzzStage) =>
  stagesThrough(stage)
    .map((each) => (STAGE_OPTIONS[each] ?? []).filter((option) => features.has(option)))
    .filter((options) => !options.some((option) => required.includes(option)))
    .flatMap((options) => rng.oneOf(options) ?? [])
    .concat(required)

const randomCluster = (
  rng: Rng,
  size: number,
  supported: SupportedClusters,
  stage: FuzzStage | undefined,
): InitRequest => {
  const servers = serverIds(size)
  const chosen =
    stage === undefined ? randomOptions(rng, supported) : stageOptions(rng, supported, stage)
  const options = OPTIONS.filter((option) => chosen.includes(option))
  const canGrow = options.includes('JointConsensus') || options.includes('SingleServerChanges')
  const voters = canGrow ? Math.max(1, servers.length - pick(rng, 0, 0, 1, 1, 2)) : servers.length
  return {
    servers,
    ...(voters < servers.length && { initialVoters: servers.slice(0, voters) }),
    ...(options.includes('ClientSessions') && rng.happens(0.7) && { maxSessions: 2 }),
    options,
  }
}

/**
 * Yields the plans of a search, forever. A cluster gets further walks while they reach new input classes.
 * The plans depend on the seed and on the implementation's responses, but not on time.
 */
export function* searchPlans(
  seed: number,
  supported: SupportedClusters,
  counts: InputClassCounts,
  stage?: FuzzStage,
): Generator<RunPlan, never, undefined> {
  const rng = newRng(seed)
  const clusterFor = (wanted: readonly number[], turn: number): InitRequest => {
    const sizes = wanted.filter((size) => supported.sizes.includes(size))
    return randomCluster(
      rng,
      sizes[turn % sizes.length] ?? supported.sizes[0] ?? 3,
      supported,
      stage,
    )
  }
  const planOf = (cluster: InitRequest, play: (chooser: Chooser) => Inputs): RunPlan => {
    const [runSeed, mix] = [rng.below(2 ** 32), randomMix(rng)]
    const schedule: Schedule = function* (view) {
      yield* play(createChooser(view, runSeed, mix, counts))
      return 0
    }
    return { cluster, schedule, mode: 'recovery', stage }
  }
  for (let turn = 0; ; turn++) {
    const cluster = clusterFor(SIZES, turn)
    const steps = pick(rng, 30, 60, 100) * Math.min(cluster.servers.length, 5)
    for (let k = 0, known = -1; k < MAX_REPEATS && counts.size > known; k++) {
      known = counts.size
      yield planOf(cluster, (chooser) => randomWalk(chooser, steps))
    }
    for (let k = 0; k < ROUNDS_PER_WALK; k++)
      yield planOf(clusterFor(ROUNDS_SIZES, ROUNDS_PER_WALK * turn + k), leaderRounds)
  }
}
