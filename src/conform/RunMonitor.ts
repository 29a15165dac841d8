/**
 * Checks the safety of random runs. Comparing the core with the specification cannot reveal a
 * mistake that both make. The safety monitor can, because it shares no code with either of them.
 */
import { toUndefined } from 'fp-ts/lib/Option.js'
import { type BoundAction, hasRule } from '../mapping/Correspondence.ts'
import { type Label, type Rules, runRule } from '../raft/Actions.ts'
import type { Constants } from '../raft/Constants.ts'
import type { Server } from '../raft/Server.ts'
import { createMonitor } from '../safety/Monitor.ts'
import { SAFETY_RULE_NAMES, type SafetyRule } from '../safety/Rules.ts'
import type { SafetyViolation } from '../safety/SafetyResult.ts'
import { completeRestartLine, completeStepLines, declarationsOf } from '../trace/Complete.ts'
import { headerWith } from '../trace/Observe.ts'
import { OPTIONS, type TraceLine } from '../trace/RaftTrace.ts'
import type { ReadMarks } from '../trace/Requests.ts'

/** A safety rule that the specification and the core both violate in a random run. */
export interface RunViolation {
  readonly rule: SafetyRule
  readonly message: string
  readonly seed: number
  /** Every step of the run, up to the violation. */
  readonly steps: readonly BoundAction[]
  /** The steps that prove the violation, in ascending order. The first step has the number 1. */
  readonly witness: readonly number[]
}

/** The result of monitoring one or more random runs. */
export interface RunSafety {
  /** The number of steps that the monitor checked. It does not see losses and duplications. */
  readonly steps: number
  /** The safety rules that the monitor evaluated at least once. */
  readonly evaluated: readonly SafetyRule[]
  /** The options that were enabled in at least one run. */
  readonly options: readonly string[]
  readonly violation?: RunViolation | undefined
}

export interface RunMonitor {
  /**
   * Adds a step that the specification and the core have both taken.
   *
   * @param before the acting server's state before the step, or undefined for a network action
   */
  readonly add: (label: BoundAction, before: Server | undefined) => void
  /** Returns true if the steps so far violate a safety rule. */
  readonly isViolated: () => boolean
  /** Runs the remaining checks and returns the result. Call it once, after the last step. */
  readonly finish: () => RunSafety
}

/** Combines the results of several runs, and keeps the first violation. */
export const combineRuns = (runs: readonly RunSafety[]): RunSafety => ({
  steps: runs.reduce((sum, { steps }) => sum + steps, 0),
  evaluated: SAFETY_RULE_NAMES.filter((rule) =>
    runs.some(({ evaluated }) => evaluated.includes(rule)),
  ),
  options: [...new Set(runs.flatMap(({ options }) => options))],
  violation: runs.find(({ violation }) => violation !== undefined)?.violation,
})

/**
 * Returns the reads that a step begins or serves. The specification has no individual reads, so each
 * read round stands for one. A lease read needs no mark, because it begins and ends in one step.
 */
const readsOf = ({ action }: Label, { currentTerm, role }: Server): ReadMarks => {
  if (role._tag !== 'Leader') return {}
  const round = [`${currentTerm}/${role.readRound}`]
  if (action === 'BeginReadRound') return { begun: round }
  return action === 'ServeRead' ? { served: round } : {}
}

/** Returns the trace lines of a step. Throws if the rule is disabled. */
const linesOf = (
  constants: Constants,
  label: Label,
  before: Server,
  rules: Rules | undefined,
): readonly TraceLine[] => {
  const taken = toUndefined(runRule(constants, before, label, rules))
  if (taken === undefined) throw new Error(`${label.action} is not enabled on ${before.id}`)
  const { server: after, effects } = taken
  if (label.action === 'Restart') return [completeRestartLine(constants, before, after)]
  const step = { before, after, effects, labels: [label] }
  return completeStepLines(constants, step, readsOf(label, after))
}

/**
 * Returns a monitor for one run, which starts in the initial state.
 *
 * @param rules replacements for some of the core's rules, used in mutation testing
 */
export const monitorRun = (constants: Constants, seed: number, rules?: Rules): RunMonitor => {
  const header = { ...headerWith(constants), ...declarationsOf(constants, 'real-time') }
  // The line number of a trace line is the number of its step.
  const locationOf = (step: number) => ({ file: `seed ${seed}`, line: step })
  const monitor = createMonitor(header, 'real-time', () => locationOf(0))
  const steps: BoundAction[] = []
  const violationOf = ({ rule, message, witness }: SafetyViolation): RunViolation => ({
    rule,
    message,
    seed,
    steps,
    witness: witness
      .map(({ line }) => line)
      .filter((step) => step > 0)
      .toSorted((a, b) => a - b),
  })
  return {
    add: (label, before) => {
      steps.push(label)
      if (before === undefined || !hasRule(label)) return
      for (const line of linesOf(constants, label, before, rules))
        monitor.add(line, locationOf(steps.length))
    },
    isViolated: () => monitor.violations().length > 0,
    finish: () => {
      const { events, rules: outcomes, violations } = monitor.finish()
      const [mostSerious] = violations
      return {
        steps: events,
        evaluated: SAFETY_RULE_NAMES.filter(
          (rule) => outcomes[rule].held + outcomes[rule].violated > 0,
        ),
        options: OPTIONS.filter((name) => constants.options[name]),
        violation: mostSerious && violationOf(mostSerious),
      }
    },
  }
}
