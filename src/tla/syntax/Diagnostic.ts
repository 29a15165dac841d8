import type { Span } from './Span.ts'

/** An error or warning about a specification, a configuration file or an evaluation. */
export interface Diagnostic {
  /** A stable identifier for the kind of problem, such as `TLA102`. */
  readonly code: string
  /** A short, human-readable description of the problem. */
  readonly message: string
  /** Related lines of output from another program, such as TLC. */
  readonly details?: readonly string[]
  /** The source location of the problem, if there is one. */
  readonly span?: Span
}

/**
 * The error that the model checker throws when it cannot parse, resolve or evaluate a
 * specification. The functions `compile` and `explore` catch it and return its diagnostic.
 */
export class TlaError extends Error {
  readonly diagnostic: Diagnostic
  constructor(diagnostic: Diagnostic) {
    super(diagnostic.message)
    this.diagnostic = diagnostic
  }
}

/** Throws a TlaError with the given code, message and location. */
export const reject = (code: string, message: string, span: Span): never => {
  throw new TlaError({ code, message, span })
}

/** Formats a count with its noun for a message, such as "1 argument" or "2 arguments". */
export const plural = (n: number, noun: string): string =>
  `${String(n)} ${noun}${n === 1 ? '' : 's'}`
