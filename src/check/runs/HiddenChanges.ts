/**
 * Recognizes a failure that an unlogged membership change may have caused. If a trace shows neither the actions
 * that append entries nor the entries themselves, any entry may be a configuration.
 */
import type { TraceLocation } from '../../safety/Findings.ts'
import type { SafetyResult } from '../../safety/SafetyResult.ts'
import type { ObservedEntry, ObservedState } from '../../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import { type ConformanceResult, failsRun } from '../ConformanceResult.ts'
import { type CheckPolicy, isWaived } from '../Verdict.ts'
import { locate, type RunFiles } from './PerServerRun.ts'
import { scanLines } from './TraceSources.ts'

export const MEMBERSHIP_FIELDS =
  'the "action" of each line, or declare the "options" or "membership", because the run is correct only if its voters change'

/** Matches the deviations of a leader whose quorum is too small for the initial voters. */
const SMALL_QUORUM =
  /\.role-Leader$|^(HandleAppendEntriesResponse|Server)\.commitIndex-higher$|^committed-by-unusual-quorum$/

interface RunResult {
  readonly policy: CheckPolicy
  readonly safety: SafetyResult
  readonly conformance?: ConformanceResult
}

/** Returns the first line that fails in a way that depends on the voters, if the run's failure does. */
const lineAtFault = (
  run: RunFiles,
  { policy, safety, conformance }: RunResult,
): TraceLocation | undefined => {
  const { servers, initialVoters = servers } = run.header
  const violations = safety.violations.filter((each) => !isWaived(each, policy))
  if (violations.length > 0)
    return violations
      .flatMap(({ assumptions, witness }) =>
        assumptions.includes('fixed') ? witness.slice(-1) : [],
      )
      .toSorted((a, b) => a.line - b.line)[0]
  const first = conformance?.deviations.find((each) => failsRun(each, policy.strict))
  if (first === undefined) return undefined
  const dependsOnVoters =
    SMALL_QUORUM.test(first.name) || !initialVoters.includes(first.first.server)
  return dependsOnVoters ? locate(run, first.first) : undefined
}

/**
 * Returns true if the server of a line may have removed a voter in its current term. A leader must first commit
 * an entry of that term, so no removal of its own excuses a leader that wins or commits alone from the start.
 */
const mayHaveRemovedVoter = async ({ files }: RunFiles, at: TraceLocation): Promise<boolean> => {
  const { source } = files.find((each) => each.source.file === at.file) ?? files[0]
  const states = new Map<string, ObservedState>()
  const committers = new Set<string>()
  for await (const { line, number } of scanLines(source)) {
    const before = states.get(line.server) ?? {}
    const after = { ...before, ...line.state }
    if (number >= at.line) return committers.has(line.server)
    states.set(line.server, after)
    if ((after.role ?? 'Leader') !== 'Leader') committers.delete(line.server)
    else if ((after.commitIndex ?? Infinity) > (before.commitIndex ?? 0))
      committers.add(line.server)
  }
  return false
}

const showsCommand = (entries: readonly ObservedEntry[] = []): boolean =>
  entries.some(({ value }) => value !== undefined)

const showsAppends = (line: TraceLine): boolean => {
  const { log, logTail, configuration } = line.state ?? {}
  return (
    configuration !== undefined ||
    namesOf(line).includes('ClientRequest') ||
    showsCommand(log ?? logTail?.entries)
  )
}

const showsReplication = ({ message, sent = [] }: TraceLine): boolean =>
  [message, ...sent].some((m) => showsCommand(m?.entries))

/**
 * Returns the header with membership changes if the run fails in a way that they could explain, and neither
 * the `declared` header nor a line rules them out.
 */
export const headerWithChanges = async (
  declared: TraceHeader,
  run: RunFiles,
  result: RunResult,
): Promise<TraceHeader | undefined> => {
  const { header, files } = run
  const { options = [], servers, initialVoters = servers } = header
  const isKnown =
    (declared.options ?? declared.membership) !== undefined ||
    options.includes('JointConsensus') ||
    options.includes('SingleServerChanges')
  const at = isKnown ? undefined : lineAtFault(run, result)
  const mayGrow = initialVoters.length < servers.length
  if (at === undefined || !(mayGrow || (await mayHaveRemovedVoter(run, at)))) return undefined
  // Messages need not show a leader's last entries, which matters if the header lists a server that may join. The
  // monitor knows which entries they leave open, but the search would excuse any failure after a guessed entry.
  const mayHideEntry = mayGrow && result.safety.violations.length > 0
  for (const { source } of files)
    for await (const { line } of scanLines(source))
      if (showsAppends(line) || (!mayHideEntry && showsReplication(line))) return undefined
  return { ...header, options: [...options, 'SingleServerChanges'] }
}
