/** Arranges the sections of a report for display above the trace viewer. */
import type { FalseCondition } from '../../../src/report/run/FalseCondition.ts'
import { bySeverity, type ResultSeverity } from '../../../src/report/Severity.ts'
import type { VerdictLine } from '../../../src/report/Summary.ts'
import type { DisplayedRun } from '../worker/check.ts'

/** A line of a report, with the lines that are indented below it, such as the witness lines. */
export interface Paragraph {
  readonly text: string
  readonly items: readonly string[]
}

export interface Headline extends Omit<VerdictLine, 'severity'> {
  /** A passed section is `neutral` in a run that stalls or has a waived violation, which must not look healthy. */
  readonly severity: ResultSeverity | 'neutral'
}

export interface TraceFinding extends Headline {
  readonly conditions: readonly FalseCondition[]
  readonly paragraphs: readonly Paragraph[]
}

const isIndented = (line: string): boolean => line.startsWith(' ')

const paragraphsOf = (body: readonly string[]): readonly Paragraph[] =>
  body.flatMap((text, k) => {
    if (k > 0 && isIndented(text)) return []
    const rest = body.slice(k + 1)
    const end = rest.findIndex((line) => !isIndented(line))
    return [{ text, items: (end < 0 ? rest : rest.slice(0, end)).map((line) => line.trim()) }]
  })

/**
 * Returns one finding per section and per warning, most serious first. After a failure, the other section
 * is reduced to its headline, because the trace viewer and the full report have the details.
 */
export const findingsOf = ({
  severity: ofRun,
  sections,
  warnings,
  conditions,
}: Pick<
  DisplayedRun,
  'severity' | 'sections' | 'warnings' | 'conditions'
>): readonly TraceFinding[] => {
  const ranked = bySeverity([...sections, ...warnings], ({ severity }) => severity)
  const isFailed = ranked[0]?.severity === 'failed'
  return ranked.map(({ body, ...line }, k) => ({
    ...line,
    severity: ofRun === 'warning' && line.severity === 'passed' ? 'neutral' : line.severity,
    conditions: k === 0 ? conditions : [],
    paragraphs: k > 0 && isFailed && line.severity !== 'warning' ? [] : paragraphsOf(body),
  }))
}
