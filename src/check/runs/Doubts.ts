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
import { missingLines } from './Obstacles.ts'
import type { Survey } from './Survey.ts'

/** Makes a result inconclusive for lack of `missing`, if a violation is suspected and no other is certain. */
const withSuspected = (
  result: SafetyResult,
  suspectedViolation: SafetyViolation | undefined,
  missing: string,
): SafetyResult =>
  suspectedViolation === undefined
    ? result
    : {
        ...result,
        safety: result.violations.length > 0 ? result.safety : 'inconclusive',
        missing,
        suspectedViolation,
      }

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

/** Returns the fields that would settle the order of lines, as the object of "Log ...". */
const orderFields = ({ logsMessages, logsSends, run }: Survey): string => {
  const fields = [...(logsMessages ? [] : ['"message"']), ...(logsSends ? [] : ['"sent"'])]
  const order = ', or declare "order":"causal" if the lines are in order and "per-server" if not'
  return fields.join(' and ') + (run.header.order === undefined ? order : '')
}

const safetyOf = (
  survey: Survey,
  { asWritten, examined, misplaced, reordered }: ReadingResults,
) => {
  const inFileOrder = asWritten.safety
  if (reordered !== undefined) {
    const isAvoided = ({ message }: SafetyViolation): boolean =>
      reordered.safety.violations.every((each) => each.message !== message)
    const suspected = firstViolation(
      { violations: inFileOrder.violations.filter(isAvoided) },
      survey.policy,
    )
    return withSuspected(reordered.safety, suspected, orderFields(survey))
  }
  // One misplaced line disproves a declared real-time order, but does not show that a read was fresh.
  const staleRead = inFileOrder.violations.find(
    ({ rule, assumptions }) => rule === 'ReadFreshness' && assumptions.includes('real-time'),
  )
  return withSuspected(examined.safety, misplaced && staleRead, 'the lines in real-time order')
}

const conformanceOf = (survey: Survey, { asWritten, examined, reordered }: ReadingResults) => {
  const { run, searched, obstacle } = examined
  const order =
    reordered === examined
      ? undefined
      : reordered && {
          line: 1,
          reason: 'the lines may be out of order, and this one matches in another order',
          remedy: `log ${orderFields(survey)}`,
        }
  const doubts = [
    missingLines(run.header, asWritten.skipped) ?? survey.obstacle ?? obstacle,
    order,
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

/** Returns the two results of a run, each with the doubts that concern it. */
export const resultsOf = (
  survey: Survey,
  outcome: ReadingResults,
): { readonly safety: SafetyResult; readonly conformance: ConformanceResult | undefined } => ({
  safety: safetyOf(survey, outcome),
  conformance: conformanceOf(survey, outcome),
})
