/**
 * The `raft-conformance/check` module lets you check a trace from JavaScript or TypeScript, for
 * example in the test suite of your Raft implementation.
 */
import * as E from 'fp-ts/lib/Either.js'
import { checkRuns, isEmptyRun } from '../check/runs/checkRuns.ts'
import { type InputProblem, textSource } from '../check/runs/TraceSources.ts'
import type { ReportedRun } from './Check.ts'
import { sanitizeLines } from './Sanitize.ts'
import { type SuiteOptions, suiteReport } from './Suite.ts'
import { problemLineOf, showVerdictLine } from './Summary.ts'
import { outcomeOf } from './TraceOutcome.ts'

/** The options of `raft-conformance check` that have the same names. */
export interface CheckTraceOptions {
  readonly accept?: readonly string[]
  readonly waive?: readonly string[]
  readonly require?: readonly string[]
  readonly strict?: boolean
  readonly safetyOnly?: boolean
  readonly verbose?: boolean
}

/** The result of checking a trace. If it has several runs, the most serious one decides. */
export interface CheckTraceResult {
  /**
   * The verdict, which corresponds to the command's exit code.
   *
   * - `passed` (0): no violation was found, and every deviation is benign or accepted.
   * - `failed` (1): the run violates a safety rule or has a suspicious or unexplained deviation.
   * - `unusable` (2): the input is not a valid trace.
   * - `inconclusive` (3): the trace shows too little, `require` was not met, or
   *   the search reached a limit.
   */
  readonly verdict: 'passed' | 'failed' | 'unusable' | 'inconclusive'
  /** Absent if the input is unusable. */
  readonly safety?: 'violates' | 'no violation found' | 'inconclusive'
  /** Absent if the input is unusable or `safetyOnly` is set. */
  readonly conformance?: 'conforms' | 'deviates' | 'inconclusive'
  /** The 1-based trace line that caused the verdict. Absent if no single line did. */
  readonly line?: number
  /** The report that `raft-conformance check` prints, or the error message. */
  readonly explanation: string
}

const unusable = (problem: InputProblem): CheckTraceResult => ({
  verdict: 'unusable',
  ...(problem.line !== undefined && { line: problem.line }),
  explanation: sanitizeLines([showVerdictLine(problemLineOf(problem))]),
})

const resultOf = (
  results: readonly ReportedRun[],
  empty: readonly string[],
  options: SuiteOptions,
): CheckTraceResult => {
  const { text, verdict, summary } = suiteReport(results, { unusable: [], empty }, options)
  const [worst] = summary.runs
  if (worst === undefined) return unusable({ message: 'no trace files were given' })
  const { safety, conformance } = worst
  const { line } = outcomeOf(worst)
  return {
    verdict,
    safety: safety.safety,
    ...(conformance && { conformance: conformance.conformance }),
    ...(line !== undefined && { line }),
    explanation: sanitizeLines(text),
  }
}

/**
 * Checks a trace of a Raft implementation for safety and for conformance to the specification.
 *
 * @param trace the contents of a trace file (docs/reference/trace-format.md), or the contents of
 *   several files by name, such as one file per server
 * @returns the verdict and its explanation. Invalid input produces the verdict `unusable` instead
 *   of an exception.
 */
export const checkTrace = async (
  trace: string | Readonly<Record<string, string>>,
  { verbose, ...options }: CheckTraceOptions = {},
): Promise<CheckTraceResult> => {
  const files = Object.entries(typeof trace === 'string' ? { trace } : trace)
  const sources = files.map(([name, text]) => textSource(name, text))
  const runs = await checkRuns(sources, options)
  if (E.isLeft(runs)) return unusable(runs.left)
  const results: ReportedRun[] = []
  const empty: string[] = []
  for (const { name, check } of runs.right) {
    const outcome = await check()
    if (E.isRight(outcome)) results.push(outcome.right)
    else if (!isEmptyRun(outcome)) return unusable(outcome.left)
    else {
      empty.push(name)
      if (empty.length === runs.right.length) return unusable(outcome.left)
    }
  }
  return resultOf(results, empty, { ...options, verbose })
}
