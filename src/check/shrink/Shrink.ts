/**
 * Minimizes a divergent trace by delta debugging. The result diverges at its last line for the same
 * reason as the original. Unless the limit is reached, the result is also 1-minimal: removing any
 * other single line loses that divergence.
 */
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { Checker } from '../Checker.ts'
import type { Divergence, Reason } from '../reasons/Divergence.ts'
import { causalPast } from './CausalPast.ts'
import { headerFrom } from './Cut.ts'

export interface ShrinkLimits {
  /** The maximum number of lines to check, summed over all attempts. */
  readonly checked: number
}

export const shrinkLimits: ShrinkLimits = { checked: 200_000 }

export interface ShrinkResult {
  /**
   * The header of the minimized trace. If the start of a long trace was cut off, it gives each
   * server's state at the cut.
   */
  readonly header: TraceHeader
  /** The lines of the minimized trace, ending with the divergent line. */
  readonly lines: readonly TraceLine[]
  /** True if shrinking stopped early, so that the result may not be minimal. */
  readonly limitReached: boolean
}

const fieldsOf = (differences: readonly { readonly field: string }[]): readonly string[] =>
  differences.map(({ field }) => field)

/** Returns the parts of a reason that identify it, omitting values that depend on earlier lines. */
const kindOf = (reason: Reason): readonly unknown[] => {
  switch (reason._tag) {
    case 'NotEnabled': {
      const [first] = reason.conjuncts
      return [reason.action.replace(/\(.*/s, ''), first?.span.file, first?.span.line, first?.text]
    }
    case 'SendsOther':
      return [reason.action, ...fieldsOf(reason.differences)]
    case 'OtherState':
      return fieldsOf(reason.differences)
    default:
      return []
  }
}

/** Returns a key that is equal for divergences with the same violated property and first reason. */
export const reasonKey = ({ property, reasons: [first] }: Divergence): string =>
  JSON.stringify([property?.property, first?._tag, ...(first === undefined ? [] : kindOf(first))])

/** Yields the ranges of lines to try removing, from last to first, halving their size each pass. */
function* removalRanges(length: () => number): Iterable<readonly [from: number, to: number]> {
  for (let size = Math.ceil(length() / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let to = length(); to > 0; to = Math.min(to - size, length()))
      yield [Math.max(0, to - size), to]
}

/** A trace whose last line diverges. */
interface DivergentTrace {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

/** For a trace with more lines than this, shrinking first tries the suffix lengths below. */
const LONG_TRACE_LINES = 256
const SUFFIX_LENGTHS: readonly number[] = [16, 128, 1024]

/** Returns suffixes of a long trace, shortest first, each with its starting state in the header. */
const suffixesOf = (
  newChecker: (header: TraceHeader) => Checker,
  { header, lines }: DivergentTrace,
): readonly DivergentTrace[] => {
  if (lines.length <= LONG_TRACE_LINES) return []
  const checker = newChecker(header)
  const suffixes: DivergentTrace[] = []
  lines.forEach((line, k) => {
    if (k > 0 && SUFFIX_LENGTHS.includes(lines.length - k)) {
      const cut = headerFrom(header, checker)
      if (cut !== undefined) suffixes.unshift({ header: cut, lines: lines.slice(k) })
    }
    checker.line(line, k + 2)
  })
  return suffixes
}

/**
 * Returns a minimized trace that diverges at its last line for the same reason as `trace`. Returns
 * undefined if checking the lines in order does not reproduce the divergence.
 *
 * @param newChecker Creates a fresh checker for a header.
 * @param trace A trace whose last line diverges.
 * @param divergence The divergence to preserve.
 */
export const shrink = (
  newChecker: (header: TraceHeader) => Checker,
  trace: DivergentTrace,
  divergence: Divergence,
  limits: ShrinkLimits = shrinkLimits,
): ShrinkResult | undefined => {
  const key = reasonKey(divergence)
  let left = limits.checked
  const stillDiverges = ({ header, lines }: DivergentTrace): boolean => {
    const checker = newChecker(header)
    for (const [k, line] of lines.entries()) {
      if (left-- <= 0) return false
      const verdict = checker.line(line, k + 2)
      if (verdict === undefined) continue
      // The last line must be the one that diverges. Compare event numbers, because a verdict
      // returned for that line could instead concern the header (event 0).
      return (
        verdict.verdict === 'diverges' &&
        verdict.divergence.event === lines.length &&
        reasonKey(verdict.divergence) === key
      )
    }
    return false
  }
  const past = { header: trace.header, lines: causalPast(trace.lines) }
  const reproducer = [...suffixesOf(newChecker, trace), past, trace].find(stillDiverges)
  if (reproducer === undefined && left > 0) return undefined
  const { header, lines } = reproducer ?? trace
  let kept = lines
  for (let before = -1; before !== kept.length && left > 0;) {
    before = kept.length
    for (const [from, to] of removalRanges(() => kept.length - 1)) {
      const tried = kept.toSpliced(from, to - from)
      if (stillDiverges({ header, lines: tried })) kept = tried
      if (left <= 0) break
    }
  }
  return { header, lines: kept, limitReached: left <= 0 }
}
