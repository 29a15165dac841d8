/** Relates the findings of a run to the steps that the HTML report and the in-browser checker show. */
import { type DeviationGroup, failsRun } from '../../check/ConformanceResult.ts'
import { actionOf, mainAction } from '../../check/deviations/DeviationNames.ts'
import { describe, isSafeDeviation } from '../../check/principles/Deviations.ts'
import type { Reason } from '../../check/reasons/Divergence.ts'
import type { RecentHistory, RecentStep } from '../../check/RecentHistory.ts'
import type { CheckedRun } from '../../check/runs/checkRun.ts'
import { locate } from '../../check/runs/PerServerRun.ts'
import { firstViolation, isWaived } from '../../check/Verdict.ts'
import type { TraceLocation } from '../../safety/Findings.ts'
import { sectionsOf } from '../Check.ts'
import { describeDeviation, showBrokenRule } from '../DivergenceSummary.ts'
import { showLoggingMistake } from '../LoggingMistakes.ts'
import { warningSection } from '../Progress.ts'
import { bySeverity, type ResultSeverity } from '../Severity.ts'
import { falseActionOf, reasonFor } from './FalseCondition.ts'

/** A finding at one step. A benign or accepted deviation has the severity `passed`. */
export interface StepMark {
  readonly severity: ResultSeverity
  readonly headline: string
  readonly sentences: readonly string[]
  /** The action that the finding names. */
  readonly action?: string | undefined
  /** The action with the false condition that explains the finding. It may be another than `action`. */
  readonly cause?: string | undefined
}

export interface MarkedSteps {
  /** The findings at each step, most serious first. */
  readonly marks: readonly (readonly StepMark[])[]
  /** The index of the step with the run's most serious finding. Absent if it is at none of the steps. */
  readonly failing?: number
}

const isAt = ({ run }: CheckedRun, step: RecentStep, at: TraceLocation | undefined): boolean =>
  at?.line === step.line && at.file === locate(run, step).file

const namedAction = (reason: Reason): string | undefined => {
  if ('action' in reason) return actionOf(reason.action)
  return 'actions' in reason ? mainAction(reason.actions) : undefined
}

const deviationMark = (
  { policy }: CheckedRun,
  { server, divergence }: RecentStep,
  group: DeviationGroup,
): StepMark => {
  const { name, kind, accepted } = group
  const fails = failsRun(group, policy.strict)
  const severity = fails ? 'failed' : 'passed'
  const headline = `conformance: deviates (${accepted ? 'accepted' : kind}: ${name})`
  const reason = kind === 'benign' || !divergence ? undefined : reasonFor({ name, divergence })
  if (divergence === undefined || reason === undefined)
    return { severity, headline, sentences: isSafeDeviation(name) ? [describe(name).summary] : [] }
  return {
    severity,
    headline,
    sentences: [describeDeviation(server, reason, divergence.reasons), ...showBrokenRule(reason)],
    action: namedAction(reason),
    cause: falseActionOf(divergence, reason)?.action,
  }
}

const violationMarks = (checked: CheckedRun, step: RecentStep): readonly StepMark[] => {
  const { safety, policy, loggingMistake } = checked
  const first = firstViolation(safety, policy)
  return safety.violations
    .filter(({ witness }) => isAt(checked, step, witness.at(-1)))
    .map((violation) => ({
      severity: isWaived(violation, policy) ? 'warning' : 'failed',
      headline: `safety: violates ${violation.rule}${isWaived(violation, policy) ? ' (waived)' : ''}`,
      sentences:
        violation === first && loggingMistake
          ? showLoggingMistake(loggingMistake)
          : [violation.message],
    }))
}

const marksAt = (checked: CheckedRun, step: RecentStep): readonly StepMark[] => {
  const { deviations = [], unverified, stop = unverified } = checked.conformance ?? {}
  // The result omits a deviation that missing lines may explain, so such a step gets no mark.
  const groups = deviations.filter(({ name, accepted }) =>
    step.deviations.some((each) => each.name === name && each.accepted === accepted),
  )
  const stops = stop && isAt(checked, step, locate(checked.run, stop)) ? [stop] : []
  const marks = [
    ...violationMarks(checked, step),
    ...groups.map((group) => deviationMark(checked, step, group)),
    ...stops.map(({ reason }): StepMark => ({
      severity: 'inconclusive',
      headline: 'conformance: inconclusive',
      sentences: [`Cause: ${reason}.`],
    })),
    ...checked.progress.warnings
      .filter(({ since }) => isAt(checked, step, since))
      .map(warningSection)
      .map(({ headline, body }): StepMark => ({ severity: 'warning', headline, sentences: body })),
  ]
  return bySeverity(marks, ({ severity }) => severity)
}

export const markSteps = (checked: CheckedRun, { steps }: RecentHistory): MarkedSteps => {
  const [worst] = sectionsOf(checked)
  const failing = steps.findIndex((step) => isAt(checked, step, worst?.at))
  return { marks: steps.map((step) => marksAt(checked, step)), ...(failing >= 0 && { failing }) }
}
