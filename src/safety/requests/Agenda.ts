/**
 * Postpones the check of a request until later lines can decide it. A callback may log an outcome just
 * before the line of its own step, an entry may be committed long after its client was answered, and another
 * server's lines may be read at any later time.
 *
 * A contradiction is a violation if nothing unlogged can reconcile the lines, and a suspicion otherwise.
 */
import {
  assuming,
  check,
  type Evidence,
  type FactAssumption,
  recordGap,
  suspect,
  type TraceLocation,
} from '../Findings.ts'
import type { CoverageGap, Excuse } from '../Gaps.ts'
import type { EntryFact } from '../LeaderLogs.ts'
import { type MonitoredStep, onlyConcernsClients } from '../MonitoredStep.ts'
import { mayBeRealTime, type MonitorState, type ServerFacts } from '../MonitorState.ts'
import { type Assumptions, logsAllServers, showsSilentServer } from '../Quorums.ts'
import type { SafetyRule } from '../Rules.ts'
import { WINDOW_SIZE } from '../Window.ts'
import { createFateWatch } from './Fates.ts'

/** The lines that have been read: a fact's own line, the line of its step too, or the whole trace. */
export type Horizon = 'line' | 'step' | 'end'

export interface Contradiction {
  readonly evidence: () => Evidence
  /** Something unlogged that would reconcile the lines. */
  readonly unless?: Excuse | undefined
  /** The assumptions under which no unread line can reconcile them. Defaults to `allCausesRead`. */
  readonly assumes?: Assumptions
}

/** A check that waits for the fate of an entry or for the end. It is over if it waits for nothing. */
interface Undecided {
  readonly until?: EntryFact | 'end' | undefined
  /** Undefined if the check has already been counted. */
  readonly gap: CoverageGap | undefined
}

/** True if a rule holds. A plain gap is the reason that it is undecided, and any later line may close it. */
export type RuleAttempt = true | CoverageGap | Undecided | Contradiction

/** Evaluates a rule. It gets the server's step if the attempt is made on that step's line. */
type Attempt = (horizon: Horizon, step?: MonitoredStep) => RuleAttempt

export interface Agenda {
  /**
   * Evaluates a rule for the line `at`: now, at the server's next step, as entries are decided, and at the end.
   *
   * @param horizon defaults to `line` if the line may precede that of its step
   */
  readonly settle: (
    rule: SafetyRule,
    step: MonitoredStep,
    at: TraceLocation,
    by: Attempt,
    horizon?: Horizon,
  ) => void
  /** Repeats the attempts that wait for this step. Call it after the step's commits are recorded. */
  readonly resume: (step: MonitoredStep) => void
  readonly finish: () => void
}

/** Returns the assumptions under which every step before a fact has been read, on every server. */
const allCausesRead = (monitor: MonitorState, horizon: Horizon): Assumptions => {
  if (horizon === 'line' || (horizon === 'step' && !mayBeRealTime(monitor))) return undefined
  const order: readonly FactAssumption[] = horizon === 'step' ? ['real-time'] : []
  if (logsAllServers(monitor)) return ['steps', ...order]
  // A shared file lacks no step before its last line, whereas a server's own file may end early.
  if (monitor.order === 'per-server' || monitor.header.mayLoseLines === true) return undefined
  if (showsSilentServer(monitor)) return undefined
  return horizon === 'step' ? order : ['causal']
}

/** The excuses that a later line can prove true, for example by showing an entry's command. */
const PROVISIONAL: readonly Excuse[] = ['unknownCommands', 'initialValue', 'otherServer', 'applied']

const MAX_WAITING = 2 * WINDOW_SIZE

interface Task {
  readonly rule: SafetyRule
  readonly at: TraceLocation
  readonly by: Attempt
}

/** Reports a contradiction as far as the lines prove it. Only a violation ends the check. */
const report = (
  monitor: MonitorState,
  rule: SafetyRule,
  horizon: Horizon,
  { evidence, unless, assumes = allCausesRead(monitor, horizon) }: Contradiction,
): Undecided => {
  const { findings } = monitor
  if (unless === undefined && assumes !== undefined) {
    const result = check(findings, rule, false, () => {
      const [message, ...witness] = evidence()
      return [message, ...witness.map((at) => at && assuming(at, assumes))]
    })
    return result === false ? { gap: undefined } : { gap: 'order', until: 'end' }
  }
  const gap = monitor.header.mayLoseLines === true ? 'lostLines' : (unless ?? 'unreadServer')
  // In real time, a later line cannot make up for it: a client's retry does not justify an earlier execution.
  const isLasting = unless !== undefined && !PROVISIONAL.includes(unless) && mayBeRealTime(monitor)
  if (horizon === 'end' || (horizon === 'step' && isLasting)) suspect(findings, rule, gap, evidence)
  return { gap, until: 'end' }
}

export const createAgenda = (monitor: MonitorState): Agenda => {
  const { findings } = monitor
  const watch = createFateWatch<Task>(monitor)
  const queues = new Map<ServerFacts | 'end', Task[]>()
  const waiting = new Map<SafetyRule, number>()
  const retry = (task: Task, horizon: Horizon, step?: MonitoredStep): void => {
    waiting.set(task.rule, (waiting.get(task.rule) ?? 0) - 1)
    attempt(task, horizon, step, 'end')
  }
  const wait = (task: Task, until: EntryFact | ServerFacts | 'end'): void => {
    const count = waiting.get(task.rule) ?? 0
    if (count >= MAX_WAITING) return recordGap(findings, [task.rule], 'limit', task.at)
    waiting.set(task.rule, count + 1)
    if (until !== 'end' && 'index' in until) return watch.add(until, task)
    const queue = queues.get(until) ?? []
    queues.set(until, queue)
    queue.push(task)
  }
  /** Makes an attempt. If any later line may change its result, the task waits for `next`. */
  const attempt = (
    task: Task,
    horizon: Horizon,
    step: MonitoredStep | undefined,
    next: ServerFacts | 'end',
  ): void => {
    const result = task.by(horizon, step)
    if (result === true) return void findings.counts[task.rule].held++
    const found = typeof result === 'string' ? ({ gap: result, until: 'end' } as const) : result
    const { gap, until } = 'evidence' in found ? report(monitor, task.rule, horizon, found) : found
    if (until !== undefined && horizon !== 'end') wait(task, until === 'end' ? next : until)
    else if (gap !== undefined) recordGap(findings, [task.rule], gap, task.at)
  }
  return {
    settle: (rule, step, at, by, horizon = onlyConcernsClients(step.line) ? 'line' : 'step') =>
      attempt({ rule, at, by }, horizon, step, step.server),
    resume: (step) => {
      if (monitor.logged.results) for (const task of watch.takeDecided()) retry(task, 'step')
      const tasks = queues.get(step.server)
      if (tasks === undefined || onlyConcernsClients(step.line)) return
      queues.delete(step.server)
      for (const task of tasks) retry(task, 'step', step)
    },
    finish: () => {
      for (const task of [...queues.values(), watch.remaining()].flat()) retry(task, 'end')
    },
  }
}
