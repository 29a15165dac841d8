import { describeHidden, endOfLineComment, NOT_UTF8, REPLACEMENT } from './Characters.ts'
import { TlaError } from './Diagnostic.ts'
import { maximumTextLength } from './Limits.ts'
import { stringValue } from './Literals.ts'
import { expandTabs, commentEnd } from './Source.ts'
import type { SourceText } from './Span.ts'
import type { Span } from './Span.ts'
import { lineIndex } from './Span.ts'

export type Token = { readonly text: string; readonly span: Span } & (
  | { readonly kind: 'word' | 'symbol' }
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'string'; readonly value: string }
)

const pattern =
  /(?<blank>\s+)|(?<comment>[(\\]\*)|(?<string>"(?:[^"\\\n]|\\[^\n])*")|(?<number>-?\d+(?![A-Za-z_0-9]))|(?<word>[A-Za-z0-9_!]+)|(?<symbol><-|[={},[\]()])|(?<other>[^])/uy

const reject = (span: Span, message: string): never => {
  throw new TlaError({ code: 'CFG001', message, span })
}

const tokenOf = (text: string, groups: Readonly<Record<string, string>>, span: Span): Token => {
  if (text.includes(REPLACEMENT)) return reject(span, NOT_UTF8)
  if (groups['string'] !== undefined)
    return { kind: 'string', text, value: stringValue(text), span }
  if (groups['number'] !== undefined) return { kind: 'number', text, value: Number(text), span }
  if (groups['word'] !== undefined) return { kind: 'word', text, span }
  if (groups['symbol'] !== undefined) return { kind: 'symbol', text, span }
  return reject(
    span,
    describeHidden(text) ?? `Unexpected character \`${text}\` in the configuration file.`,
  )
}

const endOfComment = (source: SourceText, start: number): number =>
  source.text[start] === '(' ? commentEnd(source.text, start) : endOfLineComment(source, start)

/**
 * Splits a configuration file into tokens, skipping comments. Throws a TlaError for an invalid
 * character, an unterminated comment, or a file that is too long.
 */
export const tokenize = (given: SourceText): readonly Token[] => {
  const source = { file: given.file, text: expandTabs(given.text) }
  const position = lineIndex(source.text)
  const locate = (from: number, to: number): Span => {
    const { line, column } = position(from)
    return { file: source.file, line, column, endLine: line, endColumn: column + to - from }
  }
  if (given.text.length > maximumTextLength)
    reject(locate(0, 1), `The file exceeds the limit of ${String(maximumTextLength)} characters.`)
  const tokens: Token[] = []
  let at = 0
  while (at < source.text.length) {
    pattern.lastIndex = at
    const m = pattern.exec(source.text)
    if (m?.groups === undefined) break
    const end = m.groups['comment'] === undefined ? pattern.lastIndex : endOfComment(source, at)
    if (end < 0) reject(locate(at, at + 2), 'Unterminated comment: `*)` is missing.')
    if (m.groups['blank'] === undefined && m.groups['comment'] === undefined)
      tokens.push(tokenOf(m[0], m.groups, locate(at, end)))
    at = end
  }
  return tokens
}
