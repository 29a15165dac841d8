/**
 * Gathers the evidence that a shared file is out of causal order, as when several threads write to it or
 * per-server files were concatenated.
 *
 * A failure alone is no evidence. A leader that commits too early looks correct once its follower's later
 * acknowledgment is moved up. The order is *disproved* only if a line receives a message that no earlier line can
 * have sent, and matches after a later line that shows the send. It is *in doubt* if the lines leave it open, and
 * the search passes in another order, unless only one line deviates, far into the file (`isLone`).
 */
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { LineLocation, TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import { inWaitingOrder } from '../merge/WaitingOrder.ts'
import { showsNoInput } from '../observed/LoggingProfile.ts'
import { receivedBy } from '../search/Received.ts'
import { type Examination, examine, type Feed, type FeedOptions, readRun } from './examine.ts'
import { reliesOnOrder } from './MonitorPass.ts'
import { mapFiles } from './PerServerRun.ts'
import type { FileReader } from './RunReader.ts'
import type { RunSearch } from './SearchRun.ts'
import { createMessageBalance, createShownSends, mayAwaitWrite } from './ShownSends.ts'
import type { Survey } from './Survey.ts'
import { forScanning } from './TraceSources.ts'

/** A line that fails in the order of the file, and may be misplaced. */
export interface Suspect extends LineLocation, Pick<CheckedLine, 'event'> {
  /** True if no earlier line can have sent its message. */
  readonly isUnsent: boolean
  /** True if the order is disproved once the line matches. */
  readonly isEarly: boolean
  /**
   * True if no later line can prove that the line is misplaced. A bug, such as an early commit or an entry that a
   * follower appends twice, then logs the same lines as a correct run that is out of order.
   */
  readonly isOpen: boolean
}

const leavesOrderOpen = ({ run, logsMessages, logsSends }: Survey, line?: TraceLine): boolean =>
  logsMessages
    ? !logsSends && line !== undefined && receivedBy(line)?.type?.endsWith('Request') === true
    : run.header.order === undefined

/** Returns a function that takes each line in the order of the file, and tells whether it is a suspect. */
export const createSuspectTest = (survey: Survey) => {
  const { header } = survey.run
  const exceedsSends = createMessageBalance()
  return (
    { line, number, event, divergence, stop, suspected }: CheckedLine,
    fails: boolean,
  ): Suspect | undefined => {
    // A duplicate also exceeds the count, so the count cannot disprove an order that the header declares.
    const isSurplus = header.order === undefined && exceedsSends(line)
    if (!fails) return undefined
    // The search also stops at a message that may have been sent before the trace began.
    const { reasons = [] } =
      (header.inFlight === 'unknown' ? undefined : suspected?.divergence) ?? divergence ?? {}
    const isUnsent = reasons.some(({ _tag }) => _tag === 'NeverSent')
    // In a grouped file, even a line that names no message may precede the step that caused it.
    const isEarly =
      isSurplus || isUnsent || survey.groupedLines > 0 || header.order === 'per-server'
    const isOpen = stop === undefined && leavesOrderOpen(survey, line)
    return isEarly || isOpen
      ? { server: line.server, line: number, event, isUnsent, isEarly, isOpen }
      : undefined
  }
}

/**
 * Returns the header under which the monitor reports only what holds in every order. The file is still
 * complete, so a quorum that none of its lines supplies remains a violation.
 */
const withoutOrder = ({ run: { header }, logsAllServers }: Survey): TraceHeader => {
  const { complete = [] } = header
  return {
    ...header,
    order: 'per-server',
    complete: logsAllServers ? [...complete, 'steps'] : complete,
  }
}

/**
 * Returns true if a line may receive a response without any sign of that. A line that names its action cannot be
 * mistaken for another step, and holding it back would only take the order further from that of the file.
 */
const mayHideResponse = (line: TraceLine): boolean =>
  showsNoInput(line) && line.state?.role !== 'Follower'

/** Returns the lines that the trial must reach, and the first one if the order may be in doubt. */
export const goalsOf = (survey: Survey, suspects: readonly Suspect[], { safety }: Examination) => {
  const unsafe = safety.violations
    .filter(reliesOnOrder)
    .map(({ witness }) => witness.at(-1)?.line ?? 1)
  const [first] = suspects
  // Another order cannot help a run whose violations all hold in every order.
  const isOpen =
    safety.violations.length > 0
      ? unsafe.length > 0 && leavesOrderOpen(survey)
      : first?.isOpen === true
  const doubted = Math.min(first?.line ?? Infinity, ...unsafe)
  return {
    early: new Set(suspects.filter(({ isEarly }) => isEarly).map(({ line }) => line)),
    unsent: new Set(suspects.filter(({ isUnsent }) => isUnsent).map(({ line }) => line)),
    // A growing file cannot show that the whole run passes.
    doubted: isOpen && doubted < Infinity && !survey.run.files[0].source.peek ? doubted : undefined,
    mayAssumeSends: survey.run.header.order === undefined && unsafe.length === 0,
  }
}

/** A buffered logger nearly always shows within this many events, or else on several lines. */
const ORDERED_EVENTS = 50

/**
 * Returns true if a single line deviates, in a file that has long kept its order. Another order then passes by
 * chance: a leader that serves an unconfirmed read looks correct once its follower's next step is moved up.
 * Returns false if a violation relies on the order, because a violation is reported only if the lines prove it.
 */
export const isLone = (suspects: readonly Suspect[], { safety, searched }: Examination): boolean =>
  suspects.length === 1 &&
  suspects.every(({ event }) => event > ORDERED_EVENTS) &&
  searched?.conformance.stop === undefined &&
  !safety.violations.some(reliesOnOrder)

/** Returns a function that completes each line of a file for `inWaitingOrder`. It keeps the line as it was logged. */
const waitingLinesOf = (
  { next }: FileReader,
  { complete }: RunSearch,
  unsent: ReadonlySet<number>,
) => {
  const states = new Map<string, TraceLine['state']>()
  return async () => {
    const logged = await next()
    if (logged === undefined) return undefined
    const { line, number } = complete(logged)
    const isSilent = mayHideResponse(line) && deepEqual(line.state, states.get(line.server))
    states.set(line.server, line.state)
    return { line, number, logged, isSilent, isUnsent: unsent.has(number) }
  }
}

/** A search that reaches its limit takes as long as this many ordinary ones, and a waiting line repeats it. */
const STEPS_PER_LIMIT = 1000

interface OrderTrial {
  /** The line that disproves the order. */
  readonly misplaced?: LineLocation | undefined
  /** The results without the file's order, if the first line in doubt passes and the trial has reached the end. */
  readonly reordered?: Examination | undefined
}

/**
 * Checks a shared file in an order in which each line waits until it matches, and stops once the result is known.
 *
 * @param spend takes steps from the run's budget, and returns false if none is left
 */
export const tryWaitingOrder = async (
  survey: Survey,
  { early, unsent, doubted, mayAssumeSends }: ReturnType<typeof goalsOf>,
  { waitForMore, upTo: _upTo, ...options }: FeedOptions,
  spend: (steps?: number) => boolean,
): Promise<OrderTrial> => {
  if (early.size === 0 && doubted === undefined) return {}
  const shown = createShownSends()
  // A later line must show the send, or a follower that acknowledges before its write would look correct once the
  // write is moved up. A send that is only assumed counts if no order is declared, and no violation depends on it.
  // After a failing line, the search assumes sends that only a bug can have made.
  let hasFailed = false
  const precedesSend = (checked: CheckedLine): boolean =>
    survey.groupedLines > 0 ||
    shown.follow(checked, 'sent') ||
    (!hasFailed &&
      !mayAwaitWrite(survey.run.header, checked.line) &&
      (mayAssumeSends || shown.follow(checked, 'implied')))
  let misplaced: LineLocation | undefined
  let [mayPass, hasPassed, hasStopped, isComplete] = [doubted !== undefined, false, false, false]
  /** Takes each line in the new order, and returns true once the trial can find no more evidence. */
  const until = (checked: CheckedLine, fails: boolean): boolean => {
    const { line, number, stop } = checked
    if (early.delete(number) && !fails && precedesSend(checked))
      misplaced = { server: line.server, line: number }
    shown.add(checked)
    hasFailed ||= fails
    hasStopped = stop !== undefined
    hasPassed ||= number === doubted && !fails
    mayPass &&= hasPassed || !fails
    return misplaced !== undefined || (!mayPass && early.size === 0)
  }
  const feed: Feed = (run, _options, monitor, search) =>
    readRun(run, {}, async ({ files: [file] }) => {
      if (search === undefined || file === undefined) return
      const matches = ({ line }: NumberedLine): boolean => {
        if (hasStopped || !spend()) return true
        const { explained, limitReached } = search.lookAhead(line)
        return limitReached ? hasPassed || !spend(STEPS_PER_LIMIT) : explained
      }
      for await (const { line, number, logged } of inWaitingOrder(
        waitingLinesOf(file, search, unsent),
        matches,
      )) {
        if (!hasStopped && !spend()) return
        monitor.add(file.source.file, [logged])
        // A search that has passed the line in doubt and then reaches a limit has still found evidence.
        if (!search.add({ line, number }) && !(hasStopped && mayPass)) return
        await options.pause?.()
      }
      isComplete = true
    })
  // In a growing file, the send may not have been written yet.
  await waitForMore?.()
  const run = { ...mapFiles(survey.run, forScanning), header: withoutOrder(survey) }
  const examined = await examine(run, survey, { ...options, until }, feed)
  return {
    misplaced,
    reordered: isComplete && mayPass && E.isRight(examined) ? examined.right : undefined,
  }
}
