/**
 * Specializes the core to a set of options. The core and the specification use the same variable
 * names, so a variable that is constant in the specialized specification is also removed here.
 */
import { existsSync, readFileSync } from 'node:fs'
import { actions } from '../../src/raft/Actions.ts'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { messageTypes } from '../../src/trace/Variables.ts'
import { specializeCore } from './fold/Core.ts'
import type { SpecializedSpec } from './fold/Specification.ts'
import type { CoreAssumptions } from './fold/Values.ts'

/** The core modules that basic Raft may need, in the order in which they appear in the output. */
const BASIC_MODULES = `Scalars Server Constants Message Effect Rule Configuration Quorum Terms
  LeaderElection LogReplication Storage Commitment EncodedMachine StateMachine Restart Disk Log
  Invariant`.split(/\s+/)

/** The exports besides the rules, which a caller needs in order to run them. */
const OTHER_EXPORTS = ['initialServer', 'Constants', 'Message', 'Server', 'Step']

const MEMBERSHIP = ['JointConsensus', 'SingleServerChanges']

/** The options that have a module of the same name. */
const OPTION_MODULES = OPTIONS.filter((name) => existsSync(`src/raft/${name}.ts`)).toSorted()

/** The TypeScript equivalents of TLA+ constant values. */
const VALUES: Readonly<Record<string, string>> = {
  '0': '0',
  FALSE: 'false',
  Nil: 'null',
  '{ }': '[]',
  '<< >>': '[]',
  NoAcks: '[]',
}

/** Simplifications that folding cannot derive. Each applies `unless` one of its options is on. */
const SIMPLIFICATIONS: readonly (Partial<Pick<CoreAssumptions, 'calls' | 'wrappers' | 'tags'>> & {
  readonly unless: readonly string[]
})[] = [
  {
    unless: [],
    // `updated` is only a faster spread.
    calls: { updated: ([s = '', changes = '']) => `({ ...${s}, ${changes.slice(1)})` },
  },
  {
    // Without membership changes, every server is a voter.
    unless: MEMBERSHIP,
    calls: {
      isVoter: () => 'true',
      isConfigurationEntry: () => 'false',
      membersOf: () => 'constants.servers',
      withMembers: () => 'constants',
      tracks: () => 'true',
      'constants.servers.includes': () => 'true',
      isQuorum: ([, servers = '']) => `isMajority(${servers}, constants.servers)`,
      union: ([a = '', b = '']) => `serverSet([...${a}, ...${b}])`,
    },
  },
  {
    unless: ['ClientSessions'],
    calls: { isRegistration: () => 'false', isSessionRequest: () => 'false' },
  },
  { unless: ['PreVote'], tags: ['PreCandidate', 'PreVoteRequest', 'PreVoteResponse'] },
  { unless: ['PreVote', 'CheckQuorum'], wrappers: ['heardFrom'] },
  { unless: ['AsynchronousStorage'], wrappers: ['withLog', 'writeLog'] },
  { unless: ['Compaction'], wrappers: ['startAfter'] },
  { unless: ['ConfigurationAppliedLate'], wrappers: ['storageEffects'] },
]

/** Returns a module's source. Two modules have a private `respond`, so one of them is renamed. */
const sourceOf = (module: string): string => {
  const text = readFileSync(`src/raft/${module}.ts`, 'utf8')
  return module === 'Compaction' ? text.replace(/\brespond\b/g, 'respondToChunk') : text
}

/** Removes entries without a command, which only the LeaderNoOp option creates. */
const withoutNoOps = (text: string): string =>
  text
    .replace('entry.value === null', 'false')
    .replace(/\/\*\*[^/]*\/\s*(readonly value: Command) \| null/, '$1')

/** Concatenates modules, dropping their relative imports and merging their package imports. */
const concatenate = (modules: readonly string[]): string => {
  const imports = new Map<string, ReadonlySet<string>>()
  const texts = modules.map((module) =>
    sourceOf(module).replace(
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

/**
 * Returns the core as one unformatted module, with exactly the given options enabled. Types and
 * comments are pruned completely only for basic Raft, because the pages show the other versions in
 * excerpts.
 *
 * @param specification the specification, specialized to the same options
 */
export const coreWith = (options: readonly string[], specification: SpecializedSpec): string => {
  const { texts, removed, filterComment } = specification
  const isEnabled = (option: string): boolean => options.includes(option)
  const changesMembers = MEMBERSHIP.some(isEnabled)
  const modules = [
    ...BASIC_MODULES,
    ...(changesMembers ? ['ServerConfiguration', 'Membership'] : []),
    ...(options.length === 0 ? [] : OPTION_MODULES),
  ]
  const fields = [...removed]
    // The core keeps the initial configuration in an empty snapshot.
    .filter(([name]) => !(changesMembers && name === 'snapshot'))
    .map(([name, tokens]) => [name, VALUES[tokens]] as const)
  const applicable = SIMPLIFICATIONS.filter(({ unless }) => !unless.some(isEnabled))
  const unhandled = messageTypes.filter((type) => removed.has(`Handle${type}`))
  const text = concatenate(modules)
  return specializeCore(
    isEnabled('LeaderNoOp') ? text : withoutNoOps(text),
    new Set([...Object.keys(actions).filter((name) => !removed.has(name)), ...OTHER_EXPORTS]),
    {
      options,
      isInSpecification: (name) =>
        new RegExp(`^${name}\\(`, 'im').test(texts.get('Raft.tla') ?? ''),
      // Only the validation of events reads `accepts`, and the output has no events.
      fields: new Map([...fields, ['accepts', undefined]]),
      calls: Object.fromEntries(applicable.flatMap(({ calls = {} }) => Object.entries(calls))),
      wrappers: applicable.flatMap(({ wrappers = [] }) => wrappers),
      tags: [
        ...applicable.flatMap(({ tags = [] }) => tags),
        // Only basic Raft is compiled, so only its message types must match its handlers.
        ...(options.length === 0 ? unhandled : []),
      ],
    },
    options.length === 0 ? filterComment : (comment) => comment,
  )
}
