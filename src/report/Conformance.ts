/** Formats the results of `conform`, which compares the core with the TLA+ specification. */
import type { ActionRow, ConformResult } from '../conform/conform.ts'
import { combineRuns, type RunSafety } from '../conform/RunMonitor.ts'
import { type FailureFormat, showFailures, type SourcedMismatch } from './Counterexamples.ts'
import { count, duration, plural } from './Format.ts'
import { type Column, showTable } from './Table.ts'
import { showUnsafe, type UnsafeBehavior, unsafeRun } from './Unsafety.ts'

/**
 * The comparison result for one model. `failures` lists problems other than a mismatch between the
 * core and the specification, such as an unexpected state count.
 */
export interface ModelComparison {
  readonly result: ConformResult
  readonly seconds: number
  readonly failures: readonly string[]
}

export interface ConformanceReport {
  readonly models: readonly ModelComparison[]
  /** The actions that occurred in no exhaustive search. Empty if only selected models were compared. */
  readonly never: readonly string[]
  /** The actions that occurred in no random run. Empty if only selected models were compared. */
  readonly neverInRandomRuns: readonly string[]
  readonly seconds: number
  readonly workers: number
}

/** Returns true if a random run of a model violates a safety rule. */
export const isModelUnsafe = ({ result }: ModelComparison): boolean =>
  result.safety?.violation !== undefined

/** Returns true if a model has no mismatch, safety violation or other failure. */
export const isModelPassing = (compared: ModelComparison): boolean =>
  compared.result.difference === undefined &&
  !isModelUnsafe(compared) &&
  compared.failures.length === 0

/** Returns true if every model passes and every action occurred. */
export const isPassing = ({ models, never, neverInRandomRuns }: ConformanceReport): boolean =>
  never.length === 0 && neverInRandomRuns.length === 0 && models.every(isModelPassing)

const sumOf = (results: readonly ConformResult[], of: (result: ConformResult) => number): number =>
  results.reduce((sum, result) => sum + of(result), 0)

const columns = (left: number, headings: readonly string[]): readonly Column[] =>
  headings.map((heading, k) => ({ heading, align: k < left ? 'left' : 'right' }))

const modelColumns = columns(2, [
  'model',
  'verdict',
  'states',
  'by rules',
  'by network',
  'disabled',
  'steps',
  'time',
])

const modelRow = (
  name: string,
  verdict: string,
  results: readonly ConformResult[],
  seconds: number,
): readonly string[] => [
  name,
  verdict,
  count(sumOf(results, ({ distinct }) => distinct)),
  count(sumOf(results, ({ transitions }) => transitions.rules)),
  count(sumOf(results, ({ transitions }) => transitions.network)),
  count(sumOf(results, ({ disabled }) => disabled)),
  count(sumOf(results, ({ steps }) => steps.compared)),
  duration(seconds * 1000),
]

const verdictOf = (compared: ModelComparison): string => {
  const { result, failures } = compared
  if (isModelUnsafe(compared)) return 'UNSAFE'
  if (result.difference !== undefined) return 'DEVIATES'
  return failures.length > 0 ? 'FAILS' : 'conforms'
}

const modelTable = ({ models, seconds }: ConformanceReport): readonly string[] => {
  const results = models.map(({ result }) => result)
  return showTable(modelColumns, [
    ...models.map((compared) =>
      modelRow(compared.result.model, verdictOf(compared), [compared.result], compared.seconds),
    ),
    ...(models.length > 1 ? [modelRow('all', '', results, seconds)] : []),
  ])
}

const occurred = (results: readonly ConformResult[], { action }: ActionRow): number =>
  sumOf(results, ({ actions }) => actions.find((row) => row.action === action)?.occurred ?? 0)

const isPossible = (results: readonly ConformResult[], { action }: ActionRow): boolean =>
  results.some(({ actions }) => actions.some((row) => row.action === action && row.possible))

/** Formats occurrence counts for every action that the options of at least one model allow. */
const actionTable = ({ models }: ConformanceReport): readonly string[] => {
  const results = models.map(({ result }) => result)
  const actions = (results[0]?.actions ?? []).filter((row) => isPossible(results, row))
  return showTable(
    columns(2, ['action', 'kind', 'occurred', 'in models']),
    actions.map((row) => [
      row.action,
      row.kind,
      count(occurred(results, row)),
      String(results.filter((result) => occurred([result], row) > 0).length),
    ]),
  )
}

/** Returns the mismatch of each model that has one. */
export const mismatchesOf = ({ models }: ConformanceReport): readonly SourcedMismatch[] =>
  models.flatMap(({ result: { model, difference } }) =>
    difference === undefined ? [] : [{ source: `model ${model}`, mismatch: difference }],
  )

/** Returns the safety monitor's combined result for the random runs of all models. */
export const monitoredRunsOf = ({ models }: ConformanceReport): RunSafety =>
  combineRuns(models.flatMap(({ result }) => result.safety ?? []))

/** Returns the unsafe random run of each model that has one, shortest first. */
export const unsafeRunsOf = ({ models }: ConformanceReport): readonly UnsafeBehavior[] =>
  models
    .flatMap(({ result: { model, safety } }) =>
      safety?.violation === undefined ? [] : [unsafeRun(model, safety.violation)],
    )
    .toSorted((a, b) => a.steps.length - b.steps.length)

/** Returns one line for each failure that is neither a mismatch nor a safety violation. */
export const otherFailuresOf = ({
  models,
  never,
  neverInRandomRuns,
}: ConformanceReport): readonly string[] => [
  ...models.flatMap(({ result, failures }) =>
    result.difference === undefined ? failures.map((failure) => `${result.model}: ${failure}`) : [],
  ),
  ...never.map((action) => `vacuous: ${action} never occurs in any model`),
  ...neverInRandomRuns.map((action) => `vacuous: ${action} never occurs in any random run`),
]

const showRandomRuns = (results: readonly ConformResult[]): readonly string[] => {
  const finished = results.filter(({ complete }) => complete)
  const runs = sumOf(finished, ({ random }) => random?.runs ?? 0)
  const steps = sumOf(finished, ({ random }) => (random ? random.runs * random.steps : 0))
  return runs === 0
    ? []
    : [`These counts include ${plural(runs, 'random run')} (${plural(steps, 'step')} in all).`]
}

const showVerdict = (conformance: ConformanceReport): string => {
  const [unsafe] = unsafeRunsOf(conformance)
  if (unsafe !== undefined)
    return `UNSAFE: the specification and the core both violate ${unsafe.violated}.`
  return isPassing(conformance)
    ? 'The specification and the core agree on every transition.'
    : 'FAILED: could not show that the specification and the core agree.'
}

const showMonitoredRuns = (conformance: ConformanceReport): readonly string[] => {
  const { steps, evaluated, violation } = monitoredRunsOf(conformance)
  return steps === 0 || violation !== undefined
    ? []
    : [
        `The safety monitor found no violation of ${plural(evaluated.length, 'rule')} in ${plural(steps, 'step')} of random runs.`,
      ]
}

const showSummary = (conformance: ConformanceReport): readonly string[] => {
  const results = conformance.models.map(({ result }) => result)
  const rules = sumOf(results, ({ transitions }) => transitions.rules)
  const applications = sumOf(results, (result) => result.applications)
  const steps = sumOf(results, (result) => result.steps.compared)
  const labels = sumOf(results, (result) => result.steps.labels)
  return [
    showVerdict(conformance),
    `Compared ${plural(rules, 'transition')} of the rules in src/raft (${plural(applications, 'distinct rule application')}).`,
    `Replayed ${plural(steps, 'step')} of the core in the specification (${plural(labels, 'action')}).`,
    ...showRandomRuns(results),
    ...showMonitoredRuns(conformance),
    `Finished in ${duration(conformance.seconds * 1000)} with ${plural(conformance.workers, 'worker')}.`,
  ]
}

/** Formats the counts for every model and action. */
export const showCountTables = (conformance: ConformanceReport): readonly string[] => [
  ...modelTable(conformance),
  '',
  ...actionTable(conformance),
]

/**
 * Formats the failures of a comparison on one screen, or in full if the format is verbose. An unsafe
 * behavior takes precedence over a mismatch. Returns no lines if nothing failed.
 *
 * @param others one line for each failure that has no counterexample
 */
export const showAllFailures = (
  unsafe: readonly UnsafeBehavior[],
  mismatches: readonly SourcedMismatch[],
  others: readonly string[],
  format: FailureFormat,
): readonly string[] => {
  const lines = showFailures(mismatches, others, format)
  return unsafe.length === 0
    ? lines
    : showUnsafe(unsafe, { count: mismatches.length + others.length, lines }, format.verbose)
}

/** Formats the `conform` report. A failure replaces the tables, unless the format is verbose. */
export const showConformance = (
  conformance: ConformanceReport,
  format: FailureFormat,
): readonly string[] => {
  const failures = showAllFailures(
    unsafeRunsOf(conformance),
    mismatchesOf(conformance),
    otherFailuresOf(conformance),
    format,
  )
  return [
    ...(format.verbose || failures.length === 0 ? [...showCountTables(conformance), ''] : []),
    ...(failures.length === 0 ? [] : [...failures, '']),
    ...showSummary(conformance),
  ]
}

/** Returns `failed` if only a check without a counterexample failed, such as a state count. */
const overallVerdictOf = (
  conformance: ConformanceReport,
): 'conforms' | 'unsafe' | 'deviates' | 'failed' => {
  if (conformance.models.some(isModelUnsafe)) return 'unsafe'
  if (conformance.models.some(({ result }) => result.difference !== undefined)) return 'deviates'
  return isPassing(conformance) ? 'conforms' : 'failed'
}

/** Returns the `conform` report as a JSON document for `--json`. */
export const conformanceToJson = (conformance: ConformanceReport) => ({
  verdict: overallVerdictOf(conformance),
  seconds: conformance.seconds,
  workers: conformance.workers,
  never: conformance.never,
  neverInRandomRuns: conformance.neverInRandomRuns,
  models: conformance.models.map(({ result, seconds, failures }) => ({
    ...result,
    seconds,
    failures,
  })),
})
