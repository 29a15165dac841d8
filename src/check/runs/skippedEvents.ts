/** Keeps the conformance verdict from blaming a server for what a skipped event may have done. */
import type { TraceLocation } from '../../safety/Findings.ts'
import type { SkippedEvent } from '../../trace/EtcdUnknown.ts'
import { type ConformanceResult, type DeviationGroup, failsRun } from '../ConformanceResult.ts'
import type { RunFiles } from './perServerRun.ts'

export type SkippedLine = SkippedEvent & TraceLocation

/**
 * Removes the deviations that would fail the run, unless they are known to precede every skipped event.
 * The result is inconclusive if that leaves no failure.
 */
export const excuseSkippedEvents = (
  result: ConformanceResult,
  { header, files }: RunFiles,
  [skipped]: readonly SkippedLine[],
  strict: boolean,
): ConformanceResult => {
  if (skipped === undefined) return result
  const isOrdered = files.length === 1 && header.order !== 'per-server'
  const isExcused = (deviation: DeviationGroup): boolean =>
    failsRun(deviation, strict) && !(isOrdered && deviation.first.line < skipped.line)
  const excused = result.deviations.find(isExcused)
  if (excused === undefined) return result
  const deviations = result.deviations.filter((deviation) => !isExcused(deviation))
  const fails = deviations.some((deviation) => failsRun(deviation, strict))
  return {
    ...result,
    conformance: fails ? 'deviates' : 'inconclusive',
    deviations,
    stop: {
      ...excused.first,
      reason: 'this line does not match the specification, but a skipped event may explain it',
      remedy: 'record the run with the events of etcd-io/raft only, or write a raft-trace',
    },
  }
}
