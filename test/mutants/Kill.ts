/**
 * Tests whether `conform` and the model checker detect a mutant. Most mutants cause a mismatch
 * within a few states of some model, so `killByConform` uses iterative deepening: it tries all
 * models, smallest first, with an increasing state budget, and the random runs after the first
 * round. A mutant survives only after every model with its required options has been completed.
 */
import { isLeft } from 'fp-ts/lib/Either.js'
import { atomsOf } from '../../src/mapping/Atoms.ts'
import { memoSpecRunner } from '../../src/conform/memoSpecRunner.ts'
import { directSpecRunner } from '../../src/conform/directSpecRunner.ts'
import { depthOf } from '../../src/conform/Mismatch.ts'
import type { RandomRuns } from '../../src/conform/RandomRuns.ts'
import type { SpecRunner } from '../../src/conform/SpecRunner.ts'
import { conform } from '../../src/conform/conform.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import type { Options } from '../../src/raft/Constants.ts'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { checkingOnly, replaceOnce } from '../oracles/Variant.ts'
import { explore } from '../../src/tla/Tla.ts'
import {
  baseModels,
  configText,
  type Edit,
  type ListedModel,
  loadLivenessModel,
  loadModel,
  loadSafetyModel,
  randomModels,
} from '../spec/loadModel.ts'
import { noRequirements, type RequiredOptions } from '../../scripts/mutants/Mutant.ts'
import type { SpecMutant } from './SpecMutant.ts'

interface ModelUnderTest {
  readonly name: string
  readonly options: Options
  readonly spec: SpecRunner
  readonly leavesOut: readonly string[]
  readonly random: RandomRuns | undefined
}

/** Describes where a mutant was detected. */
export interface Killed {
  readonly _tag: 'Killed'
  /** The name of the model, or the seed of the simulated trace. */
  readonly model: string
  /**
   * The number of states in the counterexample, or the number of the failing trace line.
   */
  readonly depth: number
  readonly detail: string
}

/**
 * The result of one check. For a survivor, `detail` describes any other outcome that was observed.
 */
export type MutantResult = Killed | { readonly _tag: 'Survived'; readonly detail: string }

const survived: MutantResult = { _tag: 'Survived', detail: '' }

/** Returns the model with the given name, loading it on first use. */
export type Models = (name: string) => Promise<ModelUnderTest>

export const makeModels = (edit?: Edit, maxRuns = Infinity): Models => {
  const loaded = new Map<string, Promise<ModelUnderTest>>()
  const load = async (name: string): Promise<ModelUnderTest> => {
    const { machine, leavesOut } = await loadModel(configText(name), edit)
    const { options } = atomsOf(machine.specification, machine.interner).constants
    const listed = randomModels().find((model) => model.name === name)?.random
    const random = listed && { ...listed, runs: Math.min(listed.runs, maxRuns) }
    const spec = random === undefined ? memoSpecRunner(machine) : directSpecRunner(machine)
    return { name, options, spec, leavesOut, random }
  }
  return (name) => {
    const model = loaded.get(name) ?? load(name)
    loaded.set(name, model)
    return model
  }
}

/** The maximum number of states to compare per model in each round. The last round has no limit. */
const BUDGETS = [300, 3_000, 30_000, Infinity] as const

/** Returns the models to try, in order, each with its state budget. */
const attemptsOn = (among: readonly ListedModel[]): readonly (readonly [string, number])[] => {
  const smallestFirst = among.toSorted((a, b) => a.distinct - b.distinct)
  return BUDGETS.flatMap((budget, round) =>
    smallestFirst
      .filter(({ distinct, random }) =>
        random === undefined ? distinct > (BUDGETS[round - 1] ?? 0) : round === 0,
      )
      .map(({ name }) => [name, budget] as const),
  )
}

const isSuitable = (model: ModelUnderTest, { options }: RequiredOptions): boolean =>
  OPTIONS.every((name) => options[name] === undefined || options[name] === model.options[name])

const tryModel = (model: ModelUnderTest, faulty: Rules, maxStates: number): MutantResult => {
  const { name } = model
  const result = conform(model, { rules: faulty, maxStates })
  if (isLeft(result)) throw new Error(`${name}: ${result.left}`)
  const { difference } = result.right
  if (difference === undefined) return survived
  const { what, action } = difference
  const place = action === undefined ? '' : `, at ${action.action}`
  return { _tag: 'Killed', model: name, depth: depthOf(difference), detail: `${what}${place}` }
}

/**
 * Runs `conform` on faulty rules, or on the mutated specification that `models` loads. Returns
 * 'Killed' at the first mismatch, or 'Survived' if no model has one.
 *
 * @param wanted The options that a model must have.
 * @param among The models to try.
 * @param first A model to explore completely before the others, usually the one that last killed
 *   the mutant.
 */
export const killByConform = async (
  models: Models,
  wanted: RequiredOptions = noRequirements,
  faulty: Rules = {},
  among = [...baseModels(), ...randomModels()],
  first?: string,
): Promise<MutantResult> => {
  if (among.some(({ name }) => name === first) && first !== undefined) {
    const outcome = tryModel(await models(first), faulty, Infinity)
    if (outcome._tag === 'Killed') return outcome
  }
  for (const [name, budget] of attemptsOn(among)) {
    const model = await models(name)
    if (!isSuitable(model, wanted)) continue
    const outcome = tryModel(model, faulty, budget)
    if (outcome._tag === 'Killed') return outcome
  }
  return survived
}

export const editOf =
  ({ module, passage, replacement }: SpecMutant): Edit =>
  (file, text) =>
    file === module ? replaceOnce(text, passage, replacement) : text

/**
 * Model checks the mutated specification against a single property. Returns the result and the
 * compiled specification.
 */
export const exploreMutant = async (
  mutant: SpecMutant,
  { property, model }: NonNullable<SpecMutant['breaks']>,
) => {
  const machine = await loadSafetyModel(checkingOnly(configText(model), property), editOf(mutant))
  const result = explore(machine)
  if (isLeft(result)) throw new Error(`${mutant.name}: ${result.left.message}`)
  return { ...result.right, machine }
}

/**
 * Returns 'Killed' if the model checker finds the mutant's expected violation at the expected
 * depth, and 'Survived' otherwise.
 */
export const killByExplore = async (mutant: SpecMutant): Promise<MutantResult> => {
  if (mutant.breaks === undefined) return survived
  const { property, model } = mutant.breaks
  const { outcome, states } = await exploreMutant(mutant, mutant.breaks)
  const { ending } = outcome
  if (ending._tag !== 'Violated' || !('name' in ending.violation)) return survived
  const { name } = ending.violation
  const depth = states.length
  if (name !== property)
    return { _tag: 'Survived', detail: `${name} is violated, expected ${property}` }
  return depth === mutant.breaks.depth
    ? { _tag: 'Killed', model, depth, detail: `${name} is violated` }
    : {
        _tag: 'Survived',
        detail: `${name} is violated at depth ${String(depth)}, expected depth ${String(mutant.breaks.depth)}`,
      }
}

/**
 * Returns 'Killed' if the model checker finds that the mutant violates its liveness property, and
 * 'Survived' otherwise.
 */
export const killByLiveness = async (
  mutant: SpecMutant,
  { property, model }: NonNullable<SpecMutant['stalls']>,
): Promise<MutantResult> => {
  const config = configText(model).replace(/^PROPERTIES .*$/m, `PROPERTY ${property}`)
  const result = explore(await loadLivenessModel(config, editOf(mutant)))
  if (isLeft(result)) throw new Error(`${mutant.name}: ${result.left.message}`)
  const {
    outcome: { ending },
    states,
  } = result.right
  return ending._tag === 'Violated' &&
    'name' in ending.violation &&
    ending.violation.name === property
    ? { _tag: 'Killed', model, depth: states.length, detail: `${property} is violated` }
    : survived
}
