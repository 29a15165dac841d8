/**
 * Recognizes a failure that an unlogged membership change may have caused. If a trace shows neither the actions
 * that append entries nor the entries themselves, any entry may be a configuration.
 */
import type { SafetyResult } from '../../safety/SafetyResult.ts'
import type { ObservedEntry } from '../../trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../trace/RaftTrace.ts'
import { type ConformanceResult, failsRun } from '../ConformanceResult.ts'
import { type CheckPolicy, isWaived } from '../Verdict.ts'
import type { RunFiles } from './PerServerRun.ts'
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

const dependsOnVoters = (
  { servers, initialVoters = servers }: TraceHeader,
  { policy, safety, conformance }: RunResult,
): boolean => {
  const violations = safety.violations.filter((each) => !isWaived(each, policy))
  if (violations.length > 0)
    return violations.some(({ assumptions }) => assumptions.includes('fixed'))
  const first = conformance?.deviations.find((each) => failsRun(each, policy.strict))
  if (first === undefined) return false
  return SMALL_QUORUM.test(first.name) || !initialVoters.includes(first.first.server)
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
  { header, files }: RunFiles,
  result: RunResult,
): Promise<TraceHeader | undefined> => {
  const { options = [] } = header
  const isKnown =
    (declared.options ?? declared.membership) !== undefined ||
    options.includes('JointConsensus') ||
    options.includes('SingleServerChanges')
  if (isKnown || !dependsOnVoters(header, result)) return undefined
  // Messages need not show a leader's last entries, which matters if the header lists a server that may join. The
  // monitor knows which entries they leave open, but the search would excuse any failure after a guessed entry.
  const { servers, initialVoters = servers } = header
  const mayHideEntry = initialVoters.length < servers.length && result.safety.violations.length > 0
  for (const { source } of files)
    for await (const { line } of scanLines(source))
      if (showsAppends(line) || (!mayHideEntry && showsReplication(line))) return undefined
  return { ...header, options: [...options, 'SingleServerChanges'] }
}
