import type { ModuleSyntax } from './Ast.ts'
import { ofType } from './Cst.ts'
import type { CstNode } from './Cst.ts'
import { TlaError, reject } from './Diagnostic.ts'
import { expressionOf } from './Expressions.ts'
import type { Grammar } from './Grammar.ts'
import { checkIndentation } from './Junctions.ts'
import { maximumDepth } from './Limits.ts'
import type { Reader } from './Reader.ts'
import { moduleText } from './Source.ts'
import type { SourceText } from './Span.ts'
import { moduleOf, unitOf } from './Units.ts'

const checkDepth = (node: CstNode, depth: number): void => {
  if (depth > maximumDepth)
    reject(
      'TLA005',
      `Expressions are nested more than ${String(maximumDepth)} levels deep.`,
      node.span,
    )
}

const readerAt = (depth: number): Reader => ({
  expression: (node) => {
    checkDepth(node, depth)
    return expressionOf(node, readerAt(depth + 1))
  },
  unit: (node) => unitOf(node, readerAt(depth), false),
  deeper: (levels) => readerAt(depth + levels),
})

/**
 * Parses the first module in a file and returns its AST. Throws a TlaError if the file has no
 * module, has a syntax error, or exceeds a limit.
 */
export const parseModule = (grammar: Grammar, source: SourceText): ModuleSyntax => {
  const [module] = ofType(grammar.parse(moduleText(source)), 'module')
  if (module === undefined)
    throw new TlaError({ code: 'TLA002', message: `No module found in ${source.file}.` })
  checkIndentation(module)
  return moduleOf(module, readerAt(0))
}
