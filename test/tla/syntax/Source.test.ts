import test from 'ava'
import {
  maximumBrackets,
  maximumJunctions,
  maximumTextLength,
} from '../../../src/tla/syntax/Limits.ts'
import { expandTabs, moduleText } from '../../../src/tla/syntax/Source.ts'
import { messageOf, moduleM, errorOf } from '../Support.ts'

const prepared = (text: string): string => moduleText({ file: 'M.tla', text }).text

test('text before and after the module is replaced by spaces, preserving line breaks', (t) => {
  const text = 'Notes: "a (* b\n---- MODULE M ----\nA == 1\n====\nmore " text\n'
  t.is(prepared(text), `${' '.repeat(14)}\n---- MODULE M ----\nA == 1\n====\n${' '.repeat(11)}\n`)
})

test('comments, including nested ones, are replaced by spaces, but strings are unchanged', (t) => {
  t.is(
    prepared(moduleM('A == 1 \\* one "\nB == (* x (* y *)\n *) "(* \\\\* *)"')),
    moduleM('A == 1         \nB ==             \n    "(* \\\\* *)"'),
  )
})

test('the end of a submodule does not end the enclosing module', (t) => {
  const text = '---- MODULE M ----\n---- MODULE N ----\n====\nA == 1\n====\nrest'
  t.is(prepared(text), text.replace('rest', '    '))
})

test('tabs expand to tab stops eight columns apart, as in SANY', (t) => {
  t.is(expandTabs('a\tb\r\n\tc\n12345678\td'), 'a       b\n        c\n12345678        d')
})

const rejected = [
  ['a file without a module', 'A == 1', 'TLA002 1:1'],
  ['an empty file', '', 'TLA002 1:1'],
  ['an unterminated comment', moduleM('A == 1\n (* open'), 'TLA003 3:2'],
  ['an unterminated string', moduleM('A == "abc\nB == 1'), 'TLA004 2:6'],
  ['an invalid escape sequence', moduleM('A == "a\\*b"'), 'TLA004 2:8'],
  ['too many nested brackets', moduleM(`A == ${'('.repeat(maximumBrackets + 1)}`), 'TLA005 2:406'],
  [
    'too many nested bulleted lists',
    moduleM(`A == ${'/\\ '.repeat(maximumJunctions + 1)}x`),
    'TLA005 2:456',
  ],
  ['a file that is too long', moduleM(' '.repeat(maximumTextLength)), 'TLA005 1:1'],
] as const

for (const [title, text, expected] of rejected)
  test(`preprocessing rejects ${title}`, (t) => {
    t.is(
      errorOf(() => prepared(text)),
      expected,
    )
  })

test('the error for too many nested brackets states the limit', (t) => {
  t.regex(
    messageOf(() => prepared(moduleM('{'.repeat(maximumBrackets + 1)))),
    /More than 400 brackets/,
  )
})

test('bullets in the same column do not count as nested lists', (t) => {
  const lines = Array.from({ length: 1000 }, (_, i) => `  /\\ x = ${String(i)}`).join('\n')
  t.notThrows(() => prepared(moduleM(`A ==\n${lines}`)))
})

test('a long line of dashes in or before a module does not take quadratic time', (t) => {
  const dashes = '-'.repeat(maximumTextLength - 100)
  t.true(prepared(moduleM(dashes)) === moduleM(dashes))
  t.true(prepared(`${dashes}\n${moduleM('A == 1')}`).trimStart() === moduleM('A == 1'))
})
