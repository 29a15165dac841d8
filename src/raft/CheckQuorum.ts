/**
 * CheckQuorum (dissertation §6.2, §4.2.3). A leader that stops getting responses from a quorum
 * steps down, so that its clients can look for a new leader. A server that is in contact with a
 * leader disregards RequestVote requests (see `isDisregarded` in Terms.ts). The rules have no
 * clock, so the host decides when each timeout occurs.
 */
import { none } from 'fp-ts/lib/Option.js'
import { isQuorum } from './Quorum.ts'
import { type NoParameters, type Rule, taken } from './Rule.ts'
import type { ServerId } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import { follower, type Server } from './Server.ts'
import { configurationOf } from './ServerConfiguration.ts'

/**
 * Records that the minimum election timeout has passed since the follower last heard from a leader.
 * Returns `none` unless the server is a follower with `heardFromLeader` set.
 */
export const LeaderContactLapsed: Rule<NoParameters> = (_constants, s) => {
  if (s.role._tag !== 'Follower' || !s.role.heardFromLeader) return none
  return taken({ ...s, role: follower }, [])
}

/**
 * Makes the leader step down because an election timeout has passed without responses from a
 * quorum. Returns `none` if CheckQuorum is off, the server is not the leader, or it forms a quorum
 * by itself.
 */
export const QuorumContactLapsed: Rule<NoParameters> = (constants, s) => {
  if (!constants.options.CheckQuorum || s.role._tag !== 'Leader') return none
  if (isQuorum(configurationOf(constants, s), [s.id])) return none
  return taken({ ...s, role: follower }, [])
}

/**
 * Returns the latest time T such that every server in some quorum has responded to the leader at or
 * after T, or -Infinity if no quorum has responded. A leader that is a voter counts as responding
 * at `now`. The host delivers QuorumContactTimeout once an election timeout has passed since T.
 *
 * @param respondedAt for each peer, the time of its last response, but no earlier than the leader's
 *   election or the time at which the peer became a member
 * @param now the current time, in the same unit as `respondedAt`
 */
export const quorumContact = (
  constants: Constants,
  leader: Server,
  respondedAt: ReadonlyMap<ServerId, number>,
  now: number,
): number => {
  const configuration = configurationOf(constants, leader)
  const times = [now, ...[...respondedAt.values()].toSorted((a, b) => b - a)]
  const since = times.find((time) => {
    const heard = [...respondedAt].filter(([, at]) => at >= time).map(([id]) => id)
    return isQuorum(configuration, [leader.id, ...heard])
  })
  return since ?? Number.NEGATIVE_INFINITY
}
