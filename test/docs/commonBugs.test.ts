/** Checks docs/results/common-bugs.md against the gallery and the mutants. */
import test from 'ava'
import { LOCAL_SITE } from '../../scripts/site/Links.ts'
import { gallery } from '../../src/fuzz/gallery/Gallery.ts'
import { specMutants } from '../mutants/Spec.ts'
import { catalog, fieldOf } from './BugCatalog.ts'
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
      .map(({ name }) => `[\`${name}\`](${LOCAL_SITE}/learn/playground#break/${name})`)
    const listed = fieldOf(number, 'Mutant')
    t.true(links.length === 0 ? listed === '' : links.includes(listed), title)
  }
})

test('no source is a library version, which would disclose a bug that has no public report', (t) => {
  for (const source of catalog.flatMap(({ seenIn }) => seenIn)) t.notRegex(source, / v?\d+\.\d/)
})

const testedNumbers = testTitles
  .flatMap((title) => /^bugs? \d[^:]*:/.exec(title)?.[0].match(/\d+/g) ?? [])
  .map(Number)

test('the gallery runs and the test titles together cover exactly the bugs in the catalog', (t) => {
  t.deepEqual(
    new Set(
      [...testedNumbers, ...gallery.map(({ catalogNumber }) => catalogNumber)].toSorted(
        (a, b) => a - b,
      ),
    ),
    new Set(catalog.map(({ number }) => number)),
  )
})
