/** Formats one report for all runs that are checked together. */
import { failsRun } from '../check/ConformanceResult.ts'
import { type Verdict, verdictOf } from '../check/Verdict.ts'
import type { CheckPolicy } from '../check/Verdict.ts'
import { SAFETY_RULE_NAMES } from '../safety/Rules.ts'
import {
  type Situation,
  type SituationCounts,
  sumSituations,
} from '../safety/situations/Situations.ts'
import { isEtcdLog } from '../trace/etcd/Header.ts'
import { notesByKind, type ReportedRun, showCheckedRun, showInferredOptions } from './Check.ts'
import { showAcceptForAll } from './Deviations.ts'
import { plural } from './Format.ts'
import {
  labeled,
  notReached,
  showEtcdLimits,
  showFaults,
  showMissingFields,
  showReach,
  showReachedSituations,
  titledList,
  wrapList,
} from './Reach.ts'
import { findUnmet, type UnmetRequirements } from './Requirements.ts'
import { showOutOfOrder } from './Safety.ts'
import {
  type CheckSummary,
  leadingLineOf,
  severityOf,
  showVerdictLine,
  summarize,
  type UncheckedRuns,
  type VerdictLine,
} from './Summary.ts'
import { showEmptyRun } from './TraceOutcome.ts'
import { briefGapsOf, gapsOf } from './UncheckedAspects.ts'

const MAX_NOTES_PER_KIND = 3

export interface SuiteOptions extends Pick<CheckPolicy, 'require'> {
  readonly verbose?: boolean | undefined
}

export interface SuiteReport {
  readonly summary: CheckSummary
  /** The whole report. */
  readonly text: readonly string[]
  /** The logging gaps and the situations of all runs. */
  readonly coverage: readonly string[]
  readonly unmet: UnmetRequirements | undefined
  /** The verdict of the runs that could be checked. */
  readonly verdict: Verdict
}

const titled = (title: string, rows: readonly string[]) =>
  rows.length === 0 ? [] : [title, ...rows]

/** Lists each distinct line once, with its number of runs unless all runs have it. */
const showOnce = (linesByRun: readonly (readonly string[])[], limit = Infinity) => {
  const runs = new Map<string, number>()
  for (const line of linesByRun.flat()) runs.set(line, (runs.get(line) ?? 0) + 1)
  const rows = Array.from(
    runs,
    ([line, n]) => `  ${line}${n === linesByRun.length ? '' : ` (${plural(n, 'run')})`}`,
  )
  const more = rows.length > limit ? [`  and ${rows.length - limit} more; --verbose shows all`] : []
  return [...rows.slice(0, limit), ...more]
}

/** Formats the notes of the runs that are not shown. Each kind of note has its own limit. */
const showOtherNotes = (runs: readonly ReportedRun[], isShown: (run: ReportedRun) => boolean) => {
  const notes = runs.map((run) =>
    isShown(run) ? [] : [showOutOfOrder(run.safety.outOfOrderAt), ...notesByKind(run)],
  )
  const kinds = notes.find(({ length }) => length > 0) ?? []
  return kinds.flatMap((_, kind) =>
    showOnce(
      notes.map((ofRun) => ofRun[kind] ?? []),
      MAX_NOTES_PER_KIND,
    ),
  )
}

const showToleratedDeviations = (runs: readonly ReportedRun[]): readonly string[] => {
  const tolerated = runs.flatMap(({ conformance, policy }) =>
    (conformance?.deviations ?? []).filter((each) => !failsRun(each, policy.strict)),
  )
  const names = (isBenign: boolean) =>
    wrapList([
      ...new Set(
        tolerated.flatMap(({ kind, acceptAs }) =>
          (kind === 'benign') === isBenign ? acceptAs : [],
        ),
      ),
    ])
  return [...labeled('benign', ...names(true)), ...labeled('accepted', ...names(false))]
}

/** Returns a key that is equal for runs with the same findings and the same advice. */
const findingsKey = (run: ReportedRun): string =>
  JSON.stringify([
    run.safety.violations.map(({ rule, assumptions }) => [rule, assumptions]),
    run.conformance?.conformance,
    run.conformance?.deviations
      .filter((each) => failsRun(each, run.policy.strict))
      .map(({ acceptAs }) => acceptAs),
    run.policy.waive,
    run.loggingMistake?.kind,
    run.loggingMistake?.server,
  ])

/** Returns the failed runs whose full report would add nothing to that of an earlier run. */
const findRepeats = (runs: readonly ReportedRun[]): ReadonlySet<ReportedRun> => {
  const seen = new Set<string>()
  const repeats = new Set<ReportedRun>()
  for (const run of runs.filter(({ verdict }) => verdict === 'failed')) {
    const key = findingsKey(run)
    const hasOwnAdvice = run.progress.warnings.length > 0 || run.undeclaredOption !== undefined
    if (seen.has(key) && !hasOwnAdvice) repeats.add(run)
    seen.add(key)
  }
  return repeats
}

const showRepeat = (run: ReportedRun): string =>
  `${showVerdictLine(leadingLineOf(run))} (as above; see --verbose)`

/** Formats the runs with findings, most serious first, and then counts all runs. */
const showRuns = (
  { runs, counts = '' }: CheckSummary,
  { empty }: UncheckedRuns,
  verbose: boolean,
) => {
  const isShown = (run: ReportedRun): boolean => verbose || severityOf(run) !== 'passed'
  const repeats = findRepeats(verbose ? [] : runs)
  return [
    ...runs
      .filter(isShown)
      .flatMap((run) =>
        repeats.has(run) ? showRepeat(run) : showCheckedRun(run, verbose, { isInSuite: true }),
      ),
    ...showAcceptForAll(runs),
    ...empty.map(showEmptyRun),
    counts,
    ...showToleratedDeviations(runs),
    ...titled('Notes:', [
      ...showOnce(runs.map(showInferredOptions), verbose ? Infinity : 1),
      ...showOtherNotes(runs, (run) => isShown(run) && !repeats.has(run)),
    ]),
  ]
}

const showOmissions = (
  runs: readonly ReportedRun[],
  situations: SituationCounts,
  names: readonly Situation[],
) =>
  runs.every(({ header }) => isEtcdLog(header))
    ? showEtcdLimits(situations, names)
    : showMissingFields(situations, names)

const NOT_EXERCISED = 'No run exercised these safety rules:'

const unexercisedRules = (runs: readonly ReportedRun[]): readonly string[] =>
  SAFETY_RULE_NAMES.filter((rule) =>
    runs.every(({ safety }) => safety.rules[rule].status === 'not exercised'),
  )

const showFullReach = (runs: readonly ReportedRun[], situations: SituationCounts) => {
  const missed = notReached(situations)
  const isSafetyOnly = runs.every(({ conformance }) => conformance === undefined)
  return showReach(showReachedSituations(situations), [
    ...showFaults(missed),
    ...showOmissions(runs, situations, missed),
    ...titledList(NOT_EXERCISED, unexercisedRules(runs)),
    ...(isSafetyOnly
      ? [
          '  To check conformance, omit --safety-only, which can miss a bug even in a reached situation.',
        ]
      : []),
  ])
}

/** Returns the report for all runs of a suite. */
export const suiteReport = (
  runs: readonly ReportedRun[],
  unchecked: UncheckedRuns,
  options: SuiteOptions,
): SuiteReport => {
  const { verbose = false } = options
  const situations = sumSituations(runs.map(({ safety }) => safety.situations))
  const gaps = titled('Logging gaps:', showOnce(runs.map((run) => gapsOf(run, true))))
  const fullReach = runs.length === 0 ? [] : showFullReach(runs, situations)
  const required = {
    untestedRules: unexercisedRules(runs),
    situations,
    showMissing: (rules: readonly string[], missed: readonly Situation[]) => [
      ...titledList(NOT_EXERCISED, rules),
      ...showFaults(missed),
      ...showOmissions(runs, situations, missed),
    ],
  }
  const unmet = runs.length === 0 ? undefined : findUnmet(required, options.require)
  const others = (unmet === undefined ? [] : [unmet.outcome]).map(
    ({ name, headline }): VerdictLine => ({ severity: 'inconclusive', location: name, headline }),
  )
  const summary = summarize(runs, unchecked, others)
  const briefGaps = summary.reach === undefined ? [] : briefGapsOf(runs)
  const body =
    summary.counts === undefined
      ? runs.flatMap((run) => showCheckedRun(run, verbose))
      : [...showRuns(summary, unchecked, verbose), ...(verbose ? gaps : briefGaps)]
  const briefReach = summary.reach === undefined ? [] : [`${summary.reach} (--verbose lists them)`]
  const results = [...body, ...(verbose ? fullReach : briefReach)]
  const { text = [] } = unmet?.outcome ?? {}
  return {
    summary,
    text: runs.every(({ verdict }) => verdict === 'passed')
      ? [...text, ...results]
      : [...results, ...text],
    coverage: [...gaps, ...fullReach],
    unmet,
    verdict: verdictOf({ runs: runs.map((run) => run.verdict), unmet }),
  }
}
