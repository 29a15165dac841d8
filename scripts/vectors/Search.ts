/** Chooses vectors: for each goal the simplest situation that shows it, under the fewest options. */
import { isDeepStrictEqual } from 'node:util'
import { isPossible } from '../../src/mapping/Correspondence.ts'
import { contradictionIn } from '../../src/raft/Combination.ts'
import { serverIds } from '../../src/sim/Config.ts'
import { type Goal, pairsIn, shownBy } from './Goals.ts'
import {
  LEASES,
  rightStep,
  type Setting,
  settingOf,
  type Situation,
  SLOW,
  type Stepped,
  type VectorOption,
} from './Step.ts'
import { shortRun, situationsIn } from './Walks.ts'
import { freeIn, happening, sectionOf } from './Words.ts'

/** All of a vector that is chosen; the rest follows from the specification. */
export interface Chosen extends Situation {
  readonly id: string
  readonly why: string
}

type Options = readonly VectorOption[]

/** The options that have actions of their own. */
const parts: readonly Options[] = [
  ['PreVote'],
  ['CheckQuorum'],
  ['LeadershipTransfer'],
  ['JointConsensus'],
  ['SingleServerChanges'],
  ['Compaction'],
  ['ClientSessions'],
  ['ReadIndex'],
  ['AsynchronousStorage'],
  LEASES,
  ['JointConsensus', 'CatchUp'],
  ['SingleServerChanges', 'CatchUp'],
]

const variations: readonly Options[] = [
  ['ConflictHint'],
  ['LeaderNoOp'],
  ['LeaderNoOp', 'Compaction'],
  ['Compaction', SLOW],
  ['ReadIndex', SLOW],
  [...LEASES, SLOW],
  ['Compaction', 'ConflictHint'],
  ['ConfigurationAppliedLate'],
  ['JointConsensus', 'ConfigurationAppliedLate'],
  ['LeadershipTransfer', 'SingleServerChanges', 'ConfigurationAppliedLate'],
  ...([[], ['PreVote'], ['LeadershipTransfer']] as const).map((more): Options => [
    'JointConsensus',
    'ConfigurationAppliedLate',
    SLOW,
    ...more,
  ]),
]

const twos = parts
  .flatMap((one, k) => parts.slice(0, k).map((other) => [...other, ...one]))
  .filter((options) => contradictionIn(options) === undefined)

/** Three servers, or a single voter; where the membership changes, one server has yet to join. */
const clusterOf = (options: Options, size: 'usual' | 'least'): Setting => {
  const joining =
    options.includes('JointConsensus') || options.includes('SingleServerChanges') ? 1 : 0
  const voters = size === 'least' ? 1 : 3 - joining
  return settingOf(options, serverIds(voters + joining), serverIds(voters))
}

type Ground = readonly [setting: Setting, walks: number]

/** Those of the first round. Plain Raft comes first and gets the most: everybody can use its vectors. */
const grounds: readonly Ground[] = [
  [clusterOf([], 'usual'), 40],
  [settingOf([], serverIds(4)), 4],
  [clusterOf([], 'least'), 2],
  ...parts.map((options): Ground => [clusterOf(options, 'usual'), 10]),
  ...[...variations, ...twos]
    .sort((a, b) => a.length - b.length)
    .map((options): Ground => [clusterOf(options, 'usual'), 3]),
]

/** To save time, a condition with one of these words is looked for only under that option. */
const words: readonly (readonly [RegExp, VectorOption])[] = [
  [/Joint|LatestConf.*`index|^(?!HandleTimeoutNow).*MayCampaign/, 'JointConsensus'],
  [/Included|Covered|IsNoOp/, 'Compaction'],
  [/[cC]onflict(?!Hint)|KnownIndexes|last:|BackOff:/, 'ConflictHint'],
  [/[sS]ession|Expired/, 'ClientSessions'],
  [/Confirms/, 'ReadIndex'],
  [/LeaseRead` is true|UpdateTerm: `heard|GrantsVote: `~IsDis|@ = "Closed"/, 'LeaseRead'],
  [/NoOp/, 'LeaderNoOp'],
  [/(?!.*`CheckQuorum`)Disregarded/, 'CheckQuorum'],
  [/IsOfNoTerm/, 'PreVote'],
  [/transferTarget|leadershipTransfer/, 'LeadershipTransfer'],
  [/Durable|\bBehind|Len\(a\)/, 'AsynchronousStorage'],
  [/@ = "Closed"/, 'LeadershipTransfer'],
  [/MayChange: .*commitIndex/, 'SingleServerChanges'],
  [/TimeoutNow.*MayCampaign/, 'ConfigurationAppliedLate'],
  [/CaughtUp/, 'CatchUp'],
  [
    /MayCampaign: .*lastApplied|Serve.*lastApplied.*(false|fails)|LeaseReadBehind|CoversWhatIs|StandsBeforeApp|CommittedForgotten|LogBehind.*too many/,
    SLOW,
  ],
]

const isFit = ({ options, constants }: Setting, goal: Goal): boolean =>
  goal.actions.some((action) => isPossible(action, constants.options)) &&
  (goal.options ?? []).every((option) => options.includes(option)) &&
  words.every(
    ([word, option]) =>
      options.includes(option) ||
      !word.test(goal.name) ||
      (goal.kind === 'mutant' && option !== SLOW),
  )

const settings = grounds
  .map(([setting]) => setting)
  .sort((a, b) => a.options.length - b.options.length)

/** The fewest options that are fit for a goal. */
const homeOf = (goal: Goal): Setting | undefined => settings.find((setting) => isFit(setting, goal))

/** Where it is known which options a goal needs, its vector is to need no more. */
const isSoughtIn = (setting: Setting, goal: Goal): boolean =>
  isFit(setting, goal) &&
  (!(goal.kind === 'mutant' || /UpToDate|HasAll|LogMatches/.test(goal.name)) ||
    setting.options.length === homeOf(goal)?.options.length)

/** Those of later rounds: the homes of the goals that are left. */
const groundsFor = (open: readonly Goal[]): readonly Ground[] => {
  const homes = open.map(homeOf)
  return settings
    .filter((setting) => homes.includes(setting))
    .flatMap((setting): Ground[] => [
      [setting, 25],
      [clusterOf(setting.options, 'least'), 8],
    ])
}

/** After so many times over the grounds, what is not found is given up. */
const ROUNDS = 100

/** Those with steps that must be so come first. */
const withSteps = (situations: readonly Situation[]) => {
  const all = situations.map((situation) => [situation, rightStep(situation)] as const)
  const free = new Set(all.filter(([situation, step]) => freeIn(situation, step)))
  return [...all.filter((one) => !free.has(one)), ...free]
}

/**
 * Adds vectors for the goals, and for the pairs of actions that are met on the way.
 *
 * @param kept stay as they are, with their ids
 */
export const search = (kept: readonly Chosen[], wanted: readonly Goal[]): readonly Chosen[] => {
  const chosen = [...kept]
  const open = new Set(wanted)
  const pairs = new Set(kept.flatMap((one) => pairsIn(one, rightStep(one))))
  const forPairs = new Map<string, Situation>()
  const add = (situation: Situation, because: string, goal?: Goal): void => {
    const step = rightStep(situation)
    const section = `${sectionOf(situation, goal)}/`
    const id = `${section}${chosen.filter((one) => one.id.startsWith(section)).length + 1}`
    chosen.push({
      ...situation,
      run: shortRun(situation),
      id,
      why: `${happening(situation, step)}${because}.`,
    })
    pairsIn(situation, step).forEach((pair) => pairs.add(pair))
  }
  const lookAt = (situation: Situation, step: Stepped, sought: readonly Goal[]): void => {
    const changes = !isDeepStrictEqual(step.server, situation.before)
    // Under options, pairs of which nothing comes are many, and tell little.
    if (changes || situation.setting.options.length === 0)
      for (const pair of pairsIn(situation, step))
        if (!forPairs.has(pair)) forPairs.set(pair, situation)
    // Where nothing changes, what the server does by itself was looked at when it got there.
    const tried = changes ? step.attempts : step.attempts.slice(0, 'm' in situation.input ? 2 : 1)
    const shown = shownBy(
      situation,
      { ...step, attempts: tried },
      sought.filter((goal) => open.has(goal)),
    )
    // A mutant has the plainest words for `why`.
    const goal =
      shown.find(({ kind }) => kind === 'mutant') ??
      shown.findLast(({ kind }) => kind === 'conjunct') ??
      shown[0]
    if (goal !== undefined) add(situation, goal.because, goal)
    shown.forEach((one) => open.delete(one))
  }
  for (let round = 1; round <= ROUNDS; round++) {
    for (const [setting, walks] of round === 1 ? grounds : groundsFor([...open])) {
      const sought = [...open].filter((goal) => isSoughtIn(setting, goal))
      const situations = situationsIn(setting, round, walks)
      for (const [situation, step] of withSteps(situations)) lookAt(situation, step, sought)
    }
  }
  for (const [pair, situation] of forPairs)
    if (!pairs.has(pair)) add(situation, `; it tests ${pair}`)
  return chosen
}
