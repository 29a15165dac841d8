/**
 * A TLA+ syntax tree that can be edited and printed. A node keeps its original layout when it
 * moves, which matters because indentation is significant in TLA+.
 */
import { type CstNode, moduleText } from '../../../src/tla/Embedding.ts'
import type { Grammar } from '../../../src/tla/Tla.ts'

/** A node's position: column `at` if it starts a line, or else `spaces` after the previous node. */
interface NodeLayout {
  readonly startsLine: boolean
  readonly at: number
  readonly spaces: number
}

export interface SyntaxNode extends NodeLayout {
  /** The node type in the tree-sitter grammar. */
  readonly type: string
  readonly named: boolean
  readonly field: string | undefined
  /** The node's tokens, separated by single spaces. Used to compare nodes regardless of layout. */
  readonly tokens: string
  /** The 1-based source column, relative to which the node's continuation lines are indented. */
  readonly column: number
  readonly children: readonly SyntaxNode[]
}

interface Position {
  readonly line: number
  readonly column: number
}

export const joinTokens = (children: readonly SyntaxNode[]): string =>
  children.map(({ tokens }) => tokens).join(' ')

/** Converts a concrete syntax node. Returns the new node and the end of its last token. */
const nodeOf = (cst: CstNode, previousEnd: Position): readonly [SyntaxNode, Position] => {
  const { type, named, field, text, span } = cst
  const { line, column } = span
  const startsLine = line > previousEnd.line
  const place = {
    startsLine,
    at: column,
    spaces: startsLine ? 0 : column - previousEnd.column,
    column,
  }
  if (cst.children.length === 0 || type === 'string') {
    const tokens = text.trim()
    return [
      { type, named, field, ...place, tokens, children: [] },
      { line, column: column + tokens.length },
    ]
  }
  let end = previousEnd
  const children = cst.children.map((child) => {
    const [node, next] = nodeOf(child, end)
    end = next
    return node
  })
  return [{ type, named, field, ...place, tokens: joinTokens(children), children }, end]
}

/** A top-level definition or declaration, with its 1-based starting line. */
export interface Unit {
  readonly node: SyntaxNode
  readonly line: number
}

/** The units of each text that has been parsed. The pages specialize the same modules many times. */
const parsed = new Map<string, readonly Unit[]>()

/** Parses a module and returns its top-level units in order. Throws if the text has no module. */
export const readUnits = (grammar: Grammar, file: string, text: string): readonly Unit[] => {
  const known = parsed.get(text)
  if (known !== undefined) return known
  const tree = grammar.parse(moduleText({ file, text }))
  const module = tree.children.find(({ type }) => type === 'module')
  if (module === undefined) throw new Error(`${file} does not contain a TLA+ module`)
  const units = module.children.map((unit) => ({
    node: nodeOf(unit, { line: 0, column: 1 })[0],
    line: unit.span.line,
  }))
  parsed.set(text, units)
  return units
}

/** Returns `node` moved to the position of the first argument. */
export const inPlaceOf = (
  { field, startsLine, at, spaces }: SyntaxNode,
  node: SyntaxNode,
): SyntaxNode => ({
  ...node,
  field,
  startsLine,
  at,
  spaces,
})

export const withChildren = (node: SyntaxNode, children: readonly SyntaxNode[]): SyntaxNode => ({
  ...node,
  tokens: joinTokens(children),
  children,
})

/** Returns a tree in which the node `old` is replaced with `by`. */
export const replacedIn = (node: SyntaxNode, old: SyntaxNode, by: SyntaxNode): SyntaxNode =>
  node === old
    ? by
    : node.children.length === 0
      ? node
      : withChildren(
          node,
          node.children.map((child) => replacedIn(child, old, by)),
        )

/** Returns a new token at the position of `place`. */
export const token = (place: SyntaxNode, tokens: string): SyntaxNode => ({
  ...place,
  type: 'token',
  named: true,
  tokens,
  children: [],
})

export const booleanToken = (place: SyntaxNode, value: boolean): SyntaxNode =>
  token(place, value ? 'TRUE' : 'FALSE')

/** Returns a child that the grammar requires. Throws if it is missing. */
export const childIn = (node: SyntaxNode, field: string): SyntaxNode => {
  const child = node.children.find((one) => one.named && one.field === field)
  if (child === undefined)
    throw new Error(`${node.type} node has no ${field} child: ${node.tokens}`)
  return child
}

export const mentions = (node: SyntaxNode, name: string): boolean =>
  node.children.length === 0
    ? node.type.startsWith('identifier') && node.tokens === name
    : node.children.some((child) => mentions(child, name))

/** Maps a source column to an output column. */
type ColumnMap = (column: number) => number

const show = (node: SyntaxNode, column: number, around: ColumnMap): string => {
  if (node.children.length === 0) return node.tokens
  // Shift each continuation line as far as this node has moved. A line that starts to the left of
  // this node shifts with the enclosing node instead.
  const moved: ColumnMap = (from) =>
    from >= node.column ? from - node.column + column : around(from)
  let text = ''
  let at = column
  node.children.forEach((child, k) => {
    if (k > 0 && child.startsLine) {
      at = moved(child.at)
      text += `\n${' '.repeat(at - 1)}`
    } else if (k > 0) {
      at += child.spaces
      text += ' '.repeat(child.spaces)
    }
    const shown = show(child, at, moved)
    text += shown
    const lastLine = shown.slice(shown.lastIndexOf('\n') + 1)
    at = shown.includes('\n') ? lastLine.length + 1 : at + shown.length
  })
  return text
}

/** Prints a top-level unit, starting in column 1. */
export const showUnit = (unit: SyntaxNode): string => show(unit, 1, (column) => column)
