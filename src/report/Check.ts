/** What a person, or a program, sees of the check of one trace. */
import { match } from 'ts-pattern'
import type { CheckReport, Verdict } from '../check/Checker.ts'
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { Divergence, Reason } from '../check/reasons/Divergence.ts'
import type { Differences, KindOfDifference } from '../check/differences/GoingOn.ts'
import type { TakenLine } from '../check/TakenLine.ts'
import type { Leadership } from '../check/Leadership.ts'
import type { Explained } from '../check/Recent.ts'
import { isFree } from '../check/known/Properties.ts'
import { showDivergence, showExplanation, showReason } from './Divergence.ts'
import { count, plural } from './Figures.ts'
import { showFollowUp, type FollowUp } from './FollowUp.ts'
import { inOneSentence } from './InWords.ts'
import { notJudged } from './NotJudged.ts'

/** A line that stands before the one that sends what it received. */
export interface OutOfOrder {
  readonly line: number
  readonly sentAt: number
}

/** One trace, its verdict and what it cost. */
export interface CheckedTrace {
  readonly file: string
  readonly options: readonly string[]
  /** The header names no options: these are what the lines show. */
  readonly optionsShown?: boolean
  readonly verdict: Verdict
  readonly report: CheckReport
  /** Where the check went on behind lines that differ from the paper. */
  readonly differences?: Differences
  /** The lines conform in another order. */
  readonly outOfOrder?: OutOfOrder
  /** The last line was cut off and left out: its number. */
  readonly tornLine?: number
  /** The server whose lines were read, if they are all of one. */
  readonly onlyServer?: string
  /** The files of the run, where each server has its own log. */
  readonly logs?: readonly string[]
  /** Of these, the last lines that were cut off and left out, as `file:line`. */
  readonly tornLogs?: readonly string[]
  /** Of a run that diverges. */
  readonly followUp?: FollowUp
  /** Absent where nobody looked at a clock. */
  readonly seconds?: number
  /** The last steps, where they are to be shown. */
  readonly recent?: Explained
  /** The line that was asked about. */
  readonly taken?: TakenLine
  /** Who leads, where that was asked. */
  readonly leadership?: Leadership
}

/** Who gives one log of several finds the first message from another server without its send. */
const showMissingLogs = ({ onlyServer, verdict }: CheckedTrace): readonly string[] => {
  const reasons = verdict.verdict === 'diverges' ? verdict.divergence.reasons : []
  return onlyServer !== undefined && reasons.some(({ _tag }) => _tag === 'NeverSent')
    ? [`  All lines are of ${onlyServer}: if each server writes its own log, give all of them.`]
    : []
}

export const showCounts = (title: string, counts: Readonly<Record<string, number>>): string =>
  `  ${title.padEnd(15)} ${Object.entries(counts)
    .map(([name, n]) => `${name} ${count(n)}`)
    .join(', ')}`

export const showNames = (title: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`  ${title.padEnd(15)} ${names.join(', ')}`]

/** A line for each of what the servers keep, receive and send. */
const showFields = (title: string, lists: readonly (readonly [string, string])[]) =>
  lists
    .filter(([, fields]) => fields !== '')
    .map(([group, fields], k) => `  ${(k === 0 ? title : '').padEnd(15)} ${group}: ${fields}`)

/** What was compared, and what never was. */
export const showCoverage = (coverage: CoverageReport): readonly string[] => {
  const { fields, fieldsNeverObserved } = coverage
  const groups = ['state', 'message', 'sent'].map((group) => {
    const ofGroup = (names: readonly string[]): readonly string[] =>
      names.filter((name) => name.startsWith(`${group}.`))
    const short = (name: string): string => name.slice(group.length + 1)
    const compared = ofGroup(Object.keys(fields))
    const never = compared.length === 0 ? ['all fields'] : ofGroup(fieldsNeverObserved).map(short)
    const counts = compared.map((name) => `${short(name)} ${count(fields[name] ?? 0)}`)
    return { group, compared: counts.join(', '), never: never.join(', ') }
  })
  return [
    showCounts('actions', coverage.actions),
    ...showNames('never taken', coverage.actionsNeverTaken),
    ...showFields(
      'compared',
      groups.map(({ group, compared }) => [group, compared]),
    ),
    ...showFields(
      'never observed',
      groups.map(({ group, never }) => [group, never]),
    ),
  ]
}

/** Under which options the verdict holds. */
export const showTerms = ({ options }: Pick<CheckedTrace, 'options'>): string =>
  options.length === 0
    ? ''
    : `, with the option${options.length > 1 ? 's' : ''} ${options.join(', ')}`

const isPositive = ([, n]: readonly [string, number]): boolean => n > 0

/** How often each property of Figure 3 was evaluated, and which never were. */
export const showProperties = ({
  properties,
}: Pick<CheckReport, 'properties'>): readonly string[] => {
  const all = Object.entries(properties)
  const never = all.filter((entry) => !isPositive(entry)).map(([name]) => name)
  return [
    ...(never.length === all.length
      ? []
      : [showCounts('evaluated', Object.fromEntries(all.filter(isPositive)))]),
    ...showNames('not evaluated', never),
  ]
}

/** How often lines differ in these ways, and where they first do, if that is to be told. */
const showKinds = (
  kinds: readonly KindOfDifference[],
  placeOf?: (first: Divergence) => string,
): readonly string[] => {
  const width = Math.max(...kinds.map(({ kind }) => kind.length))
  return kinds.flatMap(({ kind, lines, first, isAccepted }) => [
    `      ${kind.padEnd(width)}  ${plural(lines, 'line')}${placeOf === undefined ? '' : `, first ${placeOf(first)}`}`,
    ...(isAccepted ? [] : [`        ${inOneSentence(first)}`]),
  ])
}

/** In which ways lines differ from the paper, though they keep what every safe Raft owes. */
export const showDifferences = (
  { kinds, promises }: Differences,
  advice: (kinds: readonly string[]) => string,
  placeOf?: (first: Divergence) => string,
): readonly string[] => {
  const accepted = kinds.filter(({ isAccepted }) => isAccepted)
  const open = kinds.filter(({ isAccepted }) => !isAccepted)
  const kept = Object.keys(promises)
  return [
    ...(open.length === 0
      ? []
      : [
          kept.length === 0
            ? '  Differences from the paper, in lines that show too little to evaluate a promise:'
            : '  Differences from the paper that break no promise of a safe Raft:',
          ...showKinds(open, placeOf),
          '  Which are known to be harmless, and why: docs/Differences.md',
          `  To accept ${open.length === 1 ? 'it' : 'them'}, ${advice(open.map(({ kind }) => kind))}`,
        ]),
    ...(accepted.length === 0
      ? []
      : ['  Accepted differences from the paper:', ...showKinds(accepted, placeOf)]),
    ...(kinds.length === 0 || kept.length === 0 ? [] : showNames('promises kept', kept)),
  ]
}

const showOrder = ({ line, sentAt }: OutOfOrder): string =>
  `  line ${line} received what line ${sentAt} sends: the lines were read as a log for each server`

const showOptions = ({ options, optionsShown = false }: CheckedTrace): readonly string[] =>
  optionsShown && options.length > 0
    ? [`  The header names no options; what the lines show is "options":${JSON.stringify(options)}`]
    : []

export const showReport = (trace: CheckedTrace): readonly string[] => {
  const { report, logs, tornLine, tornLogs = [], seconds } = trace
  const speed = report.events / Math.max(seconds ?? 0, 0.001)
  return [
    ...showMissingLogs(trace),
    ...showOptions(trace),
    ...(trace.outOfOrder === undefined ? [] : [showOrder(trace.outOfOrder)]),
    ...(trace.differences === undefined
      ? []
      : showDifferences(
          trace.differences,
          (kinds) => `add to the header: "accept":${JSON.stringify(kinds)}`,
          ({ server, line }) => `line ${line}${logs === undefined ? '' : ` of ${server}`}`,
        )),
    ...(logs === undefined ? [] : showNames('one run', logs)),
    ...showCoverage(report.coverage),
    ...showProperties(report),
    ...(trace.verdict.verdict === 'conforms'
      ? notJudged(trace.options, report.coverage)
      : []
    ).flatMap((what) => showNames('not judged', [what])),
    ...(report.unchecked === 0
      ? []
      : [`  ${plural(report.unchecked, 'message')} received without a known send`]),
    ...tornLogs.map((place) => `  ${place} is cut off and was left out`),
    ...(report.order === undefined
      ? []
      : [
          `  order of links  compared ${count(report.order.compared)}, not compared ${count(report.order.notCompared)}`,
        ]),
    ...(tornLine === undefined ? [] : [`  line ${tornLine} is cut off and was left out`]),
    `  ${plural(report.messages.count, 'message')} sent, ${Math.round(report.messages.bytes / Math.max(1, report.messages.count))} bytes each${seconds === undefined ? '' : `; ${count(Math.round(speed))} lines/s`}`,
  ]
}

const showNearest = ({ file }: CheckedTrace, nearest: Divergence | undefined): readonly string[] =>
  nearest === undefined
    ? []
    : [
        '  Of what was tried, this came furthest:',
        `${file}:${nearest.line}: ${showDivergence(nearest)}`,
        ...showExplanation(nearest),
      ]

/** Votes and acknowledgements of which nobody knows: what rests on them may be wrong. */
const isUnheardAnswer = (reason: Reason): boolean =>
  reason._tag === 'NeverSent' &&
  'type' in reason.message &&
  reason.message.type.endsWith('Response')

/**
 * That a trace differs, and is safe as far as its lines tell: all of them, with what is accepted, and none
 * that rests on an answer which nobody is known to have sent.
 */
const showGrade = ({ differences }: CheckedTrace): string => {
  if (differences === undefined || differences.ended !== undefined) return ''
  const { kinds, promises } = differences
  const isOpen = kinds.some(
    ({ first: { property, reasons } }) =>
      (property && !isFree(property)) || reasons.some(isUnheardAnswer),
  )
  return !isOpen && Object.keys(promises).length > 0 ? ', and breaks no promise' : ''
}

/** A difference is certain, whatever the lines hold that come after the last one judged. */
const showEnd = ({ differences }: CheckedTrace, { line }: Divergence): readonly string[] => {
  const { ended } = differences ?? {}
  return ended === undefined || ended.line === line
    ? []
    : [`  From line ${ended.line} of ${ended.server} on it is undecided.`]
}

/** Why a trace was judged so, the place and the verdict first. */
export const showVerdict = (trace: CheckedTrace): readonly string[] =>
  match(trace.verdict)
    .with({ verdict: 'conforms' }, () => [
      `${trace.file}: conforms, ${plural(trace.report.events, 'event')}${showTerms(trace)}`,
    ])
    .with({ verdict: 'diverges' }, ({ divergence }) => [
      `${trace.file}:${divergence.line}: ${showDivergence(divergence)}${showGrade(trace)}`,
      ...showEnd(trace, divergence),
      ...showExplanation(divergence),
      ...showFollowUp(trace.followUp ?? {}),
    ])
    .with({ verdict: 'undecided' }, ({ line, limit, remedy, nearest }) => [
      `${trace.file}:${line}: undecided, the limit of ${limit} was reached`,
      ...(remedy === undefined ? [] : [`  For a verdict: ${remedy}.`]),
      ...showNearest(trace, nearest),
    ])
    .exhaustive()

const showTaken = (file: string, taken: TakenLine): readonly string[] => {
  const { line, server, actions, states, kind, reasons, compared, changed } = taken
  const by = actions.length === 0 ? 'nothing that the paper does' : actions.join(', ')
  return [
    `${file}:${line}: taken for ${by}, by ${server}${kind === undefined ? '' : `; it differs in ${kind}`}`,
    ...(states > 1 ? [`  ${plural(states, 'state')} of ${server} fit; the first is shown`] : []),
    ...reasons.flatMap(showReason),
    ...showNames('compared', compared),
    ...changed.map(([name, before, after]) => `  ${name}: ${before} -> ${after}`),
  ]
}

export const showCheckedTrace = (trace: CheckedTrace): readonly string[] => [
  ...(trace.taken === undefined ? [] : showTaken(trace.file, trace.taken)),
  ...showVerdict(trace),
  ...showReport(trace),
]

export const checkedTraceToJson = ({
  file,
  options,
  verdict,
  report,
  recent: _,
  ...rest
}: CheckedTrace) => ({
  file,
  ...verdict,
  options,
  ...report,
  ...rest,
})
