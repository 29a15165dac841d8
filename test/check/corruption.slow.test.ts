import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkCorruptions, showMissed, showTotals } from '../long/corruptions/main.ts'
import { partiallyLogged } from '../long/corruptions/Missed.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { createTraceChecker, validTrace } from './TestTraces.ts'
import { corruptions } from './corruptions.ts'

const { full, partial } = await checkCorruptions()

test('valid simulated traces conform', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (let seed = 0; seed < 20; seed++)
    t.deepEqual(check(validTrace(seed)), { conformance: 'conforms' }, `seed ${String(seed)}`)
})

test('valid traces still conform when only some of their fields are logged', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (let seed = 0; seed < 60; seed++)
    t.deepEqual(
      check(partiallyLogged(validTrace(seed), seed)),
      { conformance: 'conforms' },
      `seed ${String(seed)}`,
    )
})

test('every kind of corruption is detected at least once and is never inconclusive', (t) => {
  t.deepEqual([...full.keys()].toSorted(), corruptions.map(({ kind }) => kind).toSorted())
  for (const [kind, { deviates, inconclusive }] of full) {
    t.true(deviates > 0, kind)
    t.is(inconclusive, 0, kind)
  }
})

test('with partial logging, every kind of corruption fails to conform at least once', (t) => {
  for (const [kind, { deviates, inconclusive }] of partial)
    t.true(deviates + inconclusive > 0, kind)
})

test('missedCorruptions.txt has the output of npm run verify -- corruptions', (t) => {
  t.is(readFileSync('test/check/missedCorruptions.txt', 'utf8'), showMissed(full, partial))
})

test('docs/internals/conformance.md has the current totals of missed corruptions', (t) => {
  const page = readFileSync('docs/internals/conformance.md', 'utf8')
  t.is(/^The checker misses .*$/m.exec(page)?.[0], showTotals(full, partial))
})
