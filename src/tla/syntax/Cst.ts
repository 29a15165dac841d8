import type { Span } from './Span.ts'

/**
 * A node of the concrete syntax tree (CST), copied from the parser's WebAssembly memory. The tree
 * has no comments. `type` is either a rule name from the tree-sitter grammar or the text of a
 * token.
 */
export interface CstNode {
  readonly type: string
  readonly named: boolean
  readonly field: string | undefined
  readonly text: string
  readonly span: Span
  readonly children: readonly CstNode[]
}

export const named = (node: CstNode): readonly CstNode[] => node.children.filter((c) => c.named)

export const ofType = (node: CstNode, type: string): readonly CstNode[] =>
  node.children.filter((c) => c.type === type)

/**
 * Returns the named children in a field, skipping the brackets and commas that the field includes.
 */
export const inField = (node: CstNode, field: string): readonly CstNode[] =>
  node.children.filter((c) => c.named && c.field === field)

/**
 * Returns the first named child in a required field. The grammar guarantees that this child exists,
 * so a missing child is an internal error rather than a TlaError.
 */
export const childIn = (node: CstNode, field: string): CstNode => {
  const [child] = inField(node, field)
  if (child === undefined) throw new Error(`syntax node ${node.type} has no ${field} field`)
  return child
}

export const nth = (nodes: readonly CstNode[], index: number): CstNode => {
  const node = nodes[index]
  if (node === undefined) throw new Error(`syntax node has no child at index ${String(index)}`)
  return node
}
