import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { type RngState, seeded, xoshiro128 } from '../../src/sim/Random.ts'
import { newRng } from '../../src/sim/Rng.ts'

const take = (length: number, from: RngState): readonly number[] =>
  Array.from({ length }, xoshiro128(from))

test('the generator matches the xoshiro128** reference vector for the state 1, 2, 3, 4', (t) => {
  t.deepEqual(
    take(10, [1, 2, 3, 4]),
    [
      11520, 0, 5927040, 70819200, 2031721883, 1637235492, 1287239034, 3734860849, 3729100597,
      4258142804,
    ],
  )
})

test('a seed produces a fixed sequence of numbers on every Node.js version', (t) => {
  t.deepEqual(take(4, seeded(1)), SEED_1)
  t.notDeepEqual(take(4, seeded(2)), SEED_1)
  t.notDeepEqual(take(4, seeded(1 + 2 ** 32)), SEED_1)
})

const SEED_1 = [85111549, 63179416, 4285831301, 1324683359]

testProp(
  'below is deterministic and returns an integer below its bound',
  [fc.maxSafeNat(), fc.integer({ min: 1, max: 2 ** 32 })],
  (t, seed, bound) => {
    const n = newRng(seed).below(bound)
    t.true(Number.isInteger(n) && n >= 0 && n < bound)
    t.is(newRng(seed).below(bound), n)
  },
)

test('below returns each value about equally often', (t) => {
  const counts = [0, 0, 0, 0, 0, 0]
  const rng = newRng(7)
  for (let k = 0; k < 6000; k += 1) {
    const n = rng.below(counts.length)
    counts[n] = (counts[n] ?? 0) + 1
  }
  t.true(
    counts.every((count) => count > 850 && count < 1150),
    counts.join(),
  )
})

test('happens is never true for 0, always true for 1, and true about half the time for 0.5', (t) => {
  let happened = 0
  const rng = newRng(3)
  for (let k = 0; k < 1000; k += 1) {
    t.false(rng.happens(0))
    t.true(rng.happens(1))
    const yes = rng.happens(0.5)
    happened += yes ? 1 : 0
  }
  t.true(happened > 430 && happened < 570, `${happened}`)
})
