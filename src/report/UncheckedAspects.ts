/** Describes the aspects of a run that a `conforms` verdict does not cover. */
import type { CoverageReport } from '../check/observed/Coverage.ts'
import type { SafetyResult } from '../safety/SafetyResult.ts'

/** Returns a sentence for each unlogged field that no safety rule needs, but that conformance does. */
export const conformanceGaps = ({ actions, fields }: CoverageReport): readonly string[] =>
  'HandleAppendEntriesResponse' in actions && !('state.matchIndex' in fields)
    ? ['state.matchIndex is not logged, so stale or miscounted acknowledgments can be missed.']
    : []

/**
 * Returns one description for each aspect of the run that the checker could not verify, based on
 * the trace's Raft options, actions, and logged fields.
 */
export const uncheckedAspects = (
  options: readonly string[],
  { actions, fields }: CoverageReport,
  { rules }: SafetyResult,
): readonly string[] => {
  const { Restart = 0, ServeRead = 0, ServeLeaseRead = 0 } = actions
  return [
    ...(options.includes('LeaseRead') && fields['state.heardFromLeader'] === undefined
      ? ['the leader stickiness that leases depend on (log heardFromLeader to check it)']
      : []),
    ...(ServeRead + ServeLeaseRead > 0
      ? [
          'the values that reads returned (this requires a client history; see docs/internals/conformance.md)',
        ]
      : []),
    ...(options.includes('Compaction') &&
    Restart > 0 &&
    rules.StateMachineDigest.status !== 'checked'
      ? ['whether the state machine is restored from its snapshot after a restart']
      : []),
  ]
}
