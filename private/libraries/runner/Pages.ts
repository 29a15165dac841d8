/** Generates the parts of the results pages that lie between `<!-- NAME -->` and `<!-- /NAME -->`. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import type { ActionName } from '../../../src/raft/Actions.ts'
import { plural } from '../../../src/report/Format.ts'
import { LIBRARIES } from './Libraries.ts'
import type { Library, LibraryBug, LibraryFeature } from './Library.ts'
import {
  applicableTests,
  hasResult,
  type LibraryResults,
  resultsFileOf,
  savedResultsOf,
} from './Results.ts'

export interface MeasuredLibrary {
  readonly library: Library
  readonly results: LibraryResults
}

interface FeatureColumn {
  readonly title: string
  /** The actions whose steps the column counts, or the name of a total. */
  readonly counts: readonly ActionName[] | 'reads'
  /** The library lacks the feature if it lacks all of these options. */
  readonly options?: readonly LibraryFeature[]
}

const COLUMNS: readonly FeatureColumn[] = [
  { title: 'Elections', counts: ['BecomeLeader'] },
  { title: 'Commits', counts: ['AdvanceCommitIndex'] },
  { title: 'Restarts', counts: ['Restart'] },
  {
    title: 'Membership changes',
    counts: ['AddServer', 'RemoveServer', 'ChangeConfiguration'],
    options: ['SingleServerChanges', 'JointConsensus'],
  },
  { title: 'Snapshots', counts: ['TakeSnapshot'], options: ['Compaction'] },
  { title: 'Pre-votes', counts: ['BecomePreCandidate'], options: ['PreVote'] },
  { title: 'Transfers', counts: ['TransferLeadership'], options: ['LeadershipTransfer'] },
  { title: 'Reads', counts: 'reads', options: ['ReadIndex', 'LeaseRead'] },
]

/** A feature with fewer steps than this is marked as barely tested. */
const MIN_STEPS = 20

const featureCell = ({ library, results }: MeasuredLibrary, column: FeatureColumn): string => {
  const steps =
    column.counts === 'reads'
      ? results.reads
      : column.counts.reduce((sum, action) => sum + (results.actions[action] ?? 0), 0)
  if (steps >= MIN_STEPS) return '✓'
  if (steps > 0) return `⚠️ only ${steps}`
  return column.options?.every((option) => option in library.lacks) === true ? '–' : '⚠️ not tested'
}

/** The title of each group of bugs. Only the first two groups count toward the headline. */
const GROUPS = {
  safety: 'Safety bugs',
  other: 'Other bugs',
  reading: 'Found by reading',
  unrecorded: 'Origin unclear',
  fixed: 'Fixed in a later release',
  untested: 'Latest release untested',
}

type BugGroup = keyof typeof GROUPS

/** Returns the only group that counts a finding, or undefined if the finding is not a bug. */
const groupOf = ({ impact, foundBy, latestRelease }: LibraryBug): BugGroup | undefined => {
  if (impact === 'none') return undefined
  if (latestRelease !== 'affected') return latestRelease === 'fixed' ? 'fixed' : 'untested'
  if (foundBy !== 'tool') return foundBy === 'reading' ? 'reading' : 'unrecorded'
  return impact
}

const countIn = (bugs: readonly LibraryBug[], ...groups: readonly BugGroup[]): number =>
  bugs.filter((bug) => groups.some((group) => group === groupOf(bug))).length

const headline = (libraries: readonly Library[]): string => {
  const all = libraries.flatMap(({ bugs }) => bugs)
  const affected = libraries.filter(({ bugs }) => countIn(bugs, 'safety', 'other') > 0)
  return [
    plural(countIn(all, 'safety', 'other'), 'bug'),
    `in recent releases of ${affected.length} Raft libraries,`,
    `including ${countIn(all, 'safety')} that can lose or corrupt data or serve stale reads`,
  ].join(' ')
}

const countsRow = ({ name, bugs }: Pick<Library, 'name' | 'bugs'>): readonly string[] => [
  name,
  ...(Object.keys(GROUPS) as BugGroup[]).map((group) => String(countIn(bugs, group) || '–')),
]

const findingsCells = ({ bugs }: Library): readonly string[] => [
  (['safety', 'other'] as const)
    .filter((group) => countIn(bugs, group) > 0)
    .map((group) => `${countIn(bugs, group)} ${group}`)
    .join(', ') || '–',
  String(countIn(bugs, 'reading', 'unrecorded', 'fixed', 'untested') || '–'),
]

const galleryCell = ({ library, results }: MeasuredLibrary): string => {
  const applicable = applicableTests(library, results)
  if (library.isThreaded) return `0 of ${applicable.length} (threaded)`
  const { length } = applicable.filter((name) => hasResult(results.gallery[name]))
  return `${length} of ${applicable.length} (${Math.floor((100 * length) / applicable.length)}%)`
}

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')

/** Omits the numbers of runs and events, which change with the speed of the machine and of the checker. */
const summaryRow = (measured: MeasuredLibrary): readonly string[] => {
  const { name, url, language, version, released } = measured.library
  return [
    `[${name}](${url})`,
    language,
    version,
    released,
    ...findingsCells(measured.library),
    galleryCell(measured),
  ]
}

const IMPACTS = { safety: 'Safety bug', other: 'Other bug', none: 'Not a bug (no observed harm)' }
const ORIGINS = {
  tool: 'found by the tool',
  reading: 'found by reading',
  unknown: 'origin unclear',
}
const RELEASES = { affected: 'present in', fixed: 'fixed as of', unknown: 'not tested on' }

const classificationOf = ({ version, newerVersion = version }: Library, bug: LibraryBug): string =>
  `${IMPACTS[bug.impact]}, ${ORIGINS[bug.foundBy]}, ${RELEASES[bug.latestRelease]} ${newerVersion}`

const publicSections = (library: Library): readonly string[] =>
  library.bugs
    .filter(({ isPublic }) => isPublic)
    .flatMap((bug) => [
      `### ${library.name}: ${bug.title}`,
      bug.details,
      [
        `- **Classification:** ${classificationOf(library, bug)}`,
        `- **Source in ${library.version}:** \`${bug.code}\``,
        `- **Upstream:** ${bug.status}`,
      ].join('\n'),
    ])

const privateSection = (library: Library): readonly string[] => [
  `### ${library.name} ${library.version}`,
  table(
    ['Finding', 'Classification', 'Public', 'Conditions and impact', 'Upstream'],
    library.bugs.map((bug) => [
      bug.report === undefined ? bug.title : `[${bug.title}](${bug.report}.md)`,
      classificationOf(library, bug),
      bug.isPublic ? 'Yes' : 'No',
      `${bug.details} (\`${bug.code}\`)`,
      bug.status,
    ]),
  ),
]

const block = (...paragraphs: readonly string[]): string => ['', ...paragraphs, ''].join('\n\n')

/** Returns the generated parts of the pages, by name. `headline` is a phrase within a sentence. */
export const generatedParts = (
  all: readonly MeasuredLibrary[],
): Readonly<Record<string, string>> => {
  const libraries = all.map(({ library }) => library)
  const total = { name: '**Total**', bugs: libraries.flatMap(({ bugs }) => bugs) }
  const release = ['Library', 'Language', 'Version', 'Released']
  return {
    headline: headline(libraries),
    summary: block(table([...release, 'Bugs', 'Not counted', 'Gallery'], all.map(summaryRow))),
    features: block(
      table(
        ['Library', ...COLUMNS.map(({ title }) => title)],
        all.map((each) => [each.library.name, ...COLUMNS.map((it) => featureCell(each, it))]),
      ),
    ),
    counts: block(
      table(['Library', ...Object.values(GROUPS)], [...libraries, total].map(countsRow)),
    ),
    'public-bugs': block(...libraries.flatMap(publicSections)),
    'all-findings': block(...libraries.flatMap(privateSection)),
  }
}

export const RESULTS_PAGES = [
  'README.md',
  'docs/README.md',
  'docs/results/implementations.md',
  'docs/results/bugs-found.md',
  'private/reports/README.md',
]

/** Returns a page with its generated parts replaced. */
export const withResults = (page: string, all: readonly MeasuredLibrary[]): string =>
  Object.entries(generatedParts(all)).reduce(
    (text, [name, part]) =>
      text.replace(new RegExp(`(?<=<!-- ${name} -->)[^]*?(?=<!-- /${name} -->)`), () => part),
    page,
  )

/** Regenerates the pages from the description and the saved results of each library. */
export const writeResultsPages = (): void => {
  const all = LIBRARIES.filter((library) => existsSync(resultsFileOf(library))).map((library) => ({
    library,
    results: savedResultsOf(library),
  }))
  for (const page of RESULTS_PAGES)
    writeFileSync(page, withResults(readFileSync(page, 'utf8'), all))
}
