import test from 'ava'
import { inPart, tallies } from '../long/corruptions/Missed.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checking, validTrace } from './corrupted.ts'
import { corruptions } from './corruptions.ts'

/** A thousand, and at least ten of each kind. */
const amount = Math.max(1_000, 10 * corruptions.length)

test('valid traces of the simulator conform', async (t) => {
  const check = checking(await raftSpecification())
  for (let seed = 0; seed < 20; seed++)
    t.deepEqual(check(validTrace(seed)), { verdict: 'conforms' }, `seed ${String(seed)}`)
})

test('they do so, whatever part of them is logged', async (t) => {
  const check = checking(await raftSpecification())
  for (let seed = 0; seed < 60; seed++)
    t.deepEqual(
      check(inPart(validTrace(seed), seed)),
      { verdict: 'conforms' },
      `seed ${String(seed)}`,
    )
})

test('every kind of corruption is rejected, and none is left undecided', async (t) => {
  const found = tallies(checking(await raftSpecification()), amount)
  t.deepEqual([...found.keys()].toSorted(), corruptions.map(({ kind }) => kind).toSorted())
  for (const [kind, { diverges, undecided }] of found) {
    t.true(diverges > 0, kind)
    t.is(undecided, 0, kind)
  }
})

test('of systems that log a part, no kind passes each time', async (t) => {
  const check = checking(await raftSpecification())
  for (const [kind, { diverges, undecided }] of tallies(check, amount, inPart))
    t.true(diverges + undecided > 0, kind)
})
