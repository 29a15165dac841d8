/** Runs `check` or `progress` on several traces and reports the results. */
import * as E from 'fp-ts/lib/Either.js'
import {
  EXIT_FAILED,
  EXIT_OK,
  EXIT_INCONCLUSIVE,
  EXIT_INVALID_INPUT,
  type ExitCode,
} from './ExitCode.ts'
import type { Io } from './io/Io.ts'
import { showProblem, type Problem } from './Problem.ts'
import { printJson } from './Subcommand.ts'

/**
 * Returns the most severe exit code. The order is invalid input, failure, inconclusive, success.
 */
const mostSevere = (codes: readonly ExitCode[]): ExitCode =>
  [EXIT_INVALID_INPUT, EXIT_FAILED, EXIT_INCONCLUSIVE].find((code) => codes.includes(code)) ??
  EXIT_OK

/** The outcome for one trace file. */
export interface TraceFileResult<A> {
  readonly file: string
  readonly outcome: E.Either<Problem, A>
}

/** Defines how a command processes one trace and reports the outcome. */
export interface TraceHandler<A> {
  readonly run: (file: string) => Promise<E.Either<Problem, A>>
  readonly exit: (outcome: A) => ExitCode
  readonly show: (outcome: A) => readonly string[]
  readonly toJson: (outcome: A) => unknown
  /** Returns the lines that follow the outcomes of all traces. */
  readonly summarize?: (results: readonly TraceFileResult<A>[]) => readonly string[]
  /** Writes any reports that cover all traces. Returns a `Problem` for each write that failed. */
  readonly report?: (results: readonly TraceFileResult<A>[]) => Promise<readonly Problem[]>
}

/**
 * Processes each file in order, prints its outcome, and returns the most severe exit code. An
 * invalid file does not stop the remaining files. With `json`, prints one array of all outcomes.
 */
export const processTraces = async <A>(
  io: Io,
  files: readonly string[],
  json: boolean,
  { run, exit, show, toJson, summarize, report }: TraceHandler<A>,
): Promise<ExitCode> => {
  const results: TraceFileResult<A>[] = []
  const codes: ExitCode[] = []
  const documents: unknown[] = []
  for (const file of files) {
    const outcome = await run(file)
    results.push({ file, outcome })
    if (E.isLeft(outcome)) {
      io.stderr(showProblem(outcome.left))
      codes.push(EXIT_INVALID_INPUT)
      documents.push({ file, verdict: 'unusable', problem: outcome.left })
    } else {
      codes.push(exit(outcome.right))
      documents.push(toJson(outcome.right))
      if (!json) await io.stdout(show(outcome.right))
    }
  }
  if (json) await printJson(io, documents)
  else if (summarize !== undefined && results.length > 1) await io.stdout(summarize(results))
  for (const problem of (await report?.(results)) ?? []) {
    io.stderr(showProblem(problem))
    codes.push(EXIT_INVALID_INPUT)
  }
  return mostSevere(codes)
}
