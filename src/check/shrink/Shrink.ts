/**
 * Minimizes a deviating trace by delta debugging. The result passes up to its last line, which has
 * the same deviation as the original. Unless the limit is reached, the result is also 1-minimal: removing any
 * other single line loses that deviation.
 */
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { Checker } from '../Checker.ts'
import { createTally } from '../ConformanceResult.ts'
import { headerFrom } from './Cut.ts'

/** The maximum number of lines to check, summed over all attempts. */
export const MAX_CHECKED_LINES = 200_000

/** A trace whose last line deviates. */
interface DeviatingTrace {
  /** If the start of a long trace was cut off, the header gives each server's state at the cut. */
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

export interface ShrinkResult extends DeviatingTrace {
  /** True if shrinking stopped early, so that the result may not be minimal. */
  readonly limitReached: boolean
}

/** Yields the ranges of lines to try removing, from last to first, halving their size each pass. */
function* removalRanges(length: () => number): Iterable<readonly [from: number, to: number]> {
  for (let size = Math.ceil(length() / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let to = length(); to > 0; to = Math.min(to - size, length()))
      yield [Math.max(0, to - size), to]
}

/** For a trace with more lines than this, shrinking first tries the suffix lengths below. */
const LONG_TRACE_LINES = 256
const SUFFIX_LENGTHS: readonly number[] = [16, 128, 1024]

/** Returns suffixes of a long trace, shortest first, each with its starting state in the header. */
const suffixesOf = (
  newChecker: (header: TraceHeader) => Checker,
  { header, lines }: DeviatingTrace,
): readonly DeviatingTrace[] => {
  if (lines.length <= LONG_TRACE_LINES) return []
  const checker = newChecker(header)
  const suffixes: DeviatingTrace[] = []
  lines.forEach((line, k) => {
    if (k > 0 && SUFFIX_LENGTHS.includes(lines.length - k)) {
      const cut = headerFrom(header, checker)
      if (cut !== undefined) suffixes.unshift({ header: cut, lines: lines.slice(k) })
    }
    checker.advance({ line, number: k + 2 })
  })
  return suffixes
}

/**
 * Returns a minimized trace that first fails at its last line, with the deviation `name`. Returns
 * undefined if checking the lines in order does not reproduce the deviation.
 *
 * @param newChecker Creates a fresh checker for a header.
 * @param trace A trace whose last line deviates.
 * @param strict True if benign deviations fail a run.
 */
export const shrink = (
  newChecker: (header: TraceHeader) => Checker,
  trace: DeviatingTrace,
  { name, strict = false }: { readonly name: string; readonly strict?: boolean },
  limit = MAX_CHECKED_LINES,
): ShrinkResult | undefined => {
  let left = limit
  const stillDeviates = ({ header, lines }: DeviatingTrace): boolean => {
    const checker = newChecker(header)
    const tally = createTally(header, strict)
    for (const [k, line] of lines.entries()) {
      if (left-- <= 0) return false
      tally.add(checker.advance({ line, number: k + 2 }))
      const [failure] = tally.failures()
      if (failure !== undefined)
        return failure.name === name && failure.first.line === lines.length + 1
      if (tally.hasStopped()) return false
    }
    return false
  }
  const reproducer = [...suffixesOf(newChecker, trace), trace].find(stillDeviates)
  if (reproducer === undefined && left > 0) return undefined
  const { header, lines } = reproducer ?? trace
  let kept = lines
  for (let before = -1; before !== kept.length && left > 0;) {
    before = kept.length
    for (const [from, to] of removalRanges(() => kept.length - 1)) {
      const tried = kept.toSpliced(from, to - from)
      if (stillDeviates({ header, lines: tried })) kept = tried
      if (left <= 0) break
    }
  }
  return { header, lines: kept, limitReached: left <= 0 }
}
