/**
 * What `check` misses: valid traces of which one field or one line is changed, logged whole and in
 * part. Not each that it accepts is an error, since a trace may be changed and still be one of Raft.
 */
import type { Verdict } from '../../../src/check/Checker.ts'
import { corruptedTraces, type Logged, type Trace } from '../../check/corrupted.ts'
import { thinned } from '../../oracles/Thinning.ts'

/** Where so much is left open, each line takes longer, and the traces are shorter. */
const LINES = 40

/** As systems log that tell less. */
export const inPart: Logged = ({ header, lines }, seed) =>
  thinned({ header, lines: lines.slice(0, LINES) }, seed)

/** How many traces of a kind of corruption had which verdict. */
export type Tally = Readonly<Record<Verdict['verdict'], number>>

const nothing: Tally = { conforms: 0, diverges: 0, undecided: 0 }

/** @param count how many corrupted traces, the kinds in turn */
export const tallies = (
  check: (trace: Trace) => Verdict,
  count: number,
  logged?: Logged,
): ReadonlyMap<string, Tally> => {
  const found = new Map<string, Tally>()
  for (const { kind, ...trace } of corruptedTraces(count, logged)) {
    const { verdict } = check(trace)
    const before = found.get(kind) ?? nothing
    found.set(kind, { ...before, [verdict]: before[verdict] + 1 })
  }
  return found
}
