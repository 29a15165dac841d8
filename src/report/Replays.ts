/** Formats the replays of the specification's traces on the core. */
import type { FieldChange } from '../conform/replay/Fields.ts'
import type { ReplayedStep, TraceReplay } from '../conform/replay/replayTrace.ts'
import { sameStructure } from '../conform/sameStructure.ts'
import type { BoundAction } from '../mapping/Correspondence.ts'
import { isObject } from '../trace/Codec.ts'
import { allMessageFields, type ValueKind } from '../trace/Variables.ts'
import { type FailureFormat, showFault } from './Counterexamples.ts'
import { describeAction } from './describeAction.ts'
import { plural, wrapText } from './Format.ts'
import { fitToScreen, SCREEN_WIDTH } from './Screen.ts'

export interface FileReplay extends TraceReplay {
  readonly file: string
}

const NAME_WIDTH = 28
const VALUE_WIDTH = 42

const unusedFields = new Map(
  Object.entries<ValueKind<unknown>>(allMessageFields)
    .filter(([, { option }]) => option !== undefined)
    .map(([name, { defaultValue }]) => [name, defaultValue()]),
)

/** Formats a value briefly. Omits a message's fields that belong to an option and have their default values. */
const showValue = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(showValue).join(' ')}]`
  if (!isObject(value)) return String(value)
  const { type, source: _, dest, ...others } = value
  const fields = Object.entries(others)
    .filter(([name, part]) => unusedFields.get(name) !== part)
    .toSorted(([a], [b]) => Number(b === 'term') - Number(a === 'term') || (a < b ? -1 : 1))
    .map(([name, part]) => `${name}=${showValue(part)}`)
    .join(' ')
  return type === undefined ? `{${fields}}` : `${showValue(type)} to ${showValue(dest)}: ${fields}`
}

const showRow = (marker: string, name: string, spec: string, core: string): string =>
  `  ${marker} ${name.padEnd(NAME_WIDTH)}${spec.padEnd(VALUE_WIDTH)}  ${core}`.trimEnd()

const HEADING = showRow(' ', '', 'specification', 'core')

/** Formats a field's two new values, and marks it with `>` if they differ. */
const showChange = ({ name, spec, core }: FieldChange): readonly string[] => {
  const wrapped = (value: unknown) =>
    wrapText(value === undefined ? '(none)' : showValue(value), VALUE_WIDTH)
  const [left, right] = [wrapped(spec), wrapped(core)]
  const marker = sameStructure(spec, core) ? ' ' : '>'
  return Array.from({ length: Math.max(left.length, right.length) }, (_, k) =>
    showRow(k === 0 ? marker : ' ', k === 0 ? name : '', left[k] ?? '', right[k] ?? ''),
  )
}

const showTitle = (place: string, label: BoundAction): readonly string[] =>
  wrapText(`${place}, ${label.action}: ${describeAction(label)}`, SCREEN_WIDTH - 2).map(
    (text, k) => (k === 0 ? text : `  ${text}`),
  )

const showStep = ({ line, label, changes }: ReplayedStep): readonly string[] => [
  ...showTitle(`line ${line}`, label),
  ...changes.flatMap(showChange),
]

/** The lines for the changes of a step that fails, unless the format is verbose. */
const FAILING_STEP_HEIGHT = 20

/** Formats the mismatch of a replay with the step that fails, or with every step if the format is verbose. */
export const showReplay = (
  { file, steps, mismatch }: FileReplay,
  format: FailureFormat,
): readonly string[] => {
  const last = steps.at(-1)
  const allSteps = format.verbose ? [`${file}:`, HEADING, ...steps.flatMap(showStep), ''] : []
  if (mismatch === undefined || last === undefined) return allSteps
  const { action: extraAction, isAroundRules = false } = mismatch
  const { heading, details } = showFault({ action: last.label, ...mismatch }, format)
  const showsChanges = !format.verbose && !isAroundRules && extraAction === undefined
  const changes = [HEADING, ...last.changes.flatMap(showChange)]
  return [
    ...allSteps,
    `${file}:${last.line}: the replay fails at this line`,
    ...heading,
    ...showTitle(`line ${last.line}`, last.label),
    ...(extraAction === undefined ? [] : showTitle('> after that line', extraAction)),
    ...(showsChanges ? fitToScreen(changes, FAILING_STEP_HEIGHT) : []),
    ...details,
    '',
  ]
}

const countSteps = (replays: readonly TraceReplay[]): number =>
  replays.reduce((sum, { steps }) => sum + steps.length, 0)

/** Returns one sentence with the result of the replays, without its final period. */
export const summarizeReplays = (replays: readonly TraceReplay[]): string => {
  const failed = replays.filter(({ mismatch }) => mismatch !== undefined).length
  const traces = plural(replays.length, 'trace')
  return failed === 0
    ? `the core matches the specification in ${plural(countSteps(replays), 'step')} of ${traces}`
    : `the replay fails in ${failed} of ${traces}`
}

/** Returns the document for `conform FILE --json`. It has the changes of each step if `verbose` is set. */
export const replaysToJson = (replays: readonly FileReplay[], verbose: boolean) => ({
  verdict: replays.every(({ mismatch }) => mismatch === undefined) ? 'conforms' : 'deviates',
  traces: replays.map(({ file, steps, mismatch }) => ({
    file,
    replayed: steps.length,
    mismatch: mismatch && { line: steps.at(-1)?.line, action: steps.at(-1)?.label, ...mismatch },
    ...(verbose && {
      steps: steps.map(({ line, label, changes }) => ({ line, action: label, changes })),
    }),
  })),
})
