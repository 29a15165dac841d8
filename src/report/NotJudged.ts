/** What a verdict on a trace leaves open, by what the trace shows of it. */
import type { CheckReport } from '../check/Checker.ts'

/** What nobody has judged, with what would let it be. */
export const notJudged = (
  options: readonly string[],
  { actions, fields }: CheckReport['coverage'],
): readonly string[] => {
  const { Restart = 0, ServeRead = 0, ServeLeaseRead = 0 } = actions
  return [
    ...(options.includes('LeaseRead') && fields['state.heardFromLeader'] === undefined
      ? ['how long servers heed their leader, on which leases rest (log heardFromLeader)']
      : []),
    ...(ServeRead + ServeLeaseRead > 0
      ? ['what reads returned (that takes a history of the clients: docs/Linearizability.md)']
      : []),
    ...(options.includes('Compaction') && Restart > 0
      ? ['whether a state machine has what its snapshot covers after a restart']
      : []),
  ]
}
