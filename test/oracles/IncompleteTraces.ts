/**
 * Generates valid and corrupted traces that depend on a header setting: traces that start mid-run,
 * traces with ordered links, traces that lose lines in a crash, and pipelined traces without sends.
 */
import { corrupted, pipelinedWithoutSends } from '../check/TestTraces.ts'
import {
  membershipRun,
  suffixOfRun,
  withoutOptionalFields,
  runWithLostLines,
} from '../check/PartialRuns.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import type { OracleTrace } from './TraceData.ts'

/** The number of runs per kind of trace, one for each set of options in `membershipRun`. */
const RUNS = 6
const LINES = 40
/**
 * With more lost lines than this, `check` may reach its search limit before reconstructing them.
 */
const MAX_LOST_LINES = 5

export interface IncompleteTraceCase extends OracleTrace {
  readonly kind: string
  readonly subject: string
}

const fullTrace = (seed: number, network?: 'ordered'): OracleTrace => {
  const { header, steps } = membershipRun(seed, network)
  return { header, lines: steps.map(({ line }) => line) }
}

/** Returns true if the line logs persistent state: the term, the vote, or log entries. */
const isDurable = ({ state }: TraceLine): boolean =>
  [state?.currentTerm, state?.votedFor, state?.logTail].some((value) => value !== undefined)

/** Returns a trace whose lost lines changed persistent state, trying later seeds as needed. */
const traceWithLostLines = (seed: number): OracleTrace => {
  const run = membershipRun(seed)
  const { header, lines, lost } = runWithLostLines({ ...run, steps: run.steps.slice(0, LINES) })
  return lost.length <= MAX_LOST_LINES && lost.some(isDurable)
    ? { header, lines }
    : traceWithLostLines(seed + RUNS)
}

/** Returns a trace with lost lines whose header claims that no lines can be lost. */
const undeclaredLoss = (seed: number): OracleTrace => {
  const { header, lines } = traceWithLostLines(seed)
  return { header: { ...header, logMayLoseTail: false }, lines }
}

const kinds: Readonly<Record<string, (seed: number) => OracleTrace>> = {
  'starting mid-run': (seed) =>
    suffixOfRun(
      membershipRun(seed),
      20 + 3 * seed,
      seed % 2 === 0 ? undefined : withoutOptionalFields,
    ),
  'with ordered links': (seed) => fullTrace(seed, 'ordered'),
  'with lost lines': (seed) => traceWithLostLines(seed),
  'with Pipelining and no sends': (seed) => pipelinedWithoutSends(seed, LINES),
}

/** Returns a trace from an unordered network whose header claims that the links are ordered. */
const reorderedTrace = (seed: number): OracleTrace => {
  const { header, lines } = fullTrace(seed)
  return { header: { ...header, network: 'ordered' }, lines }
}

/**
 * Returns a valid and a corrupted trace for each kind of incomplete trace and each seed. Adds
 * traces whose header wrongly claims that links are ordered or that no lines were lost.
 */
export const incompleteTraceCases = (): readonly IncompleteTraceCase[] => {
  const seeds = Array.from({ length: RUNS }, (_, seed) => seed)
  const toCase = (
    kind: string,
    subject: string,
    { header, lines }: OracleTrace,
  ): IncompleteTraceCase => ({
    kind,
    subject,
    header,
    lines: lines.slice(0, LINES),
  })
  return [
    ...Object.entries(kinds).flatMap(([kind, traceOf]) =>
      seeds.flatMap((seed) => {
        const trace = toCase(kind, `trace ${seed} ${kind}`, traceOf(seed))
        const corruptedTrace = corrupted(trace, 31 * seed)
        return [
          trace,
          toCase(kind, `${trace.subject}, corrupted: ${corruptedTrace.kind}`, corruptedTrace),
        ]
      }),
    ),
    ...seeds.map((seed) =>
      toCase('with ordered links', `reordered trace ${seed}`, reorderedTrace(seed)),
    ),
    ...seeds.map((seed) =>
      toCase('with lost lines', `trace ${seed} with undeclared loss`, undeclaredLoss(seed)),
    ),
  ]
}
