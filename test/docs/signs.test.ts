/** Whoever is new to TLA+ finds on one page every sign that the others use. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { pages } from '../../scripts/pages.ts'

const SIGNS =
  /\\[a-z]+|\\[AE]\b|\/\\|\\\/|<<|>>|\|->|:>|@@|=>|==|<=|>=|->|\.\.|\[\]|\b[A-Z]{2,}\b|['~#=<>+*@!:\\-]/g

const specificationIn = (page: string): string =>
  [...page.matchAll(/^```(?:tla|diff)\n([^]*?)^```$/gm)]
    .map(([, text = '']) => text)
    .join('\n')
    .replace(/\\\*.*|"[^"]*"/g, '')

const signsIn = (page: string): ReadonlySet<string> =>
  new Set(specificationIn(page).match(SIGNS) ?? [])

const known = signsIn(readFileSync('docs/Signs.md', 'utf8'))

for (const page of pages().filter((page) => /^```tla$/m.test(readFileSync(page, 'utf8'))))
  test(`every sign of TLA+ on ${page} is explained, and the page says where`, (t) => {
    const text = readFileSync(page, 'utf8')
    t.deepEqual(
      [...signsIn(text)].filter((sign) => !known.has(sign)),
      [],
    )
    const [before = ''] = text.split(/^```tla$/m)
    t.true(page.endsWith('Signs.md') || before.includes('](Signs.md)'))
  })
