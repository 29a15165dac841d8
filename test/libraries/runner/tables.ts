/**
 * Generates the tables in `docs/Implementations.md`. Each table goes between the markers
 * `<!-- measured NAME -->` and `<!-- /measured -->`.
 */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { count } from '../../../src/report/Format.ts'
import { AFFECTED, NOT_AFFECTED, type ConfirmedBug, type Row } from './Row.ts'
import { SECTIONS, sectionOf, sections, type TableSection } from './sections.ts'

export const PAGE = 'docs/Implementations.md'
/**
 * The file that stores every library's latest results, so that one library can be measured again
 * without the toolchains of the others.
 */
export const MEASURED = 'traces/peers/measured.json'

export const measured = (): readonly Row[] =>
  JSON.parse(readFileSync(MEASURED, 'utf8')) as readonly Row[]

export const titleOf = ({ name, version }: Row): string => `${name} ${version}`

/** Returns the repository path of the saved trace for a schedule. */
export const savedTracePath = (cluster: string, schedule: string): string =>
  `traces/peers/${cluster}-${basename(schedule)}.ndjson`

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')

const code = (text: string): string => `\`${text}\``

const gradeOf = ({ bugs, taken, deviations }: Row, section: TableSection): string => {
  const found = bugs.filter((bug) => bug.section === section)
  if (found.length > 0) {
    const result = ['violates', 'deviates'].find((one) => found.some((bug) => bug.result === one))
    const bug = found.some(({ losesData }) => losesData) ? '**bug, can lose data**' : 'bug'
    return `${result === undefined ? '' : `${result}: `}[${bug}](#the-bugs)`
  }
  const steps = taken[section]
  if (steps === undefined) return 'not tested'
  return `${deviations.some((name) => sectionOf(name) === section) ? 'deviates' : 'conforms'} (${count(steps)})`
}

const bySections = (rows: readonly Row[]): string =>
  table(
    ['implementation', ...sections.map((one) => SECTIONS[one][0])],
    rows.map((row) => [
      `${titleOf(row)}, ${row.language}`,
      ...sections.map((one) => gradeOf(row, one)),
    ]),
  )

const runs = (rows: readonly Row[]): string =>
  table(
    [
      'implementation',
      code('npm run verify -- libraries'),
      'runs',
      'lines checked',
      'harmless deviations',
    ],
    rows.map((row) => [
      titleOf(row),
      code(row.command),
      count(row.runs),
      count(row.events),
      row.deviations.map(code).join(', '),
    ]),
  )

const runOf = ({ cluster, seed, schedule, savedTrace, like = [] }: ConfirmedBug): string => {
  if (savedTrace !== undefined) return `[trace](../${savedTrace})`
  if (schedule !== undefined)
    return `[schedule](../test/libraries/${schedule}.schedule), [trace](../${savedTracePath(cluster, schedule)})`
  return seed === undefined
    ? `gallery run ${like.map(code).join(', ')}`
    : `seed ${seed} of ${cluster}`
}

const bugs = (rows: readonly Row[]): string =>
  table(
    [
      'implementation',
      'section',
      'bug',
      'can lose data',
      'source location',
      'reproduced by',
      'report',
    ],
    rows.flatMap((row) =>
      row.bugs.map((bug) => [
        titleOf(row),
        SECTIONS[bug.section][0],
        bug.what,
        bug.losesData ? '**yes**' : 'no',
        code(bug.code),
        runOf(bug),
        bug.report,
      ]),
    ),
  )

/** Returns the table of gallery bugs by library. Explanations become numbered notes below it. */
const byBugs = (all: readonly Row[]): string => {
  const rows = all.filter(({ gallery, noAdapter }) => gallery ?? noAdapter)
  const reasons = new Set<string>()
  const note = (why: string): number => [...reasons.add(why)].indexOf(why) + 1
  const cellOf = (row: Row, name: string): string => {
    const outcome =
      row.gallery?.[name] ??
      row.noAdapter ??
      'this bug was added to the gallery after the library was measured'
    const excuse = row.excused?.[name]
    if (outcome === AFFECTED)
      return excuse === undefined ? '**affected**' : `symptom (${note(excuse)})`
    if (row.bugs.some(({ like }) => like?.includes(name))) return '**affected** †'
    return outcome === NOT_AFFECTED ? outcome : `? (${note(outcome)})`
  }
  const names = new Set(rows.flatMap(({ gallery = {} }) => Object.keys(gallery)))
  const cells = [...names].map((name) => [name, ...rows.map((row) => cellOf(row, name))])
  return [
    table(['bug', ...rows.map(titleOf)], cells),
    '',
    ...[...reasons].map((why, k) => `${k + 1}. ${why}`),
  ].join('\n')
}

/** Returns the page with its tables regenerated from `rows`, leaving all other text unchanged. */
export const withTables = (page: string, rows: readonly Row[]): string =>
  Object.entries({ bySections, runs, bugs, byBugs }).reduce(
    (text, [name, tableOf]) =>
      text.replace(
        new RegExp(`(?<=<!-- measured ${name} -->)[^]*?(?=<!-- /measured -->)`),
        () => `\n\n${tableOf(rows)}\n\n`,
      ),
    page,
  )
