/**
 * Decides what a check reports first. The text report, the HTML report and the in-browser checker all
 * start from this summary, so that they cannot disagree.
 */
import * as E from 'fp-ts/lib/Either.js'
import type { CheckedRun } from '../check/runs/checkRun.ts'
import { isEmptyRun } from '../check/runs/checkRuns.ts'
import type { InputProblem } from '../check/runs/TraceSources.ts'
import { sumSituations } from '../safety/situations/Situations.ts'
import { locationOf, type ReportedRun, sectionsOf, showVerdictCounts } from './Check.ts'
import { plural } from './Format.ts'
import { MAX_SHOWN_WARNINGS, warningSection } from './Progress.ts'
import { showShortReach } from './Reach.ts'
import { showLocation } from './Safety.ts'
import { seriousnessOf, worstRunFirst } from './Seriousness.ts'
import { bySeverity, type ResultSeverity } from './Severity.ts'

export const severityOf = ({ verdict, safety, progress }: CheckedRun): ResultSeverity =>
  verdict === 'passed' && safety.violations.length + progress.warnings.length > 0
    ? 'warning'
    : verdict

/** A one-line statement of a result. */
export interface VerdictLine {
  readonly severity: ResultSeverity
  /** The run, or the file and line. Empty if the statement concerns several runs. */
  readonly location: string
  readonly headline: string
}

export const showVerdictLine = ({ location, headline }: VerdictLine): string =>
  location === '' ? headline : `${location}: ${headline}`

/** Returns the headlines of a run's report, in the order of the report. */
export const verdictLinesOf = (run: CheckedRun): readonly VerdictLine[] =>
  sectionsOf(run).map((section) => ({
    severity: section.verdict,
    location: locationOf(run, section),
    headline: section.headline,
  }))

export const problemLineOf = ({ file, line, message }: InputProblem): VerdictLine => ({
  severity: 'unusable',
  location: [file, line].filter((part) => part !== undefined).join(':'),
  headline: message,
})

/** The runs of a suite that have no result. */
export interface UncheckedRuns {
  /** The problem with each run whose input is invalid. */
  readonly unusable: readonly InputProblem[]
  /** The names of the runs without events. */
  readonly empty: readonly string[]
  /** The notes on the entries of directories that were not read. */
  readonly ignored?: readonly string[]
}

/** Separates the runs that have a result from the others. If all runs are empty, they are unusable. */
export const partitionRuns = (
  results: readonly {
    readonly file: string
    readonly outcome: E.Either<InputProblem, ReportedRun>
  }[],
): readonly [checked: readonly ReportedRun[], unchecked: UncheckedRuns] => {
  const toleratesEmpty = results.some(({ outcome }) => !isEmptyRun(outcome))
  const runs: ReportedRun[] = []
  const unusable: InputProblem[] = []
  const empty: string[] = []
  for (const { file, outcome } of results)
    if (E.isRight(outcome)) runs.push(outcome.right)
    else if (toleratesEmpty && isEmptyRun(outcome)) empty.push(file)
    else unusable.push(outcome.left)
  return [runs, { unusable, empty }]
}

/** The first screen of a report. */
export interface FirstScreen {
  /** The most serious result of any run. */
  readonly severity: ResultSeverity
  /** Counts the runs by verdict, as in `2 runs: 1 failed, 1 passed`. Absent for a single run. */
  readonly counts?: string
  /** The most serious finding, or else the first verdict of a single run. */
  readonly first?: VerdictLine
  /** The results that `first` must not hide, such as stalls and unusable input. */
  readonly notices: readonly VerdictLine[]
  /** The first notes on ignored files, any of which may be a failing trace. They do not affect `severity`. */
  readonly ignored: readonly VerdictLine[]
  /** States how many situations the runs have reached, if all of them pass. */
  readonly reach?: string
}

export interface CheckSummary extends FirstScreen {
  /** The checked runs, most serious first. */
  readonly runs: readonly ReportedRun[]
}

/** Returns the first lines, and a line that counts the others. */
const limited = (lines: readonly VerdictLine[], noun: string): readonly VerdictLine[] => {
  const [next] = lines.slice(MAX_SHOWN_WARNINGS)
  if (next === undefined) return lines
  const headline = `and ${plural(lines.length - MAX_SHOWN_WARNINGS, `more ${noun}`)}`
  return [...lines.slice(0, MAX_SHOWN_WARNINGS), { ...next, location: '', headline }]
}

const warningLinesOf = ({ progress }: CheckedRun): readonly VerdictLine[] =>
  progress.warnings.map((warning) => ({
    severity: 'warning',
    location: showLocation(warning.since),
    headline: warningSection(warning).headline,
  }))

/** Returns the line with which a run's report begins. It has the severity of the whole run. */
export const leadingLineOf = (run: CheckedRun): VerdictLine => {
  const [first] = seriousnessOf(run) === 'stall' ? warningLinesOf(run) : verdictLinesOf(run)
  return { ...(first as VerdictLine), severity: severityOf(run) }
}

/**
 * Summarizes the runs that were checked together.
 *
 * @param others further results that concern all runs
 */
export const summarize = (
  checked: readonly ReportedRun[],
  { unusable, empty, ignored = [] }: UncheckedRuns,
  others: readonly VerdictLine[] = [],
): CheckSummary => {
  const runs = worstRunFirst(checked)
  const verdicts = [
    ...runs.map(({ verdict }) => verdict),
    ...unusable.map(() => 'unusable' as const),
    ...empty.map(() => 'empty' as const),
  ]
  const isSuite = verdicts.length > 1
  // A suite lists only findings, and a stall is among the warnings.
  const leads = (run: CheckedRun): boolean =>
    seriousnessOf(run) === 'none' ? !isSuite : seriousnessOf(run) !== 'stall'
  const [first, ...notices] = bySeverity(
    [
      ...runs.slice(0, 1).filter(leads).map(leadingLineOf),
      ...limited(unusable.map(problemLineOf), 'unusable run'),
      ...others,
      ...limited(runs.flatMap(warningLinesOf), 'warning'),
    ],
    ({ severity }) => severity,
  )
  const hasPassed = runs[0]?.verdict === 'passed'
  return {
    runs,
    severity: first?.severity ?? 'passed',
    ...(hasPassed && {
      reach: showShortReach(sumSituations(runs.map(({ safety }) => safety.situations))),
    }),
    ...(isSuite && { counts: `${plural(verdicts.length, 'run')}: ${showVerdictCounts(verdicts)}` }),
    ...(first && { first }),
    notices,
    ignored: limited(
      ignored.map((headline) => ({ severity: 'warning', location: '', headline })),
      'ignored path',
    ),
  }
}
