/**
 * Preprocesses a module for the parser. Expands tabs, checks the size limits, and replaces comments
 * and any text outside the module with spaces, which preserves line and column numbers.
 *
 * SANY, the standard TLA+ parser, ignores the replaced text. The tree-sitter grammar would instead
 * parse PlusCal inside comments and fail on quotation marks in prose.
 */
import { endOfLineComment, findHiddenCharacter, NOT_UTF8, REPLACEMENT } from './Characters.ts'
import { TlaError } from './Diagnostic.ts'
import { maximumTextLength } from './Limits.ts'
import { checkNesting } from './Nesting.ts'
import { spanAt } from './Span.ts'
import type { SourceText } from './Span.ts'

/**
 * Converts CRLF and CR to LF, and expands tabs to spaces. Tab stops are eight columns apart, as in SANY.
 */
export const expandTabs = (text: string): string => {
  const unix = text.replace(/\r\n?/g, '\n')
  if (!unix.includes('\t')) return unix
  const line = (row: string): string =>
    row.includes('\t')
      ? row.split('\t').reduce((done, part) => done.padEnd((done.length >> 3) * 8 + 8) + part)
      : row
  return unix.split('\n').map(line).join('\n')
}

/** The lookbehind avoids a new scan from every dash of a long line, which takes quadratic time. */
const header = /(?<!-)-{4,}[ \t\r\n]*MODULE\b/

/** Matches the start of a comment, string or module, or the end of a module. */
const token = /\(\*|\\\*|"|(?<!-)-{4,}[ \t\r\n]*MODULE\b|={4,}/gu

const blank = (text: string): string => text.replace(/[^\n]/gu, (c) => ' '.repeat(c.length))

const fail = (code: string, source: SourceText, offset: number, message: string): never => {
  throw new TlaError({ code, message, span: spanAt(source.file, source.text, offset) })
}

/**
 * Returns the offset just after the block comment that opens at `start`. Comments can be nested.
 * Returns -1 if the comment is unterminated.
 */
export const commentEnd = (text: string, start: number): number => {
  const bracket = /\(\*|\*\)/g
  bracket.lastIndex = start
  let depth = 0
  for (let m = bracket.exec(text); m !== null; m = bracket.exec(text)) {
    depth += m[0] === '(*' ? 1 : -1
    if (depth === 0) return bracket.lastIndex
  }
  return -1
}

const endOfComment = (source: SourceText, start: number): number => {
  const end = commentEnd(source.text, start)
  return end >= 0 ? end : fail('TLA003', source, start, 'Unterminated comment: `*)` is missing.')
}

/**
 * Returns the offset just after the string literal that opens at `start`. Throws a TlaError if the
 * literal is unterminated or has an escape sequence that SANY rejects.
 */
const endOfString = (source: SourceText, start: number): number => {
  const body = /"(?:[^"\\\n]|\\[\\"ntfr])*/y
  body.lastIndex = start
  body.test(source.text)
  const end = body.lastIndex
  // Otherwise, two strings that differ only in an accented letter would be equal.
  const invalid = source.text.slice(start, end).indexOf(REPLACEMENT)
  if (invalid >= 0) fail('TLA004', source, start + invalid, NOT_UTF8)
  if (source.text[end] === '"') return end + 1
  return source.text[end] === '\\' && source.text[end + 1] !== '\n'
    ? fail(
        'TLA004',
        source,
        end,
        'Invalid escape sequence. Expected `\\\\`, `\\"`, `\\n`, `\\t`, `\\f` or `\\r`.',
      )
    : fail(
        'TLA004',
        source,
        start,
        'Unterminated string: the closing `"` must be on the same line.',
      )
}

/**
 * Appends the module that begins at `start` to `parts`, replacing comments with spaces. Returns the
 * offset just after the module's closing `====`, or the length of the text if there is none.
 */
const blankComments = (source: SourceText, start: number, parts: string[]): number => {
  const { text } = source
  let kept = start
  let modules = 0
  token.lastIndex = start
  const skip = (from: number, to: number): void => {
    parts.push(text.slice(kept, from), blank(text.slice(from, to)))
    kept = to
    token.lastIndex = to
  }
  for (let m = token.exec(text); m !== null; m = token.exec(text)) {
    const [found] = m
    if (found === '(*') skip(m.index, endOfComment(source, m.index))
    else if (found === '\\*') skip(m.index, endOfLineComment(source, m.index))
    else if (found === '"') token.lastIndex = endOfString(source, m.index)
    else if (found.startsWith('--')) modules += 1
    else if (found.startsWith('====')) {
      modules -= 1
      if (modules === 0) break
    }
  }
  const end = token.lastIndex === 0 ? text.length : token.lastIndex
  parts.push(text.slice(kept, end))
  return end
}

/**
 * Returns the source with everything except the code of its first module replaced by spaces. Throws
 * a TlaError if the file has no module, has a malformed comment or string, or exceeds a limit.
 */
export const moduleText = (source: SourceText): SourceText => {
  if (source.text.length > maximumTextLength)
    fail(
      'TLA005',
      source,
      0,
      `The file exceeds the limit of ${String(maximumTextLength)} characters.`,
    )
  const expanded = { file: source.file, text: expandTabs(source.text) }
  const found = header.exec(expanded.text)
  const hidden = found === null ? findHiddenCharacter(expanded) : undefined
  if (hidden !== undefined) throw hidden
  if (found === null)
    return fail(
      'TLA002',
      expanded,
      0,
      'No module found. A module must begin with the line `---- MODULE Name ----`.',
    )
  const parts = [blank(expanded.text.slice(0, found.index))]
  const end = blankComments(expanded, found.index, parts)
  parts.push(blank(expanded.text.slice(end)))
  const prepared = { file: source.file, text: parts.join('') }
  checkNesting(prepared)
  return prepared
}

/**
 * Looks for the module `name` after the first module of a file, as TLC does. Returns the source
 * with all earlier text replaced by spaces, or undefined if there is no such module.
 */
export const laterModule = ({ file, text }: SourceText, name: string): SourceText | undefined => {
  const found = [...text.matchAll(/^-{4,} *MODULE +(\w+)/gm)].find(([, named]) => named === name)
  const isLater = found && found.index >= blankComments({ file, text }, text.search(header), [])
  return isLater
    ? { file, text: blank(text.slice(0, found.index)) + text.slice(found.index) }
    : undefined
}
