/** Rereads a run that has a finding, for the lines that prove it and for signs of a mistake in its logging. */
import type { TraceLocation } from '../../safety/Findings.ts'
import type { SafetyResult } from '../../safety/SafetyResult.ts'
import { namesOf, type TraceLine } from '../../trace/RaftTrace.ts'
import { type ConformanceResult, failsRun } from '../ConformanceResult.ts'
import { type CheckPolicy, isWaived } from '../Verdict.ts'
import { findMistakeBehind, findMistakeCausing, type LoggingMistake } from './LoggingMistakes.ts'
import { locate, type RunFiles } from './PerServerRun.ts'
import { scanLines } from './TraceSources.ts'

export interface FailureEvidence {
  /** The contents of the lines that prove the most serious violation, or that suggest a suspected one. */
  readonly witness: readonly (TraceLocation & { readonly content: TraceLine })[]
  /** A known logging mistake that fits the most serious failure. It does not affect the verdict. */
  readonly loggingMistake?: LoggingMistake | undefined
  /** A repeated header that a failing line follows without a restart, and that may begin a second run. */
  readonly secondRunAt?: TraceLocation | undefined
}

const linesIn = (file: string, places: readonly TraceLocation[] = []): ReadonlySet<number> =>
  new Set(places.filter((at) => at.file === file).map(({ line }) => line))

/** Reads each file once, unless the run has no finding. */
export const readEvidence = async (
  run: RunFiles,
  safety: SafetyResult,
  { deviations = [] }: Partial<ConformanceResult> = {},
  policy: CheckPolicy,
): Promise<FailureEvidence> => {
  const violations = safety.violations.filter((each) => !isWaived(each, policy))
  const failures = deviations.filter((each) => failsRun(each, policy.strict))
  const [[violation], [deviation]] = [violations, failures]
  const shown = violation ?? safety.suspectedViolation
  if ((shown ?? deviation) === undefined) return { witness: [] }
  const finder = violation
    ? findMistakeBehind(run.header, violation)
    : deviation && findMistakeCausing(run.header, deviation, locate(run, deviation.first))
  const failing = [
    ...violations.flatMap(({ witness }) => witness),
    ...failures.map(({ first }) => locate(run, first)),
  ]
  const witness: FailureEvidence['witness'][number][] = []
  let secondRunAt: TraceLocation | undefined
  for (const { source } of run.files) {
    const { file } = source
    const [shownLines, failingLines] = [linesIn(file, shown?.witness), linesIn(file, failing)]
    let [header, hasEvent]: [TraceLocation | undefined, boolean] = [undefined, false]
    for await (const { line: content, number: line, repeatedHeader } of scanLines(source)) {
      finder?.add(content, { file, line })
      if (shownLines.has(line)) witness.push({ file, line, content })
      // No run has ended before a file's first event, and a process may repeat the header when it restarts.
      if (repeatedHeader !== undefined && hasEvent) header = { file, line: repeatedHeader }
      if (namesOf(content).includes('Restart')) header = undefined
      if (failingLines.has(line)) secondRunAt ??= header
      hasEvent = true
    }
  }
  return { witness, loggingMistake: finder?.result(), secondRunAt }
}
