/**
 * Checks a trace to its end, though lines differ from the paper: as long as they keep the promises that
 * every safe Raft owes (`spec/Promises.tla`), the check goes on behind them.
 */
import type { Place, TraceLine } from '../../trace/RaftTrace.ts'
import { placeOf, type Checker, type Verdict, type WentOn } from '../Checker.ts'
import { isFree } from '../known/Properties.ts'
import type { Divergence } from '../reasons/Divergence.ts'
import { otherNextIndex } from '../search/Scene.ts'
import { promiseNames, type PromiseName } from './Promises.ts'

/** The lines of a trace that differ from the paper in one way. */
export interface KindOfDifference {
  readonly kind: string
  readonly lines: number
  readonly first: Divergence
  readonly isAccepted: boolean
}

export interface Differences {
  readonly kinds: readonly KindOfDifference[]
  /** Of the promises that no line broke: how often lines that differ kept each. */
  readonly promises: Readonly<Partial<Record<PromiseName, number>>>
  /** Where the check ended, though lines follow; what they hold is not known. */
  readonly ended?: Place
}

export interface GoingOn extends Checker {
  /** Goes on behind a line that has this verdict, if it may; else the verdict on the trace. */
  readonly beyond: (line: TraceLine, number: number, verdict: Verdict) => Verdict | undefined
  /** Whether a line differs in a way that is accepted. */
  readonly accepts: (line: TraceLine, divergence: Divergence) => boolean
  /** The verdict on a trace, by that in which its check ended. */
  readonly end: (last?: Verdict) => Verdict
  readonly differences: () => Differences
  /** Has another checker end where this one has found its verdict: at a broken promise, or at a difference. */
  readonly again: (checker: Checker) => Checker
}

const notHeld: WentOn = { kind: '', kept: [] }

/** Where a difference stands that needs no reasons: it was accepted, or has been told before. */
const toldBefore = (at: Place & { readonly event: number }): Divergence => ({
  ...at,
  before: [],
  fitting: 1,
  asAtStart: [],
  reasons: [],
})

/**
 * @param accepted kinds of difference that count for nothing, and promises that are known to be broken
 */
export const goingOn = (checker: Checker, accepted: readonly string[] = []): GoingOn => {
  let breaks = false
  let ended: Place | undefined
  const brokenNames = new Set<string>()
  const kinds = new Map<string, KindOfDifference>()
  const promises = new Map<PromiseName, number>()
  const note = (kind: string, divergence: Divergence): void => {
    const { lines, first } = kinds.get(kind) ?? { lines: 0, first: divergence }
    kinds.set(kind, { kind, lines: lines + 1, first, isAccepted: accepted.includes(kind) })
  }
  /** With the lines that the checker has taken by itself for what they are. */
  const allKinds = (): readonly KindOfDifference[] => {
    const { movesOfNextIndex: moves } = checker.report()
    if (moves === undefined) return [...kinds.values()]
    const known = kinds.get(otherNextIndex) ?? {
      ...{ kind: otherNextIndex, lines: 0, first: toldBefore(moves.first), isAccepted: true },
    }
    return [
      ...new Map(kinds)
        .set(otherNextIndex, { ...known, lines: known.lines + moves.lines })
        .values(),
    ]
  }
  const end: GoingOn['end'] = (last = { verdict: 'conforms' }) => {
    ended = placeOf(last)
    if (last.verdict === 'diverges') return last
    // What was found before is certain.
    const found = [...kinds.values()].find(({ isAccepted }) => !isAccepted)
    return found === undefined ? last : { verdict: 'diverges', divergence: found.first }
  }
  const beyond: GoingOn['beyond'] = (line, number, verdict) => {
    if (verdict.verdict !== 'diverges') return end(verdict)
    const { divergence } = verdict
    if (divergence.event === 0) return end(verdict)
    // Behind a circle lines would be judged before those that they rest on, and accused for it.
    if (divergence.reasons.some(({ _tag }) => _tag === 'Circle')) return end(verdict)
    // A line that breaks a property without a reason is a step of the paper.
    const isStep = divergence.reasons.length === 0 && divergence.property !== undefined
    const { kept, broken, kind } = isStep ? notHeld : checker.goOn(line, number, divergence)
    for (const promise of kept) promises.set(promise, (promises.get(promise) ?? 0) + 1)
    const property = broken ?? divergence.property
    const whole = property === undefined ? divergence : { ...divergence, property }
    const isBroken = property !== undefined && !isFree(property)
    if (isBroken) brokenNames.add(property.property)
    if (isBroken && !accepted.includes(property.property)) {
      breaks = true
      return end({ verdict: 'diverges', divergence: whole })
    }
    note(property?.property ?? kind, whole)
    return undefined
  }
  return {
    ...checker,
    line: (line, number) => {
      const verdict = checker.line(line, number)
      return verdict && beyond(line, number, verdict)
    },
    beyond,
    accepts: (line, divergence) => accepted.includes(checker.kindOf(line, divergence)),
    end,
    again: (other) => (breaks ? goingOn : untilUnaccepted)(other, accepted),
    differences: () => ({
      ...(ended && { ended: { server: ended.server, line: ended.line } }),
      kinds: allKinds(),
      promises: Object.fromEntries(
        promiseNames.flatMap((name) => {
          const count = promises.get(name)
          return count === undefined || brokenNames.has(name) ? [] : [[name, count]]
        }),
      ),
    }),
  }
}

/** Goes on only behind the differences that are accepted. */
const untilUnaccepted = (checker: Checker, accepted: readonly string[]): Checker => {
  const going = goingOn(checker, accepted)
  return {
    ...going,
    line: (line, number) => {
      const verdict = going.line(line, number) ?? going.end()
      return verdict.verdict === 'conforms' ? undefined : verdict
    },
  }
}
