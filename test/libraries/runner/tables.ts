/**
 * Generates the table in `docs/results/implementations.md`, which goes between the markers
 * `<!-- measured -->` and `<!-- /measured -->`.
 */
import { readFileSync } from 'node:fs'
import { anchorOf } from '../../../scripts/site/Links.ts'
import { count } from '../../../src/report/Format.ts'
import type { ConfirmedBug, Row } from './Row.ts'
import { SECTIONS, sections, type TableSection } from './sections.ts'

export const PAGE = 'docs/results/implementations.md'
/**
 * The file that stores every library's latest results, so that one library can be measured again
 * without the toolchains of the others.
 */
export const MEASURED = 'traces/peers/measured.json'

export const measured = (): readonly Row[] =>
  JSON.parse(readFileSync(MEASURED, 'utf8')) as readonly Row[]

export const titleOf = ({ name, version }: Row): string => `${name} ${version}`

/** A section with fewer steps than this is listed as barely tested. */
const MIN_STEPS = 10

/** Returns the names of the sections that satisfy the predicate, separated by commas. */
const sectionNames = (isIncluded: (section: TableSection) => boolean): string =>
  sections
    .filter(isIncluded)
    .map((section) => SECTIONS[section][0])
    .join(', ')

/** Returns the most serious kind of finding, and the sections in which it occurs. */
const resultOf = ({ name, bugs }: Row): string => {
  const cell = (symbol: string, label: string, found: readonly ConfirmedBug[]): string => {
    const where = sectionNames((section) => found.some((bug) => bug.section === section))
    return `${symbol} [${label}](bugs-found.md#${anchorOf(name)}): ${where}`
  }
  const serious = bugs.filter(({ losesData }) => losesData)
  if (serious.length > 0) return cell('🔴', '**Risk of data loss**', serious)
  return bugs.length > 0 ? cell('🟡', 'Minor finding', bugs) : '🟢 No bug found'
}

const coverageOf = ({ events, taken }: Row): string => {
  const untested = sectionNames((section) => taken[section] === undefined)
  const rare = sectionNames((section) => (taken[section] ?? MIN_STEPS) < MIN_STEPS)
  return [
    `${count(events)} events.`,
    ...(rare === '' ? [] : [`Barely tested: ${rare}.`]),
    ...(untested === '' ? [] : [`Not tested: ${untested}.`]),
  ].join(' ')
}

/** Returns a library's cells in the table: its title, its result, and the coverage of its runs. */
export const cellsOf = (row: Row): readonly string[] => [
  `${titleOf(row)} (${row.language})`,
  resultOf(row),
  coverageOf(row),
]

/** Returns the page with its table regenerated from `rows`, leaving all other text unchanged. */
export const withTable = (page: string, rows: readonly Row[]): string => {
  const table = [['Library', 'Result', 'Coverage'], ['---', '---', '---'], ...rows.map(cellsOf)]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n')
  return page.replace(
    /(?<=<!-- measured -->)[^]*?(?=<!-- \/measured -->)/,
    () => `\n\n${table}\n\n`,
  )
}
