/** Formats mismatches between the core and the specification. */
import type { CoreFault, CoreFunction } from '../conform/Fault.ts'
import { type ConformMismatch, depthOf } from '../conform/Mismatch.ts'
import { hasRule } from '../mapping/Correspondence.ts'
import { sectionOf } from '../mapping/Sections.ts'
import type { ExplainedConjunct } from '../tla/Embedding.ts'
import { describeAction } from './describeAction.ts'
import { showConjunctResult } from './Divergence.ts'
import { abbreviate, plural, wrapText } from './Format.ts'
import { FAILURE_HEIGHT, fitToScreen, SCREEN_WIDTH } from './Screen.ts'

export interface SourcedMismatch {
  /** The check that found the mismatch, such as `model PlainRaft`. */
  readonly source: string
  readonly mismatch: ConformMismatch
}

/** The text of the files in `src/raft` and `spec`, by their paths in the package. */
export type SourceFiles = ReadonlyMap<string, string>

export interface FailureFormat {
  /** The files in which rules and actions are located. A missing file only omits a location. */
  readonly files: SourceFiles
  /** True to show every failure in full. */
  readonly verbose: boolean
}

const MAX_TEXT_LINES = 3
const MAX_CONJUNCT_VALUES = 5

const isOnDisk = ({ field }: ConformMismatch): boolean => field?.path.startsWith('disk') === true

/**
 * Ranks a mismatch by how reliably it names the bug. The expected disk comes from the core's `diskOf`, so
 * a bug in that function makes correct rules look wrong. A faulty rule does the same to the code around it.
 */
const rankOf = (mismatch: ConformMismatch): number =>
  mismatch.isAroundRules === true ? 2 : Number(isOnDisk(mismatch))

/** Sorts mismatches by their rank, and then by the length of their counterexamples. */
export const shortestFirst = (found: readonly SourcedMismatch[]): readonly SourcedMismatch[] =>
  found.toSorted(
    ({ mismatch: a }, { mismatch: b }) => rankOf(a) - rankOf(b) || depthOf(a) - depthOf(b),
  )

/** Wraps text to the right of a label, and shortens long text unless the format is verbose. */
const labeled = (label: string, text: string, { verbose }: FailureFormat): readonly string[] => {
  const width = SCREEN_WIDTH - label.length
  const lines = [...wrapText(text, width)]
  if (!verbose && lines.length > MAX_TEXT_LINES)
    lines.push(abbreviate(lines.splice(MAX_TEXT_LINES - 1).join(' '), width))
  return lines.map((line, k) => (k === 0 ? label : '').padEnd(label.length) + line)
}

/** Returns `name` with the file and line of its definition, in the files under a path prefix. */
const located = (files: SourceFiles, prefix: string, name: string): string => {
  const definition = new RegExp(`^(?:(?:export )?const ${name}\\b|${name}\\(.*\\) *==)`)
  for (const [path, text] of files) {
    if (!path.startsWith(prefix)) continue
    const index = text.split('\n').findIndex((line) => definition.test(line))
    if (index >= 0) return `${name} at ${path}:${index + 1}`
  }
  return `${name} in ${prefix}`
}

type Located = CoreFault & Pick<ConformMismatch, 'action' | 'step'>

const showLocations = ({ action, step, thrownIn, suspect }: Located, files: SourceFiles) => {
  const inCore = ({ module, name }: CoreFunction) => located(files, `src/raft/${module}.ts`, name)
  if (suspect !== undefined) return [`Function: ${inCore(suspect)}`]
  const lines: string[] = []
  if (thrownIn !== undefined) lines.push(`Thrown: ${inCore(thrownIn)}`)
  if (step !== undefined) lines.push(`Caller: ${inCore({ module: 'step', name: 'step' })}`)
  if (action === undefined) return lines
  if (hasRule(action)) lines.push(`Rule:   ${located(files, 'src/raft', action.action)}`)
  return [...lines, `Action: ${located(files, 'spec', action.action)}`]
}

/** Formats the field that differs. A function that the specification lacks has only an expected value. */
const showField = ({ field, suspect }: CoreFault, format: FailureFormat): readonly string[] =>
  field === undefined
    ? []
    : [
        `First difference: ${field.path}`,
        ...labeled(suspect ? '  expected       ' : '  specification  ', field.spec, format),
        ...labeled('  core           ', field.core, format),
      ]

const showWhy = ({ span, text, error, values }: ExplainedConjunct, format: FailureFormat) => {
  const file = span.file.replace(/^.*[/\\](?=spec[/\\])/, '')
  return [
    `The specification disables the action at ${file}:${span.line}${sectionOf(span.file)}:`,
    ...labeled('  ', `${text} ${showConjunctResult(error)}`, format),
    ...values
      .slice(0, format.verbose ? Infinity : MAX_CONJUNCT_VALUES)
      .map(({ text: name, shown }) => `    ${name} = ${shown}`),
  ]
}

/** Formats a mismatch without its run, as the lines that go before and after the step that fails. */
export const showFault = (fault: Omit<ConformMismatch, 'steps'>, format: FailureFormat) => ({
  heading: labeled('Mismatch: ', fault.what, format),
  details: [
    ...showField(fault, format),
    ...(fault.why === undefined ? [] : showWhy(fault.why, format)),
    ...showLocations(fault, format.files),
    ...(fault.hint === undefined ? [] : labeled('Hint: ', fault.hint, format)),
  ],
})

const stepLabel = (number: number, marker = ' '): string =>
  `${marker}${String(number).padStart(4)}. `

/** Formats the steps before the mismatch. Omits the earliest ones to fit in `height` lines. */
const showSteps = ({ steps, omittedSteps = 0 }: ConformMismatch, height: number) => {
  const shown = steps.slice(-Math.max(1, height - 1))
  const omitted = omittedSteps + steps.length - shown.length
  return [
    ...(omitted === 0 ? [] : [`       (${plural(omitted, 'earlier step')})`]),
    ...shown.map((label, k) => stepLabel(omitted + k + 1) + describeAction(label)),
  ]
}

const describeFailingStep = ({ action, step }: ConformMismatch): string | undefined => {
  if (step === undefined) return action && describeAction(action)
  const actions = step.labels.map(describeAction).join('; ')
  return `step(${step.event})${actions === '' ? '' : ` reports: ${actions}`}`
}

const showMismatch = ({ source, mismatch }: SourcedMismatch, format: FailureFormat) => {
  const { seed } = mismatch
  const depth = depthOf(mismatch)
  const failing = describeFailingStep(mismatch)
  const origin = seed === undefined ? source : `${source}, seed ${seed}`
  const fault = showFault(mismatch, format)
  const heading = [...fault.heading, `Counterexample (${origin}, ${plural(depth, 'step')}):`]
  const details = [
    ...(failing === undefined ? [] : labeled(stepLabel(depth, '>'), failing, format)),
    ...fault.details,
  ]
  const height = format.verbose ? Infinity : FAILURE_HEIGHT - heading.length - details.length
  return [...heading, ...showSteps(mismatch, height), ...details]
}

/** Names the actions with a mismatch if there are several, because they may share a faulty helper. */
const showFailingActions = (found: readonly SourcedMismatch[]): readonly string[] => {
  const inRules = found.filter(({ mismatch }) => mismatch.isAroundRules !== true)
  const names = new Set(inRules.flatMap(({ mismatch }) => mismatch.action?.action ?? []))
  const text = `Several rules differ, and may share a faulty helper: ${[...names].join(', ')}`
  return names.size > 1 ? fitToScreen(wrapText(text, SCREEN_WIDTH), 2) : []
}

/**
 * Formats the shortest counterexample and counts all other failures, or formats every failure if
 * the format is verbose. Returns no lines if nothing failed.
 *
 * @param others one line for each failure that has no counterexample
 */
export const showFailures = (
  mismatches: readonly SourcedMismatch[],
  others: readonly string[],
  format: FailureFormat,
): readonly string[] => {
  const sorted = shortestFirst(mismatches)
  if (format.verbose)
    return [...sorted.map((found) => showMismatch(found, format)), others]
      .filter((lines) => lines.length > 0)
      .flatMap((lines, k) => (k === 0 ? lines : ['', ...lines]))
  const [shortest, ...longer] = sorted
  if (shortest === undefined) return fitToScreen(others)
  const hidden = longer.length + others.length
  return [
    ...fitToScreen(showMismatch(shortest, format)),
    ...showFailingActions(sorted),
    ...(hidden === 0 ? [] : [`Run with --verbose to see ${plural(hidden, 'more failure')}.`]),
  ]
}
