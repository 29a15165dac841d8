import type { Diagnostic } from '../tla/Tla.ts'

/** What is wrong with the input: never with the program. Shown as one message, exit code 2. */
export type Problem = {
  /** As the user wrote it; absent where no file is concerned. */
  readonly file?: string
  /** From 1. */
  readonly line?: number
  /** From 1. */
  readonly column?: number
  /** Stable and documented, where there is one: `TLA102`. */
  readonly code?: string
  /** What is wrong, what was expected, what to do. */
  readonly message: string
  /** What another program has said of it, line by line. */
  readonly details?: readonly string[]
}

/** A problem of the TLA+ engine in the form of all others. */
export const problemOfDiagnostic = ({ span, ...problem }: Diagnostic): Problem =>
  span === undefined
    ? problem
    : { file: span.file, line: span.line, column: span.column, ...problem }

const place = (problem: Problem): string =>
  [problem.file, problem.line, problem.column].filter((part) => part !== undefined).join(':')

/** `file:line:column: what, expected, what to do`: the form that editors make clickable. */
export const showProblem = (problem: Problem): readonly string[] => {
  const where = place(problem)
  const code = problem.code === undefined ? '' : ` [${problem.code}]`
  return [
    `${where === '' ? '' : `${where}: `}${problem.message}${code}`,
    ...(problem.details ?? []).map((line) => `  ${line}`),
  ]
}
