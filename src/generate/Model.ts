/** Builds the model that `generate` runs, so that its user needs no .tla or .cfg file. */
import { range } from 'fp-ts/lib/ReadonlyNonEmptyArray.js'
import { constantsSection } from '../mapping/ModelConstants.ts'
import type { OptionName } from '../raft/Constants.ts'
import type { ServerId } from '../raft/Scalars.ts'
import { serverIds } from '../sim/Config.ts'
import type { ReadModule, SourceText, SpecificationText } from '../tla/Tla.ts'

/** The cluster whose behaviors are generated. */
export interface ModelSettings {
  /** The number of servers, which are named s1, s2 and so on. */
  readonly servers: number
  /** The number of initial voters, which are the first servers. By default, all servers vote. */
  readonly voters?: number
  readonly options: readonly OptionName[]
  /** The number of steps that the servers take in a random run. */
  readonly steps: number
}

/** The parser, and a lookup that finds `spec/models/MCRaft.tla` and the modules that it extends. */
export type SpecSources = Required<Pick<SpecificationText, 'grammar' | 'read'>>

/** The module of `spec/models` that declares the bounds of the model. */
export const BASE_MODULE = 'MCRaft'

/** The name of the module that `modelText` accepts as an extension of `BASE_MODULE`. */
export const EXTENSION_MODULE = 'MCGoal'

/** The commands that clients can send. */
export const COMMANDS = ['x', 'y']

/** The number of different requests that a client can send. */
export const MAX_SEQUENCE_NUM = 3

/** The session table is small, so that sessions expire. */
const MAX_SESSIONS = 2

const MAX_MESSAGES = 40
const MAX_COPIES = 2

const MIN_LOG_BOUND = 10

/** Returns the expected number of steps per new entry. A small cluster needs few messages to commit one. */
const stepsPerEntry = (servers: number): number => [5, 20][servers - 1] ?? 40

/**
 * Returns the bound on the last index of a log. It grows with the length of a run, but no faster than
 * necessary, because a random run tries one instance of AdvanceCommitIndex per possible index.
 */
export const maxLogOf = ({ servers, steps }: ModelSettings): number =>
  Math.max(MIN_LOG_BOUND, Math.ceil(steps / stepsPerEntry(servers)))

const nonemptySubsets = (servers: readonly ServerId[]): readonly (readonly ServerId[])[] =>
  servers.flatMap((first, k) => [
    [first],
    ...nonemptySubsets(servers.slice(k + 1)).map((rest) => [first, ...rest]),
  ])

/** Returns the TLC configuration. No run reaches the bounds on terms and read rounds. */
const configText = (settings: ModelSettings): string => {
  const { options, steps } = settings
  const servers = serverIds(settings.servers)
  const initialVoters = servers.slice(0, settings.voters)
  const hasSessions = options.includes('ClientSessions')
  const constants = constantsSection(
    { servers, initialVoters, options, ...(hasSessions && { maxSessions: MAX_SESSIONS }) },
    {
      commands: COMMANDS,
      ...(options.includes('JointConsensus') && { voterSets: nonemptySubsets(servers) }),
      ...(hasSessions && {
        // A client's ID is the index of the entry that registered it.
        clientIds: range(1, maxLogOf(settings)),
        sequenceNums: range(1, MAX_SEQUENCE_NUM),
      }),
    },
  )
  return `SPECIFICATION Spec
CONSTRAINT Bounded
${constants}
  MaxTerm = ${steps}
  MaxReadRound = ${steps}
  MaxLog = ${maxLogOf(settings)}
  MaxMessages = ${MAX_MESSAGES}
  MaxCopies = ${MAX_COPIES}
`
}

/**
 * Returns the sources of the model.
 *
 * @param extension the module `EXTENSION_MODULE`, which then becomes the root module
 */
export const modelText = (
  sources: SpecSources,
  settings: ModelSettings,
  extension?: SourceText,
): SpecificationText => {
  const read: ReadModule = (name) => (name === EXTENSION_MODULE ? extension : sources.read(name))
  return {
    grammar: sources.grammar,
    read,
    root: extension === undefined ? BASE_MODULE : EXTENSION_MODULE,
    config: { file: 'the generated model', text: configText(settings) },
  }
}
