/** Prints the results of `fuzz`, and writes its optional reports with the code of `check`. */
import { verdictOf } from '../../check/Verdict.ts'
import type { FuzzResults } from '../../fuzz/Campaign.ts'
import { fuzzVerdict } from '../../fuzz/FuzzVerdict.ts'
import { fuzzResultsToJson, showFuzzResults } from '../../report/Fuzz.ts'
import { showFuzzCoverage } from '../../report/FuzzCoverage.ts'
import type { SavedFinding } from '../../report/FuzzFinding.ts'
import { findUnmetByFuzz, fuzzOutcomes, WHOLE_COMMAND } from '../../report/FuzzOutcomes.ts'
import { unusable } from '../../report/TraceOutcome.ts'
import { VERDICT_CODES } from '../check/Check.ts'
import { type PublishedResults, publishResults } from '../check/CheckReports.ts'
import { prepareOutputs } from '../check/prepareOutputs.ts'
import { EXIT_INVALID_INPUT, type ExitCode } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { type Problem, showProblem } from '../Problem.ts'
import { findSharedOutput } from '../SharedOutput.ts'
import { printJson, reportProblem } from '../Subcommand.ts'
import type { FuzzOptions } from './FuzzOptions.ts'

/** Matches the name of a saved run, which a report with that name would replace. */
const SAVED_RUN = /(^|[\\/])fuzz-[^\\/]*\.ndjson$/

/** Removes the old reports, and returns the first problem with an output path. */
export const prepareFuzzOutputs = async (
  io: Io,
  files: readonly string[],
  options: FuzzOptions,
): Promise<Problem | undefined> => {
  const { junit, html, save } = options
  const problem =
    (await prepareOutputs(io, files, options)) ??
    (await findSharedOutput(io, [
      ['--save', save],
      ['--junit', junit],
      ['--html', html],
    ]))
  if (problem !== undefined) return problem
  const file = [junit, html].find((path) => SAVED_RUN.test(path ?? ''))
  if (file !== undefined)
    return { file, message: 'a saved run could get this name; give the report another one' }
  return (await io.isFile(save))
    ? { file: save, message: 'is a file, but --save expects a directory; choose another name' }
    : undefined
}

/** Writes the reports. Returns false if one of them could not be written. */
const publish = async (
  io: Io,
  options: FuzzOptions,
  results: Pick<PublishedResults, 'outcomes' | 'coverage' | 'unmet'>,
  text: readonly string[],
  finding?: SavedFinding,
): Promise<boolean> => {
  const writePage = async (file: string) => {
    const { fuzzPage } = await import('../../report/run/FuzzPage.ts')
    const outcomes = results.outcomes.concat(results.unmet ?? [])
    return io.writeText(file, await fuzzPage(outcomes, text, finding, options.strict === true))
  }
  const problems = await publishResults(io, options, { ...results, command: 'fuzz', writePage })
  for (const problem of problems) io.stderr(showProblem(problem))
  return problems.length === 0
}

/** Reports a problem that has ended the testing, such as an invalid trace or a failed adapter. */
export const reportFuzzProblem = async (
  io: Io,
  options: FuzzOptions,
  problem: Problem,
): Promise<ExitCode> => {
  const code = await reportProblem(io, options, problem)
  const { file, line, message } = problem
  const text = showProblem(problem)
  const outcome = { ...unusable(file ?? '-', line, message), name: file ?? WHOLE_COMMAND, text }
  await publish(io, options, { outcomes: [outcome], coverage: [], unmet: undefined }, text)
  return code
}

export const reportFuzzResults = async (
  io: Io,
  options: FuzzOptions,
  results: FuzzResults,
  findings: readonly SavedFinding[],
  seconds: number,
): Promise<ExitCode> => {
  const context = {
    strict: options.strict === true,
    verbose: options.verbose === true,
    isLab: results.lab !== undefined,
  }
  const report = showFuzzResults(results, findings, context)
  const unmet = findUnmetByFuzz(results, options.require)
  const text = [...report, ...(unmet?.outcome.text ?? [])]
  const found = fuzzVerdict(results)
  const verdict = verdictOf({ runs: [found], unmet })
  if (options.json)
    await printJson(io, {
      ...fuzzResultsToJson(results, findings),
      ...(verdict !== found && { verdict, why: unmet?.why }),
      require: unmet?.json,
    })
  else await io.stdout(text)
  const published = {
    outcomes: fuzzOutcomes(results, findings, context, { text: report, seconds }),
    coverage: showFuzzCoverage(results, context.verbose),
    unmet: unmet?.outcome,
  }
  const isWritten = await publish(io, options, published, text, findings[0])
  return isWritten ? VERDICT_CODES[verdict] : EXIT_INVALID_INPUT
}
