/** Edits bracketed, comma-separated lists in a TLA+ syntax tree. */
import { inPlaceOf, type SyntaxNode, token, withChildren } from './Tree.ts'

/** Splits a list's nodes at the commas. */
const itemsOf = (inside: readonly SyntaxNode[]): readonly (readonly SyntaxNode[])[] =>
  inside.reduce<readonly (readonly SyntaxNode[])[]>(
    (items, node) =>
      node.tokens === ','
        ? [...items, []]
        : [...items.slice(0, -1), [...(items.at(-1) ?? []), node]],
    [[]],
  )

/**
 * Removes the matching items from a node's list. The first remaining item takes the position of the
 * original first item.
 */
export const removeItems = (
  node: SyntaxNode,
  isRemoved: (item: readonly SyntaxNode[], at: number) => boolean,
): SyntaxNode => {
  const { children } = node
  const open = children.findIndex(({ tokens }) => /^(?:\(|\[|\{|<<)$/.test(tokens))
  const close = children.findIndex(({ tokens }, k) => k > open && /^(?:\)|\]|\}|>>)$/.test(tokens))
  const inside = children.slice(open + 1, close)
  const items = itemsOf(inside)
  const kept = items.filter((item, at) => !isRemoved(item, at))
  const [place] = inside
  if (open < 0 || place === undefined || kept.length === items.length) return node
  const list = kept.flatMap(([first = place, ...rest], k) =>
    k === 0
      ? [inPlaceOf(place, first), ...rest]
      : [{ ...token(place, ','), startsLine: false, spaces: 0, named: false }, first, ...rest],
  )
  // TLA+ does not allow empty parentheses after an operator.
  const isBare = list.length === 0 && children[open]?.tokens === '('
  const [from, to] = isBare ? [open, close + 1] : [open + 1, close]
  return withChildren(node, [...children.slice(0, from), ...list, ...children.slice(to)])
}

/** Returns a list's nodes without punctuation. Assumes that each item is a single node. */
export const argumentsOf = (list: readonly SyntaxNode[]): readonly SyntaxNode[] =>
  list.filter(({ named }) => named)

/** Returns the list with an item appended. */
export const appendItem = (list: SyntaxNode, item: SyntaxNode): SyntaxNode => {
  const inLine = { startsLine: false, spaces: 1 }
  const comma = { ...token(item, ','), ...inLine, spaces: 0, named: false }
  const close = list.children.slice(-1)
  return withChildren(list, [
    ...list.children.slice(0, -1),
    comma,
    { ...item, ...inLine },
    ...close,
  ])
}
