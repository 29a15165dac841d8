/** What a person, or a program, sees of an implementation that was driven through its adapter. */
import { match } from 'ts-pattern'
import type { Ending } from '../adapter/Run.ts'
import type { Total } from '../adapter/Total.ts'
import type { TraceHeader } from '../trace/RaftTrace.ts'
import { showCoverage, showDifferences, showProperties, showTerms } from './Check.ts'
import { showDivergence, showExplanation } from './Divergence.ts'
import { count, plural } from './Figures.ts'

/** A run that ended before its schedule did, with the last thing that was asked and answered. */
export interface EndedRun {
  readonly name: string
  readonly ending: Ending
  readonly asked: string
  readonly answered: string
}

export interface DrivenImplementation {
  readonly implementation?: TraceHeader['implementation']
  /** Those that any of the runs had. */
  readonly options: readonly string[]
  readonly total: Total
  /** Runs that it did not take part in, and why. */
  readonly declined: readonly (readonly [name: string, why: string])[]
  readonly ended?: EndedRun
}

const nameOf = ({ implementation }: DrivenImplementation): string =>
  [implementation?.name ?? 'the implementation', implementation?.version].join(' ').trim()

const showEnding = ({ name, ending }: EndedRun): readonly string[] =>
  match(ending)
    .with({ verdict: 'diverges' }, ({ divergence }) => [
      `${name}: ${showDivergence(divergence)}`,
      ...showExplanation(divergence),
    ])
    .with({ verdict: 'undecided' }, ({ line, limit }) => [
      `${name}: undecided at event ${count(line - 1)}, the limit of ${limit} was reached`,
    ])
    .with({ verdict: 'refused' }, ({ input, why }) => [
      `${name}: server ${input.server} refuses ${input.action}, which the specification enables`,
      `  It says: ${why}`,
    ])
    .with({ verdict: 'undone' }, ({ server, action }) => [
      `${name}: server ${server} has not done ${action}, which it says that it does by itself`,
      '  The specification enables it in the state that was answered.',
    ])
    .exhaustive()

const showLast = ({ asked, answered }: EndedRun): readonly string[] => [
  `  asked:    ${asked}`,
  `  answered: ${answered}`,
]

/** What was asked for, and what not. */
const showEvents = ({ driven, refused, lost, leftOut, idle }: Total): readonly string[] => [
  `  ${'events'.padEnd(15)} ${count(driven)} driven, ${count(refused)} refused${lost === 0 ? '' : `, ${plural(lost, 'message')} ignored`}`,
  ...(leftOut === 0
    ? []
    : [
        `  ${'left out'.padEnd(15)} ${plural(leftOut, 'input')}, not enabled where the run had come to`,
      ]),
  ...(idle === 0 ? [] : [`  ${'without events'.padEnd(15)} ${plural(idle, 'run')}`]),
]

/** By reason, how many runs the implementation did not take part in. */
const showDeclined = (declined: DrivenImplementation['declined']): readonly string[] =>
  [...new Set(declined.map(([, why]) => why))].map((reason) => {
    const runs = declined.filter(([, why]) => why === reason).length
    return `  ${'declined'.padEnd(15)} ${plural(runs, 'run')}: ${reason}`
  })

const showTotal = (total: Total): readonly string[] => [
  ...showDifferences(total.differences, (kinds) => `give --accept ${kinds.join(',')}`),
  ...showEvents(total),
  ...showCoverage(total.coverage),
  ...showProperties(total),
]

export const showDriven = (driven: DrivenImplementation): readonly string[] => {
  const { total, declined, ended } = driven
  return [
    ...(ended === undefined
      ? [
          `${nameOf(driven)}: conforms, ${plural(total.driven, 'event')} in ${plural(total.runs, 'run')}${showTerms(driven)}`,
        ]
      : [...showEnding(ended), ...showLast(ended)]),
    ...showDeclined(declined),
    ...showTotal(total),
  ]
}

export const drivenToJson = ({ total, declined, ended, ...rest }: DrivenImplementation) => ({
  ...(ended === undefined
    ? { verdict: 'conforms' }
    : { run: ended.name, ...ended.ending, asked: ended.asked, answered: ended.answered }),
  ...rest,
  declined: declined.map(([run, why]) => ({ run, why })),
  ...total,
})
