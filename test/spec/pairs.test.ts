/** Rules that are right by themselves may be wrong together. */
import test from 'ava'
import { contradictionIn } from '../../src/raft/Combination.ts'
import type { OptionName } from '../../src/trace/RaftTrace.ts'
import { pairs } from './pairs.ts'

/** Why two never meet; undefined if they may, with what they need besides. */
const reason = (a: OptionName, b: OptionName): string | undefined =>
  contradictionIn([a, b, 'ReadIndex', 'CheckQuorum'])

test('each two options take effect in one model, but for those that contradict each other', (t) => {
  const missing = pairs().filter(([, , models]) => models.length === 0)
  t.deepEqual(
    missing.map(([a, b]) => [a, b, reason(a, b)]),
    pairs().flatMap(([a, b]) => (reason(a, b) === undefined ? [] : [[a, b, reason(a, b)]])),
  )
  t.is(missing.length, 2)
  t.is(pairs().length, 91)
})
