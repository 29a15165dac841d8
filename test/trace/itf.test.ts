import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { type ItfTrace, type ItfValue, itfText, readItf, writeItf } from '../../src/trace/itf.ts'
import { readSpecRun } from '../../src/trace/tlc.ts'

/** Generates field names that cannot be confused with ITF's `#` keys. */
const fieldName = fc
  .string({ minLength: 1 })
  .filter((name) => !name.startsWith('#') && name !== '__proto__')

const { value: anyValue } = fc.letrec<{ value: ItfValue }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    fc.boolean(),
    fc.string(),
    fc.bigInt(),
    fc.record({
      _tag: fc.constantFrom('Sequence', 'Tuple', 'Set'),
      items: fc.array(tie('value'), { maxLength: 3 }),
    }),
    fc.record({
      _tag: fc.constant('Map'),
      pairs: fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 3 }),
    }),
    fc.record({
      _tag: fc.constant('Record'),
      fields: fc.dictionary(fieldName, tie('value'), { maxKeys: 3 }),
    }),
    fc.record({ _tag: fc.constant('Unserializable'), text: fc.string() }),
  ),
}))

const anyTrace: fc.Arbitrary<ItfTrace> = fc
  .record({
    vars: fc.uniqueArray(fieldName, { minLength: 1, maxLength: 3 }),
    states: fc.array(
      fc.tuple(fc.string(), fc.dictionary(fieldName, anyValue, { maxKeys: 2 }), anyValue),
      {
        minLength: 1,
        maxLength: 3,
      },
    ),
  })
  .map(({ vars, states }) => ({
    vars,
    varTypes: Object.fromEntries(vars.map((name) => [name, 'Int'])),
    states: states.map(([action, picks, value]) => ({
      action,
      picks,
      variables: Object.fromEntries(vars.map((name) => [name, value])),
    })),
    loop: null,
  }))

/** Returns true if a value may look like Quint's Some or None, which the reader would unwrap. */
const isOption = (value: ItfValue): boolean => itfText(value).includes('"tag"')

const read = (document: unknown): ItfTrace => {
  const trace = readItf(document)
  if (trace._tag === 'Left') throw new Error(trace.left.message)
  return trace.right
}

const errorOf = (document: unknown): string => {
  const trace = readItf(document)
  return trace._tag === 'Left' ? trace.left.message : 'accepted'
}

const oneState = (x: unknown) => ({ vars: ['x'], states: [{ x }] })

const valueOf = (x: unknown) => read(oneState(x)).states[0]?.variables['x']

testProp(
  'an ITF trace survives a round trip through the writer and the reader',
  [anyTrace],
  (t, trace) => {
    fc.pre(!trace.states.some(({ picks }) => Object.values(picks).some(isOption)))
    const text = writeItf(trace)
    const back = readItf(JSON.parse(text))
    t.is(back._tag, 'Right')
    if (back._tag === 'Left') return t.fail(back.left.message)
    t.is(writeItf(back.right), text)
    t.deepEqual(back.right.vars, trace.vars)
    t.deepEqual(back.right.varTypes, trace.varTypes)
    t.deepEqual(
      back.right.states.map(({ action }) => action),
      trace.states.map(({ action }) => action),
    )
  },
)

test('reads the example trace from Apalache ADR-015', (t) => {
  const trace = read({
    '#meta': { varTypes: { bank_of_boat: 'Str', who_is_on_bank: 'Str -> Set(PERSON)' } },
    vars: ['bank_of_boat', 'who_is_on_bank'],
    states: [
      {
        '#meta': { index: 0 },
        bank_of_boat: 'E',
        who_is_on_bank: {
          '#map': [
            ['E', { '#set': ['c2_OF_PERSON', 'm1_OF_PERSON'] }],
            ['W', { '#set': [] }],
          ],
        },
      },
    ],
  })
  t.deepEqual(trace.vars, ['bank_of_boat', 'who_is_on_bank'])
  t.is(trace.varTypes['who_is_on_bank'], 'Str -> Set(PERSON)')
  t.deepEqual(trace.states[0]?.variables['who_is_on_bank'], {
    _tag: 'Map',
    pairs: [
      ['E', { _tag: 'Set', items: ['c2_OF_PERSON', 'm1_OF_PERSON'] }],
      ['W', { _tag: 'Set', items: [] }],
    ],
  })
})

test('ITF integers are read as numbers or #bigint and always written as #bigint', (t) => {
  t.is(valueOf(3), 3n)
  t.is(valueOf({ '#bigint': '-12345678901234567890' }), -12345678901234567890n)
  t.is(itfText(3n), '{"#bigint":"3"}')
  t.regex(errorOf(oneState(1.5)), /^states\[0\]\.x: found 1\.5, expected an integer/)
  t.regex(
    errorOf(oneState(2 ** 53)),
    /expected an integer; write large integers as \{"#bigint":"\.\.\."\}$/,
  )
})

test('ITF sets, maps, and records are written in sorted order', (t) => {
  t.is(itfText({ _tag: 'Set', items: ['b', 'a', 'b'] }), '{"#set":["a","b"]}')
  t.is(
    itfText({
      _tag: 'Map',
      pairs: [
        ['b', true],
        ['a', false],
      ],
    }),
    '{"#map":[["a",false],["b",true]]}',
  )
  t.is(itfText({ _tag: 'Record', fields: { b: 'x', a: 'y' } }), '{"a":"y","b":"x"}')
})

test('reads the action and its arguments from #meta', (t) => {
  const { states } = read({
    vars: ['x'],
    states: [{ '#meta': { index: 0, action: 'Timeout', picks: { i: 's1' } }, x: 0 }],
  })
  t.is(states[0]?.action, 'Timeout')
  t.deepEqual(states[0]?.picks, { i: 's1' })
})

test('reads the action and its arguments from Quint variables, with both encodings of None', (t) => {
  const { vars, states } = read({
    vars: ['mbt::actionTaken', 'mbt::nondetPicks', 'x', 'x'],
    states: [
      {
        'mbt::actionTaken': 'Timeout',
        'mbt::nondetPicks': {
          i: { tag: 'Some', value: 's1' },
          j: { tag: 'None', value: { '#tup': [] } },
          k: { tag: 'None', value: {} },
        },
        x: 0,
      },
    ],
  })
  t.deepEqual(vars, ['x'])
  t.is(states[0]?.action, 'Timeout')
  t.deepEqual(states[0]?.picks, { i: 's1' })
})

test('the action of an ITF state is null if the trace does not record it', (t) => {
  t.is(read(oneState(1)).states[0]?.action, null)
})

test('unwraps an array that contains a single ITF trace', (t) => {
  t.deepEqual(read([oneState('a')]), read(oneState('a')))
  t.is(
    errorOf([]),
    'the document: found 0 traces, expected exactly one; put each trace in its own file',
  )
})

test('errors in an ITF document include the path of the invalid value', (t) => {
  const invalidDocuments: readonly (readonly [unknown, RegExp])[] = [
    [3, /^the document: found 3, expected an object with vars and states$/],
    [{ vars: 1, states: [] }, /^vars: found 1, expected an array of variable names$/],
    [{ vars: [1], states: [] }, /^vars\[0\]: found 1, expected a string$/],
    [{ vars: ['x'], states: [] }, /^states: found \[\], expected a non-empty array of states$/],
    [{ vars: ['x'], states: [1] }, /^states\[0\]: found 1, expected a state/],
    [
      { vars: ['x'], states: [{}] },
      /^states\[0\]: the variable x has no value; add a value or remove it from vars$/,
    ],
    [
      { vars: ['x'], states: [{ x: 1, y: 1 }] },
      /^states\[0\]: unknown variable y, expected one of x; add it to vars$/,
    ],
    [{ ...oneState(1), loop: 1 }, /^loop: found 1, expected the index of a state$/],
    [oneState(null), /^states\[0\]\.x: found null, expected a boolean, /],
    [oneState({ '#magic': 1 }), /^states\[0\]\.x: unknown key #magic, expected/],
    [oneState({ '#set': 1 }), /^states\[0\]\.x: found 1, expected an array of values$/],
    [
      oneState({ '#set': [], x: 1 }),
      /^states\[0\]\.x: #set must be the only key of its object; remove x$/,
    ],
    [
      oneState({ '#bigint': 'x' }),
      /^states\[0\]\.x: #bigint is "x", expected a string of decimal digits/,
    ],
    [
      oneState({ '#map': 1 }),
      /^states\[0\]\.x: #map is 1, expected an array of \[key, value\] pairs$/,
    ],
    [
      oneState({ '#map': [['a']] }),
      /^states\[0\]\.x\[0\]: found \["a"\], expected a \[key, value\] pair/,
    ],
    [oneState({ a: [1, null] }), /^states\[0\]\.x\.a\[1\]: found null, expected a boolean, /],
  ]
  invalidDocuments.forEach(([document, message]) => t.regex(errorOf(document), message))
})

test('rejects a deeply nested ITF document without overflowing the stack', (t) => {
  const deep = `${'['.repeat(100_000)}${']'.repeat(100_000)}`
  t.regex(
    errorOf(JSON.parse(`{"vars":["x"],"states":[{"x":${deep}}]}`)),
    /nested more than 200 levels deep$/,
  )
})

testProp(
  'readSpecRun never throws on arbitrary input',
  [fc.oneof(fc.string(), fc.json())],
  (t, text) => {
    t.notThrows(() => readSpecRun(text))
  },
)
