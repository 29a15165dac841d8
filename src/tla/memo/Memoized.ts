/**
 * Memoizes an evaluation by the sequence of values that it reads. If the cache misses too often or
 * the memory budget runs out, the evaluation permanently falls back to unmemoized code.
 */
import type { State } from '../compile/CompiledSpec.ts'
import type { MemoBudget } from './Budget.ts'
import type { ReadRecorder } from './Recorder.ts'
import { add, createTrie, find } from './Trie.ts'

export interface Memoized<L> {
  /** Returns the result of the evaluation for the state in `row`. */
  at: (row: Int32Array) => L
  isPlain: () => boolean
}

export interface TrieMemoized<L> extends Memoized<L> {
  /** Returns the same as `at` if the result is cached, and otherwise undefined. */
  cached: (row: Int32Array) => L | undefined
}

export interface Evaluation<L> {
  readonly recorder: ReadRecorder
  readonly budget: MemoBudget
  /** Decodes a row into the current state and, for an action predicate, the next state. */
  readonly decode: (row: Int32Array) => readonly [State, State]
  /** Evaluates with recording code. The result must depend only on the recorded reads. */
  readonly recorded: (state: State, next: State) => L
  /** Evaluates without recording or caching. */
  readonly plain: (row: Int32Array) => L
}

/** The number of cache misses between checks of the miss rate. */
const missesPerCheck = 512
/** Memoization is abandoned if there are fewer lookups than this per cache miss. */
const minLookupsPerMiss = 5

/** Returns a memoized form of `evaluation`, backed by its own trie of reads. */
export const createMemoized = <L>(evaluation: Evaluation<L>): TrieMemoized<L> => {
  const { recorder, budget, decode, recorded, plain } = evaluation
  let trie = createTrie<L>()
  let lookups = 0
  let misses = 0
  let isPlain = false

  const checkMissRate = (): void => {
    if (
      budget.trieBytes <= 0 ||
      (misses >= missesPerCheck && misses * minLookupsPerMiss > lookups)
    ) {
      isPlain = true
      budget.trieBytes += trie.bytes
      trie = createTrie()
    }
    if (misses >= missesPerCheck) {
      lookups = 0
      misses = 0
    }
  }
  const evaluate = (row: Int32Array): L => {
    const states = decode(row)
    let result: L | undefined
    const reads = recorder.record(row, states, () => {
      result = recorded(...states)
    })
    const before = trie.bytes
    if (reads !== undefined) add(trie, reads, result as L)
    budget.trieBytes -= trie.bytes - before
    misses++
    checkMissRate()
    return result as L
  }
  return {
    isPlain: () => isPlain,
    cached: (row) => {
      const known = find(trie, row)
      if (known !== undefined) lookups++
      return known
    },
    at: (row) => {
      if (isPlain) return plain(row)
      lookups++
      const known = find(trie, row)
      return known === undefined ? evaluate(row) : known
    },
  }
}
