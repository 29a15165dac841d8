/**
 * Counts the corruptions that still conform strictly to the specification. Each corruption changes
 * one field or one line of a valid trace. A miss is not necessarily a checker bug, because the
 * changed trace may still be a valid Raft execution.
 */
import {
  corruptedTraces,
  type FirstFinding,
  type LoggingFilter,
  type InMemoryTrace,
} from '../../check/TestTraces.ts'
import { removeRandomFields } from '../../oracles/PartialLogging.ts'

/** Partially logged traces are cut to this length, because their lines take longer to check. */
const LINES = 40

/** Shortens a trace and removes random fields, to imitate an implementation that logs less. */
export const partiallyLogged: LoggingFilter = ({ header, lines }, seed) =>
  removeRandomFields({ header, lines: lines.slice(0, LINES) }, seed)

/** The number of traces that received each verdict. */
export type CorruptionVerdictCounts = Readonly<Record<FirstFinding['conformance'], number>>

const zeroCounts: CorruptionVerdictCounts = { conforms: 0, deviates: 0, inconclusive: 0 }

/**
 * Checks `count` corrupted traces, cycling through the kinds of corruption. Returns the verdict
 * counts for each kind.
 */
export const countVerdictsByKind = (
  check: (trace: InMemoryTrace) => FirstFinding,
  count: number,
  filter?: LoggingFilter,
): ReadonlyMap<string, CorruptionVerdictCounts> => {
  const found = new Map<string, CorruptionVerdictCounts>()
  for (const { kind, ...trace } of corruptedTraces(count, filter)) {
    const { conformance } = check(trace)
    const before = found.get(kind) ?? zeroCounts
    found.set(kind, { ...before, [conformance]: before[conformance] + 1 })
  }
  return found
}
