import test from 'ava'
import { partiallyLogged, countVerdictsByKind } from '../long/corruptions/Missed.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { createTraceChecker, validTrace } from './testTraces.ts'
import { corruptions } from './corruptions.ts'

/** The number of corrupted traces: at least 1,000, and about ten or more per kind of corruption. */
const amount = Math.max(1_000, 10 * corruptions.length)

test('valid simulated traces conform', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (let seed = 0; seed < 20; seed++)
    t.deepEqual(check(validTrace(seed)), { verdict: 'conforms' }, `seed ${String(seed)}`)
})

test('valid traces still conform when only some of their fields are logged', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (let seed = 0; seed < 60; seed++)
    t.deepEqual(
      check(partiallyLogged(validTrace(seed), seed)),
      { verdict: 'conforms' },
      `seed ${String(seed)}`,
    )
})

test('every kind of corruption is detected at least once and is never inconclusive', async (t) => {
  const found = countVerdictsByKind(createTraceChecker(await raftSpecification()), amount)
  t.deepEqual([...found.keys()].toSorted(), corruptions.map(({ kind }) => kind).toSorted())
  for (const [kind, { diverges, undecided }] of found) {
    t.true(diverges > 0, kind)
    t.is(undecided, 0, kind)
  }
})

test('with partial logging, every kind of corruption fails to conform at least once', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (const [kind, { diverges, undecided }] of countVerdictsByKind(check, amount, partiallyLogged))
    t.true(diverges + undecided > 0, kind)
})
