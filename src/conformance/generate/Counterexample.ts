/** What an exploration found, in the formats that other programs read. */
import type { Either } from 'fp-ts/lib/Either.js'
import { flatMap, map } from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { labelOf } from '../../tla/explore/Counterexample.ts'
import type { Exploration, Machine, Value } from '../../tla/Tla.ts'
import { items } from '../../tla/values/Sequence.ts'
import { show } from '../../tla/values/Show.ts'
import type { FunctionValue } from '../../tla/values/Value.ts'
import type { ItfState, ItfTrace, ItfValue } from '../../trace/itf.ts'
import { headerText, lineText } from '../../trace/write.ts'
import { runOfItf } from './RunItf.ts'
import { showRun } from './RunTrace.ts'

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

/** The run to a violation, or its lasso, in the Informal Trace Format; TLA+ has no types to tell. */
export const itfOfCounterexample = (
  machine: Machine,
  { outcome: { ending }, states }: Exploration,
): ItfTrace => {
  const { variables, definitions } = machine.specification
  const vars = variables.map(({ name }) => name)
  return {
    varTypes: {},
    vars,
    states: states.map((state, k) => {
      const before = states[k - 1]
      const label = before && labelOf(machine, before, state)
      const params = definitions.get(label?.name ?? '')?.params.map(({ name }) => name) ?? []
      const args = label?.args ?? []
      return {
        action: label?.name ?? null,
        picks: byName(params.length === args.length ? params : [], args),
        variables: byName(vars, state),
      }
    }),
    loop:
      ending._tag === 'Violated' && 'loop' in ending.violation ? ending.violation.loop.to : null,
  }
}

/** An empty function is the empty sequence; of the network it is known which of them is meant. */
const withNetwork = (state: ItfState): ItfState => {
  const { messages } = state.variables
  return typeof messages === 'object' && messages._tag === 'Sequence'
    ? { ...state, variables: { ...state.variables, messages: { _tag: 'Map', pairs: [] } } }
    : state
}

/** The text of the same run as a raft-trace, or why it is no run of `spec/Raft.tla`. */
export const raftTraceOfCounterexample = (
  { specification }: Machine,
  itf: ItfTrace,
): Either<string, string> => {
  const strings = (constant: string): readonly string[] => {
    const set = specification.constants.find(({ name }) => name === constant)?.value
    return set?.kind === 'Set'
      ? set.items.flatMap((item) => (item.kind === 'String' ? item.value : []))
      : []
  }
  const initialVoters = strings('InitialVoters')
  return pipe(
    runOfItf({ ...itf, states: itf.states.map(withNetwork) }, strings('Options')),
    flatMap((run) => showRun(initialVoters.length > 0 ? { ...run, initialVoters } : run)),
    map(({ header, lines }) => [headerText(header), ...lines.map(lineText), ''].join('\n')),
  )
}
