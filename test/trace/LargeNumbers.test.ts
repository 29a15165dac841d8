import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { hashOfJson } from '../../src/trace/Digest.ts'
import { decodeReported, decodeValue, show } from '../../src/trace/explain.ts'
import { parseJson } from '../../src/trace/Json.ts'
import { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { headerText, lineText } from '../../src/trace/Write.ts'

const parse = (text: string): unknown => E.toUnion(parseJson(text))
const hash = (text: string): number => hashOfJson(parse(text))

/** Returns a line as it is written again after reading, or the error. */
const reread = (text: string): string =>
  E.toUnion(E.map(lineText)(decodeReported(TraceLine, 'the line', parse(text))))

/** Each row has spellings of one value, which differs from those of all other rows. */
const VALUES = [
  ['1', '1.0', '10e-1'],
  ['0.1', '0.10000000000000001'],
  ['9007199254740991'],
  ['9007199254740992', '9.007199254740992e15'],
  ['9007199254740993', '9007199254740993.0', '0.9007199254740993E+16'],
  ['9007199254740993.5', '90071992547409935e-1'],
  ['-9007199254740993', '-0.09007199254740993e17'],
  ['"9007199254740993"'],
  ['{"rawJSON":"9007199254740993"}'],
  // Go, Python and Java print the double 2^60 like this. As an integer, 2^60 is less by 24.
  ['1152921504606847000', '1.152921504606847e+18', '1.152921504606847E18'],
  ['1152921504606846976'],
  ['1e21', '1e+21', `1${'0'.repeat(21)}`],
  ['1e500', `1${'0'.repeat(500)}`],
  ['2e500'],
  ['1e999999999999999999999'],
  ['{"a":[1790000000000000001]}', '{ "a": [ 1.790000000000000001e18 ] }'],
  ['{"a":[1790000000000000100]}'],
]

test('two values have the same hash only if they are equal, however they are spelled', (t) => {
  for (const spellings of VALUES) t.is(new Set(spellings.map(hash)).size, 1, spellings.join())
  t.is(new Set(VALUES.flat().map(hash)).size, VALUES.length)
})

testProp(
  'a double has the same hash in a program as in its trace',
  [fc.double({ noNaN: true, noDefaultInfinity: true })],
  (t, value) => {
    t.is(hash(JSON.stringify([value])), hashOfJson([value]))
  },
)

testProp('an integer differs from the next one', [fc.bigInt()], (t, value) => {
  t.not(hash(String(value)), hash(String(value + 1n)))
  t.is(hash(String(value)), hash(`${value}.0`))
})

test('a large number is shown and written with its logged digits', (t) => {
  t.is(show(parse('{"a":[1790000000000000001,1E30]}')), '{"a":[1790000000000000001,1E30]}')
  const line =
    '{"server":"s1","applied":[{"index":1,"response":1790000000000000001,"writes":{"x":[-1e400]}}]}'
  t.is(reread(line), line)
  const header = '{"format":"raft-trace","version":1,"servers":["s1"],"seed":18446744073709551615}'
  t.deepEqual(E.map(headerText)(decodeValue(TraceHeader, '', parse(header))), E.right(header))
})

test('a large number is neither an object nor a term', (t) => {
  t.regex(reread('{"server":"s1","state":1e30}'), /^state is 1e30, expected a JSON object/)
  t.regex(reread('{"server":"s1","applied":[{"index":1,"writes":1e30}]}'), /writes is 1e30, exp/)
  t.regex(
    reread('{"server":"s1","state":{"currentTerm":9007199254740993}}'),
    /currentTerm is 9007199254740993, expected an integer from/,
  )
})

test('an index that has wrapped around is negative, and an opaque value on its line is kept', (t) => {
  const line = (index: string) =>
    `{"server":"s1","state":{"commitIndex":${index}},"applied":[{"index":1,"response":[4294967295,18446744073709551615]}]}`
  t.is(reread(line('18446744073709551614')), line('-2'))
  t.is(reread(line('18446744073709552000')), line('-1'))
})

test('a large number in deeply nested input does not overflow the stack', (t) => {
  const deep = `${'['.repeat(100_000)}1e30${']'.repeat(100_000)}`
  t.regex(reread(`{"server":"s1","note":${deep}}`), /nested at most 100 levels/)
})

for (const [logged, read] of [
  ['7', '7'],
  ['"7"', '7'],
  ['"07"', '"07"'],
  ['-1', '"-1"'],
  ['4294967295', '"4294967295"'],
  ['2861254411739201234', '"2861254411739201234"'],
  ['1e21', '"1000000000000000000000"'],
  ['"3f2a-11"', '"3f2a-11"'],
] as const)
  test(`the client ID ${logged} is read as ${read}, except in an opaque value`, (t) => {
    const line = (id: string) =>
      `{"server":"c","args":{"c":${id}},"message":{"data":[{"sessions":[{"clientId":${id}}]}]},` +
      `"state":{"log":[{"clientId":${id}}]},"note":{"c":${logged},"clientId":${logged}}}`
    t.is(reread(line(logged)), line(read))
  })

test('a client ID is an integer or a string', (t) => {
  for (const id of ['1.5', 'null', '[7]', '9007199254740993.5'])
    t.is(
      reread(`{"server":"s1","args":{"c":${id}}}`),
      `args.c is ${id}, expected a client ID (an integer or a string); correct the value`,
    )
})
