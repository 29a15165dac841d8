import type { Verdict } from '../check/Verdict.ts'
import type { TraceLocation } from '../safety/Findings.ts'

/** The safety part or the conformance part of a report. */
export interface ReportSection {
  /** The verdict that this part alone would give the run. */
  readonly verdict: Verdict
  /** The line that the headline refers to. Absent if it refers to the whole run. */
  readonly at?: TraceLocation | undefined
  readonly headline: string
  /** The explanation, without the indentation that all of its lines share. */
  readonly body: readonly string[]
}

/** The verdicts, most serious first. */
export const VERDICTS = ['failed', 'unusable', 'inconclusive', 'passed', 'empty'] as const

interface Ranked {
  readonly verdict: (typeof VERDICTS)[number]
  readonly rank?: number
}

/** Sorts sections or outcomes by how serious they are. Equally serious ones keep their order. */
export const mostSeriousFirst = <A extends Ranked>(items: readonly A[]): readonly A[] =>
  items.toSorted(
    (a, b) =>
      VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict) || (a.rank ?? 0) - (b.rank ?? 0),
  )

/** Formats a section as `location: headline`, followed by its indented body. */
export const showSection = (
  location: string,
  { headline, body }: Omit<ReportSection, 'verdict'>,
): readonly string[] => [`${location}: ${headline}`, ...body.map((line) => `  ${line}`)]
