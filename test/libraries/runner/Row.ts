/**
 * Summarizes the results for one library version as a row of the table in
 * `docs/results/implementations.md`.
 */
import type { GalleryFinding } from '../../../src/adapter/gallery/GalleryBug.ts'
import type { LibraryBug, LibraryCluster, Library, BugAnalysis } from './LibrarySuite.ts'
import { sectionOf, type TableSection } from './sections.ts'
import { isShownBy, isViolatedBy, type CheckOutput } from './CheckOutput.ts'

export interface ClusterResult {
  readonly cluster: Pick<LibraryCluster, 'name' | 'bugs'>
  readonly verdicts: readonly CheckOutput[]
}

export interface ConfirmedBug
  extends BugAnalysis, Pick<LibraryBug, 'what' | 'seed' | 'savedTrace'> {
  readonly cluster: string
  /** The most serious result that the bug caused in `check`. Absent if only `fuzz` found it. */
  readonly result?: 'violates' | 'deviates'
}

export interface Row extends Library {
  /** The arguments to `npm run verify -- libraries` that reproduce this row. */
  readonly command: string
  readonly runs: number
  readonly events: number
  /** For each section of the paper, the number of times that its actions occurred in the runs. */
  readonly taken: Partial<Record<TableSection, number>>
  /** The benign and accepted deviations. */
  readonly deviations: readonly string[]
  readonly bugs: readonly ConfirmedBug[]
  /** For each gallery run, `AFFECTED`, `NOT_AFFECTED`, or the reason why it was not tested. */
  readonly gallery?: Readonly<Record<string, string>>
}

export const AFFECTED = 'affected'
const NOT_AFFECTED = 'not affected'

const outcomeOf = ({ isOrdered = false }: Library, finding: GalleryFinding): string => {
  if (finding.verdict === 'not tested') return finding.why
  return isOrdered && finding.reordered && finding.verdict === NOT_AFFECTED
    ? "the run duplicates or reorders messages, which the library's transport never does"
    : finding.verdict
}

const resultOf = (
  bug: LibraryBug,
  verdicts: readonly CheckOutput[],
): Pick<ConfirmedBug, 'result'> => {
  if (verdicts.some((one) => isViolatedBy(bug, one))) return { result: 'violates' }
  return verdicts.some((one) => isShownBy(bug, one)) ? { result: 'deviates' } : {}
}

/** Returns the known bugs, one per source location. Throws if a bug has no analysis. */
const confirmedBugs = (results: readonly ClusterResult[]): readonly ConfirmedBug[] =>
  results
    .flatMap(({ cluster: { name, bugs = [] }, verdicts }) =>
      bugs.map((bug) => {
        const { what, seed, savedTrace, analysis } = bug
        if (analysis === undefined)
          throw new Error(
            `${name}: bug "${what}" has no analysis; find its cause in the source code`,
          )
        return {
          what,
          cluster: name,
          ...(seed && { seed }),
          ...(savedTrace && { savedTrace }),
          ...resultOf(bug, verdicts),
          ...analysis,
        }
      }),
    )
    .filter((bug, k, all) => all.findIndex(({ code }) => code === bug.code) === k)

/**
 * Returns the table row for a library, combining the results of all its clusters.
 *
 * @param findings The bug gallery's results, if the library has an adapter.
 */
export const rowOf = (
  library: Library,
  command: string,
  results: readonly ClusterResult[],
  findings?: readonly GalleryFinding[],
): Row => {
  const verdicts = results.flatMap((one) => one.verdicts)
  const taken: Row['taken'] = {}
  for (const [action, count] of verdicts.flatMap(({ coverage }) =>
    Object.entries(coverage.actions),
  )) {
    const section = sectionOf(action)
    if (section !== undefined) taken[section] = (taken[section] ?? 0) + count
  }
  const harmless = verdicts
    .flatMap(({ deviations }) => deviations)
    .filter(({ kind, accepted }) => kind === 'benign' || accepted)
  return {
    ...library,
    command,
    runs: verdicts.length,
    events: verdicts.reduce((sum, { events }) => sum + events, 0),
    taken,
    deviations: [...new Set(harmless.map(({ name }) => name))].toSorted(),
    bugs: confirmedBugs(results),
    ...(findings && {
      gallery: Object.fromEntries(findings.map((one) => [one.name, outcomeOf(library, one)])),
    }),
  }
}

/**
 * Returns the reasons why a library's table row must not be published, or an empty list. Every
 * reported bug needs both a run that reproduces it and an analysis of the library's source code.
 */
export const unsupportedClaims = ({ bugs, gallery = {}, excused = {} }: Row): readonly string[] => {
  const reproduced = Object.keys(gallery).filter((name) => gallery[name] === AFFECTED)
  const analyzed = [...bugs.flatMap(({ like = [] }) => like), ...Object.keys(excused)]
  return [
    ...reproduced
      .filter((name) => !analyzed.includes(name))
      .map(
        (name) =>
          `the gallery reproduces ${name}: confirm it in the library's source code and add it to the known bugs`,
      ),
    ...bugs
      .filter(
        ({ seed, savedTrace, like = [] }) =>
          (seed ?? savedTrace) === undefined && !like.some((name) => reproduced.includes(name)),
      )
      .map(({ what }) => `the gallery does not reproduce this known bug: ${what}`),
  ]
}
