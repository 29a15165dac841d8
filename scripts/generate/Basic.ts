/**
 * Generates docs/basic by partially evaluating the specification and the core with all options
 * disabled, and the versions with options that the pages quote.
 */
import { readFileSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { format, type Options, resolveConfig } from 'prettier'
import { readGrammar } from '../../src/cli/spec/Grammar.ts'
import { coreWith } from './coreWith.ts'
import { type SpecializedSpec, specializeSpec } from './fold/Specification.ts'

const MODELS = ['spec/models/conformance', 'spec/models/safety']

const HEADER = `/**
 * Basic Raft: the core with all options disabled, corresponding to Raft.tla in this directory.
 * Generated from src/raft by \`npm run generate\`. Do not edit.
 */
`

const textOf = (file: string): string => readFileSync(file, 'utf8')

/**
 * Returns the models that enable `option`, keyed by name. The default selects models without
 * options.
 */
const modelsWith = (option = '{}'): ReadonlyMap<string, string> =>
  new Map(
    MODELS.flatMap((directory) => readdirSync(directory).map((name) => join(directory, name)))
      .map((file) => [basename(file, '.cfg'), textOf(file)] as const)
      .filter(([, text]) => /^ {2}Options = .*/m.exec(text)?.[0].includes(option) === true),
  )

export const formatCore = async (text: string, overrides: Options = {}): Promise<string> =>
  format(text, {
    ...(await resolveConfig('package.json')),
    parser: 'typescript',
    objectWrap: 'collapse',
    ...overrides,
  })

/** Returns the specification with exactly the given options, and the last option's models. */
export const specificationWith = async (options: readonly string[]): Promise<SpecializedSpec> => {
  const models = modelsWith(options.map((option) => `"${option}"`).at(-1))
  return specializeSpec(await readGrammar(), textOf, models, options)
}

/** Returns the modules, models and core of basic Raft, keyed by file name. */
export const basicRaft = async (): Promise<ReadonlyMap<string, string>> => {
  const basic = await specificationWith([])
  return new Map([...basic.texts, ['Raft.ts', await formatCore(HEADER + coreWith([], basic))]])
}

/** The text of the specification and of the core, with the same options enabled in both. */
export interface RaftVersion {
  readonly tla: string
  readonly ts: string
}
