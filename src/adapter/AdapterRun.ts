/**
 * Drives an implementation through its adapter for one run. The specification determines which
 * inputs may be requested next. Each reply becomes a trace line and is validated in the same way as
 * by `raft-conformance check`.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import type {
  AdapterInput,
  LostResponse,
  RejectedResponse,
  StepResponse,
} from '../trace/Adapter.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../trace/RaftTrace.ts'
import type { ConformanceResult } from '../check/ConformanceResult.ts'
import { createRunSearch, type RunSearchOptions } from '../check/runs/searchRun.ts'
import { isWaived, type Verdict, verdictOf } from '../check/Verdict.ts'
import { findContradiction } from '../safety/Contradictions.ts'
import { createMonitor } from '../safety/Monitor.ts'
import type { SafetyResult } from '../safety/SafetyResult.ts'
import type { ProposedInput } from '../check/search/Enabled.ts'
import { createNetwork, type Schedule, type ScheduleView } from './Schedule.ts'

/** The reason why a run stopped before the end of its schedule. */
export type RunFailure =
  /** The safety monitor or the search has a finding. The run's report has the details. */
  | { readonly kind: 'checked' }
  /** The fields of a response contradict each other. */
  | { readonly kind: 'invalid'; readonly why: string }
  /** The implementation rejected an input that the specification enables. */
  | { readonly kind: 'rejected'; readonly input: AdapterInput; readonly why: string }
  /** The implementation did not take an enabled action that it declared as automatic. */
  | { readonly kind: 'omitted'; readonly server: ServerId; readonly action: ActionName }

/** The file name in the locations of an adapter's trace. */
export const ADAPTER_TRACE = 'trace'

export interface RunReport {
  /** The number of inputs that the implementation accepted. */
  readonly driven: number
  /**
   * The number of rejected inputs that are not failures, because the specification might not enable
   * them in the server's actual state.
   */
  readonly refused: number
  /** The number of messages that the implementation ignored. */
  readonly lost: number
  /** The number of scheduled inputs that were skipped because they were not enabled. */
  readonly leftOut: number
  /** The verdict of the trace, which does not reflect a `rejected` or `omitted` failure. */
  readonly verdict: Verdict
  readonly safety: SafetyResult
  readonly conformance: ConformanceResult
}

export interface AdapterRun {
  /** Returns the next input to request, or undefined if the schedule is finished. */
  readonly next: () => AdapterInput | undefined
  /** Checks the reply to an input. Returns the reason to stop, or undefined to continue. */
  readonly checkReply: (
    input: AdapterInput,
    reply: StepResponse | RejectedResponse | LostResponse,
  ) => RunFailure | undefined
  /** Finishes the check. Call it once, after the last input. */
  readonly finish: () => RunReport
  /** Returns the trace of the run so far, without its header. */
  readonly lines: () => readonly TraceLine[]
}

/** Converts an input to the corresponding fields of a trace line. */
const lineOf = ({ received, ...rest }: AdapterInput): ProposedInput => ({
  ...rest,
  ...(received && { message: received.message }),
})

/**
 * Creates a run that takes its inputs from `schedule` and checks the replies against the
 * specification.
 *
 * @param does The actions that the implementation takes automatically.
 */
export const createRun = (
  spec: CompiledSpec,
  header: TraceHeader,
  does: readonly ActionName[],
  schedule: Schedule,
  options: RunSearchOptions = {},
): AdapterRun => {
  const search = createRunSearch(spec, header, options)
  const { checker, tally } = search
  const monitor = createMonitor(header, 'real-time', () => ({ file: ADAPTER_TRACE, line: 1 }))
  const network = createNetwork()
  /** The state that each server reported most recently. */
  const reportedStates = new Map<ServerId, ObservedState>()
  const lines: TraceLine[] = []
  const count = { refused: 0, lost: 0 }
  const view: ScheduleView = {
    servers: header.servers,
    does: new Set(does),
    network,
    isEnabled: (input) => enabled(input) !== 'never',
  }
  const enabled = (input: AdapterInput) =>
    checker.enables(lineOf(input), {
      reportedState: reportedStates.get(input.server) ?? {},
      automaticActions: view.does,
    })
  const onRejected = (input: AdapterInput, why: string): RunFailure | undefined => {
    if (enabled(input) === 'always') return { kind: 'rejected', input, why }
    count.refused++
    return undefined
  }
  /**
   * Handles an input that the implementation ignored. An ignored message counts as lost, which is
   * not a failure. Any other ignored input counts as rejected.
   */
  const onIgnored = (input: AdapterInput, why: string): RunFailure | undefined => {
    if (input.received === undefined) return onRejected(input, why)
    count.lost++
    return undefined
  }
  const step = (input: AdapterInput, { state, sent }: StepResponse): RunFailure | undefined => {
    const { server } = input
    const envelopes = sent.map(({ message, ...note }) => ({
      message: { source: server, ...message },
      ...note,
    }))
    const line = { ...lineOf(input), state, sent: envelopes.map(({ message }) => message) }
    const why = findContradiction(line)
    if (why !== undefined) return { kind: 'invalid', why }
    // Trace line numbers start at 2, after the header.
    const number = lines.push(line) + 1
    monitor.add(line, { file: ADAPTER_TRACE, line: number })
    search.add({ line, number })
    const violates = monitor.violations().some((each) => !isWaived(each, header))
    if (violates || tally.firstFailure() !== undefined || tally.hasStopped())
      return { kind: 'checked' }
    reportedStates.set(server, state)
    network.send(envelopes)
    const [action] = checker.pendingActions(server, {
      reportedState: state,
      automaticActions: view.does,
    })
    return action && { kind: 'omitted', server, action }
  }
  return {
    next: () => schedule.next(view),
    checkReply: (input, reply) => {
      if ('lost' in reply) return onIgnored(input, reply.lost)
      return 'refused' in reply ? onRejected(input, reply.refused) : step(input, reply)
    },
    finish: () => {
      const [safety, conformance] = [monitor.finish(), tally.result()]
      const verdict = verdictOf(safety, conformance, { ...header, ...options })
      return {
        driven: lines.length,
        ...count,
        leftOut: schedule.leftOut(),
        verdict,
        safety,
        conformance,
      }
    },
    lines: () => lines,
  }
}
