/**
 * Checks the nesting depth of a module before parsing, to protect the parser from hostile input.
 */
import { TlaError } from './Diagnostic.ts'
import { maximumBrackets, maximumJunctions } from './Limits.ts'
import { lineIndex, spanAt } from './Span.ts'
import type { SourceText } from './Span.ts'

/** The junctions are escaped, because one character outside ASCII makes Node load the whole bundle more slowly. */
const token = /"(?:[^"\\\n]|\\.)*"|\/\\|\\\/|\u2227|\u2228|<<|>>|[A-Za-z0-9_]+|\S/gu

const openers: ReadonlySet<string> = new Set(['(', '[', '{', '<<', '⟨', '〈'])
const closers: ReadonlySet<string> = new Set([')', ']', '}', '>>', '⟩', '〉'])
const junctions: ReadonlySet<string> = new Set(['/\\', '\\/', '∧', '∨'])

/**
 * Returns true if a token appears to end an operand, which makes a following `/\` or `\/` an infix
 * operator. After a keyword or a symbol, `/\` or `\/` may start a bulleted list instead.
 */
const endsOperand = (text: string): boolean =>
  closers.has(text) || text.startsWith('"') || (/^\w/.test(text) && !/^[A-Z_]+$/.test(text))

const reject = (source: SourceText, offset: number, limit: number, construct: string): never => {
  throw new TlaError({
    code: 'TLA005',
    message: `More than ${String(limit)} ${construct} are nested here, which exceeds the limit.`,
    span: spanAt(source.file, source.text, offset),
  })
}

/**
 * Updates `columns`, the stack of bullet columns of the lists that may be open, for a `/\` or `\/`
 * in `column`. An infix operator can close lists but does not open one.
 */
const enterJunction = (columns: number[], column: number, isInfix: boolean): void => {
  while ((columns.at(-1) ?? -1) > column) columns.pop()
  if (!isInfix && columns.at(-1) !== column) columns.push(column)
}

/**
 * Throws a TlaError if brackets or bulleted lists are nested too deeply. Comments must already have
 * been removed from the text.
 */
export const checkNesting = (source: SourceText): void => {
  const position = lineIndex(source.text)
  const columns: number[] = []
  let brackets = 0
  let isInfix = false
  for (const { 0: text, index } of source.text.matchAll(token)) {
    if (openers.has(text)) brackets += 1
    else if (closers.has(text)) brackets = Math.max(0, brackets - 1)
    else if (junctions.has(text)) enterJunction(columns, position(index).column, isInfix)
    if (brackets > maximumBrackets) reject(source, index, maximumBrackets, 'brackets')
    if (columns.length > maximumJunctions) reject(source, index, maximumJunctions, 'bulleted lists')
    isInfix = endsOperand(text)
  }
}
