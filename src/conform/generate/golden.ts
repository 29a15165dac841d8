/**
 * The golden traces: runs that the specification generated, for whoever writes a Raft. The shortest
 * run to each action and to each pair of consecutive actions, and random walks.
 */
import type { ActionName } from '../../raft/Actions.ts'
import { optionsNamed } from '../../raft/Server.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import { draw, seeded } from '../../sim/Random.ts'
import { writeItf } from '../../trace/itf.ts'
import { ACTIONS } from '../../trace/RaftTrace.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { isPossible } from '../../mapping/Correspondence.ts'
import { itfOfRun } from './RunItf.ts'
import { shortestRuns, walk, type Goals } from './Runs.ts'
import { traceOfRun } from './RunTrace.ts'
import { runToJson, type Run } from './SpecRun.ts'

/** A cluster, and what leaves it free to do, for `spec/models/MCRaft.tla`. */
interface Setting {
  readonly servers: readonly string[]
  readonly initialVoters: readonly string[]
  readonly voterSets: readonly (readonly string[])[]
  /** What the requests of a session bear as its id; absent: there are none. */
  readonly clientIds?: readonly number[]
  readonly options: readonly string[]
  readonly bounds: string
}

const setOf = (items: readonly string[]): string => `{${items.join(', ')}}`
const numbers = (items: readonly number[]): string => setOf(items.map(String))
const strings = (texts: readonly string[]): string => setOf(texts.map((text) => `"${text}"`))

const configuration = (setting: Setting): string =>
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

/** Two servers and few messages, so that the shortest run to a distant goal is still found. */
const small = (bounds: string, options: readonly string[]): Setting => ({
  servers: ['s1', 's2'],
  initialVoters: ['s1', 's2'],
  voterSets: [],
  options,
  bounds,
})
const ofTheCore = small('MaxTerm = 2  MaxLog = 1  MaxMessages = 2  MaxCopies = 1', [])

const entries = (most: number): string =>
  `MaxTerm = 1  MaxLog = ${String(most)}  MaxMessages = 1  MaxCopies = 1`

/** Under which every action can happen, each in the first that allows it; who may join waits outside. */
const ofOptions: readonly Setting[] = [
  small(entries(2), ['PreVote']),
  small(entries(2), ['CheckQuorum']),
  small(entries(2), ['LeadershipTransfer']),
  { ...small(entries(2), ['JointConsensus']), initialVoters: ['s1'], voterSets: [['s2']] },
  { ...small(entries(2), ['JointConsensus', 'CatchUp']), initialVoters: ['s1'] },
  { ...small(entries(3), ['SingleServerChanges']), initialVoters: ['s1'] },
  {
    ...small(entries(1), ['Compaction']),
    servers: ['s1', 's2', 's3'],
    initialVoters: ['s1', 's2', 's3'],
  },
  { ...small(entries(2), ['ClientSessions']), clientIds: [1] },
  small(entries(2), ['ReadIndex']),
  small(entries(2), ['ReadIndex', 'LeaseRead', 'CheckQuorum']),
  small(entries(1), ['AsynchronousStorage']),
]

const allows = ({ options }: Setting, action: ActionName): boolean =>
  isPossible(action, optionsNamed(options))

/** The actions that no setting before this one allows. */
const newIn = (setting: Setting, k: number): readonly ActionName[] =>
  ACTIONS.filter(
    (action) =>
      allows(setting, action) &&
      ![ofTheCore, ...ofOptions.slice(0, k)].some((earlier) => allows(earlier, action)),
  )

const walkSetting = (options: readonly string[]): Setting => ({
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

/** The options under which the walks are taken. */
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

/** How many pairs of a state and the action that led to it are looked at for the shortest runs. */
const mostLookedAt = 400_000
const walkLength = 100
const walksEach = 2
/** What keeps a cluster from getting anywhere is taken about once in so many steps. */
const rarity = 12
const rare: ReadonlySet<string> = new Set([
  ...['Timeout', 'Restart', 'DropMessage', 'DuplicateMessage'],
  ...['BecomePreCandidate', 'LeaderContactLapsed', 'QuorumContactLapsed', 'TimeoutNow'],
])

const networkActions: ReadonlySet<string> = new Set(['DropMessage', 'DuplicateMessage'])

const ndjson = (run: Run): string => {
  const { header, lines } = traceOfRun(run)
  return `${[headerText(header), ...lines.map(lineText)].join('\n')}\n`
}

const walkWith = (machine: CompiledSpec, seed: number): Run => {
  let rng = seeded(seed)
  const choose = (bound: number): number => {
    const [n, next] = draw(rng, Math.max(1, bound))
    rng = next
    return n
  }
  return runToJson(machine.specification, walk(machine, walkLength, choose, rare, rarity))
}

/** Each action by itself, of those that are looked for. */
const among =
  (wanted: readonly string[]): Goals =>
  ({ name }) =>
    wanted.includes(name) ? [name] : []

/** Each action, and each pair of actions that directly follow one another. */
const pairs: Goals = ({ name }, before) => {
  if (networkActions.has(name)) return []
  const pair = before === undefined || networkActions.has(before.name) ? [] : [before.name]
  return [name, ...pair.map((first) => `${first}-${name}`)]
}

/** The shortest runs, each under the module of the action that it ends in. */
const shortest = (
  machine: CompiledSpec,
  goals: Goals,
  wanted = Infinity,
): readonly (readonly [string, string])[] => {
  const { definitions } = machine.specification
  return [...shortestRuns(machine, goals, mostLookedAt, wanted)].map(([goal, run]) => {
    const action = goal.split('-').at(-1) ?? goal
    const section = definitions.get(action)?.module ?? 'Raft'
    return [`${section}/${goal}.ndjson`, ndjson(runToJson(machine.specification, run))] as const
  })
}

const walks = (machine: CompiledSpec, options: readonly string[], first: number) =>
  Array.from({ length: walksEach }, (_, k) => first + k).flatMap((seed) => {
    const run = walkWith(machine, seed)
    const name = `walks/${[...options, `seed${String(seed)}`].join('-')}`
    const itf = [`${name}.itf.json`, writeItf(itfOfRun(run))] as const
    return [[`${name}.ndjson`, ndjson(run)] as const, ...(seed === first ? [itf] : [])]
  })

/**
 * Every golden trace, by its path under `traces/`.
 *
 * @param machineFor compiles `spec/models/MCRaft.tla` under a configuration
 */
export const goldenTraces = (
  machineFor: (configuration: string) => CompiledSpec,
): ReadonlyMap<string, string> => {
  const traces = [
    ...shortest(machineFor(configuration(ofTheCore)), pairs),
    ...ofOptions.flatMap((setting, k) => {
      const wanted = newIn(setting, k)
      return shortest(machineFor(configuration(setting)), among(wanted), wanted.length)
    }),
    ...walkOptions.flatMap((options, k) =>
      walks(machineFor(configuration(walkSetting(options))), options, 1 + k * walksEach),
    ),
  ]
  return new Map(traces.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}
