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
import { createChecker, type CheckReport } from '../check/Checker.ts'
import type { Verdict } from '../check/Verdict.ts'
import { tolerating, type DeviationSummary } from '../check/deviations/TolerantChecker.ts'
import type { ProposedInput } from '../check/search/Enabled.ts'
import { defaultLimits, type CheckLimits } from '../check/state/CheckerState.ts'
import { createNetwork, type Schedule, type ScheduleView } from './Schedule.ts'

/** The reason why a run stopped before the end of its schedule. */
export type RunFailure =
  | Exclude<Verdict, { readonly verdict: 'conforms' }>
  /** The implementation rejected an input that the specification enables. */
  | { readonly verdict: 'refused'; readonly input: AdapterInput; readonly why: string }
  /** The implementation did not take an enabled action that it declared as automatic. */
  | { readonly verdict: 'undone'; readonly server: ServerId; readonly action: ActionName }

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
  readonly check: CheckReport
  readonly differences: DeviationSummary
}

export interface AdapterRun {
  /** Returns the next input to request, or undefined if the schedule is finished. */
  readonly next: () => AdapterInput | undefined
  /** Checks the reply to an input. Returns the reason to stop, or undefined to continue. */
  readonly checkReply: (
    input: AdapterInput,
    reply: StepResponse | RejectedResponse | LostResponse,
  ) => RunFailure | undefined
  /** Finishes the check after the last input. Returns undefined if the run conforms. */
  readonly end: () => RunFailure | undefined
  readonly report: () => RunReport
  /** Returns the trace of the run so far, without its header. */
  readonly lines: () => readonly TraceLine[]
}

/** Converts an input to the corresponding fields of a trace line. */
const lineOf = ({ received, ...rest }: AdapterInput): ProposedInput => ({
  ...rest,
  ...(received && { message: received.message }),
})

const failureOf = (verdict?: Verdict): RunFailure | undefined =>
  verdict?.verdict === 'conforms' ? undefined : verdict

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
  limits: CheckLimits = defaultLimits,
): AdapterRun => {
  const checker = tolerating(createChecker(spec, header, limits), header.accept)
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
    if (enabled(input) === 'always') return { verdict: 'refused', input, why }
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
    lines.push(line)
    // Trace line numbers start at 2, after the header.
    const failure = failureOf(checker.line(line, lines.length + 1))
    if (failure !== undefined) return failure
    reportedStates.set(server, state)
    network.send(envelopes)
    const [action] = checker.pendingActions(server, {
      reportedState: state,
      automaticActions: view.does,
    })
    return action && { verdict: 'undone', server, action }
  }
  return {
    next: () => schedule.next(view),
    checkReply: (input, reply) => {
      if ('lost' in reply) return onIgnored(input, reply.lost)
      return 'refused' in reply ? onRejected(input, reply.refused) : step(input, reply)
    },
    end: () => failureOf(checker.end()),
    report: () => ({
      driven: lines.length,
      refused: count.refused,
      lost: count.lost,
      leftOut: schedule.leftOut(),
      check: checker.report(),
      differences: checker.deviations(),
    }),
    lines: () => lines,
  }
}
