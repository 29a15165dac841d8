/**
 * Recognizes a failure that an unlogged membership change may have caused. If a trace shows neither the actions
 * that append entries nor the entries themselves, any entry may be a configuration.
 */
import type { SafetyResult } from '../../safety/SafetyResult.ts'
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

const showsEntries = (line: TraceLine): boolean => {
  const { state: { log, logTail, configuration } = {}, message, sent = [] } = line
  const lists = [log, logTail?.entries, message?.entries, ...sent.map(({ entries }) => entries)]
  return (
    configuration !== undefined ||
    namesOf(line).includes('ClientRequest') ||
    lists.some((entries = []) => entries.some(({ value }) => value !== undefined))
  )
}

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
  for (const { source } of files)
    for await (const { line } of scanLines(source)) if (showsEntries(line)) return undefined
  return { ...header, options: [...options, 'SingleServerChanges'] }
}
