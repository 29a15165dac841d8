/** The memory budget that all caches of one memo share. */
import { createTablePool } from './ResultTable.ts'
import type { TablePool } from './ResultTable.ts'

/** Limits on the memory of a memo, in bytes. They affect its speed, but never its results. */
interface MemoLimits {
  /** The limit for all result tables together. At this limit, every table is emptied. */
  readonly tableBytes: number
  /**
   * The limit for the estimated size of the tries and the columns that they read. At this limit, an
   * evaluation that misses its trie drops the trie and runs unmemoized from then on.
   */
  readonly trieBytes: number
  /** The limit for the shortcuts in the tries. At this limit, no more are added. */
  readonly shortcutBytes: number
}

export interface MemoBudget {
  readonly tables: TablePool
  /** The number of bytes that tries and columns may still allocate. */
  trieBytes: number
  /** The number of bytes that shortcuts may still allocate. */
  shortcutBytes: number
}

export const createBudget = ({
  tableBytes = 256_000_000,
  trieBytes = 768_000_000,
  shortcutBytes = 16_000_000,
}: Partial<MemoLimits> = {}): MemoBudget => ({
  tables: createTablePool(tableBytes),
  trieBytes,
  shortcutBytes,
})

/**
 * The approximate sizes of the memo's objects on V8's heap, in bytes. A node includes the initial
 * capacity of its array of children, and a leaf is typically a short list of successors.
 */
export const estimatedBytes = { node: 250, child: 12, leaf: 400, column: 600, result: 50 } as const
