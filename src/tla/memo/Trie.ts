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
  column: MemoColumn | undefined
  /**
   * The subtrees, indexed by the result that `column`, a memoized function of one variable,
   * returns.
   */
  children: (TrieNode<L> | undefined)[]
  leaf: L | undefined
}

const createNode = <L>(): TrieNode<L> => ({ column: undefined, children: [], leaf: undefined })

export interface Trie<L> {
  root: TrieNode<L>
  /** The estimated memory use. */
  bytes: number
}

export const createTrie = <L>(): Trie<L> => ({ root: createNode(), bytes: 0 })

/** Returns the cached result for `row`, or undefined on a miss. */
export const find = <L>(trie: Trie<L>, row: Int32Array): L | undefined => {
  let node = trie.root
  for (;;) {
    const { column } = node
    if (column === undefined) return node.leaf
    const child = node.children[resultFor(column, row[column.cell] as number)]
    if (child === undefined) return undefined
    node = child
  }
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
    if (node.column === undefined) node.column = column
    if (node.column !== column || node.leaf !== undefined) {
      throw new Error(
        'cannot memoize a nondeterministic evaluation: its reads changed between runs',
      )
    }
    let child = node.children[result]
    if (child === undefined) {
      child = createNode()
      const added = Math.max(0, result + 1 - node.children.length)
      trie.bytes += estimatedBytes.node + added * estimatedBytes.child
      // Pad with undefined, because reading an array with holes is slow.
      while (node.children.length < result) node.children.push(undefined)
      node.children[result] = child
    }
    node = child
  }
  node.leaf = leaf
  trie.bytes += estimatedBytes.leaf
}
