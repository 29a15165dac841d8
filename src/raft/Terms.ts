/**
 * Terms (§5.1). Terms act as a logical clock that lets servers detect stale leaders and candidates.
 * Every message carries a term. A server that sees a higher term than its own adopts that term and
 * becomes a follower.
 */
import { none } from 'fp-ts/lib/Option.js'
import { persist } from './Effect.ts'
import type { Message } from './Message.ts'
import { type Received, type Rule, taken } from './Rule.ts'
import type { Constants } from './Constants.ts'
import { follower, type Server } from './Server.ts'

/** Returns true if followers track leader contact, which only PreVote and CheckQuorum need. */
export const tracksLeaderContact = ({ options }: Constants): boolean =>
  options.PreVote || options.CheckQuorum

/**
 * Returns true if the server believes that there is a current leader: either it is the leader, or
 * its contact with a leader has not yet timed out.
 */
export const hearsFromLeader = ({ role }: Server): boolean =>
  role._tag === 'Leader' || (role._tag === 'Follower' && role.heardFromLeader)

/**
 * Returns true if the server must disregard RequestVote request `m`, neither adopting its term nor
 * replying (§6, dissertation §4.2.3). With CheckQuorum, a server that believes there is a current
 * leader disregards requests with a higher term. This rule, also known as leader stickiness, keeps
 * a removed or partitioned server from deposing a healthy leader with its requests. A leadership
 * transfer is exempt because the leader asked for the election.
 *
 * With LeaseRead, the rule applies whatever the request's term. The server may already have adopted
 * the candidate's term from another message, and its vote could elect a new leader while the old
 * leader's lease is still valid.
 */
export const isDisregarded = ({ options }: Constants, s: Server, m: Message): boolean =>
  options.CheckQuorum &&
  m.type === 'RequestVoteRequest' &&
  (m.term > s.currentTerm || options.LeaseRead) &&
  hearsFromLeader(s) &&
  !m.leadershipTransfer

/**
 * Returns true if `m` is a PreVote request or a response that grants one. These messages carry a
 * term that the pre-candidate has not started, so the recipient must not adopt it (dissertation
 * §9.6).
 */
const isOfNoTerm = (m: Message): boolean =>
  m.type === 'PreVoteRequest' || (m.type === 'PreVoteResponse' && m.voteGranted)

/** Returns true if the server must adopt the higher term of `m` before it handles `m` (§5.1). */
export const termComesFirst = (constants: Constants, s: Server, m: Message): boolean =>
  m.term > s.currentTerm && !isDisregarded(constants, s, m) && !isOfNoTerm(m)

/**
 * Adopts the higher term of `m`, clears the vote, and makes the server a follower (Figure 2, "All
 * Servers"). The handler for `m` runs afterward, in the new term. Returns `none` if there is no
 * term to adopt. This is an internal action, one that a server takes on its own.
 *
 * The term and the vote must be one atomic write. If only the cleared vote survived a crash, the
 * server could vote twice in its old term.
 *
 * With LeaseRead, heardFromLeader is preserved. The higher term may come from a candidate that has
 * not won, and the leader's lease may still depend on this server withholding its vote
 * (dissertation §6.4.1).
 */
export const UpdateTerm: Rule<Received> = (constants, s, { m }) => {
  if (!termComesFirst(constants, s, m)) return none
  const changes = { currentTerm: m.term, votedFor: null }
  const keepsLeaderContact = constants.options.LeaseRead && s.role._tag === 'Follower'
  return taken({ ...s, ...changes, role: keepsLeaderContact ? s.role : follower }, [
    persist(changes),
  ])
}
