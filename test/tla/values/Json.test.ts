import test from 'ava'
import { TlaError } from '../../../src/tla/syntax/Diagnostic.ts'
import { createInterner } from '../../../src/tla/values/Interner.ts'
import { fromJson, toJson } from '../../../src/tla/values/Json.ts'
import type { JsonInput } from '../../../src/tla/values/Json.ts'
import { show } from '../../../src/tla/values/Show.ts'

const forms: readonly (readonly [JsonInput, string])[] = [
  [7, '7'],
  [true, 'TRUE'],
  ['a "quoted" text', '"a \\"quoted\\" text"'],
  [{ '#model': 'Nil' }, 'Nil'],
  [{ '#set': [2, 1] }, '{1, 2}'],
  [{ '#tup': [1, { '#tup': [] }] }, '<<1, <<>>>>'],
  [{ '#map': [[{ '#tup': [1] }, 2]] }, '(<<1>> :> 2)'],
  [
    {
      '#map': [
        [0, 'x'],
        [5, 'y'],
      ],
    },
    '(0 :> "x" @@ 5 :> "y")',
  ],
  [{ a: 1, __proto__of: { b: false } }, '[a |-> 1, __proto__of |-> [b |-> FALSE]]'],
  [{ '#unknown': 1 }, '("#unknown" :> 1)'],
  [JSON.parse('{"__proto__": 1}') as JsonInput, '[__proto__ |-> 1]'],
  [{ 'two words': 1 }, '("two words" :> 1)'],
]

for (const [json, text] of forms) {
  test(`${JSON.stringify(json)} decodes to ${text} and round-trips through JSON`, (t) => {
    const interner = createInterner()
    const value = fromJson(json, interner)
    t.is(show(value), text)
    t.is(fromJson(toJson(value), interner), value)
  })
}

test('a JSON array decodes to a sequence, and #bigint decodes to an integer', (t) => {
  const interner = createInterner()
  t.is(show(fromJson([1, [2]], interner)), '<<1, <<2>>>>')
  t.is(fromJson({ '#bigint': '-12' }, interner), -12)
})

const invalid: readonly (readonly [JsonInput, RegExp])[] = [
  [1.5, /1\.5 is not a 32-bit integer/],
  [4294967296, /is not a 32-bit integer/],
  [{ '#bigint': '99999999999' }, /is not a 32-bit integer/],
  [{ '#bigint': 'many' }, /is not a 32-bit integer/],
  [null, /null is not a TLA\+ value/],
  [{ '#set': 1 }, /#set must be an array/],
  [{ '#tup': {} }, /#tup must be an array/],
  [{ '#map': [1] }, /each entry of #map must be an array/],
  [{ '#map': [[1]] }, /each entry of #map must be a \[key, value\] pair/],
  [
    {
      '#map': [
        [1, 2],
        [1, 3],
      ],
    },
    /#map contains a duplicate key/,
  ],
  [{ '#model': 1 }, /#model must be a string/],
  [{ '#set': [1, 'a'] }, /cannot be compared/],
]

for (const [json, message] of invalid) {
  test(`fromJson rejects ${JSON.stringify(json)}`, (t) => {
    t.throws(() => fromJson(json, createInterner()), { instanceOf: TlaError, message })
  })
}

test('toJson rejects a lazy set', (t) => {
  t.throws(() => toJson({ kind: 'LazySet', form: 'Nat' }), {
    message: /Nat cannot be converted to JSON/,
  })
})
