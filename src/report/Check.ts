/** Formats the result of checking one run as text and as JSON. */
import type { DeviationGroup } from '../check/ConformanceResult.ts'
import type { LineExplanation } from '../check/LineExplanation.ts'
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { CheckedRun } from '../check/runs/checkRun.ts'
import { locate } from '../check/runs/PerServerRun.ts'
import { firstViolation, isWaived } from '../check/Verdict.ts'
import { isEtcdLog } from '../trace/etcd/Header.ts'
import { conformanceSection } from './Deviations.ts'
import { showReason } from './Divergence.ts'
import { count, plural } from './Format.ts'
import { showProgressWarnings } from './Progress.ts'
import { showLoggingMistake } from './LoggingMistakes.ts'
import { seriousnessOf } from './Seriousness.ts'
import { situationsToJson } from './Reach.ts'
import { mostSeriousFirst, type ReportSection, showSection, VERDICTS } from './ReportSection.ts'
import { safetySection, showLocation, showViolationRemedy } from './Safety.ts'
import { briefGapsOf, furtherFieldNames, gapsOf, uncheckedAspects } from './UncheckedAspects.ts'

/** The trace that `--cause` was asked to write. */
export interface WrittenTrace {
  readonly file: string
  /** The number of events in the file, or 0 if the file was not written. */
  readonly events: number
  /** Describes the file's contents, or explains why the file was not written. */
  readonly note: string
}

/** A checked run, with the facts that only the command line knows. */
export interface ReportedRun extends CheckedRun {
  readonly seconds?: number
  readonly written?: WrittenTrace
}

/** Formats a titled row of names, each followed by its count. */
const showCounts = (title: string, counts: Readonly<Record<string, number>>): string =>
  `  ${title.padEnd(15)} ${Object.entries(counts)
    .map(([name, n]) => `${name} ${count(n)}`)
    .join(', ')}`

/** Formats a titled row of names, or returns no lines if `names` is empty. */
const showNames = (title: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`  ${title.padEnd(15)} ${names.join(', ')}`]

/** Formats one line per nonempty field group (`state`, `message`, `sent`) under a shared title. */
const showFields = (title: string, lists: readonly (readonly [string, string])[]) =>
  lists
    .filter(([, fields]) => fields !== '')
    .map(([group, fields], k) => `  ${(k === 0 ? title : '').padEnd(15)} ${group}: ${fields}`)

/** Formats the actions taken and fields compared, and lists those that never occurred. */
const showCoverage = (coverage: CoverageReport): readonly string[] => {
  const { fields, fieldsNeverObserved } = coverage
  const groups = ['state', 'message', 'sent'].map((group) => {
    const ofGroup = (names: readonly string[]): readonly string[] =>
      names.filter((name) => name.startsWith(`${group}.`))
    const short = (name: string): string => name.slice(group.length + 1)
    const compared = ofGroup(Object.keys(fields))
    const never = compared.length === 0 ? ['all fields'] : ofGroup(fieldsNeverObserved).map(short)
    const counts = compared.map((name) => `${short(name)} ${count(fields[name] ?? 0)}`)
    return { group, compared: counts.join(', '), never: never.join(', ') }
  })
  return [
    showCounts('actions', coverage.actions),
    ...showNames('never taken', coverage.actionsNeverTaken),
    ...showFields(
      'compared',
      groups.map(({ group, compared }) => [group, compared]),
    ),
    ...showFields(
      'never observed',
      groups.map(({ group, never }) => [group, never]),
    ),
  ]
}

/** Returns the sections of a run's report, most serious first. Safety comes first in a tie. */
export const sectionsOf = (
  checked: CheckedRun,
  verbose = false,
  gaps = verbose ? gapsOf(checked, true) : briefGapsOf([checked]),
): readonly ReportSection[] => {
  const violation = firstViolation(checked.safety, checked.policy)
  const found = safetySection(checked, verbose, gaps)
  const conformance =
    checked.conformance &&
    conformanceSection(checked.conformance, {
      strict: checked.policy.strict === true,
      verbose,
      isUnsafe: violation !== undefined,
      loggingMistake: checked.loggingMistake,
      undeclaredOption: isEtcdLog(checked.header) ? undefined : checked.undeclaredOption,
      locate: (at) => locate(checked.run, at),
    })
  // A failing deviation gives the next step for both sections.
  const safety =
    violation === undefined || conformance?.verdict === 'failed'
      ? found
      : { ...found, body: [...found.body, showViolationRemedy(checked, violation)] }
  return conformance === undefined ? [safety] : mostSeriousFirst([safety, conformance])
}

/** Returns the location that precedes a section's headline. */
export const locationOf = ({ run }: CheckedRun, { at }: ReportSection): string => {
  if (at === undefined) return run.name
  return run.group === undefined ? showLocation(at) : `${showLocation(at)}, group ${run.group}`
}

/** Formats the coverage and statistics of the conformance search, for `--verbose`. */
const showStatistics = ({
  header,
  conformance,
  messages,
  safety,
  seconds,
}: ReportedRun): readonly string[] => {
  if (conformance === undefined || messages === undefined) return []
  const { options = [] } = header
  const { order, bytes } = messages
  const speed =
    seconds === undefined ? '' : `; ${count(safety.events / Math.max(seconds, 0.001))} lines/s`
  return [
    ...showNames('options', options),
    ...showCoverage(conformance.coverage),
    ...uncheckedAspects(options, conformance.coverage, safety).flatMap((aspect) =>
      showNames('not checked', [aspect]),
    ),
    ...(order === undefined
      ? []
      : showNames('message order', [
          `${count(order.compared)} checked`,
          `${count(order.notCompared)} not checked`,
        ])),
    `  ${plural(messages.count, 'message')} tracked, ${Math.round(bytes / Math.max(1, messages.count))} bytes each${speed}`,
  ]
}

const showSkipped = (skipped: ReportedRun['skipped']): readonly string[] =>
  skipped
    .slice(0, 1)
    .map(
      (first) =>
        `Skipped ${plural(skipped.length, 'unknown event')}, starting with ${first.name} at ${showLocation(first)}. No safety rule is fully checked.`,
    )

const showImpossible = (at: ReportedRun['impossibleAt']): readonly string[] =>
  at === undefined
    ? []
    : [
        `Ignored impossible values, starting at ${showLocation(at)}. Run without --safety-only to see them.`,
      ]

const showWritten = ({ file, events, note }: WrittenTrace): string =>
  `${file}: ${events === 0 ? 'not written:' : `wrote ${plural(events, 'event')}`} ${note}`

export const showInferredOptions = ({ run, header }: ReportedRun): readonly string[] =>
  run.header.options === undefined && header.options !== undefined
    ? [
        `The header lists no options, so they were inferred: "options":${JSON.stringify(header.options)}`,
      ]
    : []

/** Formats the ways in which the input was adjusted, and the file that was written, in one list per kind. */
export const notesByKind = ({
  header,
  conformance,
  assumedUnchanged = [],
  secondRunAt,
  reorderedAt,
  tornLines,
  skipped,
  impossibleAt,
  written,
}: ReportedRun): readonly (readonly string[])[] => {
  const { messagesBeforeTrace: before = 0, partialSteps = 0 } = conformance ?? {}
  return [
    secondRunAt === undefined
      ? []
      : [
          `${showLocation(secondRunAt)} repeats the header, and no Restart follows before the failure. If a second run begins at that line, give each run its own file.`,
        ],
    assumedUnchanged.length === 0
      ? []
      : [
          `The deviating line omits ${assumedUnchanged.join(', ')}, which "complete":["changes"] declares unchanged. If that is wrong, log each change.`,
        ],
    reorderedAt === undefined || header.order === 'per-server'
      ? []
      : [
          `Line ${reorderedAt.line} depends on a later line of another server, so the lines were checked in another order.`,
        ],
    before === 0
      ? []
      : [`Assumed to have been sent before the trace began: ${plural(before, 'received message')}`],
    partialSteps === 0
      ? []
      : [
          `Not covered by the safety proof: ${plural(partialSteps, 'step')} with a crash or a lost disk`,
        ],
    showSkipped(skipped),
    conformance === undefined ? showImpossible(impossibleAt) : [],
    tornLines.map((at) => `${showLocation(at)} is incomplete and was ignored.`),
    written === undefined ? [] : [showWritten(written)],
  ]
}

export const showNotes = (run: ReportedRun, isInSuite = false): readonly string[] =>
  [isInSuite ? [] : showInferredOptions(run), ...notesByKind(run)].flat().map((line) => `  ${line}`)

/** Formats the checker's interpretation of one trace line, for `--explain`. */
export const showLineExplanation = (
  file: string,
  explanation: LineExplanation,
): readonly string[] => {
  const { line, server, actions, states, deviations, reasons, compared, changed } = explanation
  const by = actions.length === 0 ? 'no action of the specification' : actions.join(', ')
  return [
    `${file}:${line}: matches ${by} on server ${server}${deviations.length === 0 ? '' : `, except for ${deviations.join(', ')}`}`,
    ...(states > 1
      ? [`  ${server} has ${plural(states, 'possible state')} after this line; the first is shown`]
      : []),
    ...reasons.flatMap(showReason),
    ...showNames('compared', compared),
    ...changed.map(([name, before, after]) => `  ${name}: ${before} -> ${after}`),
  ]
}

/**
 * Returns the report for one run. Without `verbose`, it fits on one screen. A suite states the logging
 * gaps and the inferred options once for all runs.
 */
export const showCheckedRun = (
  checked: ReportedRun,
  verbose = false,
  { isInSuite = false } = {},
): readonly string[] => {
  const results = [
    ...sectionsOf(checked, verbose, isInSuite ? [] : undefined).flatMap((section) =>
      showSection(locationOf(checked, section), section),
    ),
    ...showNotes(checked, isInSuite),
    ...(verbose ? showStatistics(checked) : []),
  ]
  const stalls = showProgressWarnings(checked.progress.warnings)
  return seriousnessOf(checked) === 'stall' ? [...stalls, ...results] : [...results, ...stalls]
}

/** Counts verdicts, as in `1 failed, 2 passed`. */
export const showVerdictCounts = (verdicts: readonly (typeof VERDICTS)[number][]): string =>
  VERDICTS.flatMap((verdict) => {
    const { length } = verdicts.filter((each) => each === verdict)
    return length === 0 ? [] : [`${count(length)} ${verdict}`]
  }).join(', ')

/** Returns the result for one run as a JSON document for `--json` (docs/reference/verdicts.md). */
export const checkedRunToJson = (checked: ReportedRun) => {
  const {
    run,
    header,
    policy,
    verdict,
    conformance,
    messages,
    explanation,
    reorderedAt,
    tornLines,
    written,
    seconds,
  } = checked
  const { safety, violations, unlogged: _unlogged, ...monitored } = checked.safety
  const { unverified, stop = unverified, ...searched } = conformance ?? {}
  const located = (each: DeviationGroup) => ({
    ...each,
    first: { ...each.first, ...locate(run, each.first) },
  })
  return {
    file: run.name,
    verdict,
    safety,
    conformance: conformance?.conformance,
    violations: violations.map((violation) => ({
      ...violation,
      waived: isWaived(violation, policy),
    })),
    ...monitored,
    gaps: gapsOf(checked, false),
    furtherFields: furtherFieldNames(checked),
    loggingMistake: checked.loggingMistake && {
      ...checked.loggingMistake,
      advice: showLoggingMistake(checked.loggingMistake).join(' '),
    },
    situations: situationsToJson(monitored.situations),
    warnings: checked.progress.warnings,
    ...searched,
    deviations: conformance?.deviations.map(located),
    suspectedDeviations: conformance?.suspectedDeviations?.map(located),
    stop: stop && { ...stop, ...locate(run, stop) },
    ...(checked.skipped.length > 0 && { skipped: checked.skipped }),
    files: run.files.map(({ source }) => source.file),
    options: header.options ?? [],
    group: run.group,
    messages,
    explanation,
    reorderedAt,
    tornLines,
    written,
    seconds,
  }
}
