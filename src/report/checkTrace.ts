/**
 * The checker for a program, say for a test of your own Raft: what `raft-conformance/check` exports.
 */
import { createChecker, placeOf, type Verdict } from '../check/Checker.ts'
import { goingOn } from '../check/differences/GoingOn.ts'
import { raftMachines } from '../check/RaftMachine.ts'
import { raftSpecification } from '../check/raftSpecification.ts'
import type { CompiledSpec } from '../tla/Tla.ts'
import type { OptionName, TraceHeader } from '../trace/RaftTrace.ts'
import { createShownOptions } from '../trace/ShownOptions.ts'
import type { TraceProblem } from '../trace/lines.ts'
import { lackingStart, noEvent, openTrace } from '../trace/read.ts'
import { showCheckedTrace, type CheckedTrace } from './Check.ts'
import { printed, visible } from './Printed.ts'

/** What there is to say about a trace. */
export interface Checked {
  /**
   * `conforms`: every line is a step that the specification allows. `diverges`: one is not.
   * `undecided`: a limit was reached. `unusable`: the text is no trace. Only the first is a pass.
   */
  readonly verdict: 'conforms' | 'diverges' | 'undecided' | 'unusable'
  /** The line that decided it, from 1; absent where that was the whole. */
  readonly line?: number
  /** For people, as `raft-conformance check` prints it: why, and what was compared. */
  readonly explanation: string
}

const unusable = ({ line, message }: TraceProblem): Checked => ({
  verdict: 'unusable',
  ...(line !== undefined && { line }),
  explanation: visible(message),
})

async function* onlyPiece(text: string): AsyncIterable<Uint8Array> {
  yield await Promise.resolve(new TextEncoder().encode(text))
}

let machines: Promise<(header: TraceHeader) => CompiledSpec> | undefined

/** The options that the lines of a trace show. */
const shownIn = async (trace: string): Promise<readonly OptionName[]> => {
  const shown = createShownOptions()
  const opened = await openTrace(onlyPiece(trace))
  if (opened._tag === 'Right')
    for await (const batch of opened.right.batches)
      if (batch._tag === 'Right') for (const { line } of batch.right.lines) shown.take(line)
  return shown.names()
}

/**
 * Is what an implementation logged a behaviour of the specification?
 *
 * @param trace one run as a raft-trace (docs/TraceFormat.md): a line of JSON for the cluster, then
 *   one for each step
 * @returns always a verdict; nothing is thrown for bad input
 */
export const checkTrace = async (trace: string): Promise<Checked> => {
  const opened = await openTrace(onlyPiece(trace))
  if (opened._tag === 'Left') return unusable(opened.left)
  const { header: given, batches } = opened.right
  const optionsShown = given.options === undefined
  const options = given.options ?? (await shownIn(trace))
  const header: TraceHeader = { ...given, options }
  const lacking = lackingStart(header)
  if (lacking !== undefined) return unusable({ line: 1, message: lacking })
  const machineFor = await (machines ??= raftSpecification().then(raftMachines))
  const checker = goingOn(createChecker(machineFor(header), header), header.accept)
  let torn: Pick<CheckedTrace, 'tornLine'> = {}
  const judged = (verdict: Verdict): Checked => {
    const checked = {
      file: 'trace',
      options,
      optionsShown,
      verdict,
      report: checker.report(),
      differences: checker.differences(),
    }
    const place = placeOf(verdict)
    return {
      verdict: verdict.verdict,
      ...(place !== undefined && { line: place.line }),
      explanation: printed(showCheckedTrace({ ...checked, ...torn })),
    }
  }
  for await (const batch of batches) {
    if (batch._tag === 'Left') return unusable(batch.left)
    const { lines, ...end } = batch.right
    for (const { line, number } of lines) {
      const verdict = checker.line(line, number)
      if (verdict !== undefined) return judged(verdict)
    }
    torn = end
  }
  return checker.report().events === 0 ? unusable(noEvent) : judged(checker.end())
}
