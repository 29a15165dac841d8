import type { Name } from './Ast.ts'
import { ofType } from './Cst.ts'
import type { CstNode } from './Cst.ts'
import { reject } from './Diagnostic.ts'

/** The reserved words of TLA+. The tree-sitter grammar accepts some of them as identifiers. */
const reserved: ReadonlySet<string> = new Set(
  `ASSUME ASSUMPTION AXIOM CASE CHOOSE CONSTANT CONSTANTS DOMAIN ELSE ENABLED EXCEPT EXTENDS IF IN
   INSTANCE LAMBDA LET LOCAL MODULE OTHER RECURSIVE SUBSET THEN THEOREM UNCHANGED UNION VARIABLE
   VARIABLES WITH STRING BOOLEAN TRUE FALSE`.split(/\s+/),
)

/** The largest integer that TLC supports. TLC also rejects larger literals. */
export const maximumNumber = 2_147_483_647

/** Returns the name in an identifier node. Throws a TlaError if it is a reserved word. */
export const nameOf = (node: CstNode): Name => {
  if (reserved.has(node.text))
    reject('TLA001', `Expected a name, but found the reserved word \`${node.text}\`.`, node.span)
  return { text: node.text, span: node.span }
}

/** Returns the value of an integer literal. Throws a TlaError if it exceeds 2^31 - 1. */
export const numberOf = (node: CstNode): number => {
  const digits = ofType(node, 'value')[0]?.text
  const radix = new Map([
    ['binary_number', 2],
    ['octal_number', 8],
    ['hex_number', 16],
  ]).get(node.type)
  const value = parseInt(digits ?? node.text, radix ?? 10)
  if (value <= maximumNumber) return value
  return reject(
    'TLA006',
    `${node.text} exceeds the maximum integer ${String(maximumNumber)}.`,
    node.span,
  )
}

const escapes: ReadonlyMap<string, string> = new Map([
  ['n', '\n'],
  ['t', '\t'],
  ['r', '\r'],
  ['f', '\f'],
])

/** Returns the value of a string literal. `text` includes the surrounding quotes. */
export const stringValue = (text: string): string =>
  text.slice(1, -1).replace(/\\(.)/gu, (_, c: string) => escapes.get(c) ?? c)
