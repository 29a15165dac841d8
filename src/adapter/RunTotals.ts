/** Aggregates the reports of several adapter runs. */
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { DeviationGroup } from '../check/ConformanceResult.ts'
import { SAFETY_RULE_NAMES, type SafetyRule } from '../safety/Rules.ts'
import type { SafetyViolation } from '../safety/SafetyResult.ts'
import type { RunReport } from './AdapterRun.ts'

export interface RunTotals extends Omit<RunReport, 'verdict' | 'safety' | 'conformance'> {
  readonly runs: number
  /** The number of runs in which the implementation accepted no input. */
  readonly idle: number
  readonly coverage: CoverageReport
  readonly deviations: readonly DeviationGroup[]
  /** The first violation of each rule. */
  readonly violations: readonly SafetyViolation[]
  /** The safety rules that no run checked fully. */
  readonly uncheckedRules: readonly SafetyRule[]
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

const sumDeviations = (all: readonly DeviationGroup[]): readonly DeviationGroup[] => {
  const groups = new Map<string, DeviationGroup>()
  for (const group of all) {
    const known = groups.get(group.name)
    groups.set(group.name, known ? { ...known, lines: known.lines + group.lines } : group)
  }
  return [...groups.values()]
}

/** Returns the sums of the counts, coverage, and findings in `reports`. */
export const sumReports = (reports: readonly RunReport[]): RunTotals => {
  const coverages = reports.map(({ conformance }) => conformance.coverage)
  const fields = sumCounts(coverages.map((coverage) => coverage.fields))
  const actions = sumCounts(coverages.map((coverage) => coverage.actions))
  const violations = reports.flatMap(({ safety }) => safety.violations)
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
    deviations: sumDeviations(reports.flatMap(({ conformance }) => conformance.deviations)),
    violations: SAFETY_RULE_NAMES.flatMap(
      (name) => violations.find(({ rule }) => rule === name) ?? [],
    ),
    uncheckedRules: SAFETY_RULE_NAMES.filter((rule) =>
      reports.every(({ safety }) => !['checked', 'violated'].includes(safety.rules[rule].status)),
    ),
  }
}
