import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { left, right } from 'fp-ts/lib/Either.js'
import { parseJson } from '../../src/trace/Json.ts'

const twice = (key: string) => left(`an object has the key ${key} twice, expected unique keys`)

for (const [json, expected] of [
  ['{"a":1,"a":2}', twice('"a"')],
  ['{"a" : 1, "b": {"a":1}, "a"\n: 2}', twice('"a"')],
  [String.raw`{"a":1,"\u0061":1}`, twice('"a"')],
  ['[{"b":[{"a:b":{},"a:b":{}}]}]', twice('"a:b"')],
  ['{"__proto__":1,"__proto__":1}', twice('"__proto__"')],
  ['{"a":1,"b":{"a":1}}', right({ a: 1, b: { a: 1 } })],
  [String.raw`{"a":"\\","b":"\" :a: {"}`, right({ a: '\\', b: '" :a: {' })],
  [
    '{"a"',
    left(
      String.raw`invalid JSON: "{\"a\"" has an unexpected end at column 5, expected one JSON object`,
    ),
  ],
] as const)
  test(`parseJson ${expected._tag === 'Right' ? 'accepts' : 'rejects'} ${json}`, (t) => {
    t.deepEqual(parseJson(json), expected)
  })

test('parseJson finds duplicate keys in deeply nested input without overflowing the stack', (t) => {
  const deep = (inner: string) => `${'{"a":['.repeat(50_000)}${inner}${']}'.repeat(50_000)}`
  t.is(parseJson(deep('" : "'))._tag, 'Right')
  t.deepEqual(parseJson(deep('{"b":1,"b":1}')), twice('"b"'))
})

testProp('parseJson accepts any output of JSON.stringify', [fc.jsonValue()], (t, value) => {
  const text = JSON.stringify(value, null, 1)
  t.deepEqual(parseJson(text), right(JSON.parse(text)))
})
