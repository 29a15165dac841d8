/**
 * Leader election (§5.2, §5.4.1). A follower that does not hear from a leader within its election
 * timeout becomes a candidate in a new term. A candidate that receives votes from a majority
 * becomes the leader of that term.
 */
import { none, type Option } from 'fp-ts/lib/Option.js'
import { isVoter, withServer } from './Configuration.ts'
import { persist, resetElectionTimer, send } from './Effect.ts'
import { truncate, latestConfigurationIndex, type Log, lastTerm } from './Log.ts'
import type { PreVoteRequest, RequestVoteRequest } from './Message.ts'
import { isQuorum } from './Quorum.ts'
import { type NoParameters, type Received, type Rule, type Step, taken } from './Rule.ts'
import type { ServerId } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import { forEachPeer, type Role, type Server } from './Server.ts'
import { configurationOf, configurationUpTo, withMembers } from './ServerConfiguration.ts'
import { appendEntry } from './Storage.ts'
import { isDisregarded, termComesFirst } from './Terms.ts'

/**
 * Returns true if the server may start an election: it is a voter in its effective configuration or
 * in its latest committed configuration. A server that is being removed may still be needed as
 * leader until its removal is committed (dissertation §4.2.2). A restart resets commitIndex, so the
 * configuration that precedes an uncommitted latest configuration counts too.
 *
 * With ConfigurationAppliedLate, the server must first apply every configuration that it knows to
 * be committed.
 */
export const mayCampaign = (constants: Constants, s: Server): boolean => {
  if (
    constants.options.ConfigurationAppliedLate &&
    latestConfigurationIndex(truncate(s.log, s.commitIndex)) > s.lastApplied
  )
    return false
  return (
    isVoter(configurationOf(constants, s), s.id) ||
    isVoter(configurationUpTo(s, s.commitIndex), s.id) ||
    isVoter(
      configurationUpTo(s, Math.max(s.commitIndex, latestConfigurationIndex(s.log) - 1)),
      s.id,
    )
  )
}

/**
 * Starts an election: the server increments its term, becomes a candidate, and votes for itself
 * (§5.2). The term and the vote must be one atomic write. If only one of them survived a crash, the
 * server would recover a vote that it never cast in that term.
 */
export const beginElection = (s: Server, leadershipTransfer: boolean): Option<Step> => {
  const changes = { currentTerm: s.currentTerm + 1, votedFor: s.id }
  const role: Role = { _tag: 'Candidate', votesGranted: [s.id], leadershipTransfer }
  return taken({ ...s, ...changes, role }, [persist(changes), resetElectionTimer])
}

/**
 * Starts an election because the election timer has expired (§5.2). Returns `none` if the server is
 * the leader. Also returns `none` with PreVote, which uses BecomePreCandidate instead, and if the
 * server is in contact with a leader or may not campaign.
 */
export const Timeout: Rule<NoParameters> = (constants, s) => {
  if (constants.options.PreVote) return none
  if (s.role._tag !== 'Follower' && s.role._tag !== 'Candidate') return none
  if (s.role._tag === 'Follower' && s.role.heardFromLeader) return none
  if (!mayCampaign(constants, s)) return none
  return beginElection(s, false)
}

/** Returns true if `j` is a voter in the configuration of `s`, other than `s` itself. */
export const isOtherVoter = (constants: Constants, s: Server, j: ServerId): boolean =>
  j !== s.id && isVoter(configurationOf(constants, s), j)

/**
 * Sends server `j` a RequestVote request. The candidate's state does not change, so it can retry at
 * any time. Returns `none` unless the server is a candidate and `j` is another voter.
 */
export const RequestVote: Rule<{ readonly j: ServerId }> = (constants, s, { j }) => {
  if (s.role._tag !== 'Candidate') return none
  if (!isOtherVoter(constants, s, j)) return none
  return taken(s, [
    send({
      type: 'RequestVoteRequest',
      source: s.id,
      dest: j,
      term: s.currentTerm,
      lastLogIndex: s.log.length,
      lastLogTerm: lastTerm(s.log),
      leadershipTransfer: s.role.leadershipTransfer,
    }),
  ])
}

/**
 * Returns true if the candidate's log is at least as up-to-date as `log` (the election restriction,
 * §5.4.1). The log with the higher last term is more up-to-date. If the last terms are equal, the
 * longer log is more up-to-date.
 */
export const upToDate = (m: RequestVoteRequest | PreVoteRequest, log: Log): boolean =>
  m.lastLogTerm > lastTerm(log) || (m.lastLogTerm === lastTerm(log) && m.lastLogIndex >= log.length)

/**
 * Handles a RequestVote request (Figure 2, §5.2). The server grants its vote if the request is for
 * the current term, the candidate's log is at least as up-to-date as its own, and it has not voted
 * for a different candidate in this term. It persists the vote before it replies, and resets its
 * election timer only if it grants the vote.
 *
 * The candidate does not have to be in the server's configuration (dissertation §4.1). With
 * CheckQuorum, a disregarded request gets no reply.
 *
 * Returns `none` for other message types and for a higher term, which UpdateTerm must adopt first.
 */
export const HandleRequestVoteRequest: Rule<Received> = (constants, s, { m }) => {
  if (m.type !== 'RequestVoteRequest') return none
  if (termComesFirst(constants, s, m)) return none
  if (isDisregarded(constants, s, m)) return taken(s, [])
  const grant =
    m.term === s.currentTerm &&
    upToDate(m, s.log) &&
    (s.votedFor === null || s.votedFor === m.source)
  const response = send({
    type: 'RequestVoteResponse',
    source: s.id,
    dest: m.source,
    term: s.currentTerm,
    voteGranted: grant,
  })
  if (!grant) return taken(s, [response])
  const vote = { votedFor: m.source }
  return taken({ ...s, ...vote }, [
    ...(s.votedFor === null ? [persist(vote)] : []),
    resetElectionTimer,
    response,
  ])
}

/**
 * Handles a RequestVote response. A candidate records a vote that was granted in its current term,
 * counting each server once. Any other response is ignored.
 *
 * Returns `none` for other message types and for a higher term, which UpdateTerm must adopt first.
 */
export const HandleRequestVoteResponse: Rule<Received> = (_constants, s, { m }) => {
  if (m.type !== 'RequestVoteResponse') return none
  if (m.term > s.currentTerm) return none
  if (s.role._tag !== 'Candidate' || m.term !== s.currentTerm || !m.voteGranted) return taken(s, [])
  const votesGranted = withServer(s.role.votesGranted, m.source)
  return taken({ ...s, role: { ...s.role, votesGranted } }, [])
}

/**
 * Makes the candidate leader, and sets each nextIndex to the index just after its last entry (§5.2,
 * §5.3). Returns `none` unless the server is a candidate with votes from a majority. This is an
 * internal action.
 *
 * With LeaderNoOp, the leader also appends a no-op entry, which is the first entry it sends (§8).
 */
export const BecomeLeader: Rule<NoParameters> = (constants, s) => {
  if (s.role._tag !== 'Candidate') return none
  if (!isQuorum(configurationOf(constants, s), s.role.votesGranted)) return none
  const leader: Server = {
    ...s,
    role: {
      _tag: 'Leader',
      nextIndex: forEachPeer(withMembers(constants, s), s.id, s.log.length + 1),
      matchIndex: forEachPeer(withMembers(constants, s), s.id, 0),
      snapshotOffset: forEachPeer(withMembers(constants, s), s.id, 0),
      roundEnd: forEachPeer(withMembers(constants, s), s.id, 0),
      transferTarget: null,
      readRound: 0,
      readIndex: 0,
      readAcks: [],
      leaseWindow: 'Closed',
    },
  }
  return constants.options.LeaderNoOp
    ? appendEntry(constants, leader, { term: s.currentTerm, value: null })
    : taken(leader, [])
}
