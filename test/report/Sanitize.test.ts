import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { sanitizeLines, sanitizeLine } from '../../src/report/Sanitize.ts'

for (const [description, text, expected] of [
  ['an ANSI escape sequence', 's1\u001b[2J\u001b[H', String.raw`s1\u001b[2J\u001b[H`],
  ['a C1 control character', '\u009b2J', String.raw`\u009b2J`],
  ['the DEL character', 'ab\u007f', String.raw`ab\u007f`],
  ['an ASCII line break', 'a\nb\r', String.raw`a\u000ab\u000d`],
  ['a Unicode line break', 'a\u0085\u2028\u2029', String.raw`a\u0085\u2028\u2029`],
  ['a bidirectional control character', 'a\u202eb\u2066', String.raw`a\u202eb\u2066`],
  ['a lone surrogate', 'a\ud83d', String.raw`a\ud83d`],
] as const)
  test(`sanitizing a line escapes ${description}`, (t) => {
    t.is(sanitizeLine(text), expected)
  })

for (const [line, expected] of [
  ['::add-mask::a', String.raw`\u003a:add-mask::a`],
  [' \u00a0::add-mask::a', String.raw` ${'\u00a0'}\u003a:add-mask::a`],
  ['\u0085::add-mask::a', String.raw`\u0085::add-mask::a`],
  ['a ##[command]b', String.raw`a \u0023#[command]b`],
  ['a ###vso[b]c', String.raw`a #\u0023#vso[b]c`],
  ['café 😀 a::b # [c]', 'café 😀 a::b # [c]'],
] as const)
  test(`printing ${JSON.stringify(line)} does not issue a CI runner command`, (t) => {
    t.is(sanitizeLines([line]), `${expected}\n`)
  })

testProp(
  'sanitizing preserves the number of lines and the value of JSON strings',
  [fc.array(fc.string({ unit: 'binary' }))],
  (t, lines) => {
    const json = lines.map((line) => JSON.stringify(line))
    const shown = sanitizeLines(json).split('\n').slice(0, -1)
    t.deepEqual(
      shown.map((line): unknown => JSON.parse(line)),
      lines,
    )
    t.is(sanitizeLines(lines).split(/[\n\v\f\r\u0085\u2028\u2029]/).length, lines.length + 1)
  },
)

test('sanitizing a long run of spaces does not take quadratic time', (t) => {
  const spaces = ' '.repeat(4_000_000)
  t.true(sanitizeLine(`${spaces}::a${spaces}::`) === `${spaces}\\u003a:a${spaces}::`)
})
