/** The optional reports of `check` and `fuzz`: JUnit XML, an HTML page, and GitHub Actions annotations. */
import { Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { isEmptyRun } from '../../check/runs/checkRuns.ts'
import { junitOf } from '../../report/Junit.ts'
import type { SuiteReport } from '../../report/Suite.ts'
import type { CheckSummary } from '../../report/Summary.ts'
import { emptyRun, outcomeOf, unusable, type TraceOutcome } from '../../report/TraceOutcome.ts'
import { type CommandOutcomes, reportToGitHub } from './GitHubActions.ts'
import type { Io } from '../io/Io.ts'
import type { Problem } from '../Problem.ts'
import type { RunOutcome } from './checkEach.ts'
import { outputPath } from '../Subcommand.ts'
import { MAX_SHOWN_STEPS } from '../../check/runs/SearchRun.ts'

export interface ReportOptions {
  readonly junit?: string
  readonly html?: string
  readonly verbose?: boolean
}

export const junitOption = (unit = 'trace'): Option =>
  new Option('--junit <file>', `write a JUnit XML report with one test case per ${unit}`).argParser(
    outputPath,
  )

export const htmlOption = (withoutFinding = 'in the first run'): Option =>
  new Option(
    '--html <file>',
    `write an HTML page showing the last ${MAX_SHOWN_STEPS} steps checked in the run with the most serious finding (or ${withoutFinding}, if there is none)`,
  ).argParser(outputPath)

const outcomeOfResult = ({ file, outcome }: RunOutcome, verbose?: boolean): TraceOutcome => {
  if (E.isRight(outcome)) return outcomeOf(outcome.right, verbose)
  return isEmptyRun(outcome)
    ? emptyRun(file)
    : unusable(outcome.left.file ?? file, outcome.left.line, outcome.left.message)
}

const writeHtmlReport = async (
  io: Io,
  file: string,
  summary: CheckSummary,
): Promise<E.Either<Problem, void>> => {
  const [shown] = summary.runs
  if (shown?.recent === undefined)
    return E.left({ file, message: 'not written because no trace could be checked' })
  const { runPage } = await import('../../report/run/Page.ts')
  return io.writeText(file, runPage(shown, shown.recent, summary))
}

export interface PublishedResults extends CommandOutcomes {
  readonly writePage: (file: string) => Promise<E.Either<Problem, void>>
}

/**
 * Writes the requested JUnit and HTML reports, and the GitHub Actions report if running in a
 * workflow. Returns one problem for each report that could not be written.
 */
export const publishResults = async (
  io: Io,
  { junit, html }: ReportOptions,
  results: PublishedResults,
): Promise<readonly Problem[]> => {
  const { command, outcomes, unmet, writePage } = results
  return RA.lefts([
    await reportToGitHub(io, results),
    junit === undefined
      ? E.right(undefined)
      : await io.writeText(
          junit,
          junitOf('raft-conformance', outcomes.concat(unmet ?? []), command),
        ),
    html === undefined ? E.right(undefined) : await writePage(html),
  ])
}

/** Publishes the results of `check`. */
export const writeReports = (
  io: Io,
  options: ReportOptions,
  results: readonly RunOutcome[],
  { summary, coverage, unmet }: SuiteReport,
): Promise<readonly Problem[]> =>
  publishResults(io, options, {
    command: 'check',
    outcomes: results.map((result) => outcomeOfResult(result, options.verbose)),
    coverage,
    unmet: unmet?.outcome,
    writePage: (file) => writeHtmlReport(io, file, summary),
  })
