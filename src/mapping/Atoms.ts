/**
 * Maps a model's atomic values (server IDs, commands, and options) between the specification and
 * the core. They are model values or strings in the specification, and strings in the core. Nil
 * maps to null.
 */
import type { ServerId } from '../raft/Scalars.ts'
import type { Constants } from '../raft/Constants.ts'
import { constantsOf } from '../raft/Server.ts'
import type { Interner, SetValue } from '../tla/Embedding.ts'
import type { ConfigValue, Specification, Value } from '../tla/Tla.ts'
import { NUMERIC_CONSTANTS, type NumericConstants } from '../trace/NumericConstants.ts'
import type { Bijection } from './Bijection.ts'
import { specificationName } from './ModelConstants.ts'
import { setItemsOf, textOf } from './ReadValue.ts'

/** Converters for server IDs and commands, and the specification's Nil value. */
export interface Names {
  readonly nil: Value
  readonly server: Bijection
  /** Converts sets of servers, which the core represents as sorted lists. */
  readonly servers: Bijection<readonly ServerId[]>
  readonly command: Bijection
}

export interface Atoms extends Names {
  readonly constants: Constants
  /** The constant `Value`: the commands that clients can submit. */
  readonly commands: readonly string[]
  /** The constant `VoterSets`: the voter sets that a membership change can request, each sorted. */
  readonly voterSets: readonly (readonly ServerId[])[]
  /** The constants `ClientId` and `SequenceNum`: the values that session requests can use. */
  readonly clientIds: readonly number[]
  readonly sequenceNums: readonly number[]
  /**
   * The constant `Server`. A TLA+ function over the servers stores its values in the order of this
   * set's items.
   */
  readonly serverSet: SetValue
  /** The server ID for each item of `serverSet`, in the same order. */
  readonly serverIds: readonly ServerId[]
}

const namesOf = (nil: Value, server: Bijection, command: Bijection, { set }: Interner): Names => ({
  nil,
  server,
  servers: {
    alpha: (ids) => set(ids.map(server.alpha)),
    gamma: (value) => setItemsOf(value).map(server.gamma).toSorted(),
  },
  command,
})

/** Returns the converters for traces, in which every server ID and command is a TLA+ string. */
export const namesInTraces = (interner: Interner): Names => {
  const text: Bijection = { alpha: interner.string, gamma: textOf }
  return namesOf(interner.modelValue('Nil'), text, text, interner)
}

/** Returns the value of a constant. Throws if the model does not define it. */
const constantOf = (specification: Specification, name: string): ConfigValue => {
  const found = specification.constants.find((constant) => constant.name === name)
  if (found === undefined) {
    throw new Error(
      `${specification.module} does not declare the constant ${name}, which conform requires`,
    )
  }
  return found.value
}

/** Returns the value of an integer constant, or undefined if it is missing or not an integer. */
export const numberConstant = (specification: Specification, name: string): number | undefined => {
  const found = specification.constants.find((constant) => constant.name === name)
  return found?.value.kind === 'Number' ? found.value.value : undefined
}

const numericConstantsIn = (specification: Specification): Partial<NumericConstants> =>
  Object.fromEntries(
    NUMERIC_CONSTANTS.flatMap((name) => {
      const value = numberConstant(specification, specificationName(name))
      return value === undefined ? [] : [[name, value]]
    }),
  )

const itemsOf = (specification: Specification, name: string): readonly ConfigValue[] => {
  const value = constantOf(specification, name)
  if (value.kind !== 'Set') throw new Error(`the constant ${name} must be a set`)
  return value.items
}

const numbersIn = (specification: Specification, name: string): readonly number[] =>
  itemsOf(specification, name).map((item) => {
    if (item.kind !== 'Number') throw new Error(`the constant ${name} must be a set of integers`)
    return item.value
  })

const nameOf = (value: ConfigValue): string => {
  if (value.kind === 'ModelValue') return value.name
  if (value.kind === 'String') return value.value
  throw new Error('servers, commands, and Nil must be model values or strings')
}

const valueOf = (interner: Interner, value: ConfigValue): Value =>
  value.kind === 'ModelValue' ? interner.modelValue(value.name) : interner.string(nameOf(value))

const bijection = (
  noun: string,
  pairs: readonly (readonly [name: string, value: Value])[],
): Bijection => {
  const values = new Map(pairs)
  const names = new Map(pairs.map(([name, value]) => [value, name]))
  if (values.size !== names.size) throw new Error(`two ${noun}s in the model have the same name`)
  const reject = (): never => {
    throw new Error(`the model has no such ${noun}`)
  }
  return {
    alpha: (name) => values.get(name) ?? reject(),
    gamma: (value) => names.get(value) ?? reject(),
  }
}

/** Returns the names in a constant that is a set of strings or model values. */
export const namesIn = (specification: Specification, name: string): readonly string[] =>
  itemsOf(specification, name).map(nameOf)

const voterSetsOf = (specification: Specification): readonly (readonly ServerId[])[] =>
  itemsOf(specification, 'VoterSets').map((set) => {
    if (set.kind !== 'Set') throw new Error('the constant VoterSets must be a set of sets')
    return set.items.map(nameOf).toSorted()
  })

/**
 * Reads the servers, commands, and options of a model from its constants.
 *
 * @throws Error if a constant declared in `RaftState.tla` is missing or has the wrong type
 */
export const atomsOf = (specification: Specification, interner: Interner): Atoms => {
  const pairsOf = (name: string): readonly (readonly [string, Value])[] =>
    itemsOf(specification, name).map((item) => [nameOf(item), valueOf(interner, item)])
  const servers = pairsOf('Server')
  const commands = pairsOf('Value')
  const server = bijection('server', servers)
  const serverSet = interner.set(servers.map(([, value]) => value))
  return {
    constants: constantsOf(
      servers.map(([id]) => id),
      {
        options: namesIn(specification, 'Options'),
        initialVoters: namesIn(specification, 'InitialVoters'),
        ...numericConstantsIn(specification),
      },
    ),
    voterSets: voterSetsOf(specification),
    clientIds: numbersIn(specification, 'ClientId'),
    sequenceNums: numbersIn(specification, 'SequenceNum'),
    commands: commands.map(([name]) => name),
    serverSet,
    serverIds: serverSet.items.map(server.gamma),
    ...namesOf(
      valueOf(interner, constantOf(specification, 'Nil')),
      server,
      bijection('command', commands),
      interner,
    ),
  }
}
