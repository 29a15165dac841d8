/**
 * A decision trie of the reads that an evaluation makes from a state. Evaluation is deterministic,
 * so its next read depends only on the results of its earlier reads. The reads therefore form a
 * path in a trie, and the leaf holds the evaluation's result for every state that follows that
 * path.
 */
import { estimatedBytes } from './Budget.ts'
import { resultFor } from './Columns.ts'
import type { MemoColumn } from './Columns.ts'

export interface TrieNode<L> {
  /** The position in a row of the variable that `column` reads, or -1 if there is no column. */
  cell: number
  /**
   * For each value ID of that variable, the first node below this one that does not read the
   * variable. A shortcut replaces one or more table lookups by an array access.
   */
  readonly shortcuts: (TrieNode<L> | undefined)[]
  leaf: L | undefined
  column: MemoColumn | undefined
  /**
   * The subtrees, indexed by the result that `column`, a memoized function of one variable,
   * returns.
   */
  readonly children: (TrieNode<L> | undefined)[]
}

const createNode = <L>(): TrieNode<L> => ({
  cell: -1,
  shortcuts: [],
  leaf: undefined,
  column: undefined,
  children: [],
})

/** Returns the number of bytes by which storing an element at `index` extends `nodes`. */
const addedBytes = (nodes: readonly unknown[], index: number): number =>
  Math.max(0, index + 1 - nodes.length) * estimatedBytes.child

const put = <A>(nodes: (A | undefined)[], index: number, node: A): void => {
  // Pad with undefined, because reading an array with holes is slow.
  while (nodes.length < index) nodes.push(undefined)
  nodes[index] = node
}

export interface Trie<L> {
  root: TrieNode<L>
  /** The estimated memory use. */
  bytes: number
}

export const createTrie = <L>(): Trie<L> => ({ root: createNode(), bytes: 0 })

/** Higher value IDs get no shortcuts, because a node sees few of them and its array would be sparse. */
const SHORTCUT_IDS = 1024

/**
 * Follows the reads of one variable, whose value has the given ID, and adds a shortcut for them.
 * Returns the node that they lead to, or undefined on a miss.
 */
const descend = <L>(from: TrieNode<L>, id: number): TrieNode<L> | undefined => {
  let node: TrieNode<L> | undefined = from
  while (node?.cell === from.cell) node = node.children[resultFor(node.column as MemoColumn, id)]
  const { budget } = from.column as MemoColumn
  if (node !== undefined && id < SHORTCUT_IDS && budget.shortcutBytes > 0) {
    budget.shortcutBytes -= addedBytes(from.shortcuts, id)
    put(from.shortcuts, id, node)
  }
  return node
}

/** Returns the cached result for `row`, or undefined on a miss. */
export const find = <L>(trie: Trie<L>, row: Int32Array): L | undefined => {
  let node: TrieNode<L> | undefined = trie.root
  while (node !== undefined && node.cell >= 0) {
    const id = row[node.cell] as number
    const { shortcuts }: TrieNode<L> = node
    node = (id < shortcuts.length ? shortcuts[id] : undefined) ?? descend(node, id)
  }
  return node?.leaf
}

/** One read of the state: a memoized function of one variable, and the result that it returned. */
export interface Read {
  readonly column: MemoColumn
  readonly result: number
}

/**
 * Adds a path for `reads` that ends in `leaf`. Throws if the path conflicts with an earlier one.
 */
export const add = <L>(trie: Trie<L>, reads: readonly Read[], leaf: L): void => {
  let node = trie.root
  for (const { column, result } of reads) {
    node.column ??= column
    if (node.column !== column || node.leaf !== undefined) {
      throw new Error(
        'cannot memoize a nondeterministic evaluation: its reads changed between runs',
      )
    }
    node.cell = column.cell
    let child = node.children[result]
    if (child === undefined) {
      child = createNode()
      trie.bytes += estimatedBytes.node + addedBytes(node.children, result)
      put(node.children, result, child)
    }
    node = child
  }
  node.leaf = leaf
  trie.bytes += estimatedBytes.leaf
}
