/**
 * Leadership transfer (dissertation §3.10). The leader stops accepting new entries, brings the
 * target's log up to date, and sends it a TimeoutNow request. The target starts an election
 * immediately, skipping PreVote. Other servers consider its RequestVote requests even if they are
 * still in contact with the leader.
 */
import { none } from 'fp-ts/lib/Option.js'
import { send } from './Effect.ts'
import { beginElection, isOtherVoter, mayCampaign } from './LeaderElection.ts'
import { type NoParameters, type Received, type Rule, taken } from './Rule.ts'
import type { ServerId } from './Scalars.ts'
import { ofPeer, type Role } from './Server.ts'

/**
 * Starts transferring leadership to server `j`. Returns `none` if LeadershipTransfer is off, the
 * server is not the leader, a transfer is already in progress, or `j` is not another voter.
 */
export const TransferLeadership: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  if (!constants.options.LeadershipTransfer) return none
  if (s.role._tag !== 'Leader' || s.role.transferTarget !== null) return none
  if (!isOtherVoter(constants, s, j)) return none
  return taken({ ...s, role: { ...s.role, transferTarget: j } }, [])
}

/**
 * Abandons a transfer that did not complete in time, so that the leader accepts new entries again.
 * Returns `none` if no transfer is in progress.
 */
export const AbortTransfer: Rule<NoParameters> = (_constants, s) => {
  if (s.role._tag !== 'Leader' || s.role.transferTarget === null) return none
  return taken({ ...s, role: { ...s.role, transferTarget: null } }, [])
}

/**
 * Tells the transfer target to start an election. Returns `none` unless a transfer is in progress
 * and the target has the leader's entire log.
 *
 * With LeaseRead, the leader gives up leases for the rest of its term. The request can be delayed
 * indefinitely, and the election that it triggers bypasses the leader stickiness that leases depend
 * on (dissertation §6.4.1).
 */
export const TimeoutNow: Rule<NoParameters> = ({ options }, s) => {
  if (s.role._tag !== 'Leader') return none
  const { transferTarget, matchIndex } = s.role
  if (transferTarget === null || ofPeer(matchIndex, transferTarget) !== s.log.length) return none
  const role: Role = options.LeaseRead ? { ...s.role, leaseWindow: 'GivenUp' } : s.role
  return taken({ ...s, role }, [
    send({ type: 'TimeoutNowRequest', source: s.id, dest: transferTarget, term: s.currentTerm }),
  ])
}

/**
 * Handles a TimeoutNow request by starting an election. Ignores the request if it is from an
 * earlier term, or if the server is the leader or may not campaign. Returns `none` for other
 * message types and for a higher term.
 */
export const HandleTimeoutNowRequest: Rule<Received> = (constants, s, { m }) => {
  if (m.type !== 'TimeoutNowRequest') return none
  if (m.term > s.currentTerm) return none
  const campaigns =
    m.term === s.currentTerm && s.role._tag !== 'Leader' && mayCampaign(constants, s)
  return campaigns ? beginElection(s, true) : taken(s, [])
}
