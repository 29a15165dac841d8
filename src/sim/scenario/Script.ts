/**
 * The file format of a scenario. A file consists of `#` comments and blocks of commands. A block
 * can be followed by `----` and its generated narration, which ends at the next comment or blank
 * line. Everything except the narration is preserved, so a file can be regenerated in place.
 */

export interface CommandLine {
  /** The line number, starting at 1. */
  readonly line: number
  readonly text: string
}

export type ScriptBlock =
  /** A comment line or blank line, preserved verbatim. */
  | { readonly _tag: 'Prose'; readonly text: string }
  | { readonly _tag: 'Commands'; readonly commands: readonly CommandLine[] }

const SEPARATOR = '----'

const isProse = (text: string): boolean => text.startsWith('#') || text.trim() === ''

/** Splits a scenario into comment lines and blocks of commands, discarding the old narration. */
export const parseScript = (text: string): readonly ScriptBlock[] => {
  const blocks: ScriptBlock[] = []
  let commands: CommandLine[] = []
  let narration = false
  const endCommands = (): void => {
    if (commands.length > 0) blocks.push({ _tag: 'Commands', commands })
    commands = []
    narration = false
  }
  text
    .replace(/\n$/, '')
    .split('\n')
    .forEach((line, k) => {
      if (line === SEPARATOR && commands.length > 0) narration = true
      else if (narration && !isProse(line)) return
      else if (isProse(line)) {
        endCommands()
        blocks.push({ _tag: 'Prose', text: line })
      } else commands.push({ line: k + 1, text: line })
    })
  endCommands()
  return blocks
}

/** Formats a block of commands, followed by the separator and the narration if there is any. */
export const printCommands = (
  commands: readonly CommandLine[],
  narration: readonly string[],
): string =>
  [
    ...commands.map(({ text }) => text),
    ...(narration.length === 0 ? [] : [SEPARATOR]),
    ...narration,
  ].join('\n')
