/** The optional reports of `check`: JUnit XML, an HTML page, and GitHub Actions annotations. */
import { Option } from 'commander'
import * as E from 'fp-ts/lib/Either.js'
import * as RA from 'fp-ts/lib/ReadonlyArray.js'
import { junitOf } from '../../report/Junit.ts'
import type { SuiteReport } from '../../report/Suite.ts'
import { outcomeOf, unusable, type TraceOutcome } from '../../report/TraceOutcome.ts'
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

const isEmptyOrMarkup = async (chunks: AsyncIterable<Uint8Array>): Promise<boolean> => {
  let start = ''
  for await (const chunk of chunks) {
    start = `${start}${new TextDecoder().decode(chunk)}`.trimStart()
    if (start.length >= '<testsuite'.length) break
  }
  return /^($|<\?xml|<!doctype|<html|<testsuite)/i.test(start)
}

/**
 * Returns a problem if a report would replace a file that is neither XML nor HTML. Otherwise, a
 * command such as `check --junit *.log` would overwrite the first trace.
 */
export const validateReportFiles = async (
  io: Io,
  { junit, html }: ReportOptions,
): Promise<Problem | undefined> => {
  for (const file of [junit, html]) {
    if (file === undefined || !(await io.isFile(file))) continue
    const opened = await io.openFile(file)
    if (E.isLeft(opened)) return opened.left
    if (/\.(ndjson|jsonl?)$/.test(file) || !(await isEmptyOrMarkup(opened.right)))
      return { file, message: 'the file exists and is not a report; give the report another name' }
  }
  return undefined
}

export const junitOption = (): Option =>
  new Option('--junit <file>', 'write a JUnit XML report with one test case per trace').argParser(
    outputPath,
  )

export const htmlOption = (): Option =>
  new Option(
    '--html <file>',
    `write an HTML page showing the last ${MAX_SHOWN_STEPS} steps checked in the first trace that does not pass (or in the first trace, if all pass)`,
  ).argParser(outputPath)

const outcomeOfResult = ({ file, outcome }: RunOutcome, verbose?: boolean): TraceOutcome =>
  E.isRight(outcome)
    ? outcomeOf(outcome.right, verbose)
    : unusable(outcome.left.file ?? file, outcome.left.line, outcome.left.message)

const writeHtmlReport = async (
  io: Io,
  file: string,
  results: readonly RunOutcome[],
): Promise<E.Either<Problem, void>> => {
  const traces = RA.rights(results.map(({ outcome }) => outcome))
  const shown = traces.find(({ verdict }) => verdict !== 'passed') ?? traces[0]
  if (shown?.recent === undefined)
    return E.left({ file, message: 'not written because no trace could be checked' })
  const { runPage } = await import('../../report/run/Page.ts')
  return io.writeText(file, runPage(shown, shown.recent))
}

/**
 * Writes the requested JUnit and HTML reports, and the GitHub Actions report if running in a
 * workflow. Returns one problem for each report that could not be written.
 */
export const writeReports = async (
  io: Io,
  { junit, html, verbose }: ReportOptions,
  results: readonly RunOutcome[],
  { coverage, unmet }: SuiteReport,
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
    html === undefined ? E.right(undefined) : await writeHtmlReport(io, html, results),
  ])
}
