/**
 * Continues checking a trace after lines that deviate from the specification, as long as they
 * satisfy the safety rules (`spec/Promises.tla`). Deviations are grouped by name for the report.
 */
import type { LineLocation, TraceLine } from '../../trace/RaftTrace.ts'
import type { Checker, DeviationOutcome } from '../Checker.ts'
import { placeOf, type Verdict } from '../Verdict.ts'
import { isAuxiliary } from '../state/Properties.ts'
import type { Divergence } from '../reasons/Divergence.ts'
import { nextIndexDeviation } from '../search/CheckContext.ts'
import { safetyRuleNames, type SafetyRuleName } from './SafetyRules.ts'

/** The trace lines that share one deviation: its name, the line count, and the first occurrence. */
export interface DeviationGroup {
  readonly kind: string
  readonly lines: number
  readonly first: Divergence
  readonly isAccepted: boolean
}

export interface DeviationSummary {
  readonly kinds: readonly DeviationGroup[]
  /** For each safety rule never violated, the number of deviating lines that satisfied it. */
  readonly promises: Readonly<Partial<Record<SafetyRuleName, number>>>
  /** The line at which checking stopped, if it stopped early. Later lines were not checked. */
  readonly ended?: LineLocation
}

/** A checker that continues after deviations and collects them. */
export interface TolerantChecker extends Checker {
  /**
   * Tries to continue after a line that received `verdict`. Returns undefined if checking can
   * continue, and otherwise the final verdict for the trace.
   */
  readonly continueAfter: (line: TraceLine, number: number, verdict: Verdict) => Verdict | undefined
  /** Returns true if the line's deviation is in the list of accepted deviations. */
  readonly accepts: (line: TraceLine, divergence: Divergence) => boolean
  /** Returns the final verdict for the trace, given the verdict that stopped the check, if any. */
  readonly end: (last?: Verdict) => Verdict
  readonly deviations: () => DeviationSummary
  /**
   * Wraps a fresh checker so that it stops for the same cause as this checker: at a safety
   * violation if there was one, and otherwise at the first unaccepted deviation.
   */
  readonly forRecheck: (checker: Checker) => Checker
}

const emptyOutcome: DeviationOutcome = { kind: '', satisfied: [] }

/** Builds a location-only divergence, for an accepted deviation that needs no explanation. */
const bareDivergence = (at: LineLocation & { readonly event: number }): Divergence => ({
  ...at,
  before: [],
  fitting: 1,
  asAtStart: [],
  reasons: [],
})

/**
 * Wraps a checker so that it continues after deviations. `line` then returns a verdict only if
 * checking cannot continue, such as at a safety violation. Call `end` for the final verdict.
 *
 * @param accepted the names of deviations and violated safety rules that do not fail the trace
 */
export const tolerating = (checker: Checker, accepted: readonly string[] = []): TolerantChecker => {
  let hasViolation = false
  let ended: LineLocation | undefined
  const violatedRules = new Set<string>()
  const kinds = new Map<string, DeviationGroup>()
  const promises = new Map<SafetyRuleName, number>()
  const recordDeviation = (kind: string, divergence: Divergence): void => {
    const { lines, first } = kinds.get(kind) ?? { lines: 0, first: divergence }
    kinds.set(kind, { kind, lines: lines + 1, first, isAccepted: accepted.includes(kind) })
  }
  /** Returns all deviations, including nextIndex deviations that the inner checker tolerated. */
  const allDeviations = (): readonly DeviationGroup[] => {
    const { movesOfNextIndex: moves } = checker.report()
    if (moves === undefined) return [...kinds.values()]
    const known = kinds.get(nextIndexDeviation) ?? {
      ...{
        kind: nextIndexDeviation,
        lines: 0,
        first: bareDivergence(moves.first),
        isAccepted: true,
      },
    }
    return [
      ...new Map(kinds)
        .set(nextIndexDeviation, { ...known, lines: known.lines + moves.lines })
        .values(),
    ]
  }
  const end: TolerantChecker['end'] = (last = { verdict: 'conforms' }) => {
    ended = placeOf(last)
    if (last.verdict === 'diverges') return last
    // An earlier unaccepted deviation fails the trace even if a later line is inconclusive.
    const found = [...kinds.values()].find(({ isAccepted }) => !isAccepted)
    return found === undefined ? last : { verdict: 'diverges', divergence: found.first }
  }
  const continueAfter: TolerantChecker['continueAfter'] = (line, number, verdict) => {
    if (verdict.verdict !== 'diverges') return end(verdict)
    const { divergence } = verdict
    if (divergence.event === 0) return end(verdict)
    // Stop if servers are waiting for each other's messages in a cycle. Continuing would check
    // lines before the lines that they depend on, and so report false violations.
    if (divergence.reasons.some(({ _tag }) => _tag === 'Circle')) return end(verdict)
    // If a property is violated but there are no mismatch reasons, the line matched the
    // specification, so the checker does not need to resynchronize with the logged state.
    const isMatched = divergence.reasons.length === 0 && divergence.property !== undefined
    const { satisfied, violation, kind } = isMatched
      ? emptyOutcome
      : checker.applyDeviation(line, number, divergence)
    for (const rule of satisfied) promises.set(rule, (promises.get(rule) ?? 0) + 1)
    const property = violation ?? divergence.property
    const withProperty = property === undefined ? divergence : { ...divergence, property }
    const isViolation = property !== undefined && !isAuxiliary(property)
    if (isViolation) violatedRules.add(property.property)
    if (isViolation && !accepted.includes(property.property)) {
      hasViolation = true
      return end({ verdict: 'diverges', divergence: withProperty })
    }
    recordDeviation(property?.property ?? kind, withProperty)
    return undefined
  }
  return {
    ...checker,
    line: (line, number) => {
      const verdict = checker.line(line, number)
      return verdict && continueAfter(line, number, verdict)
    },
    continueAfter,
    accepts: (line, divergence) => accepted.includes(checker.kindOf(line, divergence)),
    end,
    forRecheck: (other) => (hasViolation ? tolerating : toleratingOnlyAccepted)(other, accepted),
    deviations: () => ({
      ...(ended && { ended: { server: ended.server, line: ended.line } }),
      kinds: allDeviations(),
      promises: Object.fromEntries(
        safetyRuleNames.flatMap((name) => {
          const count = promises.get(name)
          return count === undefined || violatedRules.has(name) ? [] : [[name, count]]
        }),
      ),
    }),
  }
}

/** Wraps a checker so that it continues after accepted deviations and stops at any other. */
const toleratingOnlyAccepted = (checker: Checker, accepted: readonly string[]): Checker => {
  const tolerant = tolerating(checker, accepted)
  return {
    ...tolerant,
    line: (line, number) => {
      const verdict = tolerant.line(line, number) ?? tolerant.end()
      return verdict.verdict === 'conforms' ? undefined : verdict
    },
  }
}
