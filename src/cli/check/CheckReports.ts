/** The optional reports of `check`: JUnit XML, an HTML page, and GitHub Actions annotations. */
import { Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { isEmptyRun } from '../../check/runs/checkRuns.ts'
import { junitOf } from '../../report/Junit.ts'
import type { SuiteReport } from '../../report/Suite.ts'
import type { CheckSummary } from '../../report/Summary.ts'
import { emptyRun, outcomeOf, unusable, type TraceOutcome } from '../../report/TraceOutcome.ts'
import { reportToGitHub } from './GitHubActions.ts'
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

export const junitOption = (): Option =>
  new Option('--junit <file>', 'write a JUnit XML report with one test case per trace').argParser(
    outputPath,
  )

export const htmlOption = (): Option =>
  new Option(
    '--html <file>',
    `write an HTML page showing the last ${MAX_SHOWN_STEPS} steps checked in the run with the most serious finding (or in the first run, if there is none)`,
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

/**
 * Writes the requested JUnit and HTML reports, and the GitHub Actions report if running in a
 * workflow. Returns one problem for each report that could not be written.
 */
export const writeReports = async (
  io: Io,
  { junit, html, verbose }: ReportOptions,
  results: readonly RunOutcome[],
  { summary, coverage, unmet }: SuiteReport,
): Promise<readonly Problem[]> => {
  const outcomes = results.map((result) => outcomeOfResult(result, verbose))
  return RA.lefts([
    await reportToGitHub(io, outcomes, coverage, unmet?.outcome),
    junit === undefined
      ? E.right(undefined)
      : await io.writeText(
          junit,
          junitOf('raft-conformance', outcomes.concat(unmet?.outcome ?? [])),
        ),
    html === undefined ? E.right(undefined) : await writeHtmlReport(io, html, summary),
  ])
}
