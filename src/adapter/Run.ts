/**
 * One run of an implementation that does what it is asked for. The specification goes along: it says
 * what can be asked for next, and whether what came of it is what comes of it there. An answer is a
 * line of a raft-trace, and is judged as `check` judges one.
 */
import type { ActionName } from '../raft/Actions.ts'
import type { ServerId } from '../raft/Server.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import type { Input, Loss, Refusal, Taken } from '../trace/Adapter.ts'
import type { ObservedState } from '../trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../trace/RaftTrace.ts'
import { createChecker, type CheckReport, type Verdict } from '../check/Checker.ts'
import { goingOn, type Differences } from '../check/differences/GoingOn.ts'
import type { Wanted } from '../check/search/Enabled.ts'
import { defaultLimits, type CheckLimits } from '../check/known/Memory.ts'
import { createNetwork, type Schedule, type ScheduleView } from './Stage.ts'

/** What ends a run before its schedule does. */
export type Ending =
  | Exclude<Verdict, { readonly verdict: 'conforms' }>
  /** The implementation refused what the specification enables. */
  | { readonly verdict: 'refused'; readonly input: Input; readonly why: string }
  /** It did not do what it says that it does by itself. */
  | { readonly verdict: 'undone'; readonly server: ServerId; readonly action: ActionName }

export interface RunReport {
  /** Inputs that the implementation took. */
  readonly driven: number
  /** Inputs that it refused, where the specification may not enable them either. */
  readonly refused: number
  /** Messages that it ignored. */
  readonly lost: number
  /** Inputs of the schedule that the specification did not enable where the run had come to. */
  readonly leftOut: number
  readonly check: CheckReport
  readonly differences: Differences
}

export interface Run {
  /** undefined: the run is over. */
  readonly next: () => Input | undefined
  /** undefined while the check goes on. */
  readonly answer: (input: Input, answer: Taken | Refusal | Loss) => Ending | undefined
  /** Behind the last input; undefined if the implementation conforms. */
  readonly end: () => Ending | undefined
  readonly report: () => RunReport
  /** The run as the implementation would have logged it. */
  readonly lines: () => readonly TraceLine[]
}

/** An input as a line names it. */
const lineOf = ({ received, ...rest }: Input): Wanted => ({
  ...rest,
  ...(received && { message: received.message }),
})

const endingOf = (verdict?: Verdict): Ending | undefined =>
  verdict?.verdict === 'conforms' ? undefined : verdict

/** @param does what the implementation does by itself */
export const createRun = (
  machine: CompiledSpec,
  header: TraceHeader,
  does: readonly ActionName[],
  schedule: Schedule,
  limits: CheckLimits = defaultLimits,
): Run => {
  const checker = goingOn(createChecker(machine, header, limits), header.accept)
  const network = createNetwork()
  /** By server, what it showed of itself last. */
  const shown = new Map<ServerId, ObservedState>()
  const lines: TraceLine[] = []
  const count = { refused: 0, lost: 0 }
  const stage: ScheduleView = {
    servers: header.servers,
    does: new Set(does),
    network,
    can: (input) => enabled(input) !== 'never',
  }
  const enabled = (input: Input) =>
    checker.enables(lineOf(input), {
      shown: shown.get(input.server) ?? {},
      does: stage.does,
    })
  const refusal = (input: Input, why: string): Ending | undefined => {
    if (enabled(input) === 'always') return { verdict: 'refused', input, why }
    count.refused++
    return undefined
  }
  /** Any message may be lost, but nothing else that is asked for. */
  const loss = (input: Input, why: string): Ending | undefined => {
    if (input.received === undefined) return refusal(input, why)
    count.lost++
    return undefined
  }
  const step = (input: Input, { state, sent }: Taken): Ending | undefined => {
    const { server } = input
    const envelopes = sent.map(({ message, ...note }) => ({
      message: { source: server, ...message },
      ...note,
    }))
    const line = { ...lineOf(input), state, sent: envelopes.map(({ message }) => message) }
    lines.push(line)
    // The header is line 1.
    const ending = endingOf(checker.line(line, lines.length + 1))
    if (ending !== undefined) return ending
    shown.set(server, state)
    network.send(envelopes)
    const [action] = checker.leftUndone(server, { shown: state, does: stage.does })
    return action && { verdict: 'undone', server, action }
  }
  return {
    next: () => schedule.next(stage),
    answer: (input, answer) => {
      if ('lost' in answer) return loss(input, answer.lost)
      return 'refused' in answer ? refusal(input, answer.refused) : step(input, answer)
    },
    end: () => endingOf(checker.end()),
    report: () => ({
      driven: lines.length,
      refused: count.refused,
      lost: count.lost,
      leftOut: schedule.leftOut(),
      check: checker.report(),
      differences: checker.differences(),
    }),
    lines: () => lines,
  }
}
