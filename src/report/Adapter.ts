/** Formats the results of `replay --adapter` as text and as JSON. */
import { match } from 'ts-pattern'
import { ADAPTER_TRACE, type RunFailure, type RunReport } from '../adapter/AdapterRun.ts'
import type { RunTotals } from '../adapter/RunTotals.ts'
import { type CheckPolicy, isWaived, type Verdict } from '../check/Verdict.ts'
import type { TraceHeader, TraceLine } from '../trace/RaftTrace.ts'
import { showCoverage, showNames, showOptionsSuffix } from './Check.ts'
import { conformanceSection } from './Deviations.ts'
import { count, plural } from './Format.ts'
import { mostSeriousFirst, type ReportSection, showSection } from './ReportSection.ts'
import { safetySection } from './Safety.ts'

/** A run that did not pass, with the adapter's last request and response. */
export interface FailedRun {
  readonly name: string
  readonly ending: Exclude<RunFailure, { readonly kind: 'invalid' }>
  readonly report: RunReport
  readonly lines: readonly TraceLine[]
  readonly request: string
  readonly response: string
}

/** The combined results of all runs of an implementation that was driven through its adapter. */
export interface AdapterResults {
  readonly verdict: Verdict
  /** The safety result of the run that failed, or else of all runs together. */
  readonly safety: RunReport['safety']['safety']
  readonly policy: CheckPolicy
  readonly implementation?: TraceHeader['implementation']
  /** The Raft options that were enabled in at least one run. */
  readonly options: readonly string[]
  readonly total: RunTotals
  /**
   * The runs that were skipped because the adapter does not support their cluster, each with the
   * adapter's reason.
   */
  readonly declined: readonly (readonly [name: string, why: string])[]
  readonly ended?: FailedRun
}

const nameOf = ({ implementation }: AdapterResults): string =>
  [implementation?.name ?? 'the implementation', implementation?.version].join(' ').trim()

const conformanceOf = ({ total, ended }: AdapterResults) =>
  ended?.report.conformance ??
  ({
    conformance: total.deviations.length > 0 ? 'deviates' : 'conforms',
    deviations: total.deviations,
  } as const)

const deviationSection = (
  results: AdapterResults,
  verbose: boolean,
  isUnsafe = false,
): ReportSection =>
  conformanceSection(conformanceOf(results), {
    ...{ strict: results.policy.strict === true, verbose, isUnsafe },
    locate: ({ line }) => ({ file: ADAPTER_TRACE, line }),
  })

const showFindings = (
  results: AdapterResults,
  { name, report, lines }: FailedRun,
  verbose: boolean,
): readonly string[] => {
  const witness = lines.map((content, k) => ({ file: ADAPTER_TRACE, line: k + 2, content }))
  // The adapter protocol guarantees what a trace can only declare in its header.
  const violations = report.safety.violations.map((each) => ({ ...each, assumptions: [] }))
  const safety = safetySection(
    { safety: { ...report.safety, violations }, witness, policy: results.policy },
    verbose,
  )
  const conformance = deviationSection(results, verbose, safety.verdict === 'failed')
  // A run that a deviation cut short says little about safety, unless it violates a rule.
  const sections = violations.length > 0 ? [safety, conformance] : [conformance]
  return [
    ...mostSeriousFirst(sections).flatMap((section) =>
      showSection(section.at === undefined ? name : `${name}, line ${section.at.line}`, section),
    ),
    '  Line numbers refer to the trace that --save writes.',
  ]
}

const showFailure = (
  results: AdapterResults,
  failed: FailedRun,
  verbose: boolean,
): readonly string[] => [
  ...match(failed.ending)
    .with({ kind: 'checked' }, () => showFindings(results, failed, verbose))
    .with({ kind: 'rejected' }, ({ input, why }) => [
      `${failed.name}: server ${input.server} rejected ${input.action}, which the specification enables`,
      `  Reason given: ${why}`,
    ])
    .with({ kind: 'omitted' }, ({ server, action }) => [
      `${failed.name}: server ${server} did not take ${action}, which the adapter declares as automatic`,
      '  The specification enables this action in the state that the adapter reported.',
    ])
    .exhaustive(),
  `  last request:  ${failed.request}`,
  `  last response: ${failed.response}`,
]

const showSuccess = (results: AdapterResults, verbose: boolean): readonly string[] => {
  const { total, safety } = results
  const waived =
    safety === 'violates' ? ` ${total.violations.map(({ rule }) => rule).join(', ')} (waived)` : ''
  return [
    `${nameOf(results)}: safety: ${safety}${waived} in ${plural(total.driven, 'event')} of ${plural(total.runs, 'run')}${showOptionsSuffix(results)}`,
    ...(safety === 'inconclusive'
      ? [
          '  The responses show too little. Report currentTerm, role, commitIndex and the log in "state".',
        ]
      : []),
    ...showNames('not checked', total.uncheckedRules),
    ...showSection(nameOf(results), deviationSection(results, verbose)),
  ]
}

/** Formats the counts of accepted, rejected, ignored, and skipped inputs, and of empty runs. */
const showEvents = ({ driven, refused, lost, leftOut, idle }: RunTotals): readonly string[] => [
  `  ${'events'.padEnd(15)} ${count(driven)} accepted, ${count(refused)} rejected${lost === 0 ? '' : `, ${plural(lost, 'message')} ignored`}`,
  ...(leftOut === 0
    ? []
    : [`  ${'skipped'.padEnd(15)} ${plural(leftOut, 'input')} (not enabled when scheduled)`]),
  ...(idle === 0 ? [] : [`  ${'without events'.padEnd(15)} ${plural(idle, 'run')}`]),
]

/** Formats the number of runs that the implementation declined, with one line per reason. */
const showDeclined = (declined: AdapterResults['declined']): readonly string[] =>
  [...new Set(declined.map(([, why]) => why))].map((reason) => {
    const runs = declined.filter(([, why]) => why === reason).length
    return `  ${'declined'.padEnd(15)} ${plural(runs, 'run')}: ${reason}`
  })

/** Formats the results or the first failure, followed by the totals and coverage of all runs. */
export const showAdapterResults = (results: AdapterResults, verbose = false): readonly string[] => {
  const { total, declined, ended } = results
  return [
    ...(ended === undefined ? showSuccess(results, verbose) : showFailure(results, ended, verbose)),
    ...showDeclined(declined),
    ...showEvents(total),
    ...showCoverage(total.coverage),
  ]
}

/** Returns the results of `replay --adapter` as a JSON document for `--json`. */
export const adapterResultsToJson = (results: AdapterResults) => {
  const { verdict, safety, policy, implementation, options, total, declined, ended } = results
  // A rejected input or an omitted action is a deviation that leaves no line in the trace.
  const isOutsideTrace = ended !== undefined && ended.ending.kind !== 'checked'
  return {
    verdict,
    safety,
    conformance: isOutsideTrace ? 'deviates' : conformanceOf(results).conformance,
    implementation,
    options,
    stop: ended?.report.conformance.stop,
    failure: ended && {
      run: ended.name,
      ...ended.ending,
      request: ended.request,
      response: ended.response,
    },
    declined: declined.map(([run, why]) => ({ run, why })),
    ...total,
    violations: total.violations.map((each) => ({ ...each, waived: isWaived(each, policy) })),
  }
}
