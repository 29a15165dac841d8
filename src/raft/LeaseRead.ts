/**
 * Lease-based reads (dissertation §6.4.1). A server that confirms a read round does not vote for
 * another candidate for the minimum election timeout. Once a quorum has confirmed a round, no new
 * leader can be elected for that long, measured from the start of the round. During this lease, the
 * leader serves reads without contacting other servers.
 *
 * Leases are safe only if clock drift is bounded. The host must time each lease from
 * ResetLeaseTimer and end it safely before the minimum election timeout.
 */
import { none } from 'fp-ts/lib/Option.js'
import { answerRead } from './Effect.ts'
import { isConfirmed } from './ReadIndex.ts'
import { type NoParameters, type Rule, taken } from './Rule.ts'

/**
 * Records that the lease timer, which started with the current read round, has expired. Returns
 * `none` unless the server is a leader whose `leaseWindow` is 'Open'.
 */
export const LeaseLapsed: Rule<NoParameters> = (_constants, s) => {
  if (s.role._tag !== 'Leader' || s.role.leaseWindow !== 'Open') return none
  return taken({ ...s, role: { ...s.role, leaseWindow: 'Closed' } }, [])
}

/**
 * Serves a read immediately. Returns `none` unless the server is a leader that holds a lease and
 * has applied every committed entry. Its commitIndex is up to date, because a read round can begin
 * only after the leader has committed an entry from its own term.
 */
export const ServeLeaseRead: Rule<NoParameters> = (constants, s) => {
  if (s.role._tag !== 'Leader' || s.role.leaseWindow !== 'Open') return none
  if (!isConfirmed(constants, s, s.role)) return none
  if (s.lastApplied !== s.commitIndex) return none
  return taken(s, [answerRead(s.role.readRound, s.lastApplied)])
}
