/** Checks the documentation's references to bugs, tests, mutants, rules and conjuncts. */
import { readFileSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { extractRegion } from '../../scripts/pages/Region.ts'
import { catalog, type CatalogEntry } from '../../src/adapter/gallery/Catalog.ts'
import { gallery } from '../../src/adapter/gallery/Gallery.ts'
import { ACTIONS } from '../../src/trace/RaftTrace.ts'
import { mutants } from '../mutants/mutants.ts'
import { vectorMutants } from '../mutants/vectorMutants.ts'
import { specMutants } from '../mutants/spec.ts'
import { SECTIONS } from './sections.ts'

const page = readFileSync('docs/SubtlePoints.md', 'utf8')

const testSources = readdirSync('test', { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => readFileSync(join('test', name), 'utf8'))

const isTitle = (title: string): boolean =>
  testSources.some((source) => source.includes(`'${title}'`) || source.includes(`"${title}"`))

const quoted = (text: string): readonly string[] =>
  [...text.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name)

/** Returns the names in backticks on every `- <label>:` line of docs/SubtlePoints.md. */
const named = (label: string): readonly string[] =>
  [...page.matchAll(new RegExp(`^- ${label}: (.*)$`, 'gm'))].flatMap(([, names = '']) =>
    quoted(names),
  )

/** The page's section for each bug, starting with the text of its heading. */
const bugSections = page.split(/^### /m).slice(1)

/** Returns the text after `- <label>:` in a bug's section, or '' if there is no such line. */
const fieldOf = (number: number, label: string): string =>
  new RegExp(`^- ${label}: (.*)$`, 'm').exec(bugSections[number - 1] ?? '')?.[1] ?? ''

const withoutLinks = (text: string): string => text.replace(/\[([^\]]+)\]\([^)]+\)/g, '$1')

const anchorOf = ({ number, title }: CatalogEntry): string =>
  `${number} ${title}`
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')

test('the page has the number, title, description, and sources of every bug in the catalog', (t) => {
  t.is(bugSections.length, catalog.length)
  for (const { number, title, mistake, seenIn } of catalog) {
    const start = `${number}. ${title}\n\n**Mistake:** ${mistake.replaceAll('’', "'")}`
    t.is(bugSections[number - 1]?.slice(0, start.length), start)
    t.is(withoutLinks(fieldOf(number, 'Seen in')), seenIn.join(', '))
  }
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

/**
 * The number of the bug "Specification without properties". Its section lists mutants as evidence
 * that the properties can fail, but those mutants do not have this bug.
 */
const NO_PROPERTIES = 50

for (const [label, all] of Object.entries({
  'Mutants of the core': [...mutants, ...vectorMutants],
  'Mutants of the specification': specMutants,
}))
  test(`${label}: exactly those with a catalog number are listed, each under that number`, (t) => {
    for (const { name, catalogNumber } of all) {
      const listedUnder = catalog
        .map(({ number }) => number)
        .filter(
          (number) => number !== NO_PROPERTIES && fieldOf(number, label).includes(`\`${name}\``),
        )
      if (catalogNumber === undefined) t.deepEqual(listedUnder, [], name)
      else t.true(listedUnder.includes(catalogNumber), name)
    }
  })

test('every report links to its bugs, and those bugs list the report and its library', (t) => {
  for (const file of readdirSync('docs/reports').filter((name) => name !== 'README.md')) {
    const report = readFileSync(`docs/reports/${file}`, 'utf8')
    const bugs = catalog.filter(({ number }) => fieldOf(number, 'Reports').includes(`/${file})`))
    const links = bugs.map((bug) => `[bug ${bug.number}](../SubtlePoints.md#${anchorOf(bug)})`)
    t.is(/^Catalog: (.+)$/m.exec(report)?.[1], links.join(', '), file)
    const [, library = ''] = /^# .*\((.+)\)$/m.exec(report) ?? []
    for (const { seenIn } of bugs) t.true(seenIn.includes(library), file)
  }
})

test('every test named in SubtlePoints.md exists', (t) => {
  const titles = named('Tests')
  t.true(titles.length > 40)
  t.deepEqual(
    titles.filter((title) => !isTitle(title)),
    [],
  )
})

test('every test whose title starts with a bug number is listed in SubtlePoints.md', (t) => {
  const titles = testSources.flatMap((source) =>
    [...source.matchAll(/(['"])(bugs? \d.*?)\1/g)].map(([, , title = '']) => title),
  )
  t.true(titles.length > 30)
  t.deepEqual(
    titles.filter((title) => !page.includes(`\`${title}\``)),
    [],
  )
})

test('every mutant and rule named in SubtlePoints.md exists', (t) => {
  const missing = (label: string, known: readonly string[]): readonly string[] =>
    named(label).filter((name) => !known.includes(name))
  t.true(named('Mutants of the core').length > 40)
  t.deepEqual(
    missing(
      'Mutants of the core',
      [...mutants, ...vectorMutants].map(({ name }) => name),
    ),
    [],
  )
  t.deepEqual(
    missing(
      'Mutants of the specification',
      specMutants.map(({ name }) => name),
    ),
    [],
  )
  t.deepEqual(missing('Rules', ACTIONS), [])
})

test('every conjunct quoted in SubtlePoints.md appears in the cited definition', (t) => {
  const conjuncts = [
    ...page.matchAll(/\]\(\.\.\/(spec\/\w+\.tla)\) `(\w+)`: `([^`]+)`/g),
  ] as readonly (readonly string[])[]
  t.true(conjuncts.length > 20)
  for (const [, file = '', name = '', conjunct = ''] of conjuncts) {
    const definition = extractRegion(file, readFileSync(file, 'utf8'), name)
    t.true(definition._tag === 'Right' && definition.right.includes(conjunct), conjunct)
  }
})

for (const section of [...SECTIONS, 'Safety'])
  test(`the tests and mutants in the traceability table of docs/${section}.md exist`, (t) => {
    const text = readFileSync(`docs/${section}.md`, 'utf8')
    const [, map = ''] = /^## Map\n+((?:\|.*\n)+)/m.exec(text) ?? []
    const [header = '', , ...rows] = map.trim().split('\n')
    const column = header.split('|').findIndex((cell) => cell.includes('held by the test'))
    t.true(column > 0)
    const titles = rows.flatMap((row) => quoted(row.split('|')[column] ?? ''))
    t.true(titles.length >= rows.length)
    t.deepEqual(
      titles.filter((title) => !isTitle(title)),
      [],
    )
    const known = new Set([...mutants, ...specMutants].map(({ name }) => name))
    const last = header.includes('mutant')
      ? rows.flatMap((row) => quoted(row.split('|').at(-2) ?? ''))
      : []
    t.deepEqual(
      last.filter((name) => !known.has(name)),
      [],
    )
  })
