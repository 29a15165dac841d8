/** Formats the results of `replay --adapter` as text and as JSON. */
import { match } from 'ts-pattern'
import type { RunFailure } from '../adapter/AdapterRun.ts'
import type { RunTotals } from '../adapter/RunTotals.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import { showCoverage, showDeviations, showProperties, showOptionsSuffix } from './Check.ts'
import { showDivergence, showExplanation } from './Divergence.ts'
import { count, plural } from './Format.ts'

/** A run that failed before its schedule ended, with the adapter's last request and response. */
export interface FailedRun {
  readonly name: string
  readonly ending: RunFailure
  readonly asked: string
  readonly answered: string
}

/** The combined results of all runs of an implementation that was driven through its adapter. */
export interface AdapterResults {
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

const showFailure = ({ name, ending }: FailedRun): readonly string[] =>
  match(ending)
    .with({ verdict: 'diverges' }, ({ divergence }) => [
      `${name}: ${showDivergence(divergence)}`,
      ...showExplanation(divergence),
    ])
    .with({ verdict: 'undecided' }, ({ line, limit }) => [
      `${name}: undecided at event ${count(line - 1)}: ${limit}`,
    ])
    .with({ verdict: 'refused' }, ({ input, why }) => [
      `${name}: server ${input.server} rejected ${input.action}, which the specification enables`,
      `  Reason given: ${why}`,
    ])
    .with({ verdict: 'undone' }, ({ server, action }) => [
      `${name}: server ${server} did not take ${action}, which the adapter declares as automatic`,
      '  The specification enables this action in the state that the adapter reported.',
    ])
    .exhaustive()

const showLastExchange = ({ asked, answered }: FailedRun): readonly string[] => [
  `  last request:  ${asked}`,
  `  last response: ${answered}`,
]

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

const showTotal = (total: RunTotals): readonly string[] => [
  ...showDeviations(total.differences, (kinds) => `pass --accept ${kinds.join(',')}`),
  ...showEvents(total),
  ...showCoverage(total.coverage),
  ...showProperties(total),
]

/** Formats the verdict or first failure, followed by the totals and coverage of all runs. */
export const showAdapterResults = (driven: AdapterResults): readonly string[] => {
  const { total, declined, ended } = driven
  return [
    ...(ended === undefined
      ? [
          `${nameOf(driven)}: conforms, ${plural(total.driven, 'event')} in ${plural(total.runs, 'run')}${showOptionsSuffix(driven)}`,
        ]
      : [...showFailure(ended), ...showLastExchange(ended)]),
    ...showDeclined(declined),
    ...showTotal(total),
  ]
}

/** Returns the results of `replay --adapter` as a JSON document for `--json`. */
export const adapterResultsToJson = ({ total, declined, ended, ...rest }: AdapterResults) => ({
  ...(ended === undefined
    ? { verdict: 'conforms' }
    : { run: ended.name, ...ended.ending, asked: ended.asked, answered: ended.answered }),
  ...rest,
  declined: declined.map(([run, why]) => ({ run, why })),
  ...total,
})
