import type { CstNode } from './Cst.ts'
import { reject } from './Diagnostic.ts'

/** A node and the column of its innermost enclosing bullet, which is 0 outside a bulleted list. */
interface Indented {
  readonly node: CstNode
  readonly bullet: number
}

const isItem = (node: CstNode): boolean => node.type === 'conj_item' || node.type === 'disj_item'

const isBullet = (node: CstNode): boolean =>
  node.type === 'bullet_conj' || node.type === 'bullet_disj'

/**
 * Throws a TlaError unless every token in a bulleted list item is to the right of its bullet. SANY,
 * the standard TLA+ parser, enforces this rule everywhere, but the tree-sitter scanner enforces it
 * only where an expression could end.
 *
 * The traversal is iterative, so that deeply nested input cannot overflow the stack.
 */
export const checkIndentation = (root: CstNode): void => {
  const open: Indented[] = [{ node: root, bullet: 0 }]
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const { node, bullet } = next
    if (isBullet(node)) continue
    if (node.children.length === 0 && node.span.column <= bullet)
      reject(
        'TLA009',
        `\`${node.text}\` must be indented to the right of its list's bullets, which are in column ${String(bullet)}.`,
        node.span,
      )
    const inside = isItem(node) ? node.span.column : bullet
    // Push the children in reverse order, so that the earliest error in the text is reported.
    for (let i = node.children.length - 1; i >= 0; i -= 1) {
      const child = node.children[i]
      if (child !== undefined) open.push({ node: child, bullet: inside })
    }
  }
}
