/** With PreVote or CheckQuorum, a server stays out of elections while it leads or hears from a leader. */
import type { ActionName } from '../raft/Actions.ts'
import type { Options } from '../raft/Constants.ts'

/**
 * Returns the input that makes a follower forget its leader. If its contact lapses automatically, only
 * the election timer ends it. Without PreVote, that timer would also start a new term, so the follower
 * restarts instead. That does not help with LeaseRead, where a restarted server assumes that it has a leader.
 */
export const contactExpiry = (options: Options, does: ReadonlySet<ActionName>): ActionName => {
  if (!does.has('LeaderContactLapsed')) return 'LeaderContactLapsed'
  if (options.PreVote) return 'BecomePreCandidate'
  return options.LeaseRead ? 'Timeout' : 'Restart'
}

/** Returns the input that makes a leader step down within its term. */
export const leadershipExpiry = ({ CheckQuorum }: Options): ActionName =>
  CheckQuorum ? 'QuorumContactLapsed' : 'Restart'
