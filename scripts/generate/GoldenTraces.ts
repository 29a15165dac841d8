/**
 * Generates the golden traces, which are runs of the specification that authors of Raft
 * implementations can test against. They consist of random walks, the shortest run to each action,
 * and the shortest run to each pair of consecutive basic Raft actions that a bounded search finds.
 */
import type { ActionName } from '../../src/raft/Actions.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import type { CompiledSpec } from '../../src/tla/Tla.ts'
import { newRng } from '../../src/sim/Rng.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../src/trace/Write.ts'
import { isNetworkAction, isPossible } from '../../src/mapping/Correspondence.ts'
import { shortestRuns, walk, type Goals } from './Runs.ts'
import { type SpecRun, traceOfRun } from './RunTrace.ts'

/** The cluster, options, and bounds for one configuration of `spec/models/MCRaft.tla`. */
interface ModelSettings {
  readonly servers: readonly string[]
  readonly initialVoters: readonly string[]
  readonly voterSets: readonly (readonly string[])[]
  /** The client IDs that session requests may use. If absent, there are no session requests. */
  readonly clientIds?: readonly number[]
  readonly options: readonly string[]
  readonly bounds: string
}

const setOf = (items: readonly string[]): string => `{${items.join(', ')}}`
const numbers = (items: readonly number[]): string => setOf(items.map(String))
const strings = (texts: readonly string[]): string => setOf(texts.map((text) => `"${text}"`))

const configuration = (setting: ModelSettings): string =>
  `SPECIFICATION Spec
CONSTRAINT Bounded
CONSTANTS
  Server = ${strings(setting.servers)}
  InitialVoters = ${strings(setting.initialVoters)}
  Value = {"x", "y"}
  VoterSets = ${setOf(setting.voterSets.map(strings))}
  ClientId = ${numbers(setting.clientIds ?? [])}
  SequenceNum = ${numbers(setting.clientIds === undefined ? [] : [1, 2])}
  MaxSessions = 1
  Nil = Nil
  Options = ${strings(setting.options)}
  ${setting.bounds}
`

/**
 * Returns settings for two servers, a model small enough for breadth-first search to reach deep
 * goals.
 */
const twoServers = (bounds: string, options: readonly string[]): ModelSettings => ({
  servers: ['s1', 's2'],
  initialVoters: ['s1', 's2'],
  voterSets: [],
  options,
  bounds,
})
const basicSettings = twoServers('MaxTerm = 2  MaxLog = 1  MaxMessages = 2  MaxCopies = 1', [])

const logBounds = (maxLog: number): string =>
  `MaxTerm = 1  MaxLog = ${String(maxLog)}  MaxMessages = 1  MaxCopies = 1`

/**
 * Model settings that together enable every optional action. The shortest run to an action is
 * generated from the first model in this list that allows the action. Models with membership
 * changes start with s2 outside the cluster.
 */
const optionSettings: readonly ModelSettings[] = [
  twoServers(logBounds(2), ['PreVote']),
  twoServers(logBounds(2), ['CheckQuorum']),
  twoServers(logBounds(2), ['LeadershipTransfer']),
  { ...twoServers(logBounds(2), ['JointConsensus']), initialVoters: ['s1'], voterSets: [['s2']] },
  { ...twoServers(logBounds(2), ['JointConsensus', 'CatchUp']), initialVoters: ['s1'] },
  { ...twoServers(logBounds(3), ['SingleServerChanges']), initialVoters: ['s1'] },
  {
    ...twoServers(logBounds(1), ['Compaction']),
    servers: ['s1', 's2', 's3'],
    initialVoters: ['s1', 's2', 's3'],
  },
  { ...twoServers(logBounds(2), ['ClientSessions']), clientIds: [1] },
  twoServers(logBounds(2), ['ReadIndex']),
  twoServers(logBounds(2), ['ReadIndex', 'LeaseRead', 'CheckQuorum']),
  twoServers(logBounds(1), ['AsynchronousStorage']),
]

const allows = ({ options }: ModelSettings, action: ActionName): boolean =>
  isPossible(action, optionsNamed(options))

/**
 * Returns the actions that `optionSettings[k]` allows, except those that basic Raft or an earlier
 * element of `optionSettings` already allows.
 */
const actionsFirstAllowedBy = (setting: ModelSettings, k: number): readonly ActionName[] =>
  ACTIONS.filter(
    (action) =>
      allows(setting, action) &&
      ![basicSettings, ...optionSettings.slice(0, k)].some((earlier) => allows(earlier, action)),
  )

const walkSetting = (options: readonly string[]): ModelSettings => ({
  servers: ['s1', 's2', 's3'],
  initialVoters: ['s1', 's2', 's3'],
  voterSets: options.includes('JointConsensus')
    ? [
        ['s1', 's2'],
        ['s2', 's3'],
        ['s1', 's2', 's3'],
      ]
    : [],
  options,
  bounds: 'MaxTerm = 4  MaxLog = 4  MaxMessages = 4  MaxCopies = 2',
})

/** The combinations of options for which random walks are generated. */
const walkOptions: readonly (readonly string[])[] = [
  [],
  ['ConflictHint'],
  ['LeaderNoOp'],
  ['ConflictHint', 'LeaderNoOp'],
  ['PreVote', 'CheckQuorum'],
  ['LeadershipTransfer'],
  ['JointConsensus', 'CatchUp'],
  ['SingleServerChanges', 'LeaderNoOp'],
  ['Compaction', 'LeaderNoOp'],
  ['ReadIndex', 'LeaderNoOp'],
  ['ReadIndex', 'LeaseRead', 'CheckQuorum', 'LeaderNoOp'],
  ['AsynchronousStorage', 'LeaderNoOp'],
]

/** The number of (state, last action) pairs after which a search for shortest runs stops. */
const maxVisited = 400_000
const walkLength = 100
const walksPerOptionSet = 2
/**
 * At each step of a random walk, actions that disrupt progress are eligible with probability 1 /
 * `rarity`.
 */
const rarity = 12
const rare: ReadonlySet<string> = new Set([
  'Timeout',
  'Restart',
  'DropMessage',
  'DuplicateMessage',
  'BecomePreCandidate',
  'LeaderContactLapsed',
  'QuorumContactLapsed',
  'TimeoutNow',
])

const ndjson = (machine: CompiledSpec, run: SpecRun): string => {
  const { header, lines } = traceOfRun(machine.specification, run)
  return `${[headerText(header), ...lines.map(lineText)].join('\n')}\n`
}

const walkWith = (machine: CompiledSpec, seed: number): SpecRun => {
  const rng = newRng(seed)
  const choose = (bound: number): number => rng.below(Math.max(1, bound))
  return walk(machine, walkLength, choose, rare, rarity)
}

/**
 * Defines one search goal for each of the given actions. A run reaches the goal if it ends with
 * that action.
 */
const actionGoals =
  (wanted: readonly string[]): Goals =>
  (name) =>
    wanted.includes(name) ? [name] : []

/** Defines one goal for each server action and one for each pair of consecutive server actions. */
const actionPairGoals: Goals = (name, before) => {
  if (isNetworkAction(name)) return []
  const pair = before === undefined || isNetworkAction(before) ? [] : [before]
  return [name, ...pair.map((first) => `${first}-${name}`)]
}

/**
 * Returns a (path, content) pair for the shortest run to each goal. The directory is named after
 * the TLA+ module that defines the run's last action.
 */
const shortest = (
  machine: CompiledSpec,
  goals: Goals,
  wanted = Infinity,
): readonly (readonly [string, string])[] => {
  const { definitions } = machine.specification
  return [...shortestRuns(machine, goals, maxVisited, wanted)].map(([goal, run]) => {
    const action = goal.split('-').at(-1) ?? goal
    const section = definitions.get(action)?.module ?? 'Raft'
    return [`${section}/${goal}.ndjson`, ndjson(machine, run)] as const
  })
}

const walks = (machine: CompiledSpec, options: readonly string[], first: number) =>
  Array.from({ length: walksPerOptionSet }, (_, k) => first + k).map((seed) => {
    const run = walkWith(machine, seed)
    const name = `walks/${[...options, `seed${String(seed)}`].join('-')}`
    return [`${name}.ndjson`, ndjson(machine, run)] as const
  })

/**
 * Returns the content of every golden trace, keyed by its path under `traces/golden`.
 *
 * @param machineFor compiles `spec/models/MCRaft.tla` with the given TLC configuration
 */
export const goldenTraces = (
  machineFor: (configuration: string) => CompiledSpec,
): ReadonlyMap<string, string> => {
  const traces = [
    ...shortest(machineFor(configuration(basicSettings)), actionPairGoals),
    ...optionSettings.flatMap((setting, k) => {
      const wanted = actionsFirstAllowedBy(setting, k)
      return shortest(machineFor(configuration(setting)), actionGoals(wanted), wanted.length)
    }),
    ...walkOptions.flatMap((options, k) =>
      walks(machineFor(configuration(walkSetting(options))), options, 1 + k * walksPerOptionSet),
    ),
  ]
  return new Map(traces.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}
