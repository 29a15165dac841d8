/** Which vector shows which goal. */
import { excuseFor } from './Excuses.ts'
import { type Goal, goals, pairsIn, shownBy } from './Goals.ts'
import type { Chosen } from './Search.ts'
import { rightStep } from './Step.ts'

export interface Coverage {
  /** The id of the first vector that shows each, among those with the fewest options. */
  readonly shown: ReadonlyMap<Goal, string>
  readonly pairs: ReadonlyMap<string, string>
  /** With neither a vector nor an excuse. */
  readonly open: readonly Goal[]
}

export const coverageOf = (vectors: readonly Chosen[]): Coverage => {
  const shown = new Map<Goal, string>()
  const pairs = new Map<string, string>()
  const rest = () => goals.filter((goal) => !shown.has(goal))
  for (const vector of vectors.toSorted(
    (a, b) => a.setting.options.length - b.setting.options.length,
  )) {
    const step = rightStep(vector)
    for (const goal of shownBy(vector, step, rest())) shown.set(goal, vector.id)
    for (const pair of pairsIn(vector, step)) if (!pairs.has(pair)) pairs.set(pair, vector.id)
  }
  return { shown, pairs, open: rest().filter((goal) => excuseFor(goal) === undefined) }
}

/** What is wrong with a coverage, a line each. */
export const flawsOf = ({ shown, open }: Coverage): readonly string[] => [
  ...open.map(({ name }) => `no vector and no excuse: ${name}`),
  ...[...shown]
    .filter(([goal]) => excuseFor(goal))
    .map(([{ name }, id]) => `has an excuse, though ${id} shows it: ${name}`),
]

const headings = {
  conjunct: 'Conjuncts',
  disjunct: 'Disjuncts',
  boundary: 'Boundaries',
  mutant: 'Wrong cores',
}

/** In Markdown. */
export const table = (
  head: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string =>
  [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n')

/** The page `coverage.md`. */
export const pageOf = ({ shown, pairs }: Coverage): string => {
  const kinds = Object.entries(headings).map(([kind, heading]) => ({
    heading,
    all: goals.filter((goal) => goal.kind === kind),
  }))
  const sums = kinds.map(({ heading, all }) => [
    heading,
    all.length,
    all.filter((goal) => shown.has(goal)).length,
    all.filter(excuseFor).length,
  ])
  return `${[
    '# What the vectors cover',
    'Written by `npm run generate -- vectors`. [What it means](../../docs/Vectors.md#how-they-are-chosen).',
    table(
      ['', 'all', 'with a vector', 'with a reason'],
      [...sums, ['Pairs of actions', '', pairs.size, '']],
    ),
    ...kinds.flatMap(({ heading, all }) => [
      `## ${heading}`,
      table(
        ['what', 'its vector, or why there is none'],
        all.map((goal) => [goal.name, shown.get(goal) ?? excuseFor(goal) ?? 'MISSING']),
      ),
    ]),
    '## Pairs of actions',
    table(['what', 'its vector'], [...pairs].sort()),
  ].join('\n\n')}\n`
}
