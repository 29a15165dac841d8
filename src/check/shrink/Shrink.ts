/**
 * Makes a trace that diverges small: what is left diverges at its last line for the same reason, and
 * without any one of the other lines it would not.
 */
import type { TraceHeader, TraceLine } from '../../trace/RaftTrace.ts'
import type { Checker } from '../Checker.ts'
import type { Divergence, Reason } from '../reasons/Divergence.ts'
import { causalPast } from './CausalPast.ts'
import { headerFrom } from './Cut.ts'

export interface ShrinkLimits {
  /** Lines checked in all attempts together. */
  readonly checked: number
}

export const shrinkLimits: ShrinkLimits = { checked: 200_000 }

export interface Shrunk {
  /** Of a long trace, it may tell the state of each server before the first of the lines. */
  readonly header: TraceHeader
  /** The last one diverges. */
  readonly lines: readonly TraceLine[]
  /** Whether some line may still be one too many. */
  readonly limitReached: boolean
}

const fieldsOf = (differences: readonly { readonly field: string }[]): readonly string[] =>
  differences.map(({ field }) => field)

/** What a reason says, without the values, which change with the lines before. */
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

/** Two divergences with the same key have the same reason: a property, or the first thing in the way. */
export const reasonKey = ({ property, reasons: [first] }: Divergence): string =>
  JSON.stringify([property?.property, first?._tag, ...(first === undefined ? [] : kindOf(first))])

/** Where lines are taken out from, the latest first, in pieces of half the length each time. */
function* pieces(length: () => number): Iterable<readonly [from: number, to: number]> {
  for (let size = Math.ceil(length() / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let to = length(); to > 0; to = Math.min(to - size, length()))
      yield [Math.max(0, to - size), to]
}

/** A trace, the last line of which diverges. */
interface Diverging {
  readonly header: TraceHeader
  readonly lines: readonly TraceLine[]
}

/** A history of so many lines is read from its beginning; of a longer one, an end is tried first. */
const LONG = 256
const ENDS: readonly number[] = [16, 128, 1024]

/** The ends of a long trace, the shortest first, each with what was known at its beginning. */
const endsOf = (
  begin: (header: TraceHeader) => Checker,
  { header, lines }: Diverging,
): readonly Diverging[] => {
  if (lines.length <= LONG) return []
  const checker = begin(header)
  const ends: Diverging[] = []
  lines.forEach((line, k) => {
    if (k > 0 && ENDS.includes(lines.length - k)) {
      const cut = headerFrom(header, checker)
      if (cut !== undefined) ends.unshift({ header: cut, lines: lines.slice(k) })
    }
    checker.line(line, k + 2)
  })
  return ends
}

/**
 * @param begin a checker that has seen no line of a trace with this header
 * @param trace the last line of which diverges
 * @param divergence how it does
 * @returns undefined if it does not diverge so when its lines are checked one after the other
 */
export const shrink = (
  begin: (header: TraceHeader) => Checker,
  trace: Diverging,
  divergence: Divergence,
  limits: ShrinkLimits = shrinkLimits,
): Shrunk | undefined => {
  const key = reasonKey(divergence)
  let left = limits.checked
  const stillDiverges = ({ header, lines }: Diverging): boolean => {
    const checker = begin(header)
    for (const [k, line] of lines.entries()) {
      if (left-- <= 0) return false
      const verdict = checker.line(line, k + 2)
      if (verdict === undefined) continue
      // Event 0 is the header, which may contradict itself once lines are missing.
      return (
        verdict.verdict === 'diverges' &&
        verdict.divergence.event === lines.length &&
        reasonKey(verdict.divergence) === key
      )
    }
    return false
  }
  const past = { header: trace.header, lines: causalPast(trace.lines) }
  const enough = [...endsOf(begin, trace), past, trace].find(stillDiverges)
  if (enough === undefined && left > 0) return undefined
  const { header, lines } = enough ?? trace
  let kept = lines
  for (let before = -1; before !== kept.length && left > 0;) {
    before = kept.length
    for (const [from, to] of pieces(() => kept.length - 1)) {
      const tried = kept.toSpliced(from, to - from)
      if (stillDiverges({ header, lines: tried })) kept = tried
      if (left <= 0) break
    }
  }
  return { header, lines: kept, limitReached: left <= 0 }
}
