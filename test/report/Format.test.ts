import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import {
  abbreviate,
  count,
  duration,
  megabytes,
  percent,
  plural,
  wrapText,
} from '../../src/report/Format.ts'
import { showTable } from '../../src/report/Table.ts'

test('counts have thousands separators and nouns are pluralized', (t) => {
  t.is(count(7_223_351), '7,223,351')
  t.deepEqual(
    [plural(0, 'state'), plural(1, 'state'), plural(1234, 'state'), plural(2, 'entry', 'entries')],
    ['0 states', '1 state', '1,234 states', '2 entries'],
  )
})

for (const [milliseconds, expected] of [
  [0, '0 ms'],
  [999.4, '999 ms'],
  [999.5, '1.0 s'],
  [59_949, '59.9 s'],
  [59_950, '1 min 00 s'],
  [125_000, '2 min 05 s'],
  [119_600, '2 min 00 s'],
  [7_384_000, '123 min 04 s'],
] as const)
  test(`${milliseconds} milliseconds is formatted as ${expected}`, (t) => {
    t.is(duration(milliseconds), expected)
  })

test('memory is formatted in decimal megabytes', (t) => {
  t.is(megabytes(2_345_678_901), '2,346 MB')
})

test('a percentage is never rounded up to 100', (t) => {
  t.deepEqual([percent(1, 0), percent(9_999, 10_000), percent(7, 7)], ['-', '99.9%', '100.0%'])
})

test('a table aligns each column to the left or right', (t) => {
  t.deepEqual(
    showTable(
      [
        { heading: 'action', align: 'left' },
        { heading: 'count', align: 'right' },
        { heading: 'note', align: 'left' },
      ],
      [
        ['Timeout', '7', ''],
        ['UpdateTerm', '1,234', 'internal'],
      ],
    ),
    ['action      count  note', 'Timeout         7', 'UpdateTerm  1,234  internal'],
  )
})

testProp(
  'a table has one line per row and no trailing whitespace',
  [
    fc.array(
      fc.tuple(fc.string({ unit: 'grapheme-ascii' }), fc.string({ unit: 'grapheme-ascii' })),
    ),
  ],
  (t, rows) => {
    const columns = [
      { heading: 'a', align: 'left' },
      { heading: 'b', align: 'right' },
    ] as const
    const lines = showTable(columns, rows)
    t.is(lines.length, rows.length + 1)
    t.true(lines.every((line) => line === line.trimEnd()))
  },
)

test('abbreviate does not cut a character in half', (t) => {
  t.is(abbreviate('😀'.repeat(5), 7), '😀 ...')
  t.is(abbreviate('😀'.repeat(5), 8), '😀😀 ...')
})

test('wrapping fills each line, and does not split a long word', (t) => {
  t.deepEqual(wrapText(' a b\nc  defg h ', 3), ['a b', 'c', 'defg', 'h'])
})

test('wrapping many lines does not take quadratic time', (t) => {
  t.is(wrapText('a '.repeat(2_000_000), 1).length, 2_000_000)
})
