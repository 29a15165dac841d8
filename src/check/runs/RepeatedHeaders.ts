/**
 * Finds the line at which a second run may have been appended to a trace. A process may repeat the header when it
 * restarts, so a repeated header is suspect only until the next Restart.
 */
import type { TraceLocation } from '../../safety/Findings.ts'
import type { SafetyResult } from '../../safety/SafetyResult.ts'
import type { NumberedLine } from '../../trace/OpenTrace.ts'
import { namesOf } from '../../trace/RaftTrace.ts'
import { type ConformanceResult, failsRun } from '../ConformanceResult.ts'
import { type CheckPolicy, isWaived } from '../Verdict.ts'
import { locate, type RunFiles } from './PerServerRun.ts'

interface RepeatedHeader {
  readonly line: number
  /** The number of the first line after the header that has a Restart. */
  restart?: number
}

/** The repeated headers of each file that has an event. */
export type RepeatedHeaders = Map<string, RepeatedHeader[]>

/** Returns the lines that prove a run's violations, and the first line of each deviation that fails it. */
export const failingLinesOf = (
  run: RunFiles,
  { violations }: SafetyResult,
  conformance: ConformanceResult | undefined,
  policy: CheckPolicy,
): readonly TraceLocation[] => [
  ...violations.flatMap((each) => (isWaived(each, policy) ? [] : each.witness)),
  ...(conformance?.deviations ?? []).flatMap((each) =>
    failsRun(each, policy.strict) ? locate(run, each.first) : [],
  ),
]

/** Records the header that precedes a line, or its Restart. Takes each file's lines in their order. */
export const noteHeader = (
  byFile: RepeatedHeaders,
  file: string,
  { line, number, repeatedHeader }: NumberedLine,
): void => {
  const headers = byFile.get(file)
  // No run has ended before a file's first event.
  if (headers === undefined) byFile.set(file, [])
  else if (repeatedHeader !== undefined) headers.push({ line: repeatedHeader })
  const last = headers?.at(-1)
  if (last !== undefined && namesOf(line).includes('Restart')) last.restart ??= number
}

/** Returns a header that precedes one of the failing lines, with no Restart in between. */
export const headerBefore = (
  byFile: RepeatedHeaders,
  failing: readonly TraceLocation[],
): TraceLocation | undefined =>
  failing.flatMap(({ file, line }) => {
    const header = byFile.get(file)?.findLast((each) => each.line < line)
    return header && line < (header.restart ?? Infinity) ? { file, line: header.line } : []
  })[0]
