/**
 * TLA+ as a tree that can be changed and written again: what stays keeps the layout that its author
 * gave it, wherever it moves to.
 */
import { type CstNode, moduleText } from '../../../src/tla/Embedding.ts'
import type { Grammar } from '../../../src/tla/Tla.ts'

/** Where a node stands: at a column of a line that it begins, or so many spaces behind another one. */
interface Place {
  readonly startsLine: boolean
  readonly at: number
  readonly spaces: number
}

export interface SyntaxNode extends Place {
  /** The grammar's name of it. */
  readonly type: string
  readonly named: boolean
  readonly field: string | undefined
  /** Its tokens, with one space between them: two nodes say the same if these are equal. */
  readonly words: string
  /** In the source, from 1: what its own lines are indented from. */
  readonly column: number
  readonly children: readonly SyntaxNode[]
}

interface Position {
  readonly line: number
  readonly column: number
}

export const wordsOf = (children: readonly SyntaxNode[]): string =>
  children.map(({ words }) => words).join(' ')

/** Of a node and, with it, where its last token ends. */
const nodeOf = (cst: CstNode, behind: Position): readonly [SyntaxNode, Position] => {
  const { type, named, field, text, span } = cst
  const { line, column } = span
  const startsLine = line > behind.line
  const place = { startsLine, at: column, spaces: startsLine ? 0 : column - behind.column, column }
  if (cst.children.length === 0 || type === 'string') {
    const words = text.trim()
    return [
      { type, named, field, ...place, words, children: [] },
      { line, column: column + words.length },
    ]
  }
  let end = behind
  const children = cst.children.map((child) => {
    const [node, next] = nodeOf(child, end)
    end = next
    return node
  })
  return [{ type, named, field, ...place, words: wordsOf(children), children }, end]
}

/** A definition or declaration, and the line that it begins on. */
export interface Unit {
  readonly node: SyntaxNode
  readonly line: number
}

/** What a module consists of, in its order. */
export const readUnits = (grammar: Grammar, file: string, text: string): readonly Unit[] => {
  const tree = grammar.parse(moduleText({ file, text }))
  const module = tree.children.find(({ type }) => type === 'module')
  if (module === undefined) throw new Error(`${file} holds no module`)
  return module.children.map((unit) => ({
    node: nodeOf(unit, { line: 0, column: 1 })[0],
    line: unit.span.line,
  }))
}

/** Another node in the place of one. */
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
  words: wordsOf(children),
  children,
})

/** With another node in the place of one that is somewhere in it. */
export const replacedIn = (node: SyntaxNode, old: SyntaxNode, by: SyntaxNode): SyntaxNode =>
  node === old
    ? by
    : node.children.length === 0
      ? node
      : withChildren(
          node,
          node.children.map((child) => replacedIn(child, old, by)),
        )

/** A token in the place of a node. */
export const token = (place: SyntaxNode, words: string): SyntaxNode => ({
  ...place,
  type: 'token',
  named: true,
  words,
  children: [],
})

export const truth = (place: SyntaxNode, value: boolean): SyntaxNode =>
  token(place, value ? 'TRUE' : 'FALSE')

/** The child that the grammar guarantees. */
export const childIn = (node: SyntaxNode, field: string): SyntaxNode => {
  const child = node.children.find((one) => one.named && one.field === field)
  if (child === undefined) throw new Error(`${node.type} without ${field}: ${node.words}`)
  return child
}

export const mentions = (node: SyntaxNode, name: string): boolean =>
  node.children.length === 0
    ? node.type.startsWith('identifier') && node.words === name
    : node.children.some((child) => mentions(child, name))

/** What a column of the source has become. */
type Moved = (column: number) => number

const show = (node: SyntaxNode, column: number, around: Moved): string => {
  if (node.children.length === 0) return node.words
  // Lines that hang to the left of a node belong to what is around it.
  const moved: Moved = (from) => (from >= node.column ? from - node.column + column : around(from))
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

/** A definition, from the first column on. */
export const showUnit = (unit: SyntaxNode): string => show(unit, 1, (column) => column)
