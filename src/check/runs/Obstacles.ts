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
import type { Doubt } from '../ConformanceResult.ts'

export type SkippedLine = SkippedEvent & TraceLocation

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
): Doubt | undefined => {
  const unsupported = (feature: string): Doubt => ({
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
): Doubt | undefined => {
  if (skipped !== undefined)
    return {
      line: skipped.line,
      reason: 'a skipped event may explain this line',
      remedy: 'record the run with the events of etcd-io/raft only, or write a raft-trace',
    }
  return mayLoseLines === true
    ? {
        line: 1,
        reason: 'the header declares that lines may be missing',
        remedy: `log every step and remove "mayLoseLines", or ${SAFETY_ONLY}`,
      }
    : undefined
}
