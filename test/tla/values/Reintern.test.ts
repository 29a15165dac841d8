import test from 'ava'
import { createInterner } from '../../../src/tla/values/Interner.ts'
import { createReinterner } from '../../../src/tla/values/Reintern.ts'

test('reinterning a swept value returns the current object for that value', (t) => {
  const interner = createInterner()
  const { string, set, record, sequence } = interner
  const make = () =>
    sequence([
      1,
      record([
        ['members', set([string('a'), string('b')])],
        ['none', interner.modelValue('Nil')],
      ]),
    ])
  const old = make()
  interner.sweep([])
  const current = make()
  t.not(old, current)
  t.is(createReinterner(interner)(old), current)
})
