/** Searches for a small test case that covers each goal, preferring cases with fewer options. */
import deepEqual from 'deep-eql'
import { isPossible } from '../../src/mapping/Correspondence.ts'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import { serverIds } from '../../src/sim/Config.ts'
import { needsNoCapability } from './Capabilities.ts'
import { COMMON_SETS } from './CommonSets.ts'
import { type CoverageGoal, pairsIn, goalsCoveredBy } from './Goals.ts'
import {
  LEASE_OPTIONS,
  correctStep,
  type Setting,
  settingOf,
  type VectorCase,
  SLOW_APPLY,
  type VectorStep,
  type VectorOption,
} from './Step.ts'
import { minimizeRun, candidateCases } from './Walks.ts'
import { openChoiceIn } from './OpenChoices.ts'
import { scriptedCases } from './scriptedCases.ts'
import { describeStep, sectionOf } from './Descriptions.ts'

/** A selected test case. The vector's remaining fields are computed from the specification. */
export interface SelectedCase extends VectorCase {
  readonly id: string
  readonly why: string
}

type Options = readonly VectorOption[]

/** The option sets that add actions to basic Raft. */
const features: readonly Options[] = [
  ['PreVote'],
  ['CheckQuorum'],
  ['LeadershipTransfer'],
  ['JointConsensus'],
  ['SingleServerChanges'],
  ['Compaction'],
  ['ClientSessions'],
  ['ReadIndex'],
  ['AsynchronousStorage'],
  LEASE_OPTIONS,
  ['JointConsensus', 'CatchUp'],
  ['SingleServerChanges', 'CatchUp'],
]

const variations: readonly Options[] = [
  ['ConflictHint'],
  ['LeaderNoOp'],
  ['LeaderNoOp', 'Compaction'],
  ['Compaction', SLOW_APPLY],
  ['JointConsensus', 'Compaction', SLOW_APPLY],
  ['ReadIndex', SLOW_APPLY],
  [...LEASE_OPTIONS, SLOW_APPLY],
  ['Compaction', 'ConflictHint'],
  ['ConflictHint', 'Pipelining'],
  ['JointConsensus', 'ProgressReset'],
  ['ConfigurationAppliedLate'],
  ['JointConsensus', 'ConfigurationAppliedLate'],
  ['LeadershipTransfer', 'SingleServerChanges', 'ConfigurationAppliedLate'],
  ...([[], ['PreVote'], ['LeadershipTransfer']] as const).map((more): Options => [
    'JointConsensus',
    'ConfigurationAppliedLate',
    SLOW_APPLY,
    ...more,
  ]),
]

const featurePairs = features
  .flatMap((one, k) => features.slice(0, k).map((other) => [...other, ...one]))
  .filter((options) => findOptionConflict(options) === undefined)

/**
 * Returns a cluster of three servers, or with a single voter. If the options allow membership
 * changes, one server starts outside the configuration.
 */
const clusterOf = (options: Options, size: 'usual' | 'minimal'): Setting => {
  const joining =
    options.includes('JointConsensus') || options.includes('SingleServerChanges') ? 1 : 0
  const voters = size === 'minimal' ? 1 : 3 - joining
  return settingOf(options, serverIds(voters + joining), serverIds(voters))
}

type SearchPlan = readonly [setting: Setting, walks: number]

/**
 * The settings and numbers of random walks for the first search round. Basic Raft comes first and
 * gets the most walks, because its vectors apply to every implementation.
 */
const initialPlans: readonly SearchPlan[] = [
  [clusterOf([], 'usual'), 40],
  [settingOf([], serverIds(4)), 4],
  [clusterOf([], 'minimal'), 2],
  ...features.map((options): SearchPlan => [clusterOf(options, 'usual'), 10]),
  // Two servers can join at once.
  [settingOf(['JointConsensus', 'CatchUp'], serverIds(3), serverIds(1)), 40],
  ...[...variations, ...featurePairs]
    .sort((a, b) => a.length - b.length)
    .map((options): SearchPlan => [clusterOf(options, 'usual'), 3]),
]

/**
 * To save time, a goal whose name matches a pattern is searched for only in settings that enable
 * the option next to that pattern.
 */
const requiredOptions: readonly (readonly [RegExp, VectorOption])[] = [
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
  [/Durable|DiscardThrough|Len\(a\)/, 'AsynchronousStorage'],
  [/@ = "Closed"/, 'LeadershipTransfer'],
  [/MayChange: .*commitIndex/, 'SingleServerChanges'],
  [/TimeoutNow.*MayCampaign/, 'ConfigurationAppliedLate'],
  [/`Pipelining` is true|@ \+ n/, 'Pipelining'],
  [/CaughtUp/, 'CatchUp'],
  [/TermStart/, 'ProgressReset'],
  [
    /MayCampaign: .*lastApplied|Serve.*lastApplied.*(false|fails)|LeaseReadBeforeCommitted|SnapshotCoversUnapplied|SnapshotComparedWith|^Snapshot\w+AtCommitIndex|CampaignsBeforeApplying|ConfigurationCommitForgotten|LogAfterSnapshot.*too high/,
    SLOW_APPLY,
  ],
]

const isSuitable = ({ options, constants }: Setting, goal: CoverageGoal): boolean =>
  goal.actions.some((action) => isPossible(action, constants.options)) &&
  (goal.options ?? []).every((option) => options.includes(option)) &&
  requiredOptions.every(
    ([pattern, option]) =>
      options.includes(option) ||
      !pattern.test(goal.name) ||
      (goal.kind === 'mutant' && option !== SLOW_APPLY),
  )

const settings = initialPlans
  .map(([setting]) => setting)
  .sort((a, b) => a.options.length - b.options.length)

/** Returns the smallest setting (by number of options) in which a goal applies, if any. */
const minimalSetting = (goal: CoverageGoal): Setting | undefined =>
  settings.find((setting) => isSuitable(setting, goal))

/**
 * Returns true if a goal should be searched for in a setting. Goals for mutants and log comparisons
 * are tried only with the fewest options, so that their vectors apply more widely.
 */
const shouldSearchIn = (setting: Setting, goal: CoverageGoal): boolean =>
  isSuitable(setting, goal) &&
  (!(goal.kind === 'mutant' || /UpToDate|HasEntry|LogMatches/.test(goal.name)) ||
    setting.options.length === minimalSetting(goal)?.options.length)

/** Returns the settings and walk counts for a later search round, which targets uncovered goals. */
const plansFor = (uncovered: readonly CoverageGoal[]): readonly SearchPlan[] => {
  const minimalSettings = uncovered.map(minimalSetting)
  return settings
    .filter((setting) => minimalSettings.includes(setting))
    .flatMap((setting): SearchPlan[] => [
      [setting, 25],
      [clusterOf(setting.options, 'minimal'), 8],
    ])
}

/** The total number of search rounds. Each round uses a different random seed. */
const ROUNDS = 100

/** Pairs each test case with its correct step, and puts cases of level `must` first. */
const withSteps = (testCases: readonly VectorCase[]) => {
  const all = testCases.map((testCase) => [testCase, correctStep(testCase)] as const)
  const free = new Set(all.filter(([testCase, step]) => openChoiceIn(testCase, step)))
  return [...all.filter((one) => !free.has(one)), ...free]
}

/**
 * Yields test cases for the wanted goals of one common set of options, each with a goal that it
 * covers. The walks use neither snapshot chunks nor learners.
 */
function* casesForCommonSet(
  set: Options,
  wanted: readonly CoverageGoal[],
): Generator<readonly [VectorCase, CoverageGoal]> {
  let targets = wanted.filter(({ kind, options }) => kind === 'common' && deepEqual(options, set))
  const clusters = [
    clusterOf(set, 'usual'),
    set.length === 0 ? settingOf(set, serverIds(4)) : clusterOf(set, 'minimal'),
  ]
  for (let round = 1; round <= ROUNDS && targets.length > 0; round++)
    for (const setting of clusters)
      for (const testCase of candidateCases(setting, round, 25, needsNoCapability)) {
        const covered = goalsCoveredBy(testCase, correctStep(testCase), targets)
        if (covered[0] === undefined) continue
        yield [testCase, covered[0]]
        targets = targets.filter((goal) => !covered.includes(goal))
      }
}

/**
 * Returns the kept test cases, followed by new cases for the wanted goals and for any uncovered
 * pairs of consecutive actions that the random walks encounter.
 *
 * @param kept the existing cases, which keep their IDs
 */
export const search = (
  kept: readonly SelectedCase[],
  wanted: readonly CoverageGoal[],
): readonly SelectedCase[] => {
  const chosen = [...kept]
  const uncovered = new Set(wanted.filter(({ kind }) => kind !== 'common'))
  const pairs = new Set(kept.flatMap((one) => pairsIn(one, correctStep(one))))
  const forPairs = new Map<string, VectorCase>()
  const add = (testCase: VectorCase, purpose: string, goal?: CoverageGoal): void => {
    const step = correctStep(testCase)
    const section = `${sectionOf(testCase, goal)}/`
    const id = `${section}${chosen.filter((one) => one.id.startsWith(section)).length + 1}`
    chosen.push({
      ...testCase,
      run: minimizeRun(testCase),
      id,
      why: `${describeStep(testCase, step)}. ${purpose}`,
    })
    pairsIn(testCase, step).forEach((pair) => pairs.add(pair))
  }
  const examine = (
    testCase: VectorCase,
    step: VectorStep,
    targets: readonly CoverageGoal[],
  ): void => {
    const changes = !deepEqual(step.server, testCase.before)
    // With options enabled, skip action pairs that leave the state unchanged. They add little.
    if (changes || testCase.setting.options.length === 0)
      for (const pair of pairsIn(testCase, step))
        if (!forPairs.has(pair)) forPairs.set(pair, testCase)
    // If the input changed nothing, check only the input's own actions. The internal actions were
    // already checked in the step that reached this state.
    const tried = changes ? step.attempts : step.attempts.slice(0, 'm' in testCase.input ? 2 : 1)
    const covered = goalsCoveredBy(
      testCase,
      { ...step, attempts: tried },
      targets.filter((goal) => uncovered.has(goal)),
    )
    // Explain the vector with a mutant's goal if possible, because it gives the clearest `why`
    // text.
    const goal =
      covered.find(({ kind }) => kind === 'mutant') ??
      covered.findLast(({ kind }) => kind === 'conjunct') ??
      covered[0]
    if (goal !== undefined) add(testCase, goal.purpose, goal)
    covered.forEach((one) => uncovered.delete(one))
  }
  for (const set of COMMON_SETS)
    for (const [testCase, goal] of casesForCommonSet(set, wanted)) {
      add(testCase, goal.purpose, goal)
      for (const one of goalsCoveredBy(testCase, correctStep(testCase), [...uncovered]))
        uncovered.delete(one)
    }
  for (let round = 1; round <= ROUNDS && uncovered.size > 0; round++) {
    for (const [setting, walks] of round === 1 ? initialPlans : plansFor([...uncovered])) {
      const targets = [...uncovered].filter((goal) => shouldSearchIn(setting, goal))
      const testCases = candidateCases(setting, round, walks)
      for (const [testCase, step] of withSteps(testCases)) examine(testCase, step, targets)
    }
    if (round > 1) continue
    for (const [testCase, step] of withSteps(scriptedCases()))
      examine(
        testCase,
        step,
        [...uncovered].filter((goal) => shouldSearchIn(testCase.setting, goal)),
      )
  }
  for (const [pair, testCase] of forPairs) if (!pairs.has(pair)) add(testCase, `Tests ${pair}.`)
  return chosen
}
