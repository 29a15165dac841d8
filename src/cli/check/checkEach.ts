/** Checks the runs that are named on the command line, for `check` and `progress`. */
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { checkRuns, type CheckRunsOptions } from '../../check/runs/checkRuns.ts'
import type { ReportedRun } from '../../report/Check.ts'
import { plural } from '../../report/Format.ts'
import { EXIT_INVALID_INPUT, EXIT_OK, type ExitCode, mostSevere } from '../ExitCode.ts'
import type { Io } from '../io/Io.ts'
import { type Problem, showProblem } from '../Problem.ts'
import { statusLine } from '../statusLine.ts'
import { type CommonOptions, printJson, reportProblem } from '../Subcommand.ts'
import { expandDirectories, sourceOf } from '../TraceFiles.ts'
import { validateCauseFile, writeCauseFile } from './CauseFile.ts'
import { follow } from './follow.ts'
import { createRunPool } from './ParallelRuns.ts'

export type CheckFilesOptions = CheckRunsOptions &
  CommonOptions & { readonly cause?: string; readonly follow?: boolean }

/** The outcome of checking one run. */
export interface RunOutcome {
  readonly file: string
  readonly outcome: E.Either<Problem, ReportedRun>
}

/** The part of a command's result that depends on all runs. */
interface Summary {
  readonly text: readonly string[]
  /** The documents that follow those of the runs. */
  readonly json: readonly unknown[]
  readonly exit: ExitCode
  /** Writes the report files. Returns a `Problem` for each write that failed. */
  readonly write: () => Promise<readonly Problem[]>
}

/** Defines how a command reports its runs. */
interface Presenter {
  readonly exit: (run: ReportedRun) => ExitCode
  readonly show: (run: ReportedRun) => readonly string[]
  readonly toJson: (run: ReportedRun) => unknown
  readonly summarize?: (results: readonly RunOutcome[]) => Summary
}

const LINE_NOT_CHECKED =
  'cannot explain this line because it is not an event that the checker processed; choose an event before the line where checking stopped'

/** Writes the files that the options request for a checked run. */
const finishRun = async (
  io: Io,
  name: string,
  checked: E.Either<Problem, ReportedRun>,
  options: CheckFilesOptions,
): Promise<E.Either<Problem, ReportedRun>> => {
  if (E.isLeft(checked)) return checked
  // In a trace with several Raft groups, the line belongs to only one of the runs.
  const { explanation, run } = checked.right
  if (options.explain !== undefined && explanation === undefined && run.group === undefined)
    return E.left({ file: name, line: options.explain, message: LINE_NOT_CHECKED })
  if (options.cause === undefined) return checked
  return pipe(
    await writeCauseFile(io, options.cause, checked.right, options),
    E.map((written) => ({ ...checked.right, written })),
  )
}

/** Groups complete files into runs. */
const runsIn = async (io: Io, paths: readonly string[], options: CheckFilesOptions) => {
  const expanded = await expandDirectories(io, paths)
  if (E.isLeft(expanded)) return expanded
  const files = expanded.right
  const sources = await Promise.all(files.map((file) => sourceOf(io, file)))
  return checkRuns(sources, options)
}

/**
 * Groups files and directories into runs, checks each run, and prints its outcome. An invalid run
 * does not stop the others. Returns the most severe exit code.
 */
export const checkEach = async (
  paths: readonly string[],
  options: CheckFilesOptions,
  io: Io,
  { exit, show, toJson, summarize }: Presenter,
): Promise<ExitCode> => {
  const status = statusLine(io)
  const onProgress = (events: number) => {
    status.update(() => `${plural(events, 'event')} read`)
    pool.grow()
  }
  const runs = await (options.follow
    ? follow(io, paths, options)
    : runsIn(io, paths, { ...options, onProgress }))
  if (E.isLeft(runs)) return reportProblem(io, options, runs.left)
  const invalid = options.cause && (await validateCauseFile(io, options.cause, runs.right.length))
  if (invalid) return reportProblem(io, options, invalid)

  const results: RunOutcome[] = []
  const pool = await createRunPool(io, runs.right, options)
  try {
    for (const [index, run] of runs.right.entries()) {
      const checked = await pool.resultOf(index).finally(status.clear)
      const outcome = await finishRun(io, run.name, checked, options)
      results.push({ file: run.name, outcome })
      if (E.isLeft(outcome)) io.stderr(showProblem(outcome.left))
      else if (!options.json) await io.stdout(show(outcome.right))
    }
  } finally {
    await pool.close()
  }
  const documentOf = ({ file, outcome }: RunOutcome) =>
    E.isLeft(outcome) ? { file, verdict: 'unusable', problem: outcome.left } : toJson(outcome.right)
  const summary = summarize?.(results)
  if (options.json) await printJson(io, [...results.map(documentOf), ...(summary?.json ?? [])])
  else if (summary !== undefined) await io.stdout(summary.text)
  const problems = (await summary?.write()) ?? []
  for (const problem of problems) io.stderr(showProblem(problem))
  if (problems.length > 0) return EXIT_INVALID_INPUT
  return mostSevere([
    summary?.exit ?? EXIT_OK,
    ...results.map(({ outcome }) => (E.isLeft(outcome) ? EXIT_INVALID_INPUT : exit(outcome.right))),
  ])
}
