/** Output and argument helpers for the command-line scripts. */
import { constants } from 'node:os'
import process from 'node:process'

export const printLine = (text: string): void => {
  process.stdout.write(`${text}\n`)
}

/** Prints an error's message to stderr and returns exit code 2. */
export const reportError = (error: unknown): number => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  return 2
}

/**
 * Makes termination signals call `process.exit`, so that exit listeners can kill child processes.
 */
export const exitOnSignals = (): void => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.once(signal, () => process.exit(128 + constants.signals[signal]))
}

/** Parses the value of option `--name`. Throws unless it is an integer of at least `min`. */
export const parseIntegerOption = (name: string, text: string, min: number): number => {
  const value = Number(text)
  if (Number.isSafeInteger(value) && value >= min) return value
  throw new Error(`--${name} ${text}: expected an integer of at least ${String(min)}`)
}

/** Prints one row of a Markdown table. */
export const printTableRow = (...cells: readonly string[]): void =>
  printLine(`| ${cells.join(' | ')} |`)

export const printTableHeader = (...names: readonly string[]): void => {
  printTableRow(...names)
  printLine(`|${'---|'.repeat(names.length)}`)
}

/** Prints a result with any problems listed below it. Returns true if there are no problems. */
export const report = (summary: string, problems: readonly string[]): boolean => {
  printLine([`${problems.length === 0 ? '✓' : '✗'} ${summary}`, ...problems].join('\n  '))
  return problems.length === 0
}
