/**
 * Generates docs/basic by partially evaluating the specification and the core with all options
 * disabled. The two use the same variable names, so a variable that is constant in the
 * specification is also removed from the core.
 */
import { readFileSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { format, resolveConfig } from 'prettier'
import { readGrammar } from '../../src/cli/spec/grammar.ts'
import { actions } from '../../src/raft/Actions.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { specializeCore } from './fold/Core.ts'
import { specializeSpec, type SpecializedSpec } from './fold/Specification.ts'

const MODELS = ['spec/models/conformance', 'spec/models/safety']

/** The core modules that basic Raft may need, in the order in which they appear in the output. */
const CORE = `Server Message Effect Rule Configuration Quorum Terms LeaderElection LogReplication
  Storage Commitment StateMachine Restart Disk Log Invariant`

/** The TypeScript equivalents of TLA+ constant values. */
const VALUES: Readonly<Record<string, string>> = {
  '0': '0',
  FALSE: 'false',
  Nil: 'null',
  '{ }': '[]',
  '<< >>': '[]',
  NoAcks: '[]',
}

/**
 * Replacements for function calls in the core. Without membership changes, every server is a voter.
 * `updated` is only a faster spread.
 */
const CALLS = {
  updated: ([s = '', changes = '']: readonly string[]) => `({ ...${s}, ${changes.slice(1)})`,
  isVoter: () => 'true',
  membersOf: () => 'constants.servers',
  withMembers: () => 'constants',
  tracks: () => 'true',
  'constants.servers.includes': () => 'true',
  isQuorum: ([, servers = '']: readonly string[]) => `isMajority(${servers}, constants.servers)`,
}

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

/** Concatenates source files, dropping their relative imports and merging their package imports. */
const concatenate = (files: readonly string[]): string => {
  const imports = new Map<string, ReadonlySet<string>>()
  const texts = files.map((file) =>
    textOf(file).replace(
      /^import (type )?\{([^}]*)\} from '(.*)'\n/gm,
      (_, type = '', names: string, from: string) => {
        const here = names.match(/(?:type )?\w+/g)?.map((name) => `${String(type)}${name}`)
        if (!from.startsWith('.'))
          imports.set(from, new Set([...(imports.get(from) ?? []), ...(here ?? [])]))
        return ''
      },
    ),
  )
  const statements = [...imports].map(
    ([from, names]) => `import { ${[...names].join(', ')} } from '${from}'\n`,
  )
  return [...statements, ...texts].join('\n')
}

const basicCore = async ({ removed, filterComment }: SpecializedSpec): Promise<string> => {
  const files = CORE.split(/\s+/).map((name) => `src/raft/${name}.ts`)
  const fields = new Map([...removed].map(([name, tokens]) => [name, VALUES[tokens]]))
  const roots = new Set([
    ...Object.keys(actions).filter((name) => !removed.has(name)),
    'initialServer',
  ])
  const text = specializeCore(concatenate(files), roots, { fields, calls: CALLS }, filterComment)
  return format(`${HEADER}${text}`, {
    ...(await resolveConfig('package.json')),
    parser: 'typescript',
  })
}

/** Returns the modules, models and core of basic Raft, keyed by file name. */
export const basicRaft = async (): Promise<ReadonlyMap<string, string>> => {
  const basic = specializeSpec(await readGrammar(), textOf, modelsWith())
  return new Map([...basic.texts, ['Raft.ts', await basicCore(basic)]])
}

/** The options to enable alongside an option that has little or no effect by itself. */
const COMPANION_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  LeadershipTransfer: ['CheckQuorum'],
  CatchUp: ['JointConsensus'],
  ProgressReset: ['JointConsensus'],
  LeaseRead: ['ReadIndex', 'CheckQuorum'],
  ConfigurationAppliedLate: ['JointConsensus'],
}

/**
 * Returns a function that gives the specification's text without and with an option. That function
 * returns undefined for an unknown option.
 */
export const specificationWith = async () => {
  const grammar = await readGrammar()
  const textWith = (options: readonly string[], models: ReadonlyMap<string, string>): string => {
    const { texts } = specializeSpec(grammar, textOf, models, options)
    return `${texts.get('Raft.tla') ?? ''}${texts.get('Safety.tla') ?? ''}`
  }
  const cache = new Map<string, { readonly before: string; readonly after: string }>()
  return (option: string) => {
    if (!Object.hasOwn(optionsNamed([]), option)) return undefined
    const companions = COMPANION_OPTIONS[option] ?? []
    const models = modelsWith(`"${option}"`)
    const texts = cache.get(option) ?? {
      before: textWith(companions, models),
      after: textWith([...companions, option], models),
    }
    cache.set(option, texts)
    return texts
  }
}
