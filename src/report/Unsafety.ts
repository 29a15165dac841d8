/** Formats safety violations of the specification itself, which are not mismatches with the core. */
import type { RunViolation } from '../conform/RunMonitor.ts'
import { describeAction } from './describeAction.ts'
import { plural, wrapText } from './Format.ts'
import { FAILURE_HEIGHT, fitToScreen, SCREEN_WIDTH } from './Screen.ts'

/** A behavior of the specification that violates a safety property or a rule of the monitor. */
export interface UnsafeBehavior {
  /** The name of the property or rule. */
  readonly violated: string
  /** The model or random run, such as `model RandomJoint, seed 2`. */
  readonly source: string
  /** Sentences that explain the violation or say how to examine it. */
  readonly explanation: readonly string[]
  /** A description of each step. */
  readonly steps: readonly string[]
  /** The numbers of the steps that prove the violation, from 1. Absent if all steps are needed. */
  readonly witness?: readonly number[]
}

/** Describes a violation that the safety monitor found in a random run of a model. */
export const unsafeRun = (model: string, violation: RunViolation): UnsafeBehavior => ({
  violated: violation.rule,
  source: `model ${model}, seed ${violation.seed}`,
  explanation: [violation.message, 'docs/reference/safety-rules.md explains the rule.'],
  steps: violation.steps.map(describeAction),
  witness: violation.witness,
})

/** Formats a behavior. Unless `verbose` is set, shows only the last steps that prove the violation. */
const showBehavior = (behavior: UnsafeBehavior, verbose: boolean): readonly string[] => {
  const { violated, source, explanation, steps, witness } = behavior
  const heading = [
    `UNSAFE: the specification violates ${violated}.`,
    ...explanation.flatMap((sentence) => wrapText(sentence, SCREEN_WIDTH)),
    `Counterexample (${source}, ${plural(steps.length, 'step')}):`,
  ]
  const isProof = (k: number): boolean => witness?.includes(k + 1) ?? k === steps.length - 1
  const lines = steps.map(
    (step, k) => `${isProof(k) ? '>' : ' '}${String(k + 1).padStart(4)}. ${step}`,
  )
  if (verbose) return [...heading, ...lines]
  const shown = lines
    .filter((_, k) => witness === undefined || isProof(k))
    .slice(-Math.max(1, FAILURE_HEIGHT - heading.length - 1))
  const omitted = plural(steps.length - shown.length, witness ? 'other step' : 'earlier step')
  return fitToScreen([
    ...heading,
    ...(shown.length === steps.length ? [] : [`       (${omitted})`]),
    ...shown,
  ])
}

/**
 * Formats the first unsafe behavior on one screen and counts all other failures, or formats every
 * failure if `verbose` is set. An unsafe behavior comes first, because it often causes the others.
 *
 * @param others the number of failures of other kinds, and their full report
 */
export const showUnsafe = (
  behaviors: readonly UnsafeBehavior[],
  others: { readonly count: number; readonly lines: readonly string[] },
  verbose: boolean,
): readonly string[] => {
  if (verbose)
    return [...behaviors.map((behavior) => showBehavior(behavior, true)), others.lines]
      .filter((lines) => lines.length > 0)
      .flatMap((lines, k) => (k === 0 ? lines : ['', ...lines]))
  const hidden = behaviors.length - 1 + others.count
  return [
    ...behaviors.slice(0, 1).flatMap((behavior) => showBehavior(behavior, false)),
    ...(hidden > 0 ? [`Run with --verbose to see ${plural(hidden, 'more failure')}.`] : []),
  ]
}
