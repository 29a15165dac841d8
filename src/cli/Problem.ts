import type { Diagnostic } from '../tla/Tla.ts'

/** An error in the user's input, as opposed to a bug in this program. It results in exit code 2. */
export type Problem = {
  /** The path as the user wrote it. Absent if the error does not concern a file. */
  readonly file?: string
  /** The 1-based line number. */
  readonly line?: number
  /** The 1-based column number. */
  readonly column?: number
  /** A stable, documented error code, such as `TLA102`. */
  readonly code?: string
  /** Describes the error, the expected input, and how to fix it. */
  readonly message: string
  /** Additional lines, such as the output of another program. */
  readonly details?: readonly string[]
}

/** Converts a diagnostic from the model checker into a `Problem`. */
export const problemOfDiagnostic = ({ span, ...problem }: Diagnostic): Problem =>
  span === undefined
    ? problem
    : { file: span.file, line: span.line, column: span.column, ...problem }

const formatLocation = (problem: Problem): string =>
  [problem.file, problem.line, problem.column].filter((part) => part !== undefined).join(':')

/**
 * Formats a problem as `file:line:column: message [code]`, which editors turn into a link. The
 * details follow on indented lines.
 */
export const showProblem = (problem: Problem): readonly string[] => {
  const location = formatLocation(problem)
  const code = problem.code === undefined ? '' : ` [${problem.code}]`
  return [
    `${location === '' ? '' : `${location}: `}${problem.message}${code}`,
    ...(problem.details ?? []).map((line) => `  ${line}`),
  ]
}
