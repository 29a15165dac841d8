/** The summary of one checked trace that the JUnit, GitHub Actions, and HTML reports share. */
import { placeOf, type Verdict } from '../check/Verdict.ts'
import { showCheckedTrace, type CheckedTrace } from './Check.ts'
import type { JunitCase } from './Junit.ts'

export interface TraceOutcome {
  readonly file: string
  /**
   * The trace line that the verdict refers to. Absent if the verdict applies to the entire file.
   */
  readonly line?: number
  readonly verdict: Verdict['verdict'] | 'unusable'
  /** The first line of the report without its location, such as `conforms, 6 events`. */
  readonly headline: string
  /** The full report, as printed to the terminal. */
  readonly text: readonly string[]
  readonly events: number
  readonly seconds: number
}

/** Summarizes a checked trace by splitting its report's first line into location and headline. */
export const outcomeOf = (trace: CheckedTrace): TraceOutcome => {
  const { file, verdict, report, seconds = 0 } = trace
  const text = showCheckedTrace(trace)
  const line = placeOf(verdict)?.line
  const place = line === undefined ? `${file}: ` : `${file}:${line}: `
  const [first = ''] = text
  return {
    file,
    ...(line === undefined ? {} : { line }),
    verdict: verdict.verdict,
    headline: first.slice(place.length),
    text,
    events: report.events,
    seconds,
  }
}

/** Returns the outcome for a trace that could not be checked because of invalid input. */
export const unusable = (
  file: string,
  line: number | undefined,
  message: string,
): TraceOutcome => ({
  file,
  ...(line === undefined ? {} : { line }),
  verdict: 'unusable',
  headline: `unusable: ${message}`,
  text: [message],
  events: 0,
  seconds: 0,
})

/**
 * Converts an outcome to a JUnit test case. A divergence is a failure. An inconclusive or unusable
 * trace is an error, so that CI systems do not count it as a pass.
 */
export const junitCaseOf = ({
  file,
  verdict,
  headline,
  text,
  seconds,
}: TraceOutcome): JunitCase => {
  const common = { className: 'check', name: file, seconds }
  if (verdict === 'conforms') return { ...common, output: text }
  const kind = verdict === 'diverges' ? 'failure' : 'error'
  return { ...common, problem: { kind, type: verdict, message: headline, text } }
}
