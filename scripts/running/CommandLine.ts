/** What the scripts share that have a command line of their own. */
import { constants } from 'node:os'
import process from 'node:process'

export const say = (text: string): void => {
  process.stdout.write(`${text}\n`)
}

/** Says why nothing could be run. @returns the exit code for that */
export const unusable = (error: unknown): number => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  return 2
}

/** Has a signal end the process by `exit`, whose listeners end its children. */
export const exitAtSignals = (): void => {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.once(signal, () => process.exit(128 + constants.signals[signal]))
}

/** The value of an option that is a whole number. Throws with a text that names the option. */
export const wholeNumber = (name: string, text: string, least: number): number => {
  const value = Number(text)
  if (Number.isSafeInteger(value) && value >= least) return value
  throw new Error(`--${name} ${text}: expected a whole number from ${String(least)} on`)
}

/** A row of a table in Markdown, as soon as it is known. */
export const sayRow = (...cells: readonly string[]): void => say(`| ${cells.join(' | ')} |`)

export const sayHead = (...names: readonly string[]): void => {
  sayRow(...names)
  say(`|${'---|'.repeat(names.length)}`)
}
