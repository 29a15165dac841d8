import test from 'ava'
import {
  booleanOf,
  elementsOf,
  fieldOf,
  mappingOf,
  numberOf,
  setItemsOf,
  textOf,
} from '../../src/mapping/ReadValue.ts'
import { createInterner } from '../../src/tla/Embedding.ts'
import type { Value } from '../../src/tla/Tla.ts'

const interner = createInterner()
const text = interner.string('a')
const pair = interner.sequence([1, 2])
const record = interner.record([['a', 1]])

test('each accessor returns the contents of a TLA+ value of its type', (t) => {
  t.is(numberOf(3), 3)
  t.is(booleanOf(false), false)
  t.is(textOf(text), 'a')
  t.deepEqual(setItemsOf(interner.set([2, 1])), [1, 2])
  t.deepEqual(elementsOf(pair), [1, 2])
  t.deepEqual(mappingOf(record), { domain: [text], images: [1] })
  t.is(fieldOf(record, 'a'), 1)
})

test('mappingOf treats the empty sequence as the empty function', (t) => {
  t.deepEqual(mappingOf(interner.empty), { domain: [], images: [] })
})

const rejected: readonly (readonly [
  string,
  (value: Value) => unknown,
  readonly Value[],
  string,
])[] = [
  ['an integer', numberOf, [true, text, pair], 'expected an integer'],
  ['a boolean', booleanOf, [1, text], 'expected TRUE or FALSE'],
  ['a string', textOf, [1, interner.modelValue('Nil'), pair], 'expected a string'],
  ['a set', setItemsOf, [1, pair, record], 'expected a set'],
  ['a sequence', elementsOf, [1, record, interner.emptySet], 'expected a sequence'],
  ['a function', mappingOf, [1, pair, interner.emptySet, text], 'expected a function'],
]

for (const [type, read, values, message] of rejected) {
  test(`the accessor for ${type} rejects values of other types`, (t) => {
    for (const value of values) t.throws(() => read(value), { message })
  })
}

test('fieldOf throws if the record does not have the field', (t) => {
  t.throws(() => fieldOf(record, 'b'), { message: 'expected a record with the field b' })
})
