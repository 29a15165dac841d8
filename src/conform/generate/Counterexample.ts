/**
 * Exports a counterexample from the model checker as a raft-trace or in the Informal Trace Format
 * (ITF).
 */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { attempt, type FunctionValue, items, labelOf, show } from '../../tla/Embedding.ts'
import type { Exploration, Loop, CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ItfState, ItfTrace, ItfValue } from '../../trace/itf.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { raftSteps, type LabeledState } from './RaftSteps.ts'
import { runOfItf } from './RunItf.ts'
import { tryTraceOfRun, type RunTrace } from './RunTrace.ts'

const byName = (names: readonly string[], values: readonly Value[]) =>
  Object.fromEntries(values.map((value, k) => [names[k] ?? String(k + 1), itfValue(value)]))

const itfFunction = ({ domain, values }: FunctionValue): ItfValue => {
  const fields = domain.items.flatMap((key) =>
    typeof key === 'object' && key.kind === 'String' && !key.text.startsWith('#') ? key.text : [],
  )
  return fields.length === values.length
    ? { _tag: 'Record', fields: byName(fields, values) }
    : {
        _tag: 'Map',
        pairs: domain.items.map((key, k) => [itfValue(key), itfValue(values[k] as Value)]),
      }
}

/** Converts a TLA+ value to ITF. ITF has no model values, so a model value becomes its name. */
const itfValue = (value: Value): ItfValue => {
  if (typeof value !== 'object') return typeof value === 'number' ? BigInt(value) : value
  switch (value.kind) {
    case 'String':
      return value.text
    case 'Set':
      return { _tag: 'Set', items: value.items.map(itfValue) }
    case 'Sequence':
      return { _tag: 'Sequence', items: items(value).map(itfValue) }
    case 'Function':
      return itfFunction(value)
    default:
      return show(value)
  }
}

const labeled = (machine: CompiledSpec, states: readonly State[]): readonly LabeledState[] =>
  states.map((state, k) => {
    const before = states[k - 1]
    return { label: before && labelOf(machine, before, state), state }
  })

/** Converts a labeled run to an ITF trace. `varTypes` is empty because TLA+ is untyped. */
const itfOf = (
  { specification }: CompiledSpec,
  steps: readonly LabeledState[],
  loop: number | null,
): ItfTrace => {
  const { variables, definitions } = specification
  const vars = variables.map(({ name }) => name)
  const states = steps.map(({ label, state }) => {
    const params = definitions.get(label?.name ?? '')?.params.map(({ name }) => name) ?? []
    const args = label?.args ?? []
    return {
      action: label?.name ?? null,
      picks: byName(params.length === args.length ? params : [], args),
      variables: byName(vars, state),
    }
  })
  return { varTypes: {}, vars, states, loop }
}

const loopOf = ({ outcome: { ending } }: Exploration): Loop | undefined =>
  ending._tag === 'Violated' && 'loop' in ending.violation ? ending.violation.loop : undefined

/**
 * Converts a counterexample to an ITF trace. For a lasso (an infinite run that ends in a cycle),
 * `loop` is the index of the state where the cycle begins.
 */
export const itfOfCounterexample = (machine: CompiledSpec, found: Exploration): ItfTrace =>
  itfOf(machine, labeled(machine, found.states), loopOf(found)?.to ?? null)

/**
 * Rewrites an empty `messages` bag as an empty map. In TLA+, the empty function equals the empty
 * sequence, so the generic conversion produces a sequence.
 */
const withNetwork = (state: ItfState): ItfState => {
  const { messages } = state.variables
  return typeof messages === 'object' && messages._tag === 'Sequence'
    ? { ...state, variables: { ...state.variables, messages: { _tag: 'Map', pairs: [] } } }
    : state
}

const raftTraceOf = (
  machine: CompiledSpec,
  states: readonly State[],
): E.Either<string, RunTrace> => {
  const strings = (constant: string): readonly string[] => {
    const set = machine.specification.constants.find(({ name }) => name === constant)?.value
    return set?.kind === 'Set'
      ? set.items.flatMap((item) => (item.kind === 'String' ? item.value : []))
      : []
  }
  const initialVoters = strings('InitialVoters')
  return pipe(
    raftSteps(machine, labeled(machine, states)),
    E.map((steps) => itfOf(machine, steps, null)),
    E.flatMap((itf) =>
      runOfItf({ ...itf, states: itf.states.map(withNetwork) }, strings('Options')),
    ),
    E.flatMap((run) => tryTraceOfRun(initialVoters.length > 0 ? { ...run, initialVoters } : run)),
  )
}

/**
 * Converts a lasso to a raft-trace that goes through the cycle once. A note in the header gives the
 * line where the cycle begins.
 */
const raftTraceOfLasso = (
  machine: CompiledSpec,
  states: readonly State[],
  { to, step }: Loop,
): E.Either<string, RunTrace> =>
  pipe(
    E.Do,
    E.bind('stem', () => raftTraceOf(machine, states.slice(0, to + 1))),
    E.bind('full', () =>
      raftTraceOf(machine, step ? [...states, ...states.slice(to, to + 1)] : states),
    ),
    E.map(({ stem, full: { header, lines } }) => {
      const before = stem.lines.length
      const note =
        before < lines.length
          ? `the actions from line ${before + 2} onward repeat forever`
          : 'no server takes a step after the last line'
      return { header: { ...header, note }, lines }
    }),
  )

/**
 * Returns the counterexample as the text of a raft-trace, or an error message if it is not a run of
 * `spec/Raft.tla`.
 */
export const raftTraceOfCounterexample = (
  machine: CompiledSpec,
  found: Exploration,
): E.Either<string, string> => {
  const loop = loopOf(found)
  return pipe(
    attempt(() =>
      loop ? raftTraceOfLasso(machine, found.states, loop) : raftTraceOf(machine, found.states),
    ),
    E.mapLeft(({ message }) => message),
    E.flatten,
    E.map(({ header, lines }) => [headerText(header), ...lines.map(lineText), ''].join('\n')),
  )
}
