import test from 'ava'
import { nightlyOr } from '../Sweep.ts'
import { FAULTS, falseAssurancesOf, faultyRun } from './adversary/Faults.ts'
import { isDamage } from './adversary/Oracle.ts'
import { alarmsOf } from './adversary/Verdicts.ts'

test('the monitor reports no violation in thinned traces of correct runs', (t) => {
  const alarms = Array.from({ length: nightlyOr(500, 16) }, (_, k) => alarmsOf(1000 + k, 20))
  t.deepEqual(alarms.flat(), [])
})

test('no trace of a faulty run passes with a broken rule checked', (t) => {
  const seeds = Array.from({ length: nightlyOr(16, 4) }, (_, k) => 1000 + k)
  const results = [...new Set(FAULTS.map(({ bug }) => bug))].flatMap((bug) =>
    seeds.flatMap((seed) => {
      // Half of the runs end at the first broken rule, and the others at the first damage.
      const run = faultyRun(bug, seed, (rule) => seed % 4 < 2 || isDamage(rule))
      if (run.broken.size === 0) return []
      return [falseAssurancesOf(run, seed, 10).map((text) => `${bug}, ${text}`)]
    }),
  )
  t.true(results.length >= 25 * seeds.length, `${results.length} runs break a rule`)
  t.deepEqual(results.flat(), [])
})
