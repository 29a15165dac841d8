/** Writes a run in the Informal Trace Format (ITF), which Apalache's ADR-015 defines and Quint uses. */
import { type FunctionValue, items, show } from '../../tla/Embedding.ts'
import type { Specification, Value } from '../../tla/Tla.ts'
import type { LabeledState } from './RaftSteps.ts'

/** The variables in which Quint's tools expect a step's action and its arguments. */
const ACTION_VARIABLE = 'mbt::actionTaken'
const PICKS_VARIABLE = 'mbt::nondetPicks'

const byName = (names: readonly string[], values: readonly Value[]) =>
  Object.fromEntries(values.map((value, k) => [names[k] ?? String(k + 1), itfValue(value)]))

const itfFunction = ({ domain, values }: FunctionValue): unknown => {
  const fields = domain.items.flatMap((key) =>
    typeof key === 'object' && key.kind === 'String' && !key.text.startsWith('#') ? key.text : [],
  )
  return fields.length === values.length
    ? byName(fields, values)
    : { '#map': domain.items.map((key, k) => [itfValue(key), itfValue(values[k] as Value)]) }
}

/** Converts a TLA+ value to ITF. ITF has no model values, so a model value becomes its name. */
const itfValue = (value: Value): unknown => {
  if (typeof value === 'boolean') return value
  if (typeof value === 'number') return { '#bigint': String(value) }
  switch (value.kind) {
    case 'String':
      return value.text
    case 'Set':
      return { '#set': value.items.map(itfValue) }
    case 'Sequence':
      return items(value).map(itfValue)
    case 'Function':
      return itfFunction(value)
    default:
      return show(value)
  }
}

/**
 * Returns the ITF document for a run. `varTypes` is empty because TLA+ is untyped.
 *
 * @param loop for an infinite run, the index of the state that follows the last one
 */
export const itfText = (
  { variables, definitions }: Specification,
  run: readonly LabeledState[],
  loop: number | undefined,
): string => {
  const names = variables.map(({ name }) => name)
  const states = run.map(({ label, state }, index) => {
    const params = definitions.get(label?.name ?? '')?.params.map(({ name }) => name) ?? []
    const args = label?.args ?? []
    const picks = byName(params.length === args.length ? params : [], args)
    return {
      '#meta': { index, action: label?.name ?? null, picks },
      [ACTION_VARIABLE]: label?.name ?? '',
      [PICKS_VARIABLE]: Object.fromEntries(
        Object.entries(picks).map(([name, value]) => [name, { tag: 'Some', value }]),
      ),
      ...byName(names, state),
    }
  })
  const vars = [ACTION_VARIABLE, PICKS_VARIABLE, ...names]
  return `${JSON.stringify({ '#meta': { format: 'ITF', varTypes: {} }, vars, loop, states })}\n`
}
