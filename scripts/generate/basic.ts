/**
 * Plain Raft: what is left of the specification, and of the core, where no option is on. What is known
 * of the one holds for the other, under the same names.
 */
import { readFileSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { format, resolveConfig } from 'prettier'
import { readGrammar } from '../../src/cli/spec/grammar.ts'
import { actions } from '../../src/raft/Actions.ts'
import { optionsNamed } from '../../src/raft/Server.ts'
import { foldedCore } from './fold/Core.ts'
import { foldedSpecification, type Plain } from './fold/Specification.ts'

const MODELS = ['spec/models/conformance', 'spec/models/safety']

/** The files of the core that plain Raft may need, in the order in which they are read. */
const CORE = `Server Message Effect Rule Configuration Quorum Terms LeaderElection LogReplication
  AsynchronousStorage Commitment ClientSessions StateMachine Restart Disk Log Invariant`

/** Constants of the specification, in the words of the core. */
const VALUES: Readonly<Record<string, string>> = {
  '0': '0',
  FALSE: 'false',
  Nil: 'null',
  '{ }': '[]',
  '<< >>': '[]',
  NoAcks: '[]',
}

/** Where the membership never changes, every server votes. */
const CALLS = {
  isVoter: () => 'true',
  membersOf: () => 'constants.servers',
  'constants.servers.includes': () => 'true',
  isQuorum: ([, servers = '']: readonly string[]) => `isMajority(${servers}, constants.servers)`,
}

const HEADER = `/**
 * Plain Raft: the core as it is without any option, beside Raft.tla. It is made of src/raft by
 * \`npm run generate\`, and not to be changed here.
 */
`

const textOf = (file: string): string => readFileSync(file, 'utf8')

/** The models with an option, or those without any, by their names. */
const modelsWith = (option = '{}'): ReadonlyMap<string, string> =>
  new Map(
    MODELS.flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)))
      .map((file) => [basename(file, '.cfg'), textOf(file)] as const)
      .filter(([, text]) => /^ {2}Options = .*/m.exec(text)?.[0].includes(option) === true),
  )

/** The files one behind the other, with what they import from elsewhere. */
const joined = (files: readonly string[]): string => {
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

const plainCore = async ({ gone, clean }: Plain): Promise<string> => {
  const files = CORE.split(/\s+/).map((name) => `src/raft/${name}.ts`)
  const fields = new Map([...gone].map(([name, words]) => [name, VALUES[words]]))
  const roots = new Set([
    ...Object.keys(actions).filter((name) => !gone.has(name)),
    'initialServer',
  ])
  const text = foldedCore(joined(files), roots, { fields, calls: CALLS }, clean)
  return format(`${HEADER}${text}`, {
    ...(await resolveConfig('package.json')),
    parser: 'typescript',
  })
}

/** Modules and models of the specification, and the core, by the names of their files. */
export const plainRaft = async (): Promise<ReadonlyMap<string, string>> => {
  const plain = foldedSpecification(await readGrammar(), textOf, modelsWith())
  return new Map([...plain.texts, ['Raft.ts', await plainCore(plain)]])
}

/** What else is on where a page shows what an option adds: it would do nothing, or little, alone. */
const BESIDE: Readonly<Record<string, readonly string[]>> = {
  LeadershipTransfer: ['CheckQuorum'],
  CatchUp: ['JointConsensus'],
  LeaseRead: ['ReadIndex', 'CheckQuorum'],
  ConfigurationAppliedLate: ['JointConsensus'],
}

/** @returns the specification before an option is on, and after; undefined if there is no such option */
export const specificationWith = async () => {
  const grammar = await readGrammar()
  const textWith = (options: readonly string[], models: ReadonlyMap<string, string>): string => {
    const { texts } = foldedSpecification(grammar, textOf, models, options)
    return `${texts.get('Raft.tla') ?? ''}${texts.get('Safety.tla') ?? ''}`
  }
  const known = new Map<string, { readonly before: string; readonly after: string }>()
  return (option: string) => {
    if (!Object.hasOwn(optionsNamed([]), option)) return undefined
    const beside = BESIDE[option] ?? []
    const models = modelsWith(`"${option}"`)
    const texts = known.get(option) ?? {
      before: textWith(beside, models),
      after: textWith([...beside, option], models),
    }
    known.set(option, texts)
    return texts
  }
}
