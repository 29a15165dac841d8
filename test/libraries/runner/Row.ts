/** What the runs of one version of a library come to: its part of the tables. */
import type { Finding } from '../../../src/adapter/gallery/Bug.ts'
import type { Bug, LibraryCluster, Library, Reading } from './Peer.ts'
import { sectionOf, type Section } from './sections.ts'
import { explains, type Verdict } from './Verdict.ts'

export interface Tried {
  readonly cluster: Pick<LibraryCluster, 'name' | 'bugs'>
  readonly verdicts: readonly Verdict[]
}

export interface Found extends Reading, Pick<Bug, 'what' | 'seed' | 'schedule'> {
  readonly cluster: string
}

export interface Row extends Library {
  /** The arguments of `npm run verify -- libraries` that measure it again. */
  readonly command: string
  readonly runs: number
  readonly events: number
  /** How often an action of each section was taken. */
  readonly taken: Partial<Record<Section, number>>
  /** The kinds of difference that none of its bugs explains. */
  readonly differs: readonly string[]
  readonly bugs: readonly Found[]
  /** By bug of the gallery `HAS_IT`, `HAS_NOT`, or why it cannot be tried. */
  readonly gallery?: Readonly<Record<string, string>>
}

export const HAS_IT = 'has it'
export const HAS_NOT = 'has not'

const outcomeOf = ({ isOrdered = false }: Library, finding: Finding): string => {
  if (finding.verdict === 'cannot be tried') return finding.why
  return isOrdered && finding.reordered && finding.verdict === HAS_NOT
    ? 'the run repeats or reorders messages, which the links of the library do not'
    : finding.verdict
}

/** One for each place in the code, though several clusters show it. */
const foundIn = (tried: readonly Tried[]): readonly Found[] =>
  tried
    .flatMap(({ cluster: { name, bugs = [] } }) =>
      bugs.map(({ what, seed, schedule, read }) => {
        if (read === undefined) throw new Error(`${name}: nobody has read the code for: ${what}`)
        return {
          what,
          cluster: name,
          ...(seed && { seed }),
          ...(schedule && { schedule }),
          ...read,
        }
      }),
    )
    .filter((bug, k, all) => all.findIndex(({ code }) => code === bug.code) === k)

/** @param findings those of the gallery, if the library has an adapter */
export const rowOf = (
  library: Library,
  command: string,
  tried: readonly Tried[],
  findings?: readonly Finding[],
): Row => {
  const verdicts = tried.flatMap((one) => one.verdicts)
  const bugs = tried.flatMap(({ cluster }) => cluster.bugs ?? [])
  const taken: Row['taken'] = {}
  for (const [action, count] of verdicts.flatMap(({ coverage }) =>
    Object.entries(coverage.actions),
  )) {
    const section = sectionOf(action)
    if (section !== undefined) taken[section] = (taken[section] ?? 0) + count
  }
  const kinds = verdicts
    .flatMap(({ differences }) => differences.kinds)
    .filter((one) => !bugs.some((bug) => explains(bug, one)))
  return {
    ...library,
    command,
    runs: verdicts.length,
    events: verdicts.reduce((sum, { events }) => sum + events, 0),
    taken,
    differs: [...new Set(kinds.map(({ kind }) => kind))].toSorted(),
    bugs: foundIn(tried),
    ...(findings && {
      gallery: Object.fromEntries(findings.map((one) => [one.name, outcomeOf(library, one)])),
    }),
  }
}

/** Why a row must not be published: an accusation that nobody has read, or one that no run backs. */
export const unbacked = ({ bugs, gallery = {}, excused = {} }: Row): readonly string[] => {
  const shown = Object.keys(gallery).filter((name) => gallery[name] === HAS_IT)
  const read = [...bugs.flatMap(({ like = [] }) => like), ...Object.keys(excused)]
  return [
    ...shown
      .filter((name) => !read.includes(name))
      .map(
        (name) =>
          `the gallery shows ${name}: read the library's code, and add it to the bugs of the peer`,
      ),
    ...bugs
      .filter(
        ({ seed, schedule, like = [] }) =>
          (seed ?? schedule) === undefined && !like.some((name) => shown.includes(name)),
      )
      .map(({ what }) => `the gallery does not show it: ${what}`),
  ]
}
