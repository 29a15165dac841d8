/** The models of `spec/models`, compiled, with their modules changed where a test wants that. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { readGrammar } from '../../src/cli/spec/grammar.ts'
import { actionsLeftOut, withoutReplacedActions } from '../../src/conform/transitions/leftOut.ts'
import { type Config, createMachine, loadSpecification, parseConfig } from '../../src/tla/Embedding.ts'
import type { Grammar, CompiledSpec } from '../../src/tla/Tla.ts'

const spec = fileURLToPath(new URL('../../../spec/', import.meta.url))
const models = join(spec, 'models')
const promises = join(models, 'promises')

/** The text of a module, `LeaderElection.tla` for one, as a test wants it. */
export type Edit = (file: string, text: string) => string

const asWritten: Edit = (_, text) => text

const textOf = (file: string): string | undefined => {
  for (const folder of [models, promises, spec]) {
    try {
      return readFileSync(join(folder, file), 'utf8')
    } catch {
      continue
    }
  }
  return undefined
}

/** Read once: the runtime of the grammar does not bear being started twice at a time. */
const grammarRead: { promise?: Promise<Grammar> } = {}
const grammar = (): Promise<Grammar> => (grammarRead.promise ??= readGrammar())

const compiled = async (
  root: string,
  config: string,
  edit: Edit,
  adjust: (config: Config) => Config,
): Promise<CompiledSpec> => {
  const read = (name: string) => {
    const file = `${name}.tla`
    const text = textOf(file)
    return text === undefined ? undefined : { file, text: edit(file, text) }
  }
  const source = { file: 'model.cfg', text: config }
  return createMachine(
    loadSpecification({ grammar: await grammar(), read, root, config: source, adjust }),
  )
}

/** @param file of `spec/`, `spec/models/` or `spec/models/promises/` */
export const moduleText = (file: string): string => {
  const text = textOf(file)
  if (text === undefined) throw new Error(`there is no ${file} in spec`)
  return text
}

/** Returns the path of the configuration file of a model listed in `spec/models/expected.json`. */
export const configPath = (model: string): string => {
  const safety = join(models, 'safety', `${model}.cfg`)
  return existsSync(safety) ? safety : join(models, 'conformance', `${model}.cfg`)
}

export const configText = (model: string): string => readFileSync(configPath(model), 'utf8')

interface Listed {
  readonly spec: string
  readonly distinct: number
}

/** States of the largest model that `.ci/run` compares: a mutant that shows in a larger one alone would live. */
const MOST = 100_000

/** The models that `.ci/run` compares, as `expected.json` lists them. */
export const baseModels = (): readonly { readonly name: string; readonly distinct: number }[] => {
  const text = readFileSync(join(models, 'expected.json'), 'utf8')
  const listed = JSON.parse(text) as Readonly<Record<string, Listed>>
  return Object.entries(listed)
    .filter(([, { spec, distinct }]) => spec === 'MCRaft.tla' && distinct <= MOST)
    .map(([name, { distinct }]) => ({ name, distinct }))
}

export interface LoadedModel {
  readonly machine: CompiledSpec
  readonly leavesOut: readonly string[]
}

/** A model as `conform` wants it. @param config the text of a configuration for MCRaft.tla */
export const loadModel = async (config: string, edit = asWritten): Promise<LoadedModel> => ({
  machine: await compiled('MCRaft', config, edit, withoutReplacedActions),
  leavesOut: actionsLeftOut(parseConfig({ file: 'model.cfg', text: config })),
})

/** A model as it is explored. @param config the text of a configuration for MCRaft.tla */
export const loadExploredModel = (config: string): Promise<CompiledSpec> =>
  compiled('MCRaft', config, asWritten, (unchanged) => unchanged)

/** A model in which properties are checked. @param config the text of one for MCSafety.tla */
export const loadSafetyModel = (config: string, edit = asWritten): Promise<CompiledSpec> =>
  compiled('MCSafety', config, edit, (unchanged) => unchanged)

/** A model of the promises, or of our Raft that keeps them. @param config the text of its configuration */
export const loadPromisesModel = (
  root: 'MCPromises' | 'MCKept',
  config: string,
): Promise<CompiledSpec> => compiled(root, config, asWritten, (unchanged) => unchanged)
