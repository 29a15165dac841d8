/**
 * PreVote (dissertation §9.6). Before a server starts an election, it asks the other voters whether
 * they would vote for it. This phase does not increment any term or record any vote. A server that
 * cannot win, because its log is out of date or the others are in contact with a leader, therefore
 * does not disrupt the cluster.
 */
import { none } from 'fp-ts/lib/Option.js'
import { withServer } from './Configuration.ts'
import { resetElectionTimer, send } from './Effect.ts'
import { beginElection, isOtherVoter, mayCampaign, upToDate } from './LeaderElection.ts'
import { lastTerm } from './Log.ts'
import { isQuorum } from './Quorum.ts'
import { type NoParameters, type Received, type Rule, taken } from './Rule.ts'
import type { ServerId } from './Scalars.ts'
import { configurationOf } from './ServerConfiguration.ts'
import { hearsFromLeader, termComesFirst } from './Terms.ts'

/**
 * Starts a pre-vote because the election timer has expired. A candidate or pre-candidate that times
 * out starts over in the same way. Returns `none` if PreVote is off, or if the server is the
 * leader, is in contact with a leader, or may not campaign.
 */
export const BecomePreCandidate: Rule<NoParameters> = (constants, s) => {
  if (!constants.options.PreVote) return none
  if (hearsFromLeader(s)) return none
  if (!mayCampaign(constants, s)) return none
  return taken({ ...s, role: { _tag: 'PreCandidate', votesGranted: [s.id] } }, [resetElectionTimer])
}

/**
 * Sends server `j` a PreVote request for the term that the pre-candidate would use in its election.
 * Returns `none` unless the server is a pre-candidate and `j` is another voter.
 */
export const RequestPreVote: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  if (s.role._tag !== 'PreCandidate') return none
  if (!isOtherVoter(constants, s, j)) return none
  return taken(s, [
    send({
      type: 'PreVoteRequest',
      source: s.id,
      dest: j,
      term: s.currentTerm + 1,
      lastLogIndex: s.log.length,
      lastLogTerm: lastTerm(s.log),
    }),
  ])
}

/**
 * Handles a PreVote request. The server grants the pre-vote if it would vote for the sender in the
 * proposed term and is not in contact with a leader. It does not change its state or reset its
 * election timer. Returns `none` for other message types.
 *
 * A granted response carries the proposed term. A denial carries the server's current term, so that
 * a pre-candidate with a stale term can adopt it.
 */
export const HandlePreVoteRequest: Rule<Received> = (_constants, s, { m }) => {
  if (m.type !== 'PreVoteRequest') return none
  const canVote =
    m.term > s.currentTerm ||
    (m.term === s.currentTerm && (s.votedFor === null || s.votedFor === m.source))
  const voteGranted = canVote && upToDate(m, s.log) && !hearsFromLeader(s)
  return taken(s, [
    send({
      type: 'PreVoteResponse',
      source: s.id,
      dest: m.source,
      term: voteGranted ? m.term : s.currentTerm,
      voteGranted,
    }),
  ])
}

/**
 * Handles a PreVote response. A pre-candidate records a pre-vote that was granted for its next
 * term. Any other response is ignored. Returns `none` for other message types and for a denial with
 * a higher term, which UpdateTerm must adopt first.
 */
export const HandlePreVoteResponse: Rule<Received> = (constants, s, { m }) => {
  if (m.type !== 'PreVoteResponse') return none
  if (termComesFirst(constants, s, m)) return none
  const counts = m.voteGranted && m.term === s.currentTerm + 1
  if (s.role._tag !== 'PreCandidate' || !counts) return taken(s, [])
  const votesGranted = withServer(s.role.votesGranted, m.source)
  return taken({ ...s, role: { ...s.role, votesGranted } }, [])
}

/**
 * Starts the real election. Returns `none` unless the server is a pre-candidate with pre-votes from
 * a quorum. This is an internal action.
 */
export const BecomeCandidate: Rule<NoParameters> = (constants, s) => {
  if (s.role._tag !== 'PreCandidate') return none
  if (!isQuorum(configurationOf(constants, s), s.role.votesGranted)) return none
  return beginElection(s, false)
}
