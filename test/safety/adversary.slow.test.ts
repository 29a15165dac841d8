import test from 'ava'
import { FAULTS, falseAssurancesOf, faultyRun } from './adversary/faults.ts'
import { alarmsOf } from './adversary/verdicts.ts'

test('the monitor reports no violation in 10,000 thinned traces of correct runs', (t) => {
  const alarms = Array.from({ length: 500 }, (_, k) => alarmsOf(1000 + k, 20))
  t.deepEqual(alarms.flat(), [])
})

test('no thinned trace of a damaged run reports the broken rule as checked', (t) => {
  const seeds = Array.from({ length: 40 }, (_, k) => 1000 + k)
  const damaged = FAULTS.flatMap(([bug]) =>
    seeds
      .filter((seed) => faultyRun(bug, seed).damage !== undefined)
      .map((seed) => ({ bug, seed })),
  )
  t.true(damaged.length >= 100, `${damaged.length} damaged runs`)
  t.deepEqual(
    damaged.flatMap(({ bug, seed }) => falseAssurancesOf(bug, seed, 20)),
    [],
  )
})
