/** Runs `raft-conformance check` on the files that a user has dropped. */
import * as E from 'fp-ts/lib/Either.js'
import type { ExplainedHistory } from '../../../src/check/RecentHistory.ts'
import type { CheckedRun } from '../../../src/check/runs/checkRun.ts'
import { checkRuns, type CheckRunsOptions } from '../../../src/check/runs/checkRuns.ts'
import type { InputProblem } from '../../../src/check/runs/TraceSources.ts'
import { defaultLimits } from '../../../src/check/state/CheckerState.ts'
import { locationOf, sectionsOf, showCheckedRun, showNotes } from '../../../src/report/Check.ts'
import { warningSection } from '../../../src/report/Progress.ts'
import { type FalseCondition, falseConditionsOf } from '../../../src/report/run/FalseCondition.ts'
import { type MarkedSteps, markSteps } from '../../../src/report/run/StepMarks.ts'
import { showLocation } from '../../../src/report/Safety.ts'
import { sanitizeLine, sanitizeLines } from '../../../src/report/Sanitize.ts'
import { type Seriousness, seriousnessOf } from '../../../src/report/Seriousness.ts'
import type { ResultSeverity } from '../../../src/report/Severity.ts'
import {
  type FirstScreen,
  partitionRuns,
  problemLineOf,
  severityOf,
  summarize,
  type VerdictLine,
} from '../../../src/report/Summary.ts'
import { showEmptyRun } from '../../../src/report/TraceOutcome.ts'
import { type DroppedEntry, sourcesOf } from './DroppedFiles.ts'

/** An option of the command line that the user has applied. Each use of a limit raises it tenfold. */
export type Remedy =
  | { readonly option: 'accept' | 'waive'; readonly names: readonly string[] }
  | { readonly option: 'safetyOnly' | 'separateRuns' | 'perLine' | 'states' }

export interface CheckRequest {
  readonly entries: readonly DroppedEntry[]
  readonly remedies?: readonly Remedy[]
}

export interface CheckProgress {
  readonly runs: number
  readonly finishedRuns: number
  /** The number of events that have been read in the current run. */
  readonly events: number
  /** The number of those events that have been read again, to merge per-server files. */
  readonly merged: number
}

/** The safety result, the conformance result, or a warning of a stall. */
export interface DisplayedSection extends VerdictLine {
  /** The lines of the explanation, as `check` prints them. */
  readonly body: readonly string[]
}

/** The result for one run, which is either a single trace file or a set of per-server files. */
export interface DisplayedRun extends MarkedSteps {
  readonly file: string
  readonly severity: ResultSeverity
  readonly sections: readonly DisplayedSection[]
  readonly warnings: readonly DisplayedSection[]
  /** The conditions that are false at the most serious finding. */
  readonly conditions: readonly FalseCondition[]
  /** The ways in which the checker adjusted the input. */
  readonly notes: readonly string[]
  /** The report of `check --verbose`. */
  readonly report: string
  /** The last steps of the run. Absent if they were not recorded or exceed MAX_DRAWN_RUNS. */
  readonly recent?: ExplainedHistory
}

export interface DisplayedCheck<Run = DisplayedRun> {
  readonly summary: FirstScreen
  /** The checked runs, most serious first. */
  readonly runs: readonly Run[]
  /** The problems that the summary only counts. */
  readonly problems: readonly VerdictLine[]
  /** The empty runs, and the ignored files that the summary only counts. */
  readonly notes: readonly string[]
}

const LIMIT_FACTOR = 10

const optionsOf = (remedies: readonly Remedy[]): CheckRunsOptions => {
  const uses = (name: Remedy['option']) => remedies.filter(({ option }) => option === name)
  const names = (name: Remedy['option']) =>
    uses(name).flatMap((each) => ('names' in each ? each.names : []))
  return {
    accept: names('accept'),
    waive: names('waive'),
    safetyOnly: uses('safetyOnly').length > 0,
    separateRuns: uses('separateRuns').length > 0,
    perLine: defaultLimits.perLine * LIMIT_FACTOR ** uses('perLine').length,
    states: defaultLimits.states * LIMIT_FACTOR ** uses('states').length,
  }
}

const sanitized = ({ severity, location, headline }: VerdictLine): VerdictLine => ({
  severity,
  location: sanitizeLine(location),
  headline: sanitizeLine(headline),
})

const displayed = ({ body, ...line }: DisplayedSection): DisplayedSection => ({
  ...sanitized(line),
  body: body.map(sanitizeLine),
})

const runOf = (checked: CheckedRun): DisplayedRun => {
  const { run, recent, progress } = checked
  return {
    file: run.name,
    severity: severityOf(checked),
    sections: sectionsOf(checked).map((section, k) =>
      displayed({
        ...section,
        severity: k === 0 && seriousnessOf(checked) === 'waived' ? 'warning' : section.verdict,
        location: locationOf(checked, section),
      }),
    ),
    warnings: progress.warnings.map((warning) =>
      displayed({
        ...warningSection(warning),
        severity: 'warning',
        location: showLocation(warning.since),
      }),
    ),
    conditions: falseConditionsOf(checked),
    notes: showNotes(checked).map(sanitizeLine),
    report: sanitizeLines(showCheckedRun(checked, true)),
    ...(recent ? { recent, ...markSteps(checked, recent) } : { marks: [] }),
  }
}

/**
 * Only this many equally serious runs keep their steps, because a multi-Raft trace can have thousands
 * of groups.
 */
const MAX_DRAWN_RUNS = 10

const createStepsFilter = () => {
  const drawn: Seriousness[] = []
  return E.map((checked: CheckedRun): CheckedRun => {
    const { recent: _recent, ...rest } = checked
    const seriousness = seriousnessOf(checked)
    if (drawn.filter((each) => each === seriousness).length >= MAX_DRAWN_RUNS) return rest
    drawn.push(seriousness)
    return checked
  })
}

/** Returns the outcome of each run, or a single problem if the files cannot be grouped into runs. */
const checkAll = async (
  { entries, remedies = [] }: CheckRequest,
  onProgress: (progress: CheckProgress) => void,
  onNote: (note: string) => void,
) => {
  let progress = { runs: 0, finishedRuns: 0, events: 0, merged: 0 }
  const onEvent = (events: number): void => {
    progress = { ...progress, events, merged: events === progress.events ? progress.merged + 1 : 0 }
    onProgress(progress)
  }
  const options = { ...optionsOf(remedies), collect: ['recent'], onProgress: onEvent } as const
  const sources = await sourcesOf(entries, onNote)
  const runs = E.isLeft(sources) ? sources : await checkRuns(sources.right, options)
  if (E.isLeft(runs)) return [{ file: '', outcome: runs }]
  const limitSteps = createStepsFilter()
  const results: { file: string; outcome: E.Either<InputProblem, CheckedRun> }[] = []
  for (const { name, check: checkRun } of runs.right) {
    progress = { runs: runs.right.length, finishedRuns: results.length, events: 0, merged: 0 }
    results.push({ file: name, outcome: limitSteps(await checkRun()) })
  }
  return results
}

/**
 * Groups the files into runs as the command line does, and checks each run. Invalid input produces a
 * summary with the severity `unusable` instead of an exception.
 *
 * @param onProgress is called after each event
 */
export const check = async (
  request: CheckRequest,
  onProgress: (progress: CheckProgress) => void = () => undefined,
): Promise<DisplayedCheck> => {
  const notes: string[] = []
  const results = await checkAll(request, onProgress, (note) => notes.push(note))
  const [checked, unchecked] = partitionRuns(results)
  const { runs, ...summary } = summarize(checked, { ...unchecked, ignored: notes })
  const { first, notices, ignored } = summary
  const stated = [first ?? [], notices].flat()
  const isStated = ({ location, headline }: VerdictLine): boolean =>
    stated.some((line) => line.location === location && line.headline === headline)
  return {
    summary: {
      ...summary,
      ...(first && { first: sanitized(first) }),
      notices: notices.map(sanitized),
      ignored: ignored.map(sanitized),
    },
    runs: runs.map(runOf),
    problems: unchecked.unusable
      .map(problemLineOf)
      .filter((line) => !isStated(line))
      .map(sanitized),
    notes: [...unchecked.empty.map(showEmptyRun), ...notes]
      .filter((note) => !ignored.some(({ headline }) => headline === note))
      .map(sanitizeLine),
  }
}
