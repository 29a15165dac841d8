/** What an exploration found, in the formats that other programs read. */
import type { Either } from 'fp-ts/lib/Either.js'
import { flatMap, flatten, map, mapLeft, right } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { attempt, type FunctionValue, items, labelOf, show } from '../../tla/Embedding.ts'
import type { Exploration, Loop, CompiledSpec, State, Value } from '../../tla/Tla.ts'
import type { ItfState, ItfTrace, ItfValue } from '../../trace/itf.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { stepsOfRaft, type Step } from './RaftSteps.ts'
import { runOfItf } from './RunItf.ts'
import { showRun, type RunTrace } from './RunTrace.ts'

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

/** The format has no model values: their names stand for them. */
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

const labelled = (machine: CompiledSpec, states: readonly State[]): readonly Step[] =>
  states.map((state, k) => {
    const before = states[k - 1]
    return { label: before && labelOf(machine, before, state), state }
  })

/** TLA+ has no types to tell. */
const itfOf = (
  { specification }: CompiledSpec,
  steps: readonly Step[],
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

/** The run to a violation, or its lasso, in the Informal Trace Format. */
export const itfOfCounterexample = (machine: CompiledSpec, found: Exploration): ItfTrace =>
  itfOf(machine, labelled(machine, found.states), loopOf(found)?.to ?? null)

/** An empty function is the empty sequence; of the network it is known which of them is meant. */
const withNetwork = (state: ItfState): ItfState => {
  const { messages } = state.variables
  return typeof messages === 'object' && messages._tag === 'Sequence'
    ? { ...state, variables: { ...state.variables, messages: { _tag: 'Map', pairs: [] } } }
    : state
}

const raftTraceOf = (machine: CompiledSpec, states: readonly State[]): Either<string, RunTrace> => {
  const strings = (constant: string): readonly string[] => {
    const set = machine.specification.constants.find(({ name }) => name === constant)?.value
    return set?.kind === 'Set'
      ? set.items.flatMap((item) => (item.kind === 'String' ? item.value : []))
      : []
  }
  const initialVoters = strings('InitialVoters')
  return pipe(
    stepsOfRaft(machine, labelled(machine, states)),
    map((steps) => itfOf(machine, steps, null)),
    flatMap((itf) => runOfItf({ ...itf, states: itf.states.map(withNetwork) }, strings('Options'))),
    flatMap((run) => showRun(initialVoters.length > 0 ? { ...run, initialVoters } : run)),
  )
}

/** Once round the loop; the header says where that begins. */
const raftTraceOfLasso = (
  machine: CompiledSpec,
  states: readonly State[],
  { to, step }: Loop,
): Either<string, RunTrace> => {
  const stem = raftTraceOf(machine, states.slice(0, to + 1))
  if (stem._tag === 'Left') return stem
  const whole = raftTraceOf(machine, step ? [...states, ...states.slice(to, to + 1)] : states)
  if (whole._tag === 'Left') return whole
  const { header, lines } = whole.right
  const before = stem.right.lines.length
  const note =
    before < lines.length
      ? `the actions from line ${before + 2} on are repeated for ever`
      : 'behind the last line no server does anything'
  return right({ header: { ...header, note }, lines })
}

/** The text of the same run as a raft-trace, or why it is no run of `spec/Raft.tla`. */
export const raftTraceOfCounterexample = (
  machine: CompiledSpec,
  found: Exploration,
): Either<string, string> => {
  const loop = loopOf(found)
  return pipe(
    attempt(() =>
      loop ? raftTraceOfLasso(machine, found.states, loop) : raftTraceOf(machine, found.states),
    ),
    mapLeft(({ message }) => message),
    flatten,
    map(({ header, lines }) => [headerText(header), ...lines.map(lineText), ''].join('\n')),
  )
}
