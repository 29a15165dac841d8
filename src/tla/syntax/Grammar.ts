/**
 * Wraps the tree-sitter grammar for TLA+. This is the only module that uses web-tree-sitter. The
 * caller supplies the WebAssembly binaries, so the parser runs in both Node.js and browsers.
 */
import { Language, Parser } from 'web-tree-sitter'
import type { Tree, TreeCursor } from 'web-tree-sitter'
import type { CstNode } from './Cst.ts'
import { findHiddenCharacter } from './Characters.ts'
import { TlaError } from './Diagnostic.ts'
import { defaultParseTimeoutMs } from './Limits.ts'
import type { SourceText } from './Span.ts'
import { lineIndex } from './Span.ts'
import { syntaxError } from './SyntaxErrors.ts'
import type { ParserState } from './SyntaxErrors.ts'

/** The contents of the two WebAssembly files that the parser needs. */
export interface GrammarBytes {
  /** The parser runtime, `web-tree-sitter/web-tree-sitter.wasm`. */
  readonly runtime: Uint8Array
  /** The TLA+ grammar, `raft-conformance/tree-sitter-tlaplus.wasm`. */
  readonly tlaplus: Uint8Array
}

/** A TLA+ parser, which can be reused for any number of specifications. */
export interface Grammar {
  /**
   * Parses a preprocessed module (see `Source.ts`) and returns its concrete syntax tree. Throws a
   * TlaError at the first syntax error or if parsing times out.
   */
  readonly parse: (source: SourceText) => CstNode
}

/** A node whose children are still being added. */
interface MutableNode extends CstNode {
  readonly children: MutableNode[]
}

/**
 * Copies the node at a cursor. Each cursor access calls into WebAssembly, so accesses are kept few.
 */
type NodeCopier = (cursor: TreeCursor) => MutableNode

const nodeCopier = (language: Language, source: SourceText): NodeCopier => {
  const position = lineIndex(source.text)
  const named = language.types.map((_, type) => language.nodeTypeIsNamed(type))
  return (cursor) => {
    const type = cursor.nodeTypeId
    const { startIndex, endIndex } = cursor
    const start = position(startIndex)
    const end = position(endIndex)
    return {
      type: language.types[type] ?? 'ERROR',
      named: named[type] ?? false,
      field: language.fields[cursor.currentFieldId] ?? undefined,
      text: source.text.slice(startIndex, endIndex),
      span: {
        file: source.file,
        line: start.line,
        column: start.column,
        endLine: end.line,
        endColumn: end.column,
      },
      children: [],
    }
  }
}

/** Copies a tree-sitter tree iteratively, so that deeply nested input cannot overflow the stack. */
const copyTree = (tree: Tree, copyNode: NodeCopier): CstNode => {
  const cursor = tree.walk()
  const root = copyNode(cursor)
  const ancestors: MutableNode[] = [root]
  const add = (): boolean => {
    const node = copyNode(cursor)
    ancestors.at(-1)?.children.push(node)
    ancestors.push(node)
    return true
  }
  while (ancestors.length > 0) {
    if (cursor.gotoFirstChild()) {
      add()
      continue
    }
    let moved = false
    while (!moved && ancestors.length > 0) {
      ancestors.pop()
      if (ancestors.length > 0 && cursor.gotoNextSibling()) moved = add()
      else cursor.gotoParent()
    }
  }
  cursor.delete()
  return root
}

/**
 * Parses the text again with logging enabled, and returns the position and parser state at which
 * each parse attempt failed. The log locates an error more precisely than the recovered tree.
 */
const findParseFailures = (parser: Parser, text: string): readonly ParserState[] => {
  const failures: ParserState[] = []
  let state: ParserState | undefined
  let resumed = false
  parser.setLogger((message, isLex) => {
    if (isLex || resumed) return
    const step = /^process .*state:(\d+), row:(\d+), col:(\d+)/.exec(message)
    if (step !== null)
      state = { id: Number(step[1]), line: Number(step[2]) + 1, column: Number(step[3]) / 2 + 1 }
    if (message.startsWith('detect_error') && state !== undefined) failures.push(state)
    if (message.startsWith('resume') || message.startsWith('recover')) resumed = true
  })
  parser.parse(text, null, { progressCallback: () => resumed })?.delete()
  parser.reset()
  parser.setLogger(null)
  return failures
}

const expectedIn = (language: Language, state: number): readonly string[] => {
  const symbols = language.lookaheadIterator(state)
  if (symbols === null) return []
  const names = [...symbols]
  symbols.delete()
  return names
}

/**
 * Returns a function that gives the parser a few lines of `text` at a time. The lexer rereads a
 * line to find a column, and each read of a plain string would copy the next 10 kB.
 */
const inChunks =
  (text: string) =>
  (index: number): string =>
    text.slice(index, text.indexOf('\n', index + 80) + 1 || text.length)

/** Parses `text` and returns its tree, or undefined if parsing times out. */
const parseWithin = (parser: Parser, text: string, limitMs: number): Tree | undefined => {
  const end = performance.now() + limitMs
  const tree = parser.parse(inChunks(text), null, {
    progressCallback: () => performance.now() > end,
  })
  if (tree === null) parser.reset()
  return tree ?? undefined
}

/**
 * Loads the TLA+ parser for use with `compile`. Call this once per process and reuse the result.
 * The tree-sitter runtime is initialized only once, so later calls ignore `bytes.runtime`.
 *
 * @param timeoutMs the time limit for parsing one module, in milliseconds (default: 30,000). A
 *   module that takes longer is rejected with code TLA005.
 */
export const loadGrammar = async (
  bytes: GrammarBytes,
  timeoutMs = defaultParseTimeoutMs,
): Promise<Grammar> => {
  await Parser.init({ wasmBinary: bytes.runtime })
  const language = await Language.load(bytes.tlaplus)
  const parser = new Parser()
  parser.setLanguage(language)
  const parse = (source: SourceText): CstNode => {
    const tree = parseWithin(parser, source.text, timeoutMs)
    if (tree === undefined)
      throw new TlaError({
        code: 'TLA005',
        message: `Parsing ${source.file} timed out after ${String(timeoutMs / 1000)} s. Its expressions may be nested too deeply.`,
      })
    try {
      if (!tree.rootNode.hasError) return copyTree(tree, nodeCopier(language, source))
    } finally {
      tree.delete()
    }
    const hidden = findHiddenCharacter(source)
    if (hidden !== undefined) throw hidden
    const failures = findParseFailures(parser, source.text)
    throw syntaxError(source, failures, (state) => expectedIn(language, state))
  }
  return { parse }
}
