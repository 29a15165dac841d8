/** Reads the states of `spec/SafetyRules.tla` as plain data. */
import { items } from '../../../src/tla/Embedding.ts'
import type { CompiledSpec, State, Value } from '../../../src/tla/Tla.ts'
import type { ObservedEntry } from '../../../src/trace/Observed.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'

type ByServer<A> = Readonly<Record<string, A>>

export type RuleLog = readonly ObservedEntry[]

export interface RuleVote {
  readonly candidate: string
  readonly end: readonly [lastLogTerm: number, lastLogIndex: number]
}

/** The specification's variables. In a variable that is indexed by term, term 1 is at index 0. */
export interface RuleState {
  readonly currentTerm: ByServer<number>
  readonly log: ByServer<RuleLog>
  readonly commitIndex: ByServer<number>
  readonly votes: readonly ByServer<RuleVote | null>[]
  readonly leaders: readonly (readonly [term: number, server: string])[]
  readonly leaderLog: readonly RuleLog[]
  readonly acknowledged: readonly ByServer<number>[]
  readonly leaderCommit: readonly number[]
  /** The terms whose leaders the rules allow to serve a read in this state. */
  readonly readableTerms: readonly number[]
}

/** A behavior of a model, with the constants that a trace header must declare. */
export interface RuleRun {
  readonly states: readonly RuleState[]
  readonly header: Pick<TraceHeader, 'servers' | 'initialVoters' | 'membership'>
}

const decode = (value: Value): unknown => {
  if (typeof value !== 'object') return value
  if (value.kind === 'String') return value.text
  // Nil is the only model value.
  if (value.kind === 'ModelValue') return null
  if (value.kind === 'Set') return value.items.map(decode)
  if (value.kind === 'Sequence') return items(value).map(decode)
  if (value.kind !== 'Function') throw new Error(`cannot decode a ${value.kind}`)
  const keys = value.domain.items.map(decode)
  return Object.fromEntries(value.values.map((image, k) => [String(keys[k]), decode(image)]))
}

const readState = (model: CompiledSpec, state: State): RuleState => {
  const values = state.map(decode)
  const variables = Object.fromEntries(
    model.specification.variables.map(({ name }, k) => [name, values[k]]),
  ) as Omit<RuleState, 'readableTerms'>
  const readableTerms = variables.leaders
    .map(([term]) => term)
    .filter((term) => model.evaluate('MayServeRead', [term], state) === true)
  return { ...variables, readableTerms }
}

/** Reads a behavior of a model that extends MCSafetyRules. */
export const readRun = (model: CompiledSpec, states: readonly State[]): RuleRun => ({
  header: decode(model.evaluate('TraceHeader', [])) as RuleRun['header'],
  states: states.map((state) => readState(model, state)),
})
