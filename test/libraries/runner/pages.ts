/** Generates the parts of the results pages that lie between `<!-- NAME -->` and `<!-- /NAME -->`. */
import { anchorOf } from '../../../scripts/site/Links.ts'
import type { ActionName } from '../../../src/raft/Actions.ts'
import { count, plural } from '../../../src/report/Format.ts'
import type { Library, LibraryBug, LibraryFeature } from './Library.ts'
import { applicableTests, hasResult, type LibraryResults } from './Results.ts'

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
  if (steps >= MIN_STEPS) return count(steps)
  if (steps > 0) return `⚠️ only ${steps}`
  return column.options?.every((option) => option in library.lacks) === true ? '–' : '⚠️ not tested'
}

const findingsCell = ({ name, bugs }: Library): string => {
  const serious = bugs.filter(({ losesData }) => losesData).length
  const link = (text: string) => `[${text}](bugs-found.md#${anchorOf(name)})`
  const parts = [
    ...(serious > 0 ? [`🔴 ${link(plural(serious, 'safety bug'))}`] : []),
    ...(bugs.length > serious ? [`🟡 ${link(plural(bugs.length - serious, 'other bug'))}`] : []),
  ]
  return parts.join(', ') || '🟢 No bug found'
}

const galleryCell = ({ library, results }: MeasuredLibrary): string => {
  const applicable = applicableTests(library, results)
  if (library.isThreaded) return `0 of ${applicable.length} (threaded)`
  const { length } = applicable.filter((name) => hasResult(results.gallery[name]))
  return `${length} of ${applicable.length} (${Math.floor((100 * length) / applicable.length)}%)`
}

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')

const summaryRow = (measured: MeasuredLibrary): readonly string[] => {
  const { name, language, version, released } = measured.library
  const { runs, events, inconclusive } = measured.results
  const open = inconclusive === 0 ? '' : ` (${count(inconclusive)} inconclusive)`
  return [
    ...[`[${name}](#${anchorOf(name)})`, language, version, released],
    findingsCell(measured.library),
    ...[`${count(runs)}${open}`, count(events), galleryCell(measured)],
  ]
}

/** Returns one list item per reason, which names everything that has this reason. */
const itemsByReason = (reasons: Readonly<Record<string, string>> = {}): readonly string[] =>
  [...new Set(Object.values(reasons))].map((reason) => {
    const names = Object.keys(reasons).filter((name) => reasons[name] === reason)
    return `${names.map((name) => `\`${name}\``).join(', ')}: ${reason}`
  })

const list = (title: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [`**${title}**`, items.map((item) => `- ${item}`).join('\n')]

const harnessSection = (library: Library): string => {
  const { id, name, url, harness, restrictions, accepted, lacks, alwaysUses } = library
  return [
    `### ${name}`,
    `[Library](${url}), [harness](../../test/libraries/${id}). ${harness}`,
    ...list('Restrictions', restrictions),
    ...list('Accepted deviations', itemsByReason(accepted)),
    ...list('Features that the library lacks', itemsByReason(lacks)),
    ...list('Options that are always on', itemsByReason(alwaysUses)),
  ].join('\n\n')
}

const bugRow = ({ title, losesData, details, code, status, report }: LibraryBug) => [
  `${losesData ? '🔴' : '🟡'} ${report === undefined ? title : `[${title}](../../disclosure/${report}.md)`}`,
  `${details} (\`${code}\`)`,
  status,
]

const bugSection = ({ name, version, bugs }: Library): string =>
  [
    `## ${name}`,
    `Version ${version}`,
    table(['Bug', 'Conditions and impact', 'Status'], bugs.map(bugRow)),
  ].join('\n\n')

/** Returns the generated parts of the pages, by name. */
export const generatedParts = (
  all: readonly MeasuredLibrary[],
): Readonly<Record<string, string>> => {
  const libraries = all.map(({ library }) => library)
  return {
    summary: table(
      ['Library', 'Language', 'Version', 'Released', 'Findings', 'Runs', 'Events', 'Gallery'],
      all.map(summaryRow),
    ),
    features: table(
      ['Library', ...COLUMNS.map(({ title }) => title)],
      all.map((each) => [each.library.name, ...COLUMNS.map((it) => featureCell(each, it))]),
    ),
    harnesses: libraries.map(harnessSection).join('\n\n'),
    bugs: libraries
      .filter(({ bugs }) => bugs.length > 0)
      .map(bugSection)
      .join('\n\n'),
  }
}

export const RESULTS_PAGES = ['docs/results/implementations.md', 'docs/results/bugs-found.md']

/** Returns a page with its generated parts replaced. */
export const withResults = (page: string, all: readonly MeasuredLibrary[]): string =>
  Object.entries(generatedParts(all)).reduce(
    (text, [name, part]) =>
      text.replace(
        new RegExp(`(?<=<!-- ${name} -->)[^]*?(?=<!-- /${name} -->)`),
        () => `\n\n${part}\n\n`,
      ),
    page,
  )
