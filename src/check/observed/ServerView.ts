/**
 * One server's share of a state of the specification: the value at that server of each variable
 * but `messages`, under the variable's name.
 */
import { serverNames, serverValues, type ServerValues } from '../../mapping/Projection.ts'
import {
  commonLength,
  type FunctionValue,
  items,
  type SequenceValue,
  type SetValue,
} from '../../tla/Embedding.ts'
import type { CompiledSpec, Specification, State, Value } from '../../tla/Tla.ts'
import type { Variables } from '../../trace/Variables.ts'
import { fieldOf } from './Records.ts'

/** What TypeOK gives a variable that the core holds as A. */
type InSpecification<A> = A extends number
  ? number
  : A extends readonly unknown[]
    ? SetValue
    : Value

export type ServerView = Omit<ServerValues, keyof Variables> & {
  readonly [V in keyof Variables]: InSpecification<Variables[V]>
} & {
  readonly log: SequenceValue
  /** Logs. */
  readonly stored: SequenceValue
}

/** The same values, under the types that the specification's TypeOK gives them. */
export const viewOfValues = (values: ServerValues): ServerView => values as ServerView

/** The last index that the server's snapshot covers, or 0. */
export const lastIncluded = ({ snapshot }: ServerView): number =>
  fieldOf(snapshot as FunctionValue, 'lastIncludedIndex') as number

/** The term of the last entry that the snapshot covers, or 0. */
export const includedTerm = ({ snapshot }: ServerView): Value =>
  fieldOf(snapshot as FunctionValue, 'lastIncludedTerm')

/** The index of the last entry of the server's log. */
export const lastIndex = (view: ServerView): number => lastIncluded(view) + view.log.length

/**
 * The index up to which a log is on stable storage and stays there; its last one where it is written
 * before anything else happens.
 */
export const durableIndex = (view: ServerView): number =>
  lastIncluded(view) +
  items(view.stored).reduce<number>(
    (least, written) => Math.min(least, commonLength(written as SequenceValue, view.log)),
    view.log.length,
  )

/** Reads the share of a server. */
export type ViewOf = (state: State, server: Value) => ServerView

export const createView = ({ variables }: Specification): ViewOf => {
  const positions = serverValues<number, string>(
    (name) => variables.findIndex((variable) => variable.name === name),
    serverNames,
  )
  return (state, server) => {
    const place = (state[positions.role] as FunctionValue).domain.items.indexOf(server)
    return viewOfValues(
      serverValues(
        (position) => (state[position] as FunctionValue).values[place] as Value,
        positions,
      ),
    )
  }
}

/** The state with other values of some of a server's variables. */
export type Put = (state: State, server: Value, values: Partial<ServerValues>) => State

export const createPut = ({ interner, specification }: CompiledSpec): Put => {
  const positions = new Map(specification.variables.map(({ name }, position) => [name, position]))
  return (state, server, values) => {
    const changed = state.slice()
    for (const [name, value] of Object.entries(values)) {
      const position = positions.get(name) as number
      const ofServers = state[position] as FunctionValue
      const place = ofServers.domain.items.indexOf(server)
      changed[position] = interner.replace(ofServers, place, value)
    }
    return changed
  }
}
