import { TlaError } from './Diagnostic.ts'
import type { SourceText } from './Span.ts'

/** The position at which a parse attempt failed, and the id of the parser's state there. */
export interface ParserState {
  readonly id: number
  readonly line: number
  readonly column: number
}

const tokens = /[A-Za-z0-9_]+|"[^"\n]*"|\\[A-Za-z]+|[=\-+<>|~:.!$%&*^?@/\\#]+|[^\s]/gu

/**
 * Returns the first token that ends after a position, with its location. The parser can fail in the
 * middle of a token, for example in `==` where only `=` is allowed.
 */
const nextToken = (
  source: SourceText,
  line: number,
  column: number,
): { readonly text: string; readonly line: number; readonly column: number } => {
  const rows = source.text.split('\n')
  for (let row = line; row <= rows.length; row += 1) {
    const from = row === line ? column - 1 : 0
    for (const { 0: text, index } of (rows[row - 1] ?? '').matchAll(tokens))
      if (index + text.length > from) return { text, line: row, column: index + 1 }
  }
  return { text: '', line, column }
}

/** Matches internal grammar symbols, such as token fragments, which are omitted from messages. */
const hidden = /^(?:_|ERROR$|end$)|_token\d|comment|text|placeholder|^\(\*$/

const readable = (symbols: readonly string[]): readonly string[] => [
  ...new Set(
    symbols.filter((s) => !hidden.test(s)).map((s) => (s === 'identifier' ? 'a name' : s)),
  ),
]

const listed = (symbols: readonly string[]): string =>
  symbols.map((s) => (s === 'a name' ? s : `\`${s}\``)).join(', ')

/**
 * Returns a sentence that lists the expected tokens, or '' if there are none or more than six. If
 * both `CHOOSE` and `{` are allowed, the parser expects an arbitrary expression.
 */
const expectation = (symbols: readonly string[]): string => {
  if (symbols.includes('CHOOSE') && symbols.includes('{')) return ' Expected an expression.'
  const names = readable(symbols)
  return names.length > 0 && names.length <= 6
    ? ` Expected ${names.length > 1 ? 'one of ' : ''}${listed(names)}.`
    : ''
}

/**
 * Matches tokens that start a declaration or end the module. A syntax error at one of these tokens
 * usually means that the preceding code is incomplete.
 */
const unitBoundary =
  /^(?:={4,}|-{4,}|ASSUME|AXIOM|CONSTANTS?|EXTENDS|INSTANCE|LOCAL|RECURSIVE|THEOREM|VARIABLES?)$/

const describeUnexpected = (token: string): string => {
  if (token === '') return 'Unexpected end of file.'
  return unitBoundary.test(token)
    ? `Unexpected \`${token}\`. The preceding code is incomplete.`
    : `Unexpected \`${token}\`.`
}

const isFarther = (a: ParserState, b: ParserState): boolean =>
  a.line > b.line || (a.line === b.line && a.column >= b.column)

/**
 * Builds the error for a failed parse. Tree-sitter tries several parses in parallel, and the error
 * is reported at the position of the parse that got farthest.
 */
export const syntaxError = (
  source: SourceText,
  failures: readonly ParserState[],
  expectedIn: (state: number) => readonly string[],
): TlaError => {
  const start: ParserState = { id: 0, line: 1, column: 1 }
  const { id, line, column } = failures.reduce((best, s) => (isFarther(s, best) ? s : best), start)
  const found = nextToken(source, line, column)
  return new TlaError({
    code: 'TLA001',
    message: describeUnexpected(found.text) + expectation(expectedIn(id)),
    span: {
      file: source.file,
      line: found.line,
      column: found.column,
      endLine: found.line,
      endColumn: found.column + Math.max(1, found.text.length),
    },
  })
}
