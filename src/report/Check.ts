/** Formats the result of checking one trace as text and as JSON. */
import { match } from 'ts-pattern'
import type { CheckReport } from '../check/Checker.ts'
import type { Verdict } from '../check/Verdict.ts'
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { Divergence, Reason } from '../check/reasons/Divergence.ts'
import type { DeviationSummary, DeviationGroup } from '../check/deviations/TolerantChecker.ts'
import type { LineExplanation } from '../check/LineExplanation.ts'
import type { Leadership } from '../check/Leadership.ts'
import type { ExplainedHistory } from '../check/RecentHistory.ts'
import { isAuxiliary } from '../check/state/Properties.ts'
import { showDivergence, showExplanation, showReason } from './Divergence.ts'
import { count, plural } from './Format.ts'
import { showFollowUp, type FollowUp } from './FollowUp.ts'
import { summarizeDivergence } from './DivergenceSummary.ts'
import { uncheckedAspects } from './UncheckedAspects.ts'

/** A trace line that receives a message that is not sent until the later line `sentAt`. */
export interface OutOfOrder {
  readonly line: number
  readonly sentAt: number
}

/** The result of checking one run. Every field except `recent` appears in the `--json` output. */
export interface CheckedTrace {
  readonly file: string
  readonly options: readonly string[]
  /** True if the header omits `options`, so that they were inferred from the trace lines. */
  readonly optionsShown?: boolean
  readonly verdict: Verdict
  readonly report: CheckReport
  /** The deviations from the specification that the checker found and continued past. */
  readonly differences?: DeviationSummary
  /** Set if the trace conforms only after its lines are put in causal order. */
  readonly outOfOrder?: OutOfOrder
  /** The number of the final line, if it was incomplete and therefore ignored. */
  readonly tornLine?: number
  /** The server's ID if all checked lines come from a single server, and absent otherwise. */
  readonly onlyServer?: string
  /** The run's trace files, if each server wrote its own. */
  readonly logs?: readonly string[]
  /** The locations, as `file:line`, of incomplete final lines in the per-server files. */
  readonly tornLogs?: readonly string[]
  /** Output files and a command that reproduce the divergence. Set only if the run diverges. */
  readonly followUp?: FollowUp
  /** The duration of the check. Absent if it was not measured. */
  readonly seconds?: number
  /** The most recent steps, collected for the HTML report and the website. */
  readonly recent?: ExplainedHistory
  /** The checker's interpretation of the line selected by `--explain`. */
  readonly taken?: LineExplanation
  /** The cluster's leadership, collected for the `leader` command. */
  readonly leadership?: Leadership
}

/**
 * Returns a hint to pass the other servers' files too, if all lines come from one server and that
 * server receives a message that no line sends.
 */
const showMissingFilesHint = ({ onlyServer, verdict }: CheckedTrace): readonly string[] => {
  const reasons = verdict.verdict === 'diverges' ? verdict.divergence.reasons : []
  return onlyServer !== undefined && reasons.some(({ _tag }) => _tag === 'NeverSent')
    ? [
        `  This file has lines from ${onlyServer} only. If each server writes its own file, pass all of the files.`,
      ]
    : []
}

/** Formats a titled row of names, each followed by its count. */
export const showCounts = (title: string, counts: Readonly<Record<string, number>>): string =>
  `  ${title.padEnd(15)} ${Object.entries(counts)
    .map(([name, n]) => `${name} ${count(n)}`)
    .join(', ')}`

/** Formats a titled row of names, or returns no lines if `names` is empty. */
export const showNames = (title: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`  ${title.padEnd(15)} ${names.join(', ')}`]

/** Formats one line per nonempty field group (`state`, `message`, `sent`) under a shared title. */
const showFields = (title: string, lists: readonly (readonly [string, string])[]) =>
  lists
    .filter(([, fields]) => fields !== '')
    .map(([group, fields], k) => `  ${(k === 0 ? title : '').padEnd(15)} ${group}: ${fields}`)

/** Formats the actions taken and fields compared, and lists those that never occurred. */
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

/** Returns a suffix naming the Raft options that a verdict assumes, or '' if there are none. */
export const showOptionsSuffix = ({ options }: Pick<CheckedTrace, 'options'>): string =>
  options.length === 0
    ? ''
    : `, with the option${options.length > 1 ? 's' : ''} ${options.join(', ')}`

const isPositive = ([, n]: readonly [string, number]): boolean => n > 0

/** Formats how often each property was evaluated, and lists those that never were. */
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

/**
 * Formats each deviation with its line count and, if `showLocation` is given, its first location. A
 * deviation that is not accepted also gets a one-sentence description.
 */
const showDeviationGroups = (
  kinds: readonly DeviationGroup[],
  showLocation?: (first: Divergence) => string,
): readonly string[] => {
  const width = Math.max(...kinds.map(({ kind }) => kind.length))
  return kinds.flatMap(({ kind, lines, first, isAccepted }) => [
    `      ${kind.padEnd(width)}  ${plural(lines, 'line')}${showLocation === undefined ? '' : `, first at ${showLocation(first)}`}`,
    ...(isAccepted ? [] : [`        ${summarizeDivergence(first)}`]),
  ])
}

/**
 * Formats the unaccepted deviations, the accepted deviations, and the safety rules that the
 * deviating lines satisfied. Returns no lines if there are no deviations.
 *
 * @param advice returns the instruction for accepting the named deviations
 */
export const showDeviations = (
  { kinds, promises }: DeviationSummary,
  advice: (kinds: readonly string[]) => string,
  showLocation?: (first: Divergence) => string,
): readonly string[] => {
  const accepted = kinds.filter(({ isAccepted }) => isAccepted)
  const unaccepted = kinds.filter(({ isAccepted }) => !isAccepted)
  const satisfied = Object.keys(promises)
  return [
    ...(unaccepted.length === 0
      ? []
      : [
          satisfied.length === 0
            ? '  Deviations from the paper (no safety rule could be confirmed on these lines):'
            : '  Deviations from the paper that violate no safety rule:',
          ...showDeviationGroups(unaccepted, showLocation),
          '  See docs/Differences.md for the deviations that are known to be harmless.',
          `  To accept ${unaccepted.length === 1 ? 'this deviation' : 'these deviations'}, ${advice(unaccepted.map(({ kind }) => kind))}`,
        ]),
    ...(accepted.length === 0
      ? []
      : ['  Accepted deviations from the paper:', ...showDeviationGroups(accepted, showLocation)]),
    ...(kinds.length === 0 || satisfied.length === 0
      ? []
      : showNames('rules satisfied', satisfied)),
  ]
}

const showReordering = ({ line, sentAt }: OutOfOrder): string =>
  `  Line ${line} receives a message that is not sent until line ${sentAt}, so the lines were reordered across servers.`

const showInferredOptions = ({ options, optionsShown = false }: CheckedTrace): readonly string[] =>
  optionsShown && options.length > 0
    ? [
        `  The header lists no options, so they were inferred from the trace: "options":${JSON.stringify(options)}`,
      ]
    : []

/**
 * Formats the part of the report after the verdict: hints, deviations, coverage, and statistics.
 */
export const showReport = (trace: CheckedTrace): readonly string[] => {
  const { report, logs, tornLine, tornLogs = [], seconds } = trace
  const speed = report.events / Math.max(seconds ?? 0, 0.001)
  return [
    ...showMissingFilesHint(trace),
    ...showInferredOptions(trace),
    ...(trace.outOfOrder === undefined ? [] : [showReordering(trace.outOfOrder)]),
    ...(trace.differences === undefined
      ? []
      : showDeviations(
          trace.differences,
          (kinds) => `add to the header: "accept":${JSON.stringify(kinds)}`,
          ({ server, line }) => `line ${line}${logs === undefined ? '' : ` of ${server}'s file`}`,
        )),
    ...(logs === undefined ? [] : showNames('merged files', logs)),
    ...showCoverage(report.coverage),
    ...showProperties(report),
    ...(trace.verdict.verdict === 'conforms'
      ? uncheckedAspects(trace.options, report.coverage)
      : []
    ).flatMap((aspect) => showNames('not checked', [aspect])),
    ...(report.unchecked === 0
      ? []
      : [
          `  ${plural(report.unchecked, 'received message')} assumed to have been sent before the trace began`,
        ]),
    ...tornLogs.map((place) => `  ${place} is incomplete and was ignored`),
    ...(report.order === undefined
      ? []
      : [
          `  message order   ${count(report.order.compared)} checked, ${count(report.order.notCompared)} not checked`,
        ]),
    ...(tornLine === undefined ? [] : [`  line ${tornLine} is incomplete and was ignored`]),
    `  ${plural(report.messages.count, 'message')} tracked, ${Math.round(report.messages.bytes / Math.max(1, report.messages.count))} bytes each${seconds === undefined ? '' : `; ${count(Math.round(speed))} lines/s`}`,
  ]
}

const showFurthestAttempt = (
  { file }: CheckedTrace,
  nearest: Divergence | undefined,
): readonly string[] =>
  nearest === undefined
    ? []
    : [
        '  The merge order that got furthest failed here:',
        `${file}:${nearest.line}: ${showDivergence(nearest)}`,
        ...showExplanation(nearest),
      ]

/**
 * Returns true if a server received a response that the trace does not show being sent. The safety
 * checks trust the votes and acknowledgments that a server receives, so they prove nothing in that
 * case.
 */
const isUnsentResponse = (reason: Reason): boolean =>
  reason._tag === 'NeverSent' &&
  'type' in reason.message &&
  reason.message.type.endsWith('Response')

/**
 * Returns a headline suffix saying that no safety rule is violated, or '' if that is not
 * established. The claim requires that the entire trace was checked, at least one safety rule was
 * satisfied, no violation was accepted, and no server received a response that was never sent.
 */
const showSafetySuffix = ({ differences }: CheckedTrace): string => {
  if (differences === undefined || differences.ended !== undefined) return ''
  const { kinds, promises } = differences
  const isUnproven = kinds.some(
    ({ first: { property, reasons } }) =>
      (property && !isAuxiliary(property)) || reasons.some(isUnsentResponse),
  )
  return !isUnproven && Object.keys(promises).length > 0 ? '; no safety rule is violated' : ''
}

/**
 * Notes that checking stopped at an inconclusive line after the reported deviation. The deviation
 * is still certain, because it does not depend on later lines.
 */
const showEarlyStop = ({ differences }: CheckedTrace, { line }: Divergence): readonly string[] => {
  const { ended } = differences ?? {}
  return ended === undefined || ended.line === line
    ? []
    : [
        `  Checking stopped at line ${ended.line} (server ${ended.server}), so the rest of the trace is undecided.`,
      ]
}

/** Formats a trace's verdict as a `file:line: verdict` headline followed by its explanation. */
export const showVerdict = (trace: CheckedTrace): readonly string[] =>
  match(trace.verdict)
    .with({ verdict: 'conforms' }, () => [
      `${trace.file}: conforms, ${plural(trace.report.events, 'event')}${showOptionsSuffix(trace)}`,
    ])
    .with({ verdict: 'diverges' }, ({ divergence }) => [
      `${trace.file}:${divergence.line}: ${showDivergence(divergence)}${showSafetySuffix(trace)}`,
      ...showEarlyStop(trace, divergence),
      ...showExplanation(divergence),
      ...showFollowUp(trace.followUp ?? {}),
    ])
    .with({ verdict: 'undecided' }, ({ line, limit, remedy, nearest }) => [
      `${trace.file}:${line}: undecided: ${limit}`,
      ...(remedy === undefined ? [] : [`  To get a verdict, ${remedy}.`]),
      ...showFurthestAttempt(trace, nearest),
    ])
    .exhaustive()

/** Formats the checker's interpretation of one trace line, for `--explain`. */
const showLineExplanation = (file: string, taken: LineExplanation): readonly string[] => {
  const { line, server, actions, states, kind, reasons, compared, changed } = taken
  const by = actions.length === 0 ? 'no action of the specification' : actions.join(', ')
  return [
    `${file}:${line}: matches ${by} on server ${server}${kind === undefined ? '' : `; it differs in ${kind}`}`,
    ...(states > 1
      ? [`  ${server} has ${plural(states, 'possible state')} after this line; the first is shown`]
      : []),
    ...reasons.flatMap(showReason),
    ...showNames('compared', compared),
    ...changed.map(([name, before, after]) => `  ${name}: ${before} -> ${after}`),
  ]
}

/** Returns the lines of the full report that `check` prints for one run. */
export const showCheckedTrace = (trace: CheckedTrace): readonly string[] => [
  ...(trace.taken === undefined ? [] : showLineExplanation(trace.file, trace.taken)),
  ...showVerdict(trace),
  ...showReport(trace),
]

/** Returns the result for one run as a JSON document for `--json`. */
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
