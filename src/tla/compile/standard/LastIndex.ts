/**
 * An incremental implementation of SelectLastInSeq. The Raft specification looks up the latest
 * configuration in a log after every step. Caching the result for each prefix of the log means that
 * only newly appended entries have to be examined.
 */
import type { OperatorDefinition, Lambda } from '../../names/Ir.ts'
import type { SequenceValue, Value } from '../../values/Value.ts'

/** The cache key for a closed operator. All call sites that pass the operator share one cache. */
export type ClosedOperator = OperatorDefinition | Lambda

/**
 * The cached results of one predicate, keyed weakly by sequence, so that an entry is freed along
 * with its sequence. A sweep of the interner cannot invalidate an entry, because the result is an
 * integer that depends only on the sequence's contents.
 */
export type LastIndices = WeakMap<SequenceValue, number>

/**
 * Returns the highest index, counted from 1, whose element satisfies `holds`, or 0 if there is
 * none. Scans backward until it finds a match or a cached prefix. It then caches the result for
 * every prefix that it visited, so truncating and appending never repeat a test.
 */
export const lastIndex = (
  sequence: SequenceValue,
  holds: (item: Value) => boolean,
  known: LastIndices,
): number => {
  let s = sequence
  let result = known.get(s)
  while (result === undefined) {
    if (s.length === 0 || holds(s.last)) result = s.length
    else {
      s = s.parent
      result = known.get(s)
    }
  }
  for (let passed = sequence; passed !== s; passed = passed.parent) known.set(passed, result)
  known.set(s, result)
  return result
}
