/** Turns the findings that the trace cannot prove into suspicions. Each keeps its evidence, and gets a remedy. */
import type { SafetyResult, SafetyViolation } from '../../safety/SafetyResult.ts'
import {
  type ConformanceResult,
  type DeviationGroup,
  type Doubt,
  failsRun,
} from '../ConformanceResult.ts'
import { firstViolation } from '../Verdict.ts'
import type { ReadingResults } from './checkReadings.ts'
import { findingsOf } from './MonitorPass.ts'
import { missingLines } from './Obstacles.ts'
import type { Survey } from './Survey.ts'

/**
 * Ends a result at the first failing deviation that the doubt covers. The result is inconclusive unless a
 * deviation that is known to precede the doubt fails the run.
 */
const withDoubt = (
  result: ConformanceResult,
  { line, reason, remedy }: Doubt,
  isOrdered: boolean,
  strict: boolean | undefined,
): ConformanceResult => {
  const fails = (deviation: DeviationGroup): boolean => failsRun(deviation, strict)
  const position = result.deviations.findIndex(
    (each) => fails(each) && !(isOrdered && each.first.line < line),
  )
  const first = result.deviations[position]
  if (first === undefined) return result
  const deviations = result.deviations.slice(0, position)
  return {
    ...result,
    conformance: deviations.some(fails) ? 'deviates' : 'inconclusive',
    deviations,
    suspectedDeviations: [
      ...result.deviations.slice(position).filter(fails),
      ...(result.suspectedDeviations ?? []),
    ],
    stop: { ...first.first, reason, remedy },
  }
}

/** Returns what would settle the order of lines, as the object of "Log ...". */
const orderFields = ({ logsMessages, logsSends, run }: Survey, isDisproved: boolean): string => {
  if (isDisproved) return `the lines in ${run.header.order ?? 'causal'} order`
  const fields = [...(logsMessages ? [] : ['"message"']), ...(logsSends ? [] : ['"sent"'])]
  const order = ', or declare "order":"causal" if the lines are in order and "per-server" if not'
  return (fields.join(' and ') || 'every field of each message') + (run.header.order ? '' : order)
}

/** Suspects the most serious finding that has vanished in another order, unless the monitor has its own suspicion. */
export const safetyOf = (survey: Survey, outcome: ReadingResults): SafetyResult => {
  const { asWritten, examined, misplaced, moved = examined, reordered } = outcome
  const { safety } = reordered ?? examined
  // Moving a send up restores causal order, but does not show that a read was fresh in real time.
  const isUnrefuted = ({ assumptions }: SafetyViolation): boolean =>
    misplaced ? assumptions.includes('real-time') : reordered !== undefined
  const violations = findingsOf(moved.safety)
    .concat(findingsOf(asWritten.safety).filter(isUnrefuted))
    .filter(({ message }) => safety.violations.every((each) => each.message !== message))
  const suspectedViolation = firstViolation({ violations }, survey.policy)
  if (suspectedViolation === undefined || safety.suspectedViolation !== undefined) return safety
  return {
    ...safety,
    safety: safety.violations.length > 0 ? safety.safety : 'inconclusive',
    missing: orderFields(survey, misplaced !== undefined),
    suspectedViolation,
  }
}

/** Returns the result of the search with the doubts that concern it, or undefined if only the monitor ran. */
export const conformanceOf = (survey: Survey, outcome: ReadingResults) => {
  const { asWritten, examined, misplaced, reordered } = outcome
  const { run, searched, obstacle } = examined
  const order = {
    line: 1,
    reason: 'the lines may be out of order, and this one may match in another order',
    remedy: `log ${orderFields(survey, misplaced !== undefined)}`,
  }
  const doubts = [
    missingLines(run.header, asWritten.skipped) ?? survey.obstacle ?? obstacle,
    reordered && reordered !== examined ? order : undefined,
    searched?.omission,
  ].filter((doubt) => doubt !== undefined)
  const isOrdered = run.files.length === 1 && run.header.order !== 'per-server'
  return (
    asWritten.searched &&
    searched &&
    doubts.reduce(
      (result, doubt) => withDoubt(result, doubt, isOrdered, survey.policy.strict),
      searched.conformance,
    )
  )
}
