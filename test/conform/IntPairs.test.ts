import test from 'ava'
import * as fc from 'fast-check'
import { makeIntPairs } from '../../src/conform/IntPairs.ts'

const key = (a: number, b: number): string => `${String(a)},${String(b)}`

test('IntPairs behaves like a Map as it grows', async (t) => {
  const natural = fc.nat({ max: 300 })
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(natural, natural, fc.nat({ max: 2 ** 31 - 2 })), { maxLength: 3000 }),
      (entries) => {
        const pairs = makeIntPairs()
        const map = new Map<string, number>()
        for (const [a, b, value] of entries) {
          t.is(pairs.get(a, b), map.get(key(a, b)) ?? -1)
          if (map.has(key(a, b))) continue
          map.set(key(a, b), value)
          pairs.add(a, b, value)
        }
        for (const [a, b] of entries) t.is(pairs.get(a, b), map.get(key(a, b)) ?? -1)
        t.is(pairs.size(), map.size)
      },
    ),
    { numRuns: 30 },
  )
})

test('IntPairs treats (a, b) and (b, a) as different keys', (t) => {
  const pairs = makeIntPairs()
  pairs.add(1, 2, 7)
  t.is(pairs.get(1, 2), 7)
  t.is(pairs.get(2, 1), -1)
})

test('IntPairs supports zero as a key and as a value', (t) => {
  const pairs = makeIntPairs()
  pairs.add(0, 0, 0)
  t.is(pairs.get(0, 0), 0)
})
