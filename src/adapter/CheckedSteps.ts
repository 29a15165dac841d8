/**
 * Checks an implementation's responses, one at a time. Each step becomes a trace line and is validated
 * in the same way as by `check`. The specification also decides which inputs may come next.
 */
import { createChecker } from '../check/Checker.ts'
import { type ConformanceResult, createTally } from '../check/ConformanceResult.ts'
import type { ElectionView } from '../check/state/ElectionView.ts'
import { isWaived } from '../check/Verdict.ts'
import type { ActionName } from '../raft/Actions.ts'
import { isVoter, membersOf } from '../raft/Configuration.ts'
import { invariantViolated } from '../raft/Invariant.ts'
import type { ServerId } from '../raft/Server.ts'
import { createTolerantMonitor } from '../check/runs/tolerantMonitor.ts'
import type { SafetyResult } from '../safety/SafetyResult.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import type {
  AdapterInput,
  AdapterTimer,
  EventResponse,
  ReadyResponse,
  StepResponse,
} from '../trace/Adapter.ts'
import type { TraceHeader, TraceLine } from '../trace/RaftTrace.ts'
import { electionAction, reportedState, type ScheduleView, timerOf } from './Schedule.ts'
import {
  createTranscript,
  findInvalidLine,
  hasNoEffect,
  lineOf,
  type Transcript,
} from './Transcript.ts'

/** A bug that one response reveals. */
export type ResponseFailure =
  /** The safety monitor or the conformance search has a finding, which its result describes. */
  | { readonly kind: 'checked' }
  /** The server rejected an input that the specification enables. */
  | {
      readonly kind: 'rejected'
      readonly server: ServerId
      readonly action: ActionName
      readonly why: string
    }
  /** The server did not take an enabled action that its adapter declares as automatic. */
  | { readonly kind: 'omitted'; readonly server: ServerId; readonly action: ActionName }
  /** The server needs a timer that is not pending. */
  | { readonly kind: 'timer'; readonly server: ServerId; readonly timer: AdapterTimer }

/** A reason to end a run after a response. */
export type StepEnding =
  | ResponseFailure
  /** The conformance search reached a limit. */
  | { readonly kind: 'stopped' }
  /** The response is not a valid trace line. */
  | { readonly kind: 'invalid'; readonly why: string }

/** The file name in the locations of a run's trace. */
export const ADAPTER_TRACE = 'trace'

export interface CheckedSteps {
  readonly view: ScheduleView
  /** The trace so far, without its header. */
  readonly lines: TraceLine[]
  /** Checks the response to an input. Returns undefined if the run can continue. */
  readonly check: (input: AdapterInput, response: EventResponse) => StepEnding | undefined
  /** Returns the results. Call it once, after the last input. */
  readonly finish: () => { readonly safety: SafetyResult; readonly conformance: ConformanceResult }
}

/**
 * Returns true if the server's role has no use for a timer. A server that leaves such a timer pending
 * must ignore its expiry.
 */
const isStale = (timer: AdapterTimer, server: ServerId, status: ElectionView): boolean => {
  const { role, configuration, heardFromLeader } = status
  if (timer === 'heartbeat') return role !== 'Leader'
  return role === 'Leader' || (!isVoter(configuration, server) && !heardFromLeader)
}

const areAlike = (statuses: readonly ElectionView[]): boolean =>
  new Set(
    statuses.map(({ role, currentTerm, end, configuration }) =>
      JSON.stringify([role, currentTerm, end, configuration]),
    ),
  ).size === 1

/** Returns the test for whether a server may leave an enabled action undone. It remembers each use. */
const createDeclines = ({ mayDecline = [] }: ReadyResponse) => {
  let hasDeclined = false
  return {
    hasDeclined: () => hasDeclined,
    excuses: (action: ActionName): boolean => {
      const isExcused = mayDecline.includes(action)
      hasDeclined ||= isExcused
      return isExcused
    },
  }
}

type Observed = Transcript['view'] & ReturnType<typeof createDeclines>

/** Returns the specification's view of a run. */
const createModel = (spec: CompiledSpec, header: TraceHeader, observed: Observed) => {
  const checker = createChecker(spec, header)
  const statuses = new Map<ServerId, ElectionView>()
  let hasDeviated = false
  const enabledness = ({ server, action, args, received }: AdapterInput, does = observed.does) =>
    checker.enables(
      { server, action, ...(args && { args }), ...(received && { message: received.message }) },
      { reportedState: reportedState(view, server), automaticActions: does },
    )
  const statusOf = (server: ServerId): ElectionView => {
    const status =
      statuses.get(server) ??
      checker.electionViews(server)[0] ??
      invariantViolated(`${server} has no possible state`)
    statuses.set(server, status)
    return status
  }
  // A server outside the voters may decline to campaign. If the cluster needs it, the recovery fails.
  const isRequired = (input: AdapterInput, does = observed.does): boolean =>
    enabledness(input, does) === 'always' &&
    (timerOf(observed, input.action) !== 'election' ||
      checker
        .electionViews(input.server)
        .every(({ configuration }) => isVoter(configuration, input.server)))
  const view: ScheduleView = {
    ...observed,
    statusOf,
    isStatusKnown: (server) => areAlike(checker.electionViews(server)),
    isEnabled: (input) => {
      // A server that adopts higher terms by itself can handle any message in any state.
      if (input.received !== undefined && observed.does.has('UpdateTerm')) return true
      // A real server has one way to read, and uses its lease if it has one.
      const mayUseLease = observed.options.LeaseRead && observed.does.has('ServeRead')
      if (
        input.action === 'BeginReadRound' &&
        mayUseLease &&
        enabledness({ ...input, action: 'ServeLeaseRead' }) !== 'never'
      )
        return false
      const timer = timerOf(observed, input.action)
      const timers = observed.latest(input.server)?.timers
      if (timer === undefined || timers === undefined) return enabledness(input) !== 'never'
      return (
        timers.includes(timer) &&
        (isStale(timer, input.server, statusOf(input.server)) || enabledness(input) !== 'never')
      )
    },
    hasDeviated: () => hasDeviated,
  }
  return {
    view,
    isRequired,
    advance: (line: TraceLine, number: number) => {
      const checked = checker.advance({ line, number })
      statuses.delete(line.server)
      hasDeviated ||= checked.benign.length > 0 || checked.divergence !== undefined
      return checked
    },
    /** Returns the first thing that a server has left undone after its step. */
    findOmission: (
      server: ServerId,
      { state, timers }: StepResponse,
    ): ResponseFailure | undefined => {
      const context = { reportedState: state, automaticActions: observed.does }
      const action = checker.pendingActions(server, context).find((it) => !observed.excuses(it))
      if (action !== undefined) return { kind: 'omitted', server, action }
      if (timers === undefined) return undefined
      const { role, configuration } = statusOf(server)
      const timer = role === 'Leader' ? 'heartbeat' : 'election'
      if (timers.includes(timer) || !view.isStatusKnown(server)) return undefined
      const afterSilence = new Set([...observed.does, 'LeaderContactLapsed'] as const)
      const isNeeded =
        timer === 'heartbeat'
          ? observed.does.has('AppendEntries') && membersOf(configuration).some((j) => j !== server)
          : isRequired({ server, action: electionAction(observed) }, afterSilence)
      return isNeeded ? { kind: 'timer', server, timer } : undefined
    },
  }
}

/** Returns the checker for one run of the cluster that `header` and `ready` describe. */
export const createCheckedSteps = (
  spec: CompiledSpec,
  header: TraceHeader,
  ready: ReadyResponse,
  strict: boolean,
): CheckedSteps => {
  const { view: observed, lines, observe } = createTranscript(header, ready)
  const declines = createDeclines(ready)
  const { view, isRequired, advance, findOmission } = createModel(spec, header, {
    ...observed,
    ...declines,
  })
  const monitor = createTolerantMonitor(header, header.order ?? 'causal', () => ({
    file: ADAPTER_TRACE,
    line: 1,
  }))
  const tally = createTally(header, strict)
  const checkRejection = (input: AdapterInput, why: string): StepEnding | undefined => {
    if (!isRequired(input) || declines.excuses(input.action)) return undefined
    lines.push(lineOf(input, view.network))
    return { kind: 'rejected', server: input.server, action: input.action, why }
  }
  const checkLine = (line: TraceLine): StepEnding | undefined => {
    const why = findInvalidLine(header, line)
    if (why !== undefined) return { kind: 'invalid', why }
    const number = lines.push(line) + 1 // The header is line 1.
    // Made-up messages say nothing about the safety of the implementation.
    if (header.inFlight !== 'unknown') monitor.add(line, { file: ADAPTER_TRACE, line: number })
    tally.add(advance(line, number))
    const violates = monitor.violations().some((each) => !isWaived(each, header))
    if (violates || tally.firstFailure() !== undefined) return { kind: 'checked' }
    return tally.hasStopped() ? { kind: 'stopped' } : undefined
  }
  const checkStep = (input: AdapterInput, response: StepResponse): StepEnding | undefined => {
    const ignoresStaleTimer =
      timerOf(view, input.action) !== undefined &&
      hasNoEffect(view.latest(input.server), response) &&
      !isRequired(input)
    const step = observe(input, response)
    for (const line of ignoresStaleTimer ? [] : step) {
      const ending = checkLine(line)
      if (ending !== undefined) return ending
    }
    return findOmission(input.server, response)
  }
  return {
    view,
    lines,
    check: (input, response) => {
      if ('state' in response) return checkStep(input, response)
      if ('refused' in response) return checkRejection(input, response.refused)
      // A server may ignore any message, because the network could have lost it.
      return input.received === undefined ? checkRejection(input, response.lost) : undefined
    },
    finish: () => ({ safety: monitor.finish(), conformance: tally.result() }),
  }
}
