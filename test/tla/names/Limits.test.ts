import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { loadGrammar } from '../../../src/tla/syntax/Grammar.ts'
import { parseModule } from '../../../src/tla/syntax/Parse.ts'
import { sweep } from '../../Sweep.ts'
import { loadM, messageOf, moduleM, errorOf } from '../Support.ts'

const deep = [
  ['conditionals', (n: number) => `${'IF TRUE THEN 1 ELSE '.repeat(n)}1`],
  ['quantifiers', (n: number) => `${nested(n, (i) => `\\E y${i} \\in {1} : `)}TRUE`],
  ['definitions', (n: number) => `${nested(n, (i) => `LET y${i} == 1 IN `)}1`],
  ['additions', (n: number) => `${'1 + '.repeat(n)}1`],
  ['negations', (n: number) => `${'~'.repeat(n)}TRUE`],
  ['parentheses', (n: number) => `${'('.repeat(n)}1${')'.repeat(n)}`],
  ['fields', (n: number) => `x${'.f'.repeat(n)}`],
  ['function applications', (n: number) => `x${'[1]'.repeat(n)}`],
] as const

const nested = (n: number, part: (i: string) => string): string =>
  Array.from({ length: n }, (_, i) => part(String(i))).join('')

for (const [title, text] of sweep(deep, 2))
  test(`the parser accepts 300 nested ${title} and rejects 420`, (t) => {
    t.is(
      errorOf(() => loadM(`A == ${text(300)}`)),
      'accepted',
    )
    t.true(errorOf(() => loadM(`A == ${text(420)}`)).startsWith('TLA005 6:'))
  })

test('a long conjunction and a long chain of definitions do not exceed the nesting limit', (t) => {
  const lines = Array.from(
    { length: 500 },
    (_, i) => `A${String(i)} == x /\\ ${i === 0 ? 'x' : `A${String(i - 1)}`}`,
  )
  t.is(
    errorOf(() => loadM([...lines, `B == x${' /\\ x'.repeat(1000)}`].join('\n'))),
    'accepted',
  )
})

test('the parser rejects a module that exceeds the parse timeout', async (t) => {
  const file = (name: string): Promise<Uint8Array> =>
    readFile(fileURLToPath(import.meta.resolve(name)))
  const zeroTimeoutGrammar = await loadGrammar(
    {
      runtime: await file('web-tree-sitter/web-tree-sitter.wasm'),
      tlaplus: await file('@tlaplus/tree-sitter-tlaplus/tree-sitter-tlaplus.wasm'),
    },
    0,
  )
  const text = moduleM(`A == ${'1 + '.repeat(2000)}1`)
  t.regex(
    messageOf(() => parseModule(zeroTimeoutGrammar, { file: 'M.tla', text })),
    /Parsing M\.tla timed out after 0 s/,
  )
})
