/**
 * Checks pairwise coverage of options, because two options that work separately may interact badly.
 */
import test from 'ava'
import type { OptionName } from '../../src/raft/Constants.ts'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import { pairs } from './pairs.ts'

/**
 * Returns the reason why two options conflict, or undefined if they are compatible. Assumes that
 * the options that LeaseRead and Pipelining require are also enabled.
 */
const reason = (a: OptionName, b: OptionName): string | undefined =>
  findOptionConflict([a, b, 'ReadIndex', 'CheckQuorum', 'ConflictHint'])

test('every pair of compatible options takes effect together in some model', (t) => {
  const missing = pairs().filter(([, , models]) => models.length === 0)
  t.deepEqual(
    missing.map(([a, b]) => [a, b, reason(a, b)]),
    pairs().flatMap(([a, b]) => (reason(a, b) === undefined ? [] : [[a, b, reason(a, b)]])),
  )
  t.is(missing.length, 2)
  t.is(pairs().length, 120)
})
