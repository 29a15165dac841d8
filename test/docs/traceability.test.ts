/**
 * Checks docs/reference/traceability.md, figures.tsv and requirements.tsv against the figures, the specification,
 * the code and the tests. In requirements.tsv, a row without a citation fills in a detail of the algorithm.
 */
import { readFileSync, readdirSync } from 'node:fs'
import test from 'ava'
import { testTitles } from './testTitles.ts'

const page = readFileSync('docs/reference/traceability.md', 'utf8')

const tableRows = page
  .split('\n')
  .filter((line) => /^\| (?!Line |Requirement |Where |---)/.test(line))
  .map((line) => line.slice(2, -2).split(' | '))

const rowOf = ([place = '', , specification = '', code = '', tests = '']: readonly string[]) => ({
  place,
  specification,
  code,
  titles: tests.split('; '),
})

const cellsIn = (file: string): readonly (readonly string[])[] =>
  readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => line.split('\t'))

const figureTests = new Map(cellsIn('test/docs/figures.tsv').map(([line, tests]) => [line, tests]))

const figureRows = tableRows
  .filter((cells) => cells.length > 3)
  .map((cells) => rowOf([...cells, figureTests.get(cells[0]) ?? '']))

const otherRows = cellsIn('test/docs/requirements.tsv').map(rowOf)

const rows = [...figureRows, ...otherRows]

const differences = tableRows.filter((cells) => cells.length === 3)

const sourcesIn = (directory: string, extension: string): string =>
  readdirSync(directory)
    .filter((name) => name.endsWith(extension))
    .map((name) => readFileSync(`${directory}/${name}`, 'utf8'))
    .join('\n')

const spec = sourcesIn('spec', '.tla')
const core = sourcesIn('src/raft', '.ts')
const sources = core + sourcesIn('src/host', '.ts')

const quotedIn = (cell: string): readonly string[] =>
  [...cell.matchAll(/`([^`]+)`/g)].map(([, text = '']) => text)

/** Returns true if the specification defines a name, or contains a conjunct verbatim. */
const isInSpec = (text: string): boolean =>
  /^\w+$/.test(text) ? new RegExp(`^${text}(\\(.*\\))?\\s*==`, 'm').test(spec) : spec.includes(text)

/** Returns true if the core or the host declares a name, or the field in `Interface.field`. */
const isInCode = (text: string): boolean => {
  const [name = '', field] = text.split('.')
  const declaration =
    field === undefined
      ? `^(export )?(const|interface) ${name}\\b`
      : `^export interface ${name} .*\\n(  .*\\n)*  readonly ${field}:`
  return new RegExp(declaration, 'm').test(sources)
}

/** Returns the names of a box's lines, given its fields and its numbered rules. */
const box = (name: string, fields: string, rules: string): readonly string[] => [
  ...(fields.match(/\w[^,]*/g) ?? []).map((field) => `${name}: ${field}`),
  ...(rules.match(/\w+/g) ?? []).map((rule) => `${name} ${rule}`),
]

/** The lines of Figures 2 and 13 of the paper. */
const figureLines = [
  box('State', 'persistence, currentTerm, votedFor, log', ''),
  box('State', 'commitIndex, lastApplied, nextIndex, matchIndex', ''),
  box('AppendEntries', 'term, leaderId, prevLogIndex, prevLogTerm, entries, leaderCommit', ''),
  box('AppendEntries', 'result term, success', '1 2 3 4 5'),
  box('RequestVote', 'term, candidateId, lastLogIndex, lastLogTerm', ''),
  box('RequestVote', 'result term, voteGranted', '1 2'),
  box('All servers', '', '1 2'),
  box('Followers', '', '1 2'),
  box('Candidates', '', '1 1a 1b 1c 1d 2 3 4'),
  box('Leaders', '', '1 2 3 3a 3b 4'),
  box('InstallSnapshot', 'order, term, leaderId, lastIncludedIndex, lastIncludedTerm', ''),
  box('InstallSnapshot', 'offset, data, done, result term', '1 2 3 4 5 6 7 8'),
  box('InstallSnapshot', 'caption', ''),
].flat()

test('every line of Figures 2 and 13 has one row, which names its code', (t) => {
  t.deepEqual(
    figureRows.flatMap(({ place, code }) => (code.includes('`') ? [place] : [])),
    figureLines,
  )
})

test('every difference refers to a line of a figure or a section of the paper', (t) => {
  t.true(differences.length > 20)
  t.deepEqual(
    differences
      .flatMap(([where = '']) => where.split(', '))
      .filter((place) => !figureLines.includes(place) && !/^§[5-8](\.\d)*$/.test(place)),
    [],
  )
})

test('every test in the traceability tables exists', (t) => {
  t.true(rows.length > 100)
  t.deepEqual(
    rows.flatMap(({ titles }) => titles).filter((title) => !testTitles.includes(title)),
    [],
  )
})

test('every definition and conjunct in the traceability tables is in the specification', (t) => {
  const quoted = rows.flatMap(({ specification }) => quotedIn(specification))
  t.true(quoted.length > 100)
  t.deepEqual(
    quoted.filter((text) => !isInSpec(text)),
    [],
  )
})

test('every function and field in the traceability tables is in the core or the host', (t) => {
  const quoted = rows.flatMap(({ code }) => quotedIn(code))
  t.true(quoted.length > 100)
  t.deepEqual(
    quoted.filter((text) => !isInCode(text)),
    [],
  )
})

test('a search for a variable or argument of Figure 2 finds the core and Raft in one page', (t) => {
  const names = figureLines.flatMap(
    (line) => /^(?:State|AppendEntries|RequestVote): (?!persistence)(\w+)$/.exec(line)?.[1] ?? [],
  )
  t.true(names.includes('leaderId'))
  for (const text of [core, readFileSync('docs/learn/raft-in-one-page.md', 'utf8')])
    t.deepEqual(
      names.filter((name) => !text.includes(name)),
      [],
    )
})
