/** Lists in brackets, whose items have commas between them. */
import { inPlaceOf, type SyntaxNode, token, withChildren } from './Tree.ts'

/** The items of a list, without the commas. */
const itemsOf = (inside: readonly SyntaxNode[]): readonly (readonly SyntaxNode[])[] =>
  inside.reduce<readonly (readonly SyntaxNode[])[]>(
    (items, node) =>
      node.words === ','
        ? [...items, []]
        : [...items.slice(0, -1), [...(items.at(-1) ?? []), node]],
    [[]],
  )

/** Without some items of the list that a node has; the first that is left stands where the first was. */
export const without = (
  node: SyntaxNode,
  isLeftOut: (item: readonly SyntaxNode[], at: number) => boolean,
): SyntaxNode => {
  const { children } = node
  const open = children.findIndex(({ words }) => /^(?:\(|\[|\{|<<)$/.test(words))
  const close = children.findIndex(({ words }, k) => k > open && /^(?:\)|\]|\}|>>)$/.test(words))
  const inside = children.slice(open + 1, close)
  const items = itemsOf(inside)
  const kept = items.filter((item, at) => !isLeftOut(item, at))
  const [place] = inside
  if (open < 0 || place === undefined || kept.length === items.length) return node
  const list = kept.flatMap(([first = place, ...rest], k) =>
    k === 0
      ? [inPlaceOf(place, first), ...rest]
      : [{ ...token(place, ','), startsLine: false, spaces: 0, named: false }, first, ...rest],
  )
  // Who has no parameters has no parentheses.
  const isBare = list.length === 0 && children[open]?.words === '('
  const [from, to] = isBare ? [open, close + 1] : [open + 1, close]
  return withChildren(node, [...children.slice(0, from), ...list, ...children.slice(to)])
}

/** What a list in brackets holds, where each item is one node. */
export const argumentsOf = (list: readonly SyntaxNode[]): readonly SyntaxNode[] =>
  list.filter(({ named }) => named)

/** The list with one more item at its end. */
export const joined = (list: SyntaxNode, item: SyntaxNode): SyntaxNode => {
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
