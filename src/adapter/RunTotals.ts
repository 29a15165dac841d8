/** Aggregates the reports of several adapter runs. */
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { DeviationSummary, DeviationGroup } from '../check/deviations/TolerantChecker.ts'
import type { RunReport } from './AdapterRun.ts'

export interface RunTotals extends Omit<RunReport, 'check'> {
  readonly runs: number
  /** The number of runs in which the implementation accepted no input. */
  readonly idle: number
  readonly coverage: CoverageReport
  /** The number of times that each property of Figure 3 was evaluated. */
  readonly properties: Readonly<Record<string, number>>
}

type Counts = Readonly<Record<string, number>>

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0)

const sumCounts = (all: readonly Counts[]): Counts => {
  const total: Record<string, number> = {}
  for (const counts of all)
    for (const [name, n] of Object.entries(counts)) total[name] = (total[name] ?? 0) + n
  return total
}

/** Returns the names that appear in one of `lists` and have no count in any run. */
const neverCounted = (lists: readonly (readonly string[])[], counts: Counts): readonly string[] =>
  [...new Set(lists.flat())].filter((name) => counts[name] === undefined)

const differencesOf = (all: readonly DeviationSummary[]): DeviationSummary => {
  const kinds = new Map<string, DeviationGroup>()
  for (const one of all.flatMap((differences) => differences.kinds)) {
    const { lines = 0, first = one.first } = kinds.get(one.kind) ?? {}
    kinds.set(one.kind, { ...one, first, lines: lines + one.lines })
  }
  return { kinds: [...kinds.values()], promises: sumCounts(all.map(({ promises }) => promises)) }
}

/** Returns the sums of the counts, coverage, and deviations in `reports`. */
export const sumReports = (reports: readonly RunReport[]): RunTotals => {
  const coverages = reports.map(({ check }) => check.coverage)
  const fields = sumCounts(coverages.map((coverage) => coverage.fields))
  const actions = sumCounts(coverages.map((coverage) => coverage.actions))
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
      fieldsNeverObserved: neverCounted(
        coverages.map(({ fieldsNeverObserved }) => fieldsNeverObserved),
        fields,
      ),
      actionsNeverTaken: neverCounted(
        coverages.map(({ actionsNeverTaken }) => actionsNeverTaken),
        actions,
      ),
    },
    properties: sumCounts(reports.map(({ check }) => check.properties)),
    differences: differencesOf(reports.map(({ differences }) => differences)),
  }
}
