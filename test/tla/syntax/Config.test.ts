import test from 'ava'
import * as fc from 'fast-check'
import { parseConfig } from '../../../src/tla/syntax/Config.ts'
import type { ModelConfig, ConfigValue } from '../../../src/tla/syntax/Config.ts'
import { TlaError } from '../../../src/tla/syntax/Diagnostic.ts'
import { maximumDepth } from '../../../src/tla/syntax/Limits.ts'
import { messageOf, errorOf } from '../Support.ts'

const read = (text: string): ModelConfig => parseConfig({ file: 'M.cfg', text })

const show = (value: ConfigValue): string => {
  switch (value.kind) {
    case 'Set':
      return `{${value.items.map(show).join(',')}}`
    case 'ModelValue':
      return value.name
    case 'String':
      return JSON.stringify(value.value)
    default:
      return String(value.value)
  }
}

const constants = (text: string): readonly string[] => {
  const { assignments, replacements } = read(text)
  const qualifier = (module: { readonly text: string } | undefined): string =>
    module === undefined ? '' : `[${module.text}]`
  return [
    ...assignments.map((a) => `${a.name.text}=${qualifier(a.module)}${show(a.value)}`),
    ...replacements.map((r) => `${r.name.text}<-${qualifier(r.module)}${r.target.text}`),
  ]
}

test('configuration sections may span lines, contain commas and comments, or be empty', (t) => {
  const config = read(`\\* a comment
SPECIFICATION
  Spec
(* another (* nested *) *)
CONSTANTS
INVARIANTS TypeOK, Safe
  Other
INVARIANT Last
PROPERTY P
PROPERTIES Q R
CONSTRAINT C
CONSTRAINTS D
ACTION_CONSTRAINT A
VIEW View
SYMMETRY Perms
ALIAS Alias
CHECK_DEADLOCK FALSE`)
  const names = (list: readonly { readonly text: string }[]): string =>
    list.map((n) => n.text).join(' ')
  t.is(config.specification?.text, 'Spec')
  t.is(names(config.invariants), 'TypeOK Safe Other Last')
  t.is(names(config.properties), 'P Q R')
  t.is(names(config.constraints), 'C D')
  t.is(names(config.actionConstraints), 'A')
  t.is(config.view?.text, 'View')
  t.is(config.symmetry?.text, 'Perms')
  t.is(config.alias?.text, 'Alias')
  t.false(config.checkDeadlock)
  t.deepEqual(config.assignments, [])
})

test('INIT and NEXT are parsed, and deadlock checking is on by default', (t) => {
  const config = read('INIT Init NEXT Next')
  t.is(config.init?.text, 'Init')
  t.is(config.next?.text, 'Next')
  t.true(config.checkDeadlock)
})

test('CONSTANTS accepts values of every kind, replacements and module qualifiers', (t) => {
  t.deepEqual(
    constants(`CONSTANT N = 3 M = -1
  Server = {s1, {a}, "str \\"x\\"", 1, TRUE, {}}
  Nil = Nil  Flag = FALSE
CONSTANTS Op <- MyOp
  Nat <- [Naturals] Small   NoHash = [Nano]NoHashVal`),
    [
      'N=3',
      'M=-1',
      'Server={s1,{a},"str \\"x\\"",1,true,{}}',
      'Nil=Nil',
      'Flag=false',
      'NoHash=[Nano]NoHashVal',
      'Op<-MyOp',
      'Nat<-[Naturals]Small',
    ],
  )
})

test('JavaScript property names such as __proto__ are valid in a configuration file', (t) => {
  t.deepEqual(constants('CONSTANTS constructor = __proto__ toString <- hasOwnProperty'), [
    'constructor=__proto__',
    'toString<-hasOwnProperty',
  ])
})

test('an assignment records the source span of its name', (t) => {
  const [first] = read('CONSTANT\n\tN =\n  {1,\n 2}').assignments
  t.deepEqual(first?.name.span, { file: 'M.cfg', line: 2, column: 9, endLine: 2, endColumn: 10 })
})

const rejected = [
  ['CONSTANT N 3', 'CFG001 1:12', 'Expected `=` and a value, or `<-` and an operator'],
  ['CONSTANT N =', 'CFG001 1:12', 'Unexpected end of file. Expected a value.'],
  ['CONSTANT N = {1 2}', 'CFG001 1:17', 'Expected `,`'],
  ['CONSTANT N = {1,', 'CFG001 1:16', 'Expected a value'],
  ['CONSTANT N <- 3', 'CFG001 1:15', 'Expected an operator'],
  ['CONSTANT N = INIT', 'CFG001 1:14', 'Expected a number'],
  ['N = 3', 'CFG001 1:1', 'Expected a keyword such as SPECIFICATION'],
  ['SPECIFICATION', 'CFG001 1:1', 'Unexpected end of file'],
  ['INIT A\nINIT B', 'CFG001 2:1', '`INIT` may appear only once'],
  ['CHECK_DEADLOCK MAYBE', 'CFG001 1:16', 'CHECK_DEADLOCK takes TRUE or FALSE'],
  ['INVARIANT A ; B', 'CFG001 1:13', 'Unexpected character `;`'],
  ['\n (* open', 'CFG001 2:2', 'Unterminated comment'],
  ['CONSTANT S = "abc', 'CFG001 1:14', 'Unexpected character `"`'],
  [
    `CONSTANT S = ${'{'.repeat(maximumDepth + 2)}`,
    'CFG001 1:415',
    'nested more than 400 levels deep',
  ],
] as const

for (const [text, location, message] of rejected)
  test(`the configuration parser rejects: ${text.slice(0, 30).replaceAll('\n', ' ')}`, (t) => {
    t.is(
      errorOf(() => read(text)),
      location,
    )
    t.true(messageOf(() => read(text)).includes(message))
  })

test('the configuration parser throws only TlaError on random input', async (t) => {
  const token = fc.constantFrom(
    ...'CONSTANT CONSTANTS INIT NEXT INVARIANT SPECIFICATION A B = <- { } [ ] , 1 -2 "s" TRUE (* *) \\*'.split(
      ' ',
    ),
    '\n',
    '"',
  )
  const text = fc.oneof(
    fc.array(token, { maxLength: 40 }).map((parts) => parts.join(' ')),
    fc.string({ unit: 'binary', maxLength: 60 }),
  )
  await fc.assert(
    fc.property(text, (given) => {
      try {
        read(given)
      } catch (error) {
        t.true(error instanceof TlaError)
      }
    }),
  )
  t.pass()
})
