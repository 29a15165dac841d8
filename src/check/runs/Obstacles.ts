/**
 * Recognizes runs that the search cannot check from some line on, because lines may be missing or because
 * the specification does not describe the implementation. A mismatch is then no evidence of a bug.
 */
import type { TraceLocation } from '../../safety/Findings.ts'
import type { SkippedEvent } from '../../trace/etcd/Unknown.ts'
import { showsMembershipChange } from '../../trace/InferredOptions.ts'
import type { ObservedMessage } from '../../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import { type ConformanceResult, type DeviationGroup, failsRun } from '../ConformanceResult.ts'
import type { SearchStop } from '../reasons/InconclusiveReasons.ts'
import type { RunFiles } from './PerServerRun.ts'

export type SkippedLine = SkippedEvent & TraceLocation

/** The reason why a mismatch at or after `line` proves nothing. */
export type Obstacle = Pick<SearchStop, 'line' | 'reason' | 'remedy'>

const SAFETY_ONLY = 'pass --safety-only to check the safety rules alone'

const isFetch = (message: ObservedMessage = {}): boolean =>
  message.type === 'AppendEntriesResponse' && 'lastLogIndex' in message

const fetches = (line: TraceLine): boolean =>
  [line.message, ...(line.sent ?? [])].some(isFetch) ||
  (line.message?.lastLogIndex !== undefined &&
    namesOf(line).includes('HandleAppendEntriesResponse'))

/** Returns the obstacle that a line shows, if any. `header` must have the inferred options. */
export const obstacleIn = (
  { membership, options = [] }: TraceHeader,
  { line, number }: NumberedLine,
): Obstacle | undefined => {
  const unsupported = (feature: string): Obstacle => ({
    line: number,
    reason: `the specification does not describe ${feature}`,
    remedy: SAFETY_ONLY,
  })
  if (fetches(line)) return unsupported('followers that fetch entries')
  const { rejectedChanges = [] } = line
  if (rejectedChanges.some(({ partly }) => partly))
    return unsupported('a membership change that the application rejects in part')
  if (rejectedChanges.length > 0)
    return {
      line: number,
      reason: 'the application rejects a membership change that earlier lines have shown',
      remedy: 'declare "membership":"on-apply", and check complete files instead of a stream',
    }
  const isExcluded = membership === 'on-apply' && options.includes('AsynchronousStorage')
  return isExcluded && showsMembershipChange(line)
    ? unsupported('"on-apply" membership changes together with asynchronous storage')
    : undefined
}

/** Returns the obstacle of a run that lacks lines, if its header or its reader says that it may. */
export const missingLines = (
  { mayLoseLines }: TraceHeader,
  [skipped]: readonly SkippedLine[],
): Obstacle | undefined => {
  if (skipped !== undefined)
    return {
      line: skipped.line,
      reason: 'this line does not match the specification, but a skipped event may explain it',
      remedy: 'record the run with the events of etcd-io/raft only, or write a raft-trace',
    }
  return mayLoseLines === true
    ? {
        line: 1,
        reason:
          'this line does not match the specification, but the header declares that lines may be missing',
        remedy: `log every step and remove "mayLoseLines", or ${SAFETY_ONLY}`,
      }
    : undefined
}

/**
 * Ends the result at the first failing deviation that may follow the obstacle. The result is inconclusive
 * unless a deviation that is known to precede the obstacle fails the run.
 */
export const stopAtObstacle = (
  result: ConformanceResult,
  { header, files }: RunFiles,
  obstacle: Obstacle | undefined,
  strict: boolean,
): ConformanceResult => {
  if (obstacle === undefined) return result
  const { line, reason, remedy } = obstacle
  const isOrdered = files.length === 1 && header.order !== 'per-server'
  const precedes = ({ first }: DeviationGroup): boolean => isOrdered && first.line < line
  const excused = result.deviations.find((each) => failsRun(each, strict) && !precedes(each))
  if (excused === undefined) return result
  const deviations = result.deviations.slice(0, result.deviations.indexOf(excused))
  return {
    ...result,
    conformance: deviations.some((each) => failsRun(each, strict)) ? 'deviates' : 'inconclusive',
    deviations,
    stop: { ...excused.first, reason, remedy },
  }
}
