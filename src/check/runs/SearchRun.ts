/** Runs the conformance search on the lines of one run, and collects the requested details. */
import {
  createLeadershipTracker,
  type Leadership,
  type LeadershipStep,
} from '../../progress/Leadership.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { LineLocation, TraceLine } from '../../trace/RaftTrace.ts'
import {
  type CheckedLine,
  type Checker,
  createChecker,
  type MessageStatistics,
} from '../Checker.ts'
import {
  type ConformanceResult,
  createTally,
  type DeviationGroup,
  type Doubt,
} from '../ConformanceResult.ts'
import { explainLine, type LineExplanation } from '../LineExplanation.ts'
import type { ServerLog } from '../merge/LogCursor.ts'
import { checkLogs } from '../merge/Merge.ts'
import { textOf } from '../observed/Records.ts'
import { createOmissionReview } from '../omissions/Omissions.ts'
import { createRecentHistory, type ExplainedHistory } from '../RecentHistory.ts'
import { type CheckLimits, defaultLimits } from '../state/CheckerState.ts'
import type { RunFiles } from './PerServerRun.ts'
import type { Survey } from './Survey.ts'
import { addedFields, createLineCompleter } from './UnchangedVariables.ts'

/** The maximum number of steps in an HTML report. This keeps the page to roughly a megabyte. */
export const MAX_SHOWN_STEPS = 200

/** The maximum number of lines in a complete `prefix`. A longer one has been cut off. */
export const MAX_PREFIX_LINES = 50_000

export interface RunSearchOptions extends Partial<Pick<CheckLimits, 'perLine' | 'states'>> {
  /** The details to add to the result. */
  readonly collect?: readonly ('recent' | 'leadership' | 'prefix')[]
  /** The number of a line to explain. */
  readonly explain?: number
  /** The number of the last line to search. */
  readonly upTo?: number
  /** Is called between lines. If it returns a promise, the search waits, so that the event loop can run. */
  readonly pause?: () => Promise<void> | undefined
  /** Takes the result of each line, and returns true to end the search. */
  readonly until?: (checked: CheckedLine, fails: boolean) => boolean
}

export interface SearchDetails {
  readonly messages: MessageStatistics
  /** The steps that lead up to the most serious finding, or else the last steps. */
  readonly recent?: ExplainedHistory
  readonly leadership?: Leadership
  /** The lines through the first deviation that fails the run, in the order of checking. */
  readonly prefix?: readonly TraceLine[]
  readonly explanation?: LineExplanation
  /** The fields that make the first failing line fail, and that it omits as unchanged. */
  readonly assumedUnchanged?: readonly string[]
}

export interface SearchFindings {
  readonly conformance: ConformanceResult
  /** The first line that fails the run, with its failing deviations. */
  readonly firstFailing:
    (LineLocation & { readonly failures: readonly DeviationGroup[] }) | undefined
  /** Set if omitted fields could have caused that line to fail. */
  readonly omission: Doubt | undefined
  readonly details: SearchDetails
}

export interface RunSearch extends Pick<Checker, 'hold'> {
  /** Returns true once a line has failed or has stopped the search. */
  readonly hasFailed: () => boolean
  /** Checks the next completed line of a trace that is in causal order. Returns false if the search has ended. */
  readonly add: (line: NumberedLine) => boolean
  /** Adds the variables that a line omits as unchanged. It must be given each server's lines in order. */
  readonly complete: (line: NumberedLine) => NumberedLine
  /** Tells whether a completed line would match now, at worst with benign deviations. */
  readonly lookAhead: (line: TraceLine) => ReturnType<Checker['lookAhead']>
  /** Returns false if no earlier line can have sent the message of a completed line. */
  readonly isSent: (line: TraceLine) => boolean
  /** Merges and checks per-server logs. See `checkLogs`. */
  readonly merge: (
    logs: readonly ServerLog[],
    waitForMore?: () => Promise<boolean>,
  ) => Promise<void>
  readonly result: () => SearchFindings
}

/** Returns the limits of the search, with defaults for those that are not given. */
export const limitsOf = ({ perLine, states }: RunSearchOptions): CheckLimits => ({
  ...defaultLimits,
  ...(perLine && { perLine }),
  ...(states && { states }),
})

const leadershipStepOf = ({ line, number, nodes, stop }: CheckedLine): LeadershipStep => ({
  line,
  number,
  role: textOf(nodes[0]?.view.role),
  currentTerm: nodes[0]?.view.currentTerm,
  stops: stop !== undefined,
})

const assumedUnchangedOn = ({ line, divergence }: CheckedLine): readonly string[] => {
  const differing = (divergence?.reasons ?? []).flatMap((reason) =>
    reason._tag === 'OtherState' ? reason.differences.map(({ field }) => field) : [],
  )
  return addedFields(line).filter((field) => differing.includes(field))
}

/**
 * Creates the collector of a search's details. Its `add` must be told whether a line is the first that fails.
 *
 * @param isViolationAt returns true if the most serious violation so far ends at this line
 */
const createDetails = (
  checker: Checker,
  spec: CompiledSpec,
  { header }: RunFiles,
  { collect = [], explain }: RunSearchOptions,
  isViolationAt: (at: LineLocation) => boolean,
) => {
  const history = collect.includes('recent')
    ? createRecentHistory(checker, spec, header, MAX_SHOWN_STEPS)
    : undefined
  const leaders = collect.includes('leadership')
    ? createLeadershipTracker(checker.electionViews, header)
    : undefined
  const prefix: TraceLine[] | undefined = collect.includes('prefix') ? [] : undefined
  let explanation: LineExplanation | undefined
  let assumedUnchanged: readonly string[] | undefined
  let showsViolation = false
  const add = (checked: CheckedLine, isFirstFailure: boolean): void => {
    leaders?.add(leadershipStepOf(checked))
    if (checked.number === explain) explanation = explainLine(checked)
    if (!assumedUnchanged && prefix && prefix.length <= MAX_PREFIX_LINES) prefix.push(checked.line)
    if (isFirstFailure) assumedUnchanged = assumedUnchangedOn(checked)
    if (history === undefined) return
    history.add(checked)
    const violates = isViolationAt({ server: checked.line.server, line: checked.number })
    showsViolation ||= violates
    if (violates || (!showsViolation && isFirstFailure)) history.pin()
  }
  const result = (): SearchDetails => ({
    messages: checker.messages(),
    ...(history && { recent: history.result() }),
    ...(leaders && { leadership: leaders.result() }),
    ...(prefix && { prefix }),
    ...(explanation && { explanation }),
    ...(assumedUnchanged && { assumedUnchanged }),
  })
  return { add, result }
}

/** Creates the search for one reading of a surveyed run. */
export const createRunSearch = (
  spec: CompiledSpec,
  run: RunFiles,
  { declared, logged, policy }: Survey,
  options: RunSearchOptions,
  isViolationAt: (at: LineLocation) => boolean,
): RunSearch => {
  const { header, files } = run
  const { upTo = Infinity, pause, until } = options
  const checker = createChecker(spec, header, limitsOf(options))
  const tally = createTally(header, policy.strict)
  const details = createDetails(checker, spec, run, options, isViolationAt)
  const origin = { isMerged: files.length > 1, isInferred: declared.options === undefined }
  const omissions = createOmissionReview(header, origin)
  const completeLine = createLineCompleter(header, logged)
  const complete = ({ line, number }: NumberedLine) => ({ line: completeLine(line), number })
  let firstFailing: SearchFindings['firstFailing']
  let isOver = false
  const onLine = (checked: CheckedLine): void => {
    const known = tally.failures().length
    const fails = tally.add(checked)
    const failures = fails ? tally.failures().slice(known) : []
    const isFirstFailure = known === 0 && failures.length > 0
    if (isFirstFailure)
      firstFailing = { server: checked.line.server, line: checked.number, failures }
    omissions.add(checked, failures)
    details.add(checked, isFirstFailure)
    isOver ||= until?.(checked, fails) === true || tally.hasStopped()
  }
  const lookAhead: RunSearch['lookAhead'] = (line) => {
    const exact = checker.lookAhead(line)
    return exact.explained ? exact : checker.lookAhead(line, 'benign')
  }
  const forMerge = ({ server, next }: ServerLog): ServerLog => ({
    server,
    next: async () => {
      const line = await (pause?.()?.then(next) ?? next())
      return line && complete(line)
    },
  })
  return {
    hold: checker.hold,
    hasFailed: () => firstFailing !== undefined || tally.hasStopped(),
    add: (line) => {
      if (isOver || line.number > upTo) return false
      onLine(checker.advance(line))
      return !isOver
    },
    complete,
    lookAhead,
    isSent: (line) => {
      if (isOver || checker.readiness(line) === 'Ready') return true
      const { explained, reasons } = lookAhead(line)
      return explained || reasons().every(({ _tag }) => _tag !== 'NeverSent')
    },
    merge: (logs, waitForMore) =>
      checkLogs(checker, logs.map(forMerge), {
        onLine,
        accept: header.accept ?? [],
        strict: policy.strict === true,
        // Growing files are read again until they have every line that precedes a logged receive.
        mayEndEarly: header.complete?.includes('steps') || waitForMore ? [] : header.servers,
        isCanceled: () => isOver,
        ...(waitForMore && { waitForMore }),
      }),
    result: () => {
      const conformance = tally.result()
      const omission = omissions.doubt(conformance)
      return { conformance, firstFailing, omission, details: details.result() }
    },
  }
}
