import test from 'ava'
import {
  curvesOf,
  DELAY_MS,
  DISK_MS,
  PERCENTILES,
  TIMEOUTS,
  percentileMs,
} from '../../../scripts/timing/Figure16.ts'
import { slowTest } from '../../Sweep.ts'

/**
 * The election timeout ranges of Figure 16, except the two narrowest. In those two, the jitter of
 * real timers exceeds the randomization.
 */
const randomized = TIMEOUTS.filter((timeout) => !['150-150', '150-151'].includes(timeout))

slowTest('with randomized timeouts, the median downtime is within 10% of Figure 16', (t) => {
  // Split votes spread the downtime of the narrowest range, so its median needs more trials.
  const curves = randomized.flatMap((timeout) =>
    curvesOf([timeout], DELAY_MS, DISK_MS, timeout === '150-155' ? 4000 : 500),
  )
  t.is(curves.length, 8)
  for (const curve of curves) {
    const ratio = percentileMs(curve, 50) / (curve.paper?.[PERCENTILES.indexOf(50)] ?? Number.NaN)
    t.true(
      ratio > 0.9 && ratio < 1.1,
      `${curve.timeout}: the median is ${percentileMs(curve, 50)} ms`,
    )
  }
})

test('without randomized timeouts, split votes repeat and no leader is elected', (t) => {
  const [curve] = curvesOf(['20-20'], DELAY_MS, DISK_MS)
  t.is(curve && percentileMs(curve, 0), Number.POSITIVE_INFINITY)
})

test('an invalid election timeout range is rejected', (t) => {
  for (const invalid of ['0', '300-150', 'fast'])
    t.throws(() => curvesOf([invalid], DELAY_MS, DISK_MS), {
      message: /expected an election timeout/,
    })
})
