/** What the scripts share that have a command line of their own. */
import process from 'node:process'

export const say = (text: string): void => {
  process.stdout.write(`${text}\n`)
}

/** Says why nothing could be run. @returns the exit code for that */
export const unusable = (error: unknown): number => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`)
  return 2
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
