/**
 * The `raft-conformance/check` module lets you check a trace from JavaScript or TypeScript, for
 * example in the test suite of your Raft implementation.
 */
import { createChecker } from '../check/Checker.ts'
import { placeOf, type Verdict } from '../check/Verdict.ts'
import { tolerating } from '../check/deviations/TolerantChecker.ts'
import { createSpecCache } from '../check/RaftModel.ts'
import { raftSpecification } from '../check/raftSpecification.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import type { OptionName, TraceHeader } from '../trace/RaftTrace.ts'
import { createInferredOptions } from '../trace/InferredOptions.ts'
import type { TraceProblem } from '../trace/lines.ts'
import { checkInitialStates, noEvent, openTrace } from '../trace/read.ts'
import { showCheckedTrace, type CheckedTrace } from './Check.ts'
import { sanitizeLines, sanitizeLine } from './Sanitize.ts'

/** The result of checking one trace. */
export interface CheckTraceResult {
  /**
   * The verdict. Only `conforms` is a pass.
   *
   * - `conforms`: the specification allows every line, apart from accepted deviations.
   * - `diverges`: a line violates a safety rule or deviates from the specification.
   * - `undecided`: the checker reached a limit, or the trace lacks the detail that it needs.
   * - `unusable`: the input is not a valid trace.
   */
  readonly verdict: 'conforms' | 'diverges' | 'undecided' | 'unusable'
  /** The 1-based trace line that caused the verdict. Absent if no single line did. */
  readonly line?: number
  /**
   * A human-readable report in the format that `raft-conformance check` prints. If the verdict is
   * `unusable`, this is the error message.
   */
  readonly explanation: string
}

const unusable = ({ line, message }: TraceProblem): CheckTraceResult => ({
  verdict: 'unusable',
  ...(line !== undefined && { line }),
  explanation: sanitizeLine(message),
})

async function* asByteStream(text: string): AsyncIterable<Uint8Array> {
  yield await Promise.resolve(new TextEncoder().encode(text))
}

let specCache: Promise<(header: TraceHeader) => CompiledSpec> | undefined

/** Returns the Raft options that the lines of a trace imply. */
const inferOptions = async (trace: string): Promise<readonly OptionName[]> => {
  const inferred = createInferredOptions()
  const opened = await openTrace(asByteStream(trace))
  if (opened._tag === 'Right')
    for await (const batch of opened.right.batches)
      if (batch._tag === 'Right') for (const { line } of batch.right.lines) inferred.add(line)
  return inferred.names()
}

/**
 * Checks a trace of a Raft implementation against the TLA+ specification.
 *
 * @param trace the contents of a raft-trace file (see docs/TraceFormat.md): a JSON header line
 *   followed by one JSON line per step
 * @returns the verdict and its explanation. Invalid input produces the verdict `unusable` instead
 *   of an exception.
 */
export const checkTrace = async (trace: string): Promise<CheckTraceResult> => {
  const opened = await openTrace(asByteStream(trace))
  if (opened._tag === 'Left') return unusable(opened.left)
  const { header: given, batches } = opened.right
  const optionsShown = given.options === undefined
  const options = given.options ?? (await inferOptions(trace))
  const header: TraceHeader = { ...given, options }
  const headerError = checkInitialStates(header)
  if (headerError !== undefined) return unusable({ line: 1, message: headerError })
  const specFor = await (specCache ??= raftSpecification().then(createSpecCache))
  const checker = tolerating(createChecker(specFor(header), header), header.accept)
  let torn: Pick<CheckedTrace, 'tornLine'> = {}
  const toResult = (verdict: Verdict): CheckTraceResult => {
    const checked = {
      file: 'trace',
      options,
      optionsShown,
      verdict,
      report: checker.report(),
      differences: checker.deviations(),
    }
    const place = placeOf(verdict)
    return {
      verdict: verdict.verdict,
      ...(place !== undefined && { line: place.line }),
      explanation: sanitizeLines(showCheckedTrace({ ...checked, ...torn })),
    }
  }
  for await (const batch of batches) {
    if (batch._tag === 'Left') return unusable(batch.left)
    const { lines, ...end } = batch.right
    for (const { line, number } of lines) {
      const verdict = checker.line(line, number)
      if (verdict !== undefined) return toResult(verdict)
    }
    torn = end
  }
  return checker.report().events === 0 ? unusable(noEvent) : toResult(checker.end())
}
