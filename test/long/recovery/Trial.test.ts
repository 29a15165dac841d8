import test from 'ava'
import { isFullRun, sweepSize } from '../../Sweep.ts'
import { runTrial } from './Trial.ts'

test("clusters with the runtime's settings recover from faults", (t) => {
  const exercised = new Set<string>()
  for (let seed = 1; seed <= sweepSize(20, 1); seed++) {
    const { failure, counts } = runTrial(seed)
    t.is(failure, null, `seed ${seed}`)
    for (const [name, n] of counts) if (n > 0) exercised.add(name)
  }
  if (!isFullRun) return
  for (const name of [
    'crashes',
    'committed configurations',
    'snapshots installed',
    'slow transfers that the quorum needed',
  ])
    t.true(exercised.has(name), name)
})

test('a seed determines its run', (t) => {
  t.deepEqual(runTrial(1), runTrial(1))
})
