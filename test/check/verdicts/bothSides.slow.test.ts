/**
 * Measures both sides of every doubt, on sparse traces. Faulty cores must keep failing, and the correct core must
 * not fail. A change that excuses more failures shows in the diff of `sparse.txt` (see `verdicts.slow.test.ts`).
 */
import test from 'ava'
import { completeHeaderOf } from '../../../src/sim/Simulation.ts'
import { configOf, stepsOf } from '../../mutants/killByCheck.ts'
import { nightlyOr } from '../../Sweep.ts'
import { faultyRuns } from './mutantRuns.ts'
import { assertPinned, verdictOf } from './PinnedVerdicts.ts'
import { sparseRuns, withLateLines } from './sparseRuns.ts'

test.serial('the sparse runs of the faulty cores keep their verdicts', (t) =>
  assertPinned(t, 'test/check/verdicts/sparse.txt', faultyRuns().flatMap(sparseRuns)),
)

const OPTIONS = [{}, { PreVote: true }, { Compaction: true }, { SingleServerChanges: true }]

test.serial('no sparse run of the correct core fails, even with late lines', async (t) => {
  const failed: string[] = []
  for (let seed = 1; seed <= nightlyOr(100, 4); seed++) {
    const config = configOf(seed, { options: OPTIONS[seed % OPTIONS.length] ?? {} })
    const header = completeHeaderOf(config, { name: 'core' })
    const run = { name: `seed ${seed}`, header, steps: [...stepsOf(config, {})].slice(0, 60) }
    const late = withLateLines(run, header.servers[seed % 3] ?? '')
    for (const { name, sources } of [run, late].flatMap(sparseRuns)) {
      const verdict = await verdictOf(sources)
      if (!/^(passed|inconclusive)/.test(verdict)) failed.push(`${name}: ${verdict}`)
    }
  }
  t.deepEqual(failed, [])
})
