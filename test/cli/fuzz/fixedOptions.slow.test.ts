/** Runs every phase of `fuzz` on the correct core with fixed sets of options. Any finding is a false alarm. */
import test from 'ava'
import { findOptionConflict } from '../../../src/raft/OptionConflicts.ts'
import { OPTIONS } from '../../../src/trace/RaftTrace.ts'
import { assumingLeaseTiming } from '../../fuzz/assumingLeaseTiming.ts'
import { coreAdapter } from '../../fuzz/coreAdapter.ts'
import { FIXED_CORES } from '../../fuzz/FixedCores.ts'
import { nightlyOr } from '../../Sweep.ts'
import { fuzzOn } from './fuzzOn.ts'

const RUNS = nightlyOr(100, 4)
const SEEDS = nightlyOr(5, 1)

test('the fixed sets have every allowed pair of options', (t) => {
  const prerequisites = ['ConflictHint', 'CheckQuorum', 'ReadIndex']
  const missing = OPTIONS.flatMap((a) => OPTIONS.map((b) => [a, b]))
    .filter((pair) => findOptionConflict([...pair, ...prerequisites]) === undefined)
    .filter((pair) => !FIXED_CORES.some(({ options }) => pair.every((it) => options.includes(it))))
  t.deepEqual(missing, [])
})

for (const core of FIXED_CORES)
  test.serial(`fuzz passes the core with ${core.options.join(', ')}`, async (t) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const respond = assumingLeaseTiming(coreAdapter({ ...core, executes: true }))
      // Only the search depends on the seed.
      const phases = seed === 1 ? [] : ['--only', 'search']
      const flags = ['--runs', String(RUNS), '--seed', String(seed), ...phases]
      const { code, stdout } = await fuzzOn(respond, flags)
      t.is(code, 0, stdout)
    }
  })
