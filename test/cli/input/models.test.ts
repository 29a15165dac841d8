/** Tests TLA+ modules and models as users save them. */
import test from 'ava'
import { type Contents, HARMLESS, latin1, powerShell, runOn } from './SavedFiles.ts'

const MODULE = String.raw`---- MODULE Count ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
\* Counts to four, René.
Next == x' = (x + 1) % 5 (* déjà vu *)
NotFour == x # 4
====
\* Last modified by René
`

const MODEL = 'INIT Init\nNEXT Next\n\\* what René checks\nINVARIANT NotFour\n'

const explore = (module: Contents, model: Contents) =>
  runOn({ 'Count.tla': module, 'Count.cfg': model }, 'explore', 'Count.cfg')

test('a module and a model give the same report however they are saved', async (t) => {
  const clean = await explore(MODULE, MODEL)
  t.is(clean.code, 1, clean.output)
  for (const [name, save] of Object.entries({
    ...HARMLESS,
    CR: (text: string) => text.replaceAll('\n', '\r'),
    'blank lines': (text: string) => text.replaceAll('\n', '\n\n'),
    'Latin-1': latin1,
    'an ellipsis in Windows-1252': (text: string) => latin1(text.replace('\\* ', '\\* \x85 ')),
    'a form feed after a comment': (text: string) => text.replace(/\\\*.*/, '$&\f '),
    'many tabs': (text: string) => text + '\t'.repeat(510_000),
  })) {
    t.deepEqual(await explore(save(MODULE), MODEL), clean, name)
    t.deepEqual(await explore(MODULE, save(MODEL)), clean, name)
  }
})

for (const [name, module, model, cause] of [
  ['a module in UTF-16', powerShell(MODULE), MODEL, /^Count\.tla:1:1: Invalid UTF-8\..*UTF-16/],
  ['a model in UTF-16', MODULE, powerShell(MODEL), /^Count\.cfg:1:1: Invalid UTF-8\..*UTF-16/],
  [
    'Latin-1 in a string of a module',
    latin1(MODULE.replace('x # 4', '"é" = "è"')),
    MODEL,
    /^Count\.tla:7:13: Invalid UTF-8/,
  ],
  [
    'Latin-1 in a name',
    latin1(MODULE.replace('NotFour', 'Café')),
    MODEL,
    /^Count\.tla:7:4: Invalid UTF-8/,
  ],
  [
    'Latin-1 in a string of a model',
    MODULE,
    latin1(`${MODEL}CONSTANT N = "é"`),
    /^Count\.cfg:5:14: Invalid UTF-8/,
  ],
  [
    'a no-break space',
    MODULE.replace('Init ==', 'Init\u00a0=='),
    MODEL,
    /^Count\.tla:4:5: Unexpected no-break space \(U\+00A0\)/,
  ],
  [
    'a no-break space in the first line',
    MODULE.replace(' ', '\u00a0'),
    MODEL,
    /^Count\.tla:1:5: Unexpected no-break space/,
  ],
  [
    'a zero-width space',
    MODULE,
    MODEL.replace('Next', '\u200bNext'),
    /^Count\.cfg:2:6: Unexpected invisible character \(U\+200B\)/,
  ],
  [
    'a value for arguments',
    MODULE,
    `${MODEL}CONSTANT F(1) = 7`,
    /^Count\.cfg:5:11: Assigning `F` a value for particular arguments is not supported.*`F <- MCF`/,
  ],
  [
    'a number that would be rounded',
    MODULE,
    `${MODEL}CONSTANT N = 9007199254740993`,
    /^Count\.cfg:5:14: 9007199254740993 is too large/,
  ],
  [
    'a huge module',
    MODULE.padEnd(13_000_000),
    MODEL,
    /^Count\.tla: The file exceeds the limit of 4000000 characters/,
  ],
] as const)
  test(`${name} is rejected with the cause and the place`, async (t) => {
    const { code, output } = await explore(module, model)
    t.is(code, 2)
    t.regex(output, cause)
  })

test('a comment must not continue after a character that may look like a line break', async (t) => {
  for (const code of ['000B', '000C', '0085', '2028', '2029']) {
    const join = (text: string) =>
      text.replace(/(\\\*.*)\n/, `$1${String.fromCodePoint(parseInt(code, 16))}`)
    for (const [place, result] of [
      ['Count.cfg:3:20', await explore(MODULE, join(MODEL))],
      ['Count.tla:5:25', await explore(join(MODULE), MODEL)],
    ] as const) {
      t.is(result.code, 2)
      t.true(
        result.output.startsWith(`${place}: The comment continues after U+${code}`),
        result.output,
      )
    }
  }
})

test('a module beyond the limit on modules is not reported as missing', async (t) => {
  const names = Array.from({ length: 500 }, (_, k) => `M${k}`)
  const files = Object.fromEntries(
    names.map((name) => [`${name}.tla`, `---- MODULE ${name} ----\n====\n`]),
  )
  const root = MODULE.replace('Naturals', names.join(', '))
  const { output } = await runOn(
    { ...files, 'Count.tla': root, 'Count.cfg': MODEL },
    'explore',
    'Count.cfg',
  )
  t.regex(output, /^Loading `M499` exceeds the limit of 500 modules/)
})

test('a set that is too large to enumerate is an error', async (t) => {
  const { code, output } = await explore(MODULE.replace('x = 0', 'x \\in SUBSET (1..30)'), MODEL)
  t.is(code, 2)
  t.regex(output, /1,?000,?000/)
})
