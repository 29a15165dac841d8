import test from 'ava'
import { alarmsOf } from './adversary/verdicts.ts'

test('the monitor reports no violation in 10,000 thinned traces of correct runs', (t) => {
  const alarms = Array.from({ length: 500 }, (_, k) => alarmsOf(1000 + k, 20))
  t.deepEqual(alarms.flat(), [])
})
