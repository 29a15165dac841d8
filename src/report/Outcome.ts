/** What became of one trace, in the words that all reports for CI share. */
import { placeOf, type Verdict } from '../check/Checker.ts'
import { showCheckedTrace, type CheckedTrace } from './Check.ts'
import type { JunitCase } from './Junit.ts'

export interface Outcome {
  readonly file: string
  /** Where in the file; absent where the whole is meant. */
  readonly line?: number
  readonly verdict: Verdict['verdict'] | 'unusable'
  /** In one line, without the place: `breaks CommitsOwnTerm at event 24, on server s1`. */
  readonly headline: string
  /** All that a terminal shows. */
  readonly text: readonly string[]
  readonly events: number
  readonly seconds: number
}

export const outcomeOf = (trace: CheckedTrace): Outcome => {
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

/** A trace that could not be judged, and why. */
export const unusable = (file: string, line: number | undefined, message: string): Outcome => ({
  file,
  ...(line === undefined ? {} : { line }),
  verdict: 'unusable',
  headline: `unusable: ${message}`,
  text: [message],
  events: 0,
  seconds: 0,
})

/**
 * A divergence is a failure of what was tested; a trace that is undecided or unusable is an error:
 * no CI system may take either for a pass.
 */
export const junitCaseOf = ({ file, verdict, headline, text, seconds }: Outcome): JunitCase => {
  const about = { className: 'check', name: file, seconds }
  if (verdict === 'conforms') return { ...about, output: text }
  const kind = verdict === 'diverges' ? 'failure' : 'error'
  return { ...about, problem: { kind, type: verdict, message: headline, text } }
}
