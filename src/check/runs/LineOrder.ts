/**
 * Gathers the evidence that a shared file is out of causal order, as when several threads write to it or
 * per-server files were concatenated.
 *
 * A failure alone is no evidence. A leader that commits too early looks correct once its follower's later
 * acknowledgment is moved up. The order is *disproved* only if a line receives a message that no earlier line can
 * have sent, and matches after a later line that shows the send. It is *in doubt* if the lines leave it open, and
 * the search passes in another order, or reaches a limit there.
 */
import deepEqual from 'deep-eql'
import * as E from 'fp-ts/lib/Either.js'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import type { LineLocation, TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { CheckedLine } from '../Checker.ts'
import {
  firstMatching,
  inWaitingOrder,
  type NextLines,
  senderFirst,
} from '../merge/WaitingOrder.ts'
import { showsNoInput } from '../observed/LoggingProfile.ts'
import { receivedBy } from '../search/Received.ts'
import { type Examination, examine, type Feed, type FeedOptions, readRun } from './examine.ts'
import { reliesOnOrder } from './MonitorPass.ts'
import { mapFiles } from './PerServerRun.ts'
import type { RunSearch } from './SearchRun.ts'
import {
  createMessageBalance,
  createShownSends,
  lacksMatchIndex,
  mayAwaitWrite,
} from './ShownSends.ts'
import type { Survey } from './Survey.ts'
import { forScanning } from './TraceSources.ts'

/** A line that fails in the order of the file, and may be misplaced. */
export interface Suspect extends LineLocation {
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
  const balance = createMessageBalance()
  let hasSurplus = false
  return (
    { line, number, divergence, stop, suspected }: CheckedLine,
    fails: boolean,
  ): Suspect | undefined => {
    // A duplicate also exceeds the count, so the count cannot disprove an order that the header declares.
    const isSurplus = header.order === undefined && balance.isSurplus(line)
    if (header.order === undefined) balance.add(line)
    hasSurplus ||= isSurplus
    if (!fails) return undefined
    // The search also stops at a message that may have been sent before the trace began.
    const { reasons = [] } =
      (header.inFlight === 'unknown' ? undefined : suspected?.divergence) ?? divergence ?? {}
    const isUnsent = reasons.some(({ _tag }) => _tag === 'NeverSent')
    // In a grouped file, even a line that names no message may precede the step that caused it.
    const isEarly =
      isSurplus || isUnsent || survey.groupedLines > 0 || header.order === 'per-server'
    // An earlier line may have matched only as a duplicate, and a search that stops confirms no later line's place.
    const isOpen = stop ? header.order === undefined : hasSurplus || leavesOrderOpen(survey, line)
    return isEarly || isOpen ? { server: line.server, line: number, isEarly, isOpen } : undefined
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

/** Returns true if a line may receive a response without any sign of that, or without showing which one. */
const mayHideResponse = (line: TraceLine, before: TraceLine['state']): boolean =>
  lacksMatchIndex(receivedBy(line)) ||
  (showsNoInput(line) && line.state?.role !== 'Follower' && deepEqual(line.state, before))

/** Returns the lines that the trial must reach, and the first one if the order may be in doubt. */
export const goalsOf = (
  survey: Survey,
  suspects: readonly Suspect[],
  { safety, searched }: Examination,
) => {
  const unsafe = safety.violations
    .filter(reliesOnOrder)
    .map(({ witness }) => witness.at(-1)?.line ?? 1)
  const [first] = suspects
  const doubted = Math.min(first?.line ?? Infinity, ...unsafe)
  const isUndeclared = survey.run.header.order === undefined
  const isOpenBefore = (line: number): boolean =>
    leavesOrderOpen(survey) || (isUndeclared && first?.isOpen === true && first.line <= line)
  // Another order cannot help a run whose violations all hold in every order.
  const isOpen =
    safety.violations.length > 0
      ? unsafe.some(isOpenBefore)
      : first?.isOpen === true && first.line !== searched?.conformance.stop?.line
  return {
    early: new Set(suspects.filter(({ isEarly }) => isEarly).map(({ line }) => line)),
    // A growing file cannot show that the whole run passes.
    doubted: isOpen && !survey.run.files[0].source.peek ? doubted : undefined,
    mayAssumeSends: isUndeclared && unsafe.length === 0,
  }
}

/**
 * Feeds a shared file in a new order. The monitor gets each line as it was logged.
 *
 * @param advance checks a completed line, and returns false to end the reading
 */
const feedReordered =
  (
    choose: (heads: NextLines, search: RunSearch) => NextLines[number] | undefined,
    advance: (search: RunSearch, line: NumberedLine) => boolean,
  ): Feed =>
  (run, { pause }, monitor, search) =>
    readRun(run, {}, async ({ files: [file] }) => {
      if (search === undefined || file === undefined) return
      const states = new Map<string, TraceLine['state']>()
      const read = async () => {
        const logged = await file.next()
        if (logged === undefined) return undefined
        const { line, number } = search.complete(logged)
        const isSilent = mayHideResponse(line, states.get(line.server))
        states.set(line.server, line.state)
        return { line, number, logged, isSilent, waited: 0 }
      }
      for await (const next of inWaitingOrder(read, (heads) => choose(heads, search))) {
        monitor.add(file.source.file, [next.logged])
        if (!advance(search, next)) return
        await pause?.()
      }
    })

/** Checks a shared file in its own order, except that each late send is moved up to its receive. */
export const examineSendsFirst = (survey: Survey, { waitForMore: _, ...options }: FeedOptions) => {
  const balance = createMessageBalance()
  const feed = feedReordered(
    (heads, { isSent }) => senderFirst(heads, isSent, balance.isSurplus),
    (search, next) => {
      balance.add(next.line)
      search.add(next)
      return true
    },
  )
  return examine(mapFiles(survey.run, forScanning), survey, { ...options, safetyOnly: false }, feed)
}

/** A search that reaches its limit takes as long as this many ordinary ones, and a waiting line repeats it. */
const STEPS_PER_LIMIT = 1000

/**
 * Checks a shared file in an order in which each line waits until it matches, and stops once the result is known.
 * Returns the line that disproves the file's order, or else the results without that order if the run may pass.
 *
 * @param spend takes steps from the run's budget, and returns false if none is left
 */
export const tryWaitingOrder = async (
  survey: Survey,
  { early, doubted, mayAssumeSends }: ReturnType<typeof goalsOf>,
  { waitForMore, upTo: _upTo, ...options }: FeedOptions,
  spend: (steps?: number) => boolean,
) => {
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
  let [mayPass, hasPassed, hasStopped] = [doubted !== undefined, false, false]
  /** Ends the search at a limit. Unless a line has failed by then, the run may pass in the new order. */
  const giveUp = (): void => {
    hasStopped = true
    mayPass ||= !hasFailed
  }
  const isSettled = (): boolean =>
    misplaced !== undefined || (!mayPass && (hasStopped || early.size === 0))
  /** Takes each line in the new order, and returns true once the trial can find no more evidence. */
  const until = (checked: CheckedLine, fails: boolean): boolean => {
    const { line, number, stop } = checked
    if (early.delete(number) && !fails && precedesSend(checked))
      misplaced = { server: line.server, line: number }
    shown.add(checked)
    if (stop !== undefined) giveUp()
    hasFailed ||= fails
    hasPassed ||= number === doubted && !fails
    mayPass &&= hasPassed || hasStopped || !fails
    return isSettled()
  }
  const choose = (heads: NextLines, { lookAhead, isSent }: RunSearch) => {
    const matches = (line: TraceLine): boolean => {
      if (hasStopped || !spend()) return true
      const { explained, limitReached } = lookAhead(line)
      return limitReached ? hasPassed || !spend(STEPS_PER_LIMIT) : explained
    }
    return firstMatching(heads, matches, isSent)
  }
  // The monitor reads on after a limit, for the violations that hold in every order.
  const feed = feedReordered(choose, (search, next) => {
    if (!spend()) giveUp()
    if (!hasStopped) search.add(next)
    return !isSettled()
  })
  // In a growing file, the send may not have been written yet.
  await waitForMore?.()
  const run = { ...mapFiles(survey.run, forScanning), header: withoutOrder(survey) }
  const examined = await examine(run, survey, { ...options, safetyOnly: false, until }, feed)
  if (misplaced !== undefined) return { misplaced }
  return mayPass && E.isRight(examined) ? { reordered: examined.right } : {}
}
