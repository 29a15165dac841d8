/** Compares the location of syntax errors with JSON.parse. */
import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { jsonValue } from '../../src/trace/Json.ts'
import { startOfLastObject, syntaxErrorAt } from '../../src/trace/JsonSyntax.ts'

testProp('no beginning of valid JSON has a syntax error', [fc.jsonValue()], (t, value) => {
  const text = JSON.stringify([value], null, 1)
  for (let end = 0; end <= text.length; end++) t.is(syntaxErrorAt(text.slice(0, end)), end)
})

const TOKENS = [
  '{',
  '}',
  '[',
  ']',
  ',',
  ':',
  '"a"',
  '"',
  '\\',
  '0',
  '1',
  '-',
  '.',
  'e',
  'true',
  ' ',
  '\t',
]

testProp(
  'an array is complete exactly if JSON.parse accepts it',
  [fc.array(fc.constantFrom(...TOKENS), { maxLength: 6 })],
  (t, tokens) => {
    const text = `[${tokens.join('')}]`
    // Only a complete value can be followed by neither character.
    const isComplete = [',', ']'].every((next) => syntaxErrorAt(text + next) === text.length)
    t.is(isComplete, jsonValue(text) !== undefined, text)
  },
  { numRuns: 5000 },
)

testProp(
  'the last object is found after any text',
  [fc.string(), fc.dictionary(fc.string(), fc.jsonValue())],
  (t, before, value) => {
    t.is(startOfLastObject(before + JSON.stringify(value)), before.length)
  },
)

test('long strings and deep nesting do not overflow the stack', (t) => {
  for (const text of [`"${'a\\n'.repeat(1_000_000)}`, '['.repeat(1_000_000)])
    t.is(syntaxErrorAt(text), text.length)
})
