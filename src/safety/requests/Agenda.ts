/**
 * Postpones the check of a request until later lines can decide it. A callback may log an outcome just
 * before the line of its own step, and another server's lines may be read at any later time.
 */
import {
  check,
  type Evidence,
  type FactAssumption,
  recordGap,
  type TraceLocation,
} from '../Findings.ts'
import type { CoverageGap } from '../Gaps.ts'
import { type MonitoredStep, onlyConcernsClients } from '../MonitoredStep.ts'
import type { MonitorState, ServerFacts } from '../MonitorState.ts'
import { logsAllServers } from '../Quorums.ts'
import type { SafetyRule } from '../Rules.ts'
import { WINDOW_SIZE } from '../Window.ts'

/** The lines that have been read: a fact's own line, the line of its step too, or the whole trace. */
export type Horizon = 'line' | 'step' | 'end'

/** Returns true if a rule holds, the evidence if it is violated, or the reason that it is still undecided. */
export type Attempt = (horizon: Horizon) => true | Evidence | CoverageGap

/** Receives the server's next step, or undefined if the trace has ended. */
type Task = (step: MonitoredStep | undefined) => void

export interface Agenda {
  /** Runs a task at a server's next step, or at the end. Returns false if too many tasks of the rule wait. */
  readonly defer: (rule: SafetyRule, until: ServerFacts | 'end', task: Task) => boolean
  /** Evaluates a rule for the line `at`: now, then at the server's next step, and last at the end. */
  readonly settle: (rule: SafetyRule, step: MonitoredStep, at: TraceLocation, by: Attempt) => void
  /** Runs the tasks that wait for this step. */
  readonly resume: (step: MonitoredStep) => void
  readonly finish: () => void
}

/** Returns the assumptions under which every step before a fact has been read, on every server. */
export const allCausesRead = (
  monitor: MonitorState,
  horizon: Horizon,
): readonly FactAssumption[] | undefined => {
  if (horizon === 'line' || monitor.header.logMayLoseTail === true) return undefined
  if (horizon === 'step' && monitor.order !== 'real-time') return undefined
  if (!logsAllServers(monitor)) return undefined
  return horizon === 'end' ? ['steps'] : ['steps', 'real-time']
}

const MAX_WAITING = 2 * WINDOW_SIZE

export const createAgenda = ({ findings }: MonitorState): Agenda => {
  const queues = new Map<ServerFacts | 'end', (readonly [SafetyRule, Task])[]>()
  const waiting = new Map<SafetyRule, number>()
  const defer: Agenda['defer'] = (rule, until, task) => {
    const count = waiting.get(rule) ?? 0
    if (count >= MAX_WAITING) return false
    waiting.set(rule, count + 1)
    const queue = queues.get(until) ?? []
    queues.set(until, queue)
    queue.push([rule, task])
    return true
  }
  const run = (until: ServerFacts | 'end', step?: MonitoredStep): void => {
    const queue = queues.get(until) ?? []
    queues.delete(until)
    for (const [rule, task] of queue) {
      waiting.set(rule, (waiting.get(rule) ?? 0) - 1)
      task(step)
    }
  }
  const settle: Agenda['settle'] = (rule, { line, server }, at, by) => {
    const attempt = (horizon: Horizon, until: ServerFacts | 'end'): void => {
      const result = by(horizon)
      if (result === true) findings.counts[rule].held++
      else if (typeof result !== 'string') check(findings, rule, false, () => result)
      else if (
        horizon === 'end' ||
        !defer(rule, until, (next) => attempt(next ? 'step' : 'end', 'end'))
      )
        recordGap(findings, [rule], result, at)
    }
    attempt(onlyConcernsClients(line) ? 'line' : 'step', server)
  }
  return {
    defer,
    settle,
    resume: (step) => {
      if (queues.has(step.server) && !onlyConcernsClients(step.line)) run(step.server, step)
    },
    finish: () => {
      for (const until of [...queues.keys()]) if (until !== 'end') run(until)
      run('end')
    },
  }
}
