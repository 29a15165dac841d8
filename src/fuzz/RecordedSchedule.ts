/**
 * A schedule that replays the inputs of a trace. One step of the implementation may cover several actions
 * of the trace, so actions that the implementation takes automatically are not requested. Inputs that are
 * not enabled when their turn comes are skipped, which lets shrinking remove any line.
 */
import { receivedBy } from '../check/search/Received.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { AdapterInput } from '../trace/Adapter.ts'
import {
  isGenerated,
  namesOf,
  onlyReportsResults,
  type TraceHeader,
  type TraceLine,
} from '../trace/RaftTrace.ts'
import { adaptElection, adaptReplication, mayIgnore } from './Adaptation.ts'
import type { RunPlan } from './AdapterRun.ts'
import { isFollowerRequest } from './ClientRequests.ts'
import { type ForbiddenRequest, give, READS, requestForbiddenChanges } from './ForbiddenRequests.ts'
import { inputFor } from './LineInputs.ts'
import { createReadAdaptation } from './ReadHeartbeats.ts'
import { sendCompacted } from './Recovery.ts'
import {
  type Inputs,
  type Schedule,
  type ScheduleView,
  takeOwnSteps,
  tryInput,
} from './Schedule.ts'
import {
  asRequested,
  clusterOf,
  completesCrash,
  crashPointOf,
  forwarderOf,
  hasNoInput,
  replayNoteOf,
  stageOf,
  withheldBefore,
} from './Transcript.ts'
import { sameObserved } from './sameObserved.ts'
import { followScenarioLine, isScenarioLine } from './ScenarioLines.ts'
import { findDroppedPart, writtenIn } from './WrittenInputs.ts'

/** The progress of a schedule's latest run. Positions count the trace's lines from 0. */
export interface ReplayLog {
  /** The last line that was tried. */
  position: number
  /** The inputs that were skipped or altered, each with a clause that names it and gives the reason. */
  skips: { readonly position: number; readonly why: string }[]
}

export const createReplayLog = (): ReplayLog => ({ position: 0, skips: [] })

const restart = (log: ReplayLog): ReplayLog => Object.assign(log, createReplayLog())

/** Returns a name for a line's input, such as "Timeout on s1". */
export const nameInput = (line: TraceLine): string => {
  const { type, source } = receivedBy(line) ?? { type: 'Forward', source: forwarderOf(line) }
  return type !== undefined && source !== undefined
    ? `the ${type} from ${source} to ${line.server}`
    : `${namesOf(line)[0] ?? 'a step'} on ${line.server}`
}

const whyUnless = (isFollowed: boolean, line: TraceLine, why: string): string | undefined =>
  isFollowed ? undefined : `skipped ${nameInput(line)}, because ${why}`

/**
 * Repeats a line on which a leader was asked for entries that its snapshot covers. Returns whether the
 * leader sent them again, or undefined for any other line.
 */
function* repeatTrailingSend(view: ScheduleView, line: TraceLine): Inputs<boolean | undefined> {
  const { server, action, args: { j, n } = {} } = line
  if (action !== 'AppendEntries' || view.does.has(action)) return undefined
  if (j === undefined || n === undefined || view.isEnabled({ server, action, args: { j, n } }))
    return undefined
  return (yield* sendCompacted(view, server, { j, n })) === action
}

/** Returns true if a line has no input of its own, and only shows the state after a withheld request. */
const showsSideEffects = (line: TraceLine): boolean =>
  namesOf(line).length === 0 && withheldBefore(line).length > 0 && forwarderOf(line) === undefined

/** Returns true if the previous line is the UpdateTerm step for the message that `line` handles. */
const followsItsUpdateTerm = (
  line: TraceLine | undefined,
  before: TraceLine | undefined,
): boolean =>
  line !== undefined &&
  before !== undefined &&
  namesOf(before).join() === 'UpdateTerm' &&
  before.server === line.server &&
  sameObserved(before.message, line.message)

const isRestartOf = (server: ServerId, line: TraceLine | undefined): boolean =>
  line?.server === server && line.action === 'Restart'

/** The way in which a line's input is given. */
interface Manner {
  /** True if a leader gets the line's request even if it is not enabled. */
  readonly isVerbatim: boolean
  /** True if a user wrote the line, which is then not a record of an automatic action. */
  readonly isWritten?: boolean
  /** True if the input counts as given although its server declines it. */
  readonly mayDecline: boolean
  /** The treatment of a leader that postpones the request. With `restarted`, a later line has the restart. */
  readonly postponed?: 'followed' | 'restarted' | undefined
}

/** Gives the input of a line. Returns a clause with the reason if it was skipped, altered or declined. */
function* repeatLine(
  view: ScheduleView,
  line: TraceLine,
  { isVerbatim, isWritten = false, mayDecline, postponed }: Manner,
): Inputs<string | undefined> {
  const found = inputFor(view, line, isVerbatim, isWritten)
  const crash = crashPointOf(line)
  const lacksCrash = crash !== undefined && !view.canCrash
  const why = found.why ?? (lacksCrash ? 'the adapter cannot crash within a step' : undefined)
  const whyInexact = (given?: AdapterInput) =>
    why ?? (isWritten ? findDroppedPart(view, line, given) : undefined)
  if (found.input === undefined) {
    const whySkipped = whyInexact()
    return whySkipped && whyUnless(false, line, whySkipped)
  }
  const input: ForbiddenRequest = {
    ...found.input,
    ...(crash !== undefined && view.canCrash && { crash }),
    ...(postponed && { isFollowed: postponed === 'followed' }),
  }
  const before = view.latest(line.server)
  const mayRefuse =
    input.isForbidden === true || isFollowerRequest(view, input) || view.sessions.isRetry(input)
  if (postponed === 'restarted') yield input
  else yield* give(view, input)
  const whyAltered = whyInexact(input)
  if (whyAltered !== undefined) return `altered ${nameInput(line)}, because ${whyAltered}`
  // Declining a saved run's last input, or a request that may be refused, can be the very fix that the replay tests.
  const isTaken = mayDecline || mayRefuse || view.latest(line.server) !== before
  const reason = view.lastRejection?.() ?? 'no reason'
  return whyUnless(isTaken, line, `${line.server} declined it: ${reason}`)
}

/**
 * Returns the treatment of a leader that postpones a verbatim request. A restart would keep the inputs
 * that follow from being given as they were written.
 */
const treatmentOf = (request: TraceLine, next: TraceLine | undefined): Manner['postponed'] => {
  if (namesOf(request).some((name) => READS.includes(name))) return 'followed'
  if (isRestartOf(request.server, next)) return 'restarted'
  return next && 'followed'
}

/** Repeats the requests that the server withheld before a line. Returns a clause for each one that it skips. */
function* repeatWithheld(
  view: ScheduleView,
  line: TraceLine,
  next: TraceLine | undefined,
  isVerbatim: boolean,
): Inputs<readonly (string | undefined)[]> {
  const following = showsSideEffects(line) ? next : line
  // The line of a request that was followed has its messages. Otherwise, they were lost in a restart.
  const wasFollowed = showsSideEffects(line) && line.sent !== undefined
  // That restart has a line of its own, unless shrinking has removed it.
  const isRestartNext = !wasFollowed && isRestartOf(line.server, following)
  const requests = withheldBefore(line)
  const reasons: (string | undefined)[] = []
  for (const request of requests) {
    const forbidden = { ...request, note: { forbidden: true } }
    const isLast = request === requests.at(-1)
    const treatment = isVerbatim ? treatmentOf(request, wasFollowed ? line : following) : undefined
    const postponed = isRestartNext && isLast ? 'restarted' : treatment
    reasons.push(
      isVerbatim || inputFor(view, forbidden, false).input?.isForbidden === true
        ? yield* repeatLine(view, forbidden, { isVerbatim, mayDecline: true, postponed })
        : whyUnless(false, request, 'it is no longer forbidden'),
    )
  }
  return reasons
}

/** Returns true if an earlier input accounts for a line. */
const needsNoInput = (view: ScheduleView, line: TraceLine, before?: TraceLine): boolean =>
  completesCrash(line) ||
  showsSideEffects(line) ||
  hasNoInput(line) ||
  // If UpdateTerm is automatic, the previous input has already delivered this message.
  (view.does.has('UpdateTerm') && followsItsUpdateTerm(line, before))

/** Returns the lines that are steps or have withheld requests, each with its position. */
const stepsIn = (lines: readonly TraceLine[]) =>
  lines
    .map((line, position) => ({ line: asRequested(line), position }))
    .filter(({ line }) => !onlyReportsResults(line) || showsSideEffects(line))

/**
 * Returns a schedule that replays the inputs in `lines`, in order.
 *
 * @param isVerbatim gives a leader every request, and goes on if it postpones one. Otherwise, a forbidden
 * request is given only if its line says that it was forbidden in the recorded run too.
 * @param isWritten selects the lines that a user wrote
 */
export const recordedSchedule = (
  lines: readonly TraceLine[],
  log = createReplayLog(),
  isVerbatim = false,
  isWritten?: (line: TraceLine) => boolean,
): Schedule =>
  function* (view) {
    const { skips } = restart(log)
    const steps = stepsIn(lines)
    for (const [k, { line, position }] of steps.entries()) {
      log.position = position
      const next = steps[k + 1]?.line
      const reasons = [...(yield* repeatWithheld(view, line, next, isVerbatim))]
      if (isScenarioLine(line)) reasons.push(yield* followScenarioLine(view, line))
      else if (!needsNoInput(view, line, steps[k - 1]?.line)) {
        const isResent = yield* repeatTrailingSend(view, line)
        const manner = {
          isVerbatim,
          isWritten: isWritten?.(line) === true,
          mayDecline: next === undefined || (isVerbatim && mayIgnore(line)),
          postponed: isVerbatim ? treatmentOf(line, next) : undefined,
        }
        reasons.push(
          isResent === undefined
            ? yield* repeatLine(view, line, manner)
            : whyUnless(isResent, line, `${line.server} no longer has the entries`),
        )
      }
      for (const why of reasons) if (why !== undefined) skips.push({ position, why })
    }
    // A membership change that begins during the recovery could take away the recovery's quorum.
    for (const server of isVerbatim ? view.servers : [])
      if (view.hasQueuedWrite?.(server)) yield* tryInput(view, { server, action: 'Restart' })
    return skips.length
  }

/** After this many skipped inputs, the logs have little in common with the trace, and adapting requests only takes time. */
const MAX_SKIPPED_WHILE_ADAPTING = 10

/**
 * Returns a schedule that adapts a generated trace to the implementation. It ends with the membership
 * changes that must wait, because the specification has no step for a request that a leader refuses.
 */
const adaptedSchedule = (
  { options = [] }: TraceHeader,
  lines: readonly TraceLine[],
  log: ReplayLog,
): Schedule =>
  function* (view) {
    // A no-op shifts all later entries, so the trace's indexes would select the wrong ones.
    const hasSameIndexes = options.includes('LeaderNoOp') === view.options.LeaderNoOp
    const adaptRead = createReadAdaptation(view)
    const { skips } = restart(log)
    for (const [k, line] of lines.entries()) {
      if (onlyReportsResults(line)) continue
      log.position = k
      let isFollowed = yield* adaptElection(view, line)
      // UpdateTerm must get the same message as the handler, so it waits until that message is chosen.
      if (followsItsUpdateTerm(lines[k + 1], line)) continue
      isFollowed ??= yield* adaptRead(line)
      if (hasSameIndexes && skips.length < MAX_SKIPPED_WHILE_ADAPTING)
        isFollowed ??= yield* adaptReplication(view, line)
      const needsUpdateTerm =
        !view.does.has('UpdateTerm') && followsItsUpdateTerm(line, lines[k - 1])
      const manner = { isVerbatim: false, mayDecline: true }
      // The first delivery only updates the term, and the second runs the handler.
      if (isFollowed === undefined && needsUpdateTerm) yield* repeatLine(view, line, manner)
      const why =
        isFollowed === undefined
          ? yield* repeatLine(view, line, { ...manner, mayDecline: mayIgnore(line) })
          : whyUnless(isFollowed, line, 'no exchange of messages had the same effect')
      if (why !== undefined) skips.push({ position: k, why })
      if (!options.includes('AsynchronousStorage'))
        yield* takeOwnSteps(view, line.server, ['CompleteWrite'])
    }
    yield* requestForbiddenChanges(view)
    return skips.length
  }

/**
 * Returns the plan that replays a trace, followed by a recovery. Only a generated trace is adapted.
 *
 * @param isVerbatim see `recordedSchedule`
 */
export const replayPlan = (
  header: TraceHeader,
  lines: readonly TraceLine[],
  log = createReplayLog(),
  isVerbatim = false,
): RunPlan => ({
  cluster: clusterOf(header),
  schedule: isGenerated(header)
    ? adaptedSchedule(header, lines, log)
    : recordedSchedule(
        lines.slice(0, replayNoteOf(header).scheduled),
        log,
        isVerbatim,
        isVerbatim ? writtenIn(header, lines) : undefined,
      ),
  mode: 'recovery',
  stage: stageOf(header),
})
