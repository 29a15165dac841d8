import { readFileSync } from 'node:fs'
import { left, right } from 'fp-ts/lib/Either.js'
import test from 'ava'
import { apiOf } from '../../../scripts/pages/Api.ts'

const files: Readonly<Record<string, string>> = {
  'src/Door.ts': `/**
 * Purpose:
 *
 * 1. *this*
 */
import { hidden } from './other/Hidden.ts'
export type { Shape } from './other/Shape.ts'
/** Doubles. */
export const twice = (n: number): number => hidden(n)
const secret = 1
`,
  'src/other/Shape.ts': `/** Not of Shape. */

/**
 * A shape.
 */
export interface Shape {
  /** In meters. */
  readonly width: number
}
`,
  'src/Tags.ts': `/** Of tags. */
export { half } from './Half.ts'`,
  'src/Half.ts': `/**
 * Halves.
 *
 * @param n an even number
 * @returns its half
 * @throws Error for an odd one
 */
export const half = (n: number): number => n / 2`,
  'src/Silent.ts': `/** Of silence. */
export { nothing } from './Nothing.ts'`,
  'src/Nothing.ts': '/** Of nothing. */\nimport x from "x"\nexport const nothing = x',
  'src/node/Node.ts': `/** Of nodes. */
export type { ServerId } from '../raft/Scalars.ts'`,
  'src/Lost.ts': `export { half, third } from './Half.ts'`,
}

const api = (file: string) => apiOf(file, (name) => files[name])

test('the API reference lists the module’s comment, then its values, then its types', (t) => {
  t.deepEqual(
    api('src/Door.ts'),
    right(`Purpose:

1. *this*

### twice

Doubles.

\`\`\`ts
export const twice = (n: number): number
\`\`\`

### Shape

A shape.

\`\`\`ts
export interface Shape {
  /** In meters. */
  readonly width: number
}
\`\`\``),
  )
})

test('the param, returns and throws tags become list items', (t) => {
  const text = api('src/Tags.ts')
  t.regex(
    text._tag === 'Right' ? text.right : '',
    /\n\nHalves\.\n\n- `n`: an even number\n- returns its half\n- throws Error for an odd one\n\n/,
  )
})

test('a type from a lower layer links to that layer’s page', (t) => {
  t.deepEqual(
    api('src/node/Node.ts'),
    right('Of nodes.\n\n### ServerId\n\nSee the [Core API](core-api.md#serverid).'),
  )
})

test('a missing doc comment, declaration or file is an error', (t) => {
  t.deepEqual(
    api('src/Silent.ts'),
    left('src/Nothing.ts: nothing is a public export but has no doc comment'),
  )
  t.deepEqual(api('src/Lost.ts'), left('src/Half.ts does not declare third'))
  t.deepEqual(api('src/None.ts'), left('src/None.ts: no such file'))
})

test('every export of the model checker has a doc comment, because its types are its reference', (t) => {
  t.like(
    apiOf('src/tla/Tla.ts', (file) => readFileSync(file, 'utf8')),
    { _tag: 'Right', left: undefined },
  )
})
