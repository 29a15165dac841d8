import { sanitizeLine } from '../report/Sanitize.ts'

const singleQuoted = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`

/** Matches what output may escape, what `printf` interprets, and the `!` of history expansion. */
const NEEDS_ESCAPE = /[^ -~]|[\\#!]/gu

const SHORT_ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\t': '\\t', '\\': '\\\\' }

/** Escapes a character for `printf %b`. */
const escapeCharacter = (character: string): string =>
  SHORT_ESCAPES[character] ??
  [...new TextEncoder().encode(character)]
    .map((byte) => `\\0${byte.toString(8).padStart(3, '0')}`)
    .join('')

/**
 * Quotes an argument for a POSIX shell, unless it has only harmless characters.
 *
 * Our output escapes characters such as a tab or a newline, which would change a printed command. An
 * argument that has one is therefore built by `printf`, because dash lacks `$'...'`. The shell then drops
 * any newlines at its end.
 */
export const shellQuote = (argument: string): string => {
  if (/^[\w./,:=@-]+$/.test(argument)) return argument
  const quoted = singleQuoted(argument)
  return sanitizeLine(quoted) === quoted
    ? quoted
    : `"$(printf %b ${singleQuoted(argument.replace(NEEDS_ESCAPE, escapeCharacter))})"`
}

/** Quotes a path for a command that the user may run, so that it cannot be taken for an option. */
export const quotePath = (path: string): string =>
  shellQuote(path.startsWith('-') ? `./${path}` : path)
