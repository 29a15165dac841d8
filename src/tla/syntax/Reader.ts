import type { Syntax, ModuleUnit } from './Ast.ts'
import type { CstNode } from './Cst.ts'

/**
 * Lets the converters for expressions and definitions call each other, and tracks the nesting
 * depth.
 */
export interface Reader {
  readonly expression: (node: CstNode) => Syntax
  readonly unit: (node: CstNode) => ModuleUnit
  readonly deeper: (levels: number) => Reader
}
