import test from 'ava'
import { sameStructure } from '../../src/conform/sameStructure.ts'

test('sameStructure compares values deeply and ignores key order', (t) => {
  t.true(sameStructure({ a: 1, b: [1, { c: null }] }, { b: [1, { c: null }], a: 1 }))
  t.true(sameStructure([], []))
  t.true(sameStructure(NaN, NaN))
})

const different: readonly (readonly [unknown, unknown])[] = [
  [1, 2],
  [1, '1'],
  [null, {}],
  [{}, null],
  [[], {}],
  [
    [1, 2],
    [2, 1],
  ],
  [[1], [1, 2]],
  [{ a: 1 }, { a: 2 }],
  [{ a: undefined }, {}],
  [{ a: undefined }, { b: undefined }],
]

for (const [k, [a, b]] of different.entries()) {
  test(`sameStructure distinguishes ${JSON.stringify(a)} from ${JSON.stringify(b)} (${String(k + 1)})`, (t) => {
    t.false(sameStructure(a, b))
    t.false(sameStructure(b, a))
  })
}
