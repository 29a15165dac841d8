/** Runs the conformance search on the lines of one run, and collects the requested details. */
import type { LoggedFields } from '../../safety/LoggedFields.ts'
import type { CompiledSpec } from '../../tla/Tla.ts'
import type { LineLocation, TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import {
  type CheckedLine,
  type Checker,
  createChecker,
  type MessageStatistics,
} from '../Checker.ts'
import { type ConformanceResult, type ConformanceTally, createTally } from '../ConformanceResult.ts'
import {
  createLeadershipTracker,
  type Leadership,
  type LeadershipStep,
} from '../../progress/Leadership.ts'
import { explainLine, type LineExplanation } from '../LineExplanation.ts'
import { checkInFileOrder } from '../merge/FileOrder.ts'
import type { ServerLog } from '../merge/LogCursor.ts'
import { checkLogs } from '../merge/Merge.ts'
import { textOf } from '../observed/Records.ts'
import { createRecentHistory, type ExplainedHistory } from '../RecentHistory.ts'
import { type CheckLimits, defaultLimits } from '../state/CheckerState.ts'
import { createCommitClaims } from './CommitClaims.ts'
import type { FailingLine } from './Omissions.ts'
import { createRecoveredLogs } from './RecoveredLogs.ts'
import { extendHistory, type ServerHistory } from './ServerHistory.ts'
import { addedFields, createLineCompleter } from './UnchangedVariables.ts'
import { MAX_RECHECKED_LINES } from './UndeclaredOption.ts'

/** The maximum number of steps in an HTML report. This keeps the page to roughly a megabyte. */
export const MAX_SHOWN_STEPS = 200

/** The maximum number of lines in a complete `prefix`. A longer one has been cut off. */
export const MAX_PREFIX_LINES = 50_000

export interface RunSearchOptions extends Partial<Pick<CheckLimits, 'perLine' | 'states'>> {
  /** Makes benign deviations fail the run unless they are accepted. */
  readonly strict?: boolean
  /** The details to add to the result. */
  readonly collect?: readonly ('recent' | 'leadership' | 'prefix')[]
  /** The number of a line to explain. */
  readonly explain?: number
  /** The number of the last line to search. */
  readonly upTo?: number
  /** Makes `merge` follow the line numbers instead of backtracking. The logs must be parts of one file. */
  readonly followsFile?: boolean
  /** Is called between lines. If it returns a promise, the search waits, so that the event loop can run. */
  readonly pause?: () => Promise<void> | undefined
  /** Receives the result of each line, and a test of whether no sent message fits the one that it receives. */
  readonly onChecked?: (checked: CheckedLine, isUnsent: () => boolean) => void
}

export interface SearchDetails {
  readonly messages: MessageStatistics
  /** The steps that lead up to the most serious finding, or else the last steps. */
  readonly recent?: ExplainedHistory
  readonly leadership?: Leadership
  /** The lines through the first deviation that fails the run, in the order of checking. */
  readonly prefix?: readonly TraceLine[]
  readonly explanation?: LineExplanation
}

export interface RunSearch {
  readonly tally: ConformanceTally
  readonly hold: Checker['hold']
  /** Checks the next line of a trace that is in causal order. Does nothing after a stop. */
  readonly add: (line: NumberedLine) => void
  /** Merges and checks per-server logs. See `checkLogs`. */
  readonly merge: (
    logs: readonly ServerLog[],
    waitForMore?: () => Promise<boolean>,
    isCanceled?: () => boolean,
  ) => Promise<void>
  readonly result: () => {
    readonly conformance: ConformanceResult
    readonly failing: readonly FailingLine[]
    /** See `CommitClaims`. */
    readonly claimsPossibleCommits: boolean
    /** See `RecoveredLogs`. */
    readonly keepsAcknowledged: boolean
  } & SearchDetails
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

/** Returns true if no sent message fits a line. A line that stops the search has no reasons that could tell. */
const isUnsent = (checker: Checker, { line, number, divergence, stop }: CheckedLine): boolean =>
  stop?.line === number
    ? line.message !== undefined && checker.lookAhead(line).messages === 0
    : divergence?.reasons.some(({ _tag }) => _tag === 'NeverSent') === true

const mergeOptionsOf = (
  header: TraceHeader,
  { strict }: RunSearchOptions,
  waitForMore: (() => Promise<boolean>) | undefined,
) => ({
  accept: header.accept ?? [],
  strict: strict === true,
  // Growing files are read again until they have every line that precedes a logged receive.
  mayEndEarly: header.complete?.includes('steps') || waitForMore ? [] : header.servers,
  ...(waitForMore && { waitForMore }),
})

/** Returns a log that completes each line, and pauses before reading it. */
const completedLog = (
  log: ServerLog,
  completed: (line: NumberedLine) => NumberedLine,
  pause: RunSearchOptions['pause'],
): ServerLog => ({
  ...log,
  next: async () => {
    const line = await (pause?.()?.then(log.next) ?? log.next())
    return line && completed(line)
  },
})

/**
 * Creates the search for one run.
 *
 * @param logged the fields that the run's first lines log
 * @param isViolationAt returns true if the most serious violation so far ends at this line
 */
export const createRunSearch = (
  spec: CompiledSpec,
  header: TraceHeader,
  options: RunSearchOptions,
  logged: LoggedFields,
  isViolationAt: (at: LineLocation) => boolean = () => false,
): RunSearch => {
  const { collect = [], explain, upTo = Infinity, pause } = options
  const checker = createChecker(spec, header, limitsOf(options))
  const tally = createTally(header, options.strict)
  const complete = createLineCompleter(header, logged)
  const completed = ({ line, number }: NumberedLine) => ({ line: complete(line), number })
  const history = collect.includes('recent')
    ? createRecentHistory(checker, spec, header, MAX_SHOWN_STEPS)
    : undefined
  const leaders = collect.includes('leadership')
    ? createLeadershipTracker(checker.electionViews, header)
    : undefined
  const prefix: TraceLine[] = []
  const maxPrefix = collect.includes('prefix') ? MAX_PREFIX_LINES : MAX_RECHECKED_LINES
  const failing: FailingLine[] = []
  const histories = new Map<string, ServerHistory>()
  const claims = createCommitClaims()
  const recovered = createRecoveredLogs()
  let explanation: LineExplanation | undefined
  let showsViolation = false
  const onLine = (checked: CheckedLine): void => {
    const knownFailures = tally.failures().length
    const hadFailed = knownFailures > 0
    tally.add(checked)
    claims.add(checked)
    recovered.add(checked)
    options.onChecked?.(checked, () => isUnsent(checker, checked))
    leaders?.add(leadershipStepOf(checked))
    if (checked.number === explain) explanation = explainLine(checked)
    if (!hadFailed && prefix.length <= maxPrefix) prefix.push(checked.line)
    const { server } = checked.line
    histories.set(server, extendHistory(histories.get(server), checked))
    const added = tally.failures().slice(knownFailures)
    if (added.length > 0) {
      const names = added.map(({ name }) => name)
      const omitted = addedFields(checked.line)
      failing.push({ checked, names, omitted, prefix, histories: new Map(histories) })
    }
    if (history === undefined) return
    history.add(checked)
    const violates = isViolationAt({ server, line: checked.number })
    showsViolation ||= violates
    if (violates || (!showsViolation && !hadFailed && tally.firstFailure())) history.pin()
  }
  const forMerge = (log: ServerLog): ServerLog => completedLog(log, completed, pause)
  return {
    tally,
    hold: checker.hold,
    add: (line) => {
      if (!tally.hasStopped() && line.number <= upTo) onLine(checker.advance(completed(line)))
    },
    merge: (logs, waitForMore, isCanceled) =>
      options.followsFile
        ? checkInFileOrder(checker, logs.map(forMerge), onLine, () => failing.length > 0)
        : checkLogs(checker, logs.map(forMerge), {
            onLine,
            ...mergeOptionsOf(header, options, waitForMore),
            ...(isCanceled && { isCanceled }),
          }),
    result: () => ({
      conformance: tally.result(),
      messages: checker.messages(),
      ...(history && { recent: history.result() }),
      ...(leaders && { leadership: leaders.result() }),
      ...(collect.includes('prefix') && { prefix }),
      failing,
      claimsPossibleCommits: claims.arePossible(),
      keepsAcknowledged: recovered.keepAcknowledged(),
      ...(explanation && { explanation }),
    }),
  }
}
