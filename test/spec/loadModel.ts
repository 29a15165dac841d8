/** Loads and compiles the models in `spec/models`. A test can edit their modules first. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { excludedActions, withoutReplacedActions } from '../../src/conform/excludedActions.ts'
import type { RandomRuns } from '../../src/conform/RandomRuns.ts'
import {
  type ModelConfig,
  compileSpecification,
  loadSpecification,
  parseConfig,
} from '../../src/tla/Embedding.ts'
import type { Grammar, CompiledSpec } from '../../src/tla/Tla.ts'
import { PACKAGE_ROOT } from '../../src/cli/io/PackagePaths.ts'

const spec = fileURLToPath(new URL('spec/', PACKAGE_ROOT))
const models = join(spec, 'models')
const rules = join(models, 'rules')
const liveness = join(models, 'liveness')

/** Returns the source to compile for a module, given its file name and its original source. */
export type Edit = (file: string, text: string) => string

const unedited: Edit = (_, text) => text

const textOf = (file: string): string | undefined => {
  for (const directory of [models, rules, liveness, spec, join(spec, 'proof')]) {
    try {
      return readFileSync(join(directory, file), 'utf8')
    } catch {
      continue
    }
  }
  return undefined
}

/** Caches the grammar, because its runtime cannot be initialized twice concurrently. */
const grammarCache: { promise?: Promise<Grammar> } = {}
const grammar = (): Promise<Grammar> => (grammarCache.promise ??= readGrammar())

const compiled = async (
  root: string,
  config: string,
  edit: Edit,
  adjust: (config: ModelConfig) => ModelConfig,
): Promise<CompiledSpec> => {
  const read = (name: string) => {
    const file = `${name}.tla`
    const text = textOf(file)
    return text === undefined ? undefined : { file, text: edit(file, text) }
  }
  const source = { file: 'model.cfg', text: config }
  return compileSpecification(
    loadSpecification({ grammar: await grammar(), read, root, config: source, adjust }),
  )
}

/**
 * Returns the source of a file in `spec/`, in `spec/models/`, or in its subdirectory `rules` or
 * `liveness`. Throws if there is no such file.
 */
export const moduleText = (file: string): string => {
  const text = textOf(file)
  if (text === undefined) throw new Error(`${file} not found in spec or spec/models`)
  return text
}

/** Returns the path of the configuration file of a model of the Raft specification. */
export const configPath = (model: string): string =>
  ['safety', 'liveness', 'random']
    .map((directory) => join(models, directory, `${model}.cfg`))
    .find((file) => existsSync(file)) ?? join(models, 'conformance', `${model}.cfg`)

export const configText = (model: string): string => readFileSync(configPath(model), 'utf8')

interface ExpectedModel {
  readonly spec: string
  readonly distinct: number
}

/**
 * The largest number of distinct states in a model that CI runs `conform` on. A mutant that only a
 * larger model can kill would survive in CI.
 */
const MAX_STATES = 100_000

export interface ListedModel {
  readonly name: string
  /** The number of distinct states, or Infinity for a model that is compared in random runs. */
  readonly distinct: number
  readonly random?: RandomRuns
}

/** Returns the models that `conform` compares in random runs. */
export const randomModels = (): readonly ListedModel[] => {
  const text = readFileSync(join(models, 'random', 'runs.json'), 'utf8')
  const listed = JSON.parse(text) as Readonly<Record<string, RandomRuns>>
  return Object.entries(listed).map(([name, random]) => ({ name, distinct: Infinity, random }))
}

/** Returns the name and number of distinct states of each model that CI runs `conform` on. */
export const baseModels = (): readonly ListedModel[] => {
  const text = readFileSync(join(models, 'expected.json'), 'utf8')
  const listed = JSON.parse(text) as Readonly<Record<string, ExpectedModel>>
  return Object.entries(listed)
    .filter(([, { spec, distinct }]) => spec === 'MCRaft.tla' && distinct <= MAX_STATES)
    .map(([name, { distinct }]) => ({ name, distinct }))
}

export interface LoadedModel {
  readonly machine: CompiledSpec
  readonly leavesOut: readonly string[]
}

/**
 * Compiles MCRaft.tla for `conform`. The actions that the model disables stay in the specification,
 * and are returned as `leavesOut`.
 *
 * @param config the contents of a .cfg file
 */
export const loadModel = async (config: string, edit = unedited): Promise<LoadedModel> => ({
  machine: await compiled('MCRaft', config, edit, withoutReplacedActions),
  leavesOut: excludedActions(parseConfig({ file: 'model.cfg', text: config })),
})

/** Compiles MCRaft.tla for model checking, given the contents of a .cfg file. */
export const loadExploredModel = (config: string): Promise<CompiledSpec> =>
  compiled('MCRaft', config, unedited, (unchanged) => unchanged)

/** Compiles MCSafety.tla for model checking, given the contents of a .cfg file. */
export const loadSafetyModel = (config: string, edit = unedited): Promise<CompiledSpec> =>
  compiled('MCSafety', config, edit, (unchanged) => unchanged)

/** Compiles MCTiming.tla for model checking, given the contents of a .cfg file. */
export const loadLivenessModel = (config: string, edit = unedited): Promise<CompiledSpec> =>
  compiled('MCTiming', config, edit, (unchanged) => unchanged)

/** Compiles a module in `spec/models/rules`, given the contents of a .cfg file. */
export const loadRuleModel = (root: string, config: string): Promise<CompiledSpec> =>
  compiled(root, config, unedited, (unchanged) => unchanged)
