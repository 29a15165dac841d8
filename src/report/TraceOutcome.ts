/** The summary of one checked trace that the JUnit, GitHub Actions, and HTML reports share. */
import type { ProgressWarning } from '../progress/ProgressResult.ts'
import type { Verdict } from '../check/Verdict.ts'
import { type ReportedRun, sectionsOf, showCheckedRun } from './Check.ts'
import { plural } from './Format.ts'
import { rankOf } from './Seriousness.ts'

export interface TraceOutcome {
  /** The name of the run. */
  readonly name: string
  /** The file that the most serious finding is in, or `-` if it is in no file. */
  readonly file: string
  /**
   * The trace line that the verdict refers to. Absent if the verdict applies to the entire file.
   */
  readonly line?: number
  readonly verdict: Verdict | 'unusable' | 'empty'
  /** Orders outcomes with the same verdict. A lower rank is more serious. */
  readonly rank?: number
  /** The headlines of the report, most serious first, without their locations. */
  readonly headline: string
  /** The full report, as printed to the terminal. */
  readonly text: readonly string[]
  /** Absent if the run has no progress warnings. */
  readonly warnings?: readonly ProgressWarning[]
  readonly events: number
  readonly seconds: number
}

export const outcomeOf = (checked: ReportedRun, verbose = false): TraceOutcome => {
  const { run, verdict, safety, seconds = 0 } = checked
  const { warnings } = checked.progress
  const sections = sectionsOf(checked)
  return {
    name: run.name,
    ...(sections[0]?.at ?? { file: run.files[0].source.file }),
    verdict,
    rank: rankOf(checked),
    headline: [
      ...sections.map(({ headline }) => headline),
      ...(warnings.length > 0 ? [plural(warnings.length, 'progress warning')] : []),
    ].join('; '),
    ...(warnings.length > 0 && { warnings }),
    text: showCheckedRun(checked, verbose),
    events: safety.events,
    seconds,
  }
}

/** Returns the line of an outcome's most serious finding, or else the name of its run. */
export const showPlace = ({ name, file, line }: TraceOutcome): string =>
  line === undefined ? name : `${file}:${line}`

/** Returns the outcome for a trace that could not be checked because of invalid input. */
export const unusable = (
  file: string,
  line: number | undefined,
  message: string,
): TraceOutcome => ({
  name: file,
  file,
  ...(line === undefined ? {} : { line }),
  verdict: 'unusable',
  headline: `unusable: ${message}`,
  text: [message],
  events: 0,
  seconds: 0,
})

const EMPTY = 'empty: no server logged a step, so nothing was checked'

export const showEmptyRun = (name: string): string => `${name}: ${EMPTY}`

/** Returns the outcome for a run without events, in a suite that has other runs. */
export const emptyRun = (name: string): TraceOutcome => ({
  name,
  file: name,
  verdict: 'empty',
  headline: EMPTY,
  text: [showEmptyRun(name)],
  events: 0,
  seconds: 0,
})
