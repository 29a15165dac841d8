/**
 * Assigns the CONSTANTS of `spec/RaftState.tla`, for every model that has no .cfg file. A numeric
 * constant of the core is included automatically. See docs/internals/recipes.md#add-a-constant.
 */
import { match } from 'ts-pattern'
import type { ServerId } from '../raft/Scalars.ts'
import type { ConfigValue } from '../tla/Tla.ts'
import {
  NUMERIC_CONSTANTS,
  type NumericConstantName,
  type NumericConstants,
  numericConstantsOf,
} from '../trace/NumericConstants.ts'
import type { Domains } from './Correspondence.ts'

/** The file name that an error gives for a configuration whose constants come from this module. */
export const MODEL_CONSTANTS_FILE = 'src/mapping/ModelConstants.ts'

/** The settings that determine a cluster's constants. A trace header has them. */
export interface ClusterSettings extends Partial<NumericConstants> {
  readonly servers: readonly ServerId[]
  /** Defaults to all servers. */
  readonly initialVoters?: readonly ServerId[]
  readonly options?: readonly string[]
}

/** The values that the parameters of `Next` range over. Each defaults to the empty set. */
export type ParameterRanges = Partial<Omit<Domains, 'servers' | 'maxLog'>>

/** Returns the specification's name for a constant of the core: MaxSessions for `maxSessions`. */
export const specificationName = (name: NumericConstantName): string =>
  name.charAt(0).toUpperCase() + name.slice(1)

const number = (value: number): ConfigValue => ({ kind: 'Number', value })
const set = (items: readonly ConfigValue[]): ConfigValue => ({ kind: 'Set', items })
const strings = (values: readonly string[]): ConfigValue =>
  set(values.map((value) => ({ kind: 'String', value })))

/**
 * Returns the value of each constant, by name. Server IDs become TLA+ strings instead of model values,
 * so a trace can use any name for a server.
 */
export const modelConstants = (
  cluster: ClusterSettings,
  { commands = [], voterSets = [], clientIds = [], sequenceNums = [] }: ParameterRanges = {},
): Readonly<Record<string, ConfigValue>> => {
  const { servers, initialVoters = servers, options = [] } = cluster
  const numbers = numericConstantsOf(cluster)
  return {
    Server: strings(servers),
    InitialVoters: strings(initialVoters),
    Value: strings(commands),
    VoterSets: set(voterSets.map(strings)),
    ClientId: set(clientIds.map(number)),
    SequenceNum: set(sequenceNums.map(number)),
    ...Object.fromEntries(
      NUMERIC_CONSTANTS.map((name) => [specificationName(name), number(numbers[name])]),
    ),
    Nil: { kind: 'ModelValue', name: 'Nil' },
    Options: strings(options),
  }
}

const show = (value: ConfigValue): string =>
  match(value)
    .with({ kind: 'Number' }, { kind: 'String' }, (each) => JSON.stringify(each.value))
    .with({ kind: 'Boolean' }, (each) => (each.value ? 'TRUE' : 'FALSE'))
    .with({ kind: 'ModelValue' }, ({ name }) => name)
    .with({ kind: 'Set' }, ({ items }) => `{${items.map(show).join(', ')}}`)
    .exhaustive()

/** Returns the CONSTANTS section of a TLC configuration. A caller may append more assignments. */
export const constantsSection = (cluster: ClusterSettings, ranges?: ParameterRanges): string =>
  [
    'CONSTANTS',
    ...Object.entries(modelConstants(cluster, ranges)).map(
      ([name, value]) => `  ${name} = ${show(value)}`,
    ),
  ].join('\n')
