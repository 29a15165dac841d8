/** Checks docs/results/common-bugs.md against the gallery, mutants, and bug reports. */
import { readFileSync, readdirSync } from 'node:fs'
import test from 'ava'
import { anchorOf } from '../../scripts/site/Links.ts'
import { gallery } from '../../src/adapter/gallery/Gallery.ts'
import { specMutants } from '../mutants/spec.ts'
import { catalog, fieldOf } from './bugCatalog.ts'
import { testTitles } from './testTitles.ts'

test('the page gives the rule that prevents each bug', (t) => {
  for (const { number, title } of catalog) t.not(fieldOf(number, 'Rule'), '', title)
})

test('the page lists every gallery run under its bug', (t) => {
  for (const { number } of catalog)
    t.is(
      fieldOf(number, 'Gallery'),
      gallery
        .filter(({ catalogNumber }) => catalogNumber === number)
        .map(({ name }) => `\`${name}\``)
        .join(', '),
    )
})

test('a bug links to one of its own mutants exactly if it has a mutant with a counterexample', (t) => {
  for (const { number, title } of catalog) {
    const links = specMutants
      .filter(({ catalogNumber, breaks }) => catalogNumber === number && breaks !== undefined)
      .map(({ name }) => `[\`${name}\`](../site/counterexamples/${name}.ndjson)`)
    const listed = fieldOf(number, 'Mutant')
    t.true(links.length === 0 ? listed === '' : links.includes(listed), title)
  }
})

test('every report links to its bugs, and those bugs link its library to the report', (t) => {
  for (const file of readdirSync('disclosure')) {
    const report = readFileSync(`disclosure/${file}`, 'utf8')
    const [, library = ''] = /^# .*\((.+)\)$/m.exec(report) ?? []
    const links = catalog
      .filter(({ number }) =>
        fieldOf(number, 'Seen in').includes(`[${library}](../../disclosure/${file})`),
      )
      .map(
        ({ number, title }) =>
          `[bug ${number}](../docs/results/common-bugs.md#${anchorOf(`${number}. ${title}`)})`,
      )
    t.is(/^Catalog: (.+)$/m.exec(report)?.[1], links.join(', '), file)
  }
})

test('every bug number at the start of a test title is in the catalog', (t) => {
  const numbers = testTitles.flatMap(
    (title) => /^bugs? \d[^:]*:/.exec(title)?.[0].match(/\d+/g) ?? [],
  )
  t.true(numbers.length > 30)
  t.deepEqual(
    numbers.filter((text) => !catalog.some(({ number }) => number === Number(text))),
    [],
  )
})
