/** What several runs of an implementation come to together. */
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { Differences, KindOfDifference } from '../check/differences/GoingOn.ts'
import type { RunReport } from './Run.ts'

export interface Total extends Omit<RunReport, 'check'> {
  readonly runs: number
  /** Runs in which nothing could be asked for. */
  readonly idle: number
  readonly coverage: CoverageReport
  /** How often each property of Figure 3 was evaluated. */
  readonly properties: Readonly<Record<string, number>>
}

type Counts = Readonly<Record<string, number>>

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

const sumOf = (all: readonly Counts[]): Counts => {
  const total: Record<string, number> = {}
  for (const counts of all)
    for (const [name, n] of Object.entries(counts)) total[name] = (total[name] ?? 0) + n
  return total
}

/** What some runs lack and no run has. */
const missing = (lists: readonly (readonly string[])[], counts: Counts): readonly string[] =>
  [...new Set(lists.flat())].filter((name) => counts[name] === undefined)

const differencesOf = (all: readonly Differences[]): Differences => {
  const kinds = new Map<string, KindOfDifference>()
  for (const one of all.flatMap((differences) => differences.kinds)) {
    const { lines = 0, first = one.first } = kinds.get(one.kind) ?? {}
    kinds.set(one.kind, { ...one, first, lines: lines + one.lines })
  }
  return { kinds: [...kinds.values()], promises: sumOf(all.map(({ promises }) => promises)) }
}

export const totalOf = (reports: readonly RunReport[]): Total => {
  const coverages = reports.map(({ check }) => check.coverage)
  const fields = sumOf(coverages.map((coverage) => coverage.fields))
  const actions = sumOf(coverages.map((coverage) => coverage.actions))
  return {
    runs: reports.length,
    idle: reports.filter(({ driven }) => driven === 0).length,
    driven: sum(reports.map(({ driven }) => driven)),
    refused: sum(reports.map(({ refused }) => refused)),
    lost: sum(reports.map(({ lost }) => lost)),
    leftOut: sum(reports.map(({ leftOut }) => leftOut)),
    coverage: {
      fields,
      actions,
      fieldsNeverObserved: missing(
        coverages.map(({ fieldsNeverObserved }) => fieldsNeverObserved),
        fields,
      ),
      actionsNeverTaken: missing(
        coverages.map(({ actionsNeverTaken }) => actionsNeverTaken),
        actions,
      ),
    },
    properties: sumOf(reports.map(({ check }) => check.properties)),
    differences: differencesOf(reports.map(({ differences }) => differences)),
  }
}
