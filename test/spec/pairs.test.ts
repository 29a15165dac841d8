/**
 * Checks pairwise coverage of options, because two options that work separately may interact badly.
 */
import test from 'ava'
import type { OptionName } from '../../src/raft/Constants.ts'
import { findOptionConflict } from '../../src/raft/OptionConflicts.ts'
import { OPTIONS } from '../../src/trace/RaftTrace.ts'
import { pairs } from './pairs.ts'

/**
 * Returns the reason why two options conflict, or undefined if they are compatible. Assumes that
 * the options that LeaseRead and Pipelining require are also enabled.
 */
const reason = (a: OptionName, b: OptionName): string | undefined =>
  findOptionConflict([a, b, 'ReadIndex', 'CheckQuorum', 'ConflictHint'])

test('every pair of compatible options takes effect together in some model', (t) => {
  const compatible = pairs().filter(([a, b]) => reason(a, b) === undefined)
  const conflicting = pairs().filter(([a, b]) => reason(a, b) !== undefined)
  t.is(pairs().length, (OPTIONS.length * (OPTIONS.length - 1)) / 2)
  t.deepEqual(conflicting, [
    ['JointConsensus', 'SingleServerChanges', []],
    ['AsynchronousStorage', 'ConfigurationAppliedLate', []],
  ])
  t.deepEqual(
    compatible.filter(([, , models]) => models.length === 0).map(([a, b]) => `${a} + ${b}`),
    [],
    'enable each of these pairs in a model of spec/models/conformance whose name starts with Together',
  )
})
