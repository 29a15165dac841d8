/**
 * The exit code of a command. All commands use the same four codes, so a CI job can
 * distinguish a failed check (1) from invalid input (2) and from an inconclusive result (3).
 */
export type ExitCode = 0 | 1 | 2 | 3

/** The command completed, and every check passed. */
export const EXIT_OK: ExitCode = 0
/** A check failed, for example because a trace does not conform or a property is violated. */
export const EXIT_FAILED: ExitCode = 1
/**
 * The input is invalid, such as a missing file or an unknown option. Internal errors also use this
 * code.
 */
export const EXIT_INVALID_INPUT: ExitCode = 2
/** The command could not reach a verdict, usually because it hit a resource limit. */
export const EXIT_INCONCLUSIVE: ExitCode = 3

/** Returns the most severe exit code: invalid input, then failure, inconclusive and success. */
export const mostSevere = (codes: readonly ExitCode[]): ExitCode =>
  [EXIT_INVALID_INPUT, EXIT_FAILED, EXIT_INCONCLUSIVE].find((code) => codes.includes(code)) ??
  EXIT_OK
