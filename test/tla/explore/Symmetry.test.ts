import test from 'ava'
import * as fc from 'fast-check'
import { createSmallestImage, symmetryGroup } from '../../../src/tla/explore/Symmetry.ts'
import { makeValueIds } from '../../../src/tla/explore/ValueIds.ts'
import { TlaError } from '../../../src/tla/syntax/Diagnostic.ts'
import { createInterner } from '../../../src/tla/values/Interner.ts'
import type { Value } from '../../../src/tla/values/Value.ts'

const values = createInterner()
const [a, b, c] = [values.modelValue('a'), values.modelValue('b'), values.modelValue('c')]
const [d, e] = [values.modelValue('d'), values.modelValue('e')]

/** Returns the permutation that maps `from[k]` to `to[k]` for each k. */
const permutation = (from: readonly Value[], to: readonly Value[]): Value => {
  const domain = values.set(from)
  return values.fn(
    domain,
    domain.items.map((key) => to[from.indexOf(key)] ?? key),
  )
}

const abc = [a, b, c]
const rotations = values.set([permutation(abc, [b, c, a])])
const swap = values.set([permutation([d, e], [e, d])])

test('one rotation of three model values generates a group of three permutations', (t) => {
  t.is(symmetryGroup(values, rotations).size, 3)
})

test('permutations of disjoint sets generate the direct product of their groups', (t) => {
  const both = values.set([...rotations.items, ...swap.items])
  t.is(symmetryGroup(values, both).size, 3 * 2)
})

test('all symmetric images of a state have the same representative, which is one of the images', async (t) => {
  const group = symmetryGroup(
    values,
    values.set([permutation(abc, [b, c, a]), permutation(abc, [b, a, c])]),
  )
  t.is(group.size, 6)
  const leaf = fc.constantFrom<Value>(a, b, c, 1, true, values.string('a'))
  const { value } = fc.letrec<{ value: Value }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom<Value>(a, b, c),
      fc.array(fc.constantFrom<Value>(a, b, c)).map((list) => values.set(list)),
      fc
        .array(leaf, { minLength: 3, maxLength: 3 })
        .map((list) => values.fn(values.set(abc), list)),
      fc.array(tie('value'), { maxLength: 3 }).map((list) => values.sequence(list)),
    ),
  }))
  await fc.assert(
    fc.property(
      fc.array(value, { minLength: 1, maxLength: 3 }),
      fc.constantFrom('hashes', 'values'),
      fc.boolean(),
      (state, order, doHashesCollide) => {
        const ids = makeValueIds()
        const write = createSmallestImage(
          doHashesCollide ? { ...group, hashes: () => group.hashes(0) } : group,
          state.map(() => ids),
          order,
        )
        const images = Array.from({ length: group.size }, (_, p) =>
          Int32Array.from(state, (one) => ids.idOf(group.image(one, p))),
        )
        const smallest = images.map((row) => {
          const into = new Int32Array(row.length)
          write(row, into)
          return into.join()
        })
        t.is(new Set(smallest).size, 1)
        t.true(images.some((row) => row.join() === smallest[0]))
      },
    ),
    { numRuns: 200 },
  )
})

test('symmetryGroup rejects a value that is not a set of permutations of model values', (t) => {
  const notOnto = values.fn(values.set(abc), [a, a, b])
  const numbers = values.fn(values.set([3, 4]), [4, 3])
  for (const wrong of [1, a, values.set([1]), values.set([numbers]), values.set([notOnto])]) {
    t.throws(() => symmetryGroup(values, wrong), { instanceOf: TlaError })
  }
})
