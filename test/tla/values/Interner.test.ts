import test from 'ava'
import * as fc from 'fast-check'
import { createInterner } from '../../../src/tla/values/Interner.ts'
import type { Interner } from '../../../src/tla/values/Interner.ts'
import { compare, equal } from '../../../src/tla/values/Compare.ts'
import { at, items, prefix } from '../../../src/tla/values/Sequence.ts'
import { show } from '../../../src/tla/values/Show.ts'
import { hashOf } from '../../../src/tla/values/Hash.ts'
import type { FunctionValue, SequenceValue, Value } from '../../../src/tla/values/Value.ts'

const integers = fc.integer({ min: -50, max: 50 })

/** Builds one particular value in any interner. */
type Builder = (interner: Interner) => Value

/** Generates values in which the elements of every set are comparable. */
const builders = fc.letrec<{ value: Builder }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    integers.map<Builder>((n) => () => n),
    fc.array(integers, { maxLength: 5 }).map<Builder>((list) => (of) => of.set(list)),
    fc
      .array(tie('value'), { maxLength: 4 })
      .map<Builder>((list) => (of) => of.sequence(list.map((build) => build(of)))),
    fc
      .dictionary(fc.constantFrom('term', 'log', '__proto__', 'x y'), tie('value'))
      .map<Builder>(
        (fields) => (of) =>
          of.record(Object.entries(fields).map(([name, build]) => [name, build(of)])),
      ),
    fc
      .uniqueArray(integers, { maxLength: 4 })
      .map<Builder>((keys) => (of) => of.fn(of.set(keys), keys)),
  ),
})).value

test('interning a value twice returns the same object', async (t) => {
  const interner = createInterner()
  await fc.assert(
    fc.property(builders, (build) => {
      t.is(build(interner), build(interner))
    }),
  )
})

test('replacing one value of a function gives the same object and hash as building it directly', async (t) => {
  const [interner, other] = [createInterner(), createInterner()]
  const built = (of: Interner, images: readonly Builder[]): FunctionValue => {
    const domain = of.set(images.map((_, k) => of.string(`k${k}`)))
    return of.fn(
      domain,
      images.map((image) => image(of)),
    ) as FunctionValue
  }
  await fc.assert(
    fc.property(
      fc.array(builders, { minLength: 1, maxLength: 6 }),
      fc.nat(),
      builders,
      (images, n, image) => {
        const place = n % images.length
        const replaced = interner.replace(built(interner, images), place, image(interner))
        t.is(replaced, built(interner, images.with(place, image)))
        const same = built(other, images.with(place, image))
        t.is(hashOf(replaced), hashOf(same))
      },
    ),
  )
})

test('equal values have the same hash in different interners', async (t) => {
  await fc.assert(
    fc.property(builders, builders, (noise, build) => {
      const [one, other] = [createInterner(), createInterner()]
      noise(one)
      const [a, b] = [build(one), build(other)]
      t.is(hashOf(a), hashOf(b))
    }),
  )
})

test('the empty function, the empty sequence, and the empty record are the same value', (t) => {
  const interner = createInterner()
  t.is(interner.fn(interner.emptySet, []), interner.empty)
  t.is(interner.record([]), interner.empty)
  t.is(interner.sequence([]), interner.empty)
})

test('a function with domain 1..n is interned as a sequence', (t) => {
  const interner = createInterner()
  const domain = interner.set([3, 1, 2])
  t.is<Value, Value>(interner.fn(domain, [7, 8, 9]), interner.sequence([7, 8, 9]))
})

test('record equality ignores the order of the fields', (t) => {
  const interner = createInterner()
  const one = interner.record([
    ['a', 1],
    ['b', 2],
  ])
  t.is(
    one,
    interner.record([
      ['b', 2],
      ['a', 1],
    ]),
  )
})

test('appending, indexing, and taking prefixes of sequences match the same operations on arrays', async (t) => {
  const interner = createInterner()
  await fc.assert(
    fc.property(fc.array(integers, { maxLength: 300 }), fc.nat(300), (list, cut) => {
      const sequence = list.reduce(interner.append, interner.empty)
      const length = Math.min(cut, list.length)
      t.is(prefix(sequence, length), interner.sequence(list.slice(0, length)))
      t.deepEqual([...items(sequence)], list)
      if (length > 0) t.deepEqual([at(sequence, length)], list.slice(length - 1, length))
    }),
  )
})

test('indexing a sequence of 50,000 elements takes fewer than 200 property reads', (t) => {
  const interner = createInterner()
  let sequence = interner.empty
  for (let k = 1; k <= 50_000; k++) sequence = interner.append(sequence, k)
  let reads = 0
  const counting = (part: SequenceValue): SequenceValue =>
    new Proxy(part, {
      get: (_, key) => {
        reads += 1
        if (key === 'jump' || key === 'parent') return counting(part[key])
        return Reflect.get(part, key) as unknown
      },
    })
  for (let k = 1; k <= 50_000; k += 499) {
    reads = 0
    t.is(at(counting(sequence), k), k)
    t.true(reads > 0 && reads < 200, `${String(reads)} reads for element ${String(k)}`)
  }
})

test('sequences are ordered by length, then by the first differing element', async (t) => {
  const interner = createInterner()
  const arrays = fc.array(fc.integer({ min: 0, max: 2 }), { maxLength: 40 })
  await fc.assert(
    fc.property(arrays, arrays, (a, b) => {
      const k = a.findIndex((x, i) => x !== b[i])
      const expected = a.length - b.length || (k < 0 ? 0 : (a[k] ?? 0) - (b[k] ?? 0))
      const found = compare(interner.sequence(a), interner.sequence(b))
      t.is(Math.sign(found), Math.sign(expected))
    }),
  )
})

test('a sweep frees unreachable values and preserves the identity of reachable ones', (t) => {
  const interner = createInterner()
  const kept = interner.sequence([1, interner.set([2, 3])])
  const before = interner.size()
  for (let k = 0; k < 5000; k++) interner.set([k, k + 1])
  t.true(interner.size() > before + 4000)
  interner.sweep([kept])
  t.true(interner.size() <= before)
  t.is(interner.sequence([1, interner.set([3, 2])]), kept)
})

const illTyped: readonly (readonly [string, (interner: Interner) => readonly [Value, Value]])[] = [
  ['an integer and a string', (i) => [1, i.string('a')]],
  ['a Boolean and an integer', () => [true, 1]],
  ['a set and a sequence', (i) => [i.set([1]), i.sequence([1])]],
  ['a record and a sequence', (i) => [i.record([['a', 1]]), i.sequence([1])]],
  ['sets with different element types', (i) => [i.set([1]), i.set([i.string('a')])]],
]

for (const [what, make] of illTyped) {
  test(`comparing ${what} is an error, as in TLC`, (t) => {
    const [a, b] = make(createInterner())
    t.throws(() => equal(a, b), { message: /cannot be compared/ })
  })
}

test('an untyped model value is comparable with integers and strings and sorts before them', (t) => {
  const interner = createInterner()
  const model = interner.modelValue('s1')
  t.false(equal(model, 1))
  t.true(compare(model, interner.string('s1')) < 0)
  t.is(show(interner.set([3, model])), '{s1, 3}')
})

test('show formats values in TLA+ syntax', (t) => {
  const interner = createInterner()
  const record = interner.record([
    ['log', interner.sequence([1, true])],
    ['who', interner.string('a"b')],
  ])
  t.is(show(record), '[log |-> <<1, TRUE>>, who |-> "a\\"b"]')
  t.is(show(interner.fn(interner.set([4, 2]), [1, 2])), '(2 :> 1 @@ 4 :> 2)')
  t.is(show(interner.emptySet), '{}')
})

test('a function is shown as a record only if all of its keys are identifiers', (t) => {
  const { record, string, fn, set } = createInterner()
  t.is(show(record([['__proto__', string('a "b"')]])), '[__proto__ |-> "a \\"b\\""]')
  t.is(show(record([['two words', true]])), '("two words" :> TRUE)')
  t.is(show(fn(set([0, 5]), [1, 2])), '(0 :> 1 @@ 5 :> 2)')
})

test('showing a long key that is not an identifier does not take quadratic time', (t) => {
  const key = `${'a'.repeat(4_000_000)}!`
  t.true(show(createInterner().record([[key, true]])) === `("${key}" :> TRUE)`)
})
