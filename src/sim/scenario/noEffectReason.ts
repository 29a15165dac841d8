/** Explains why an event has no effect on a server. */
import {
  isJoint,
  isVoter,
  sameServers,
  serverSet,
  withoutServers,
} from '../../raft/Configuration.ts'
import type { Event } from '../../raft/Event.ts'
import { hasCaughtUp, latestIsCommitted, mayChange } from '../../raft/Membership.ts'
import type { ServerId } from '../../raft/Scalars.ts'
import type { Constants } from '../../raft/Constants.ts'
import type { Leader, Server } from '../../raft/Server.ts'
import { configurationOf } from '../../raft/ServerConfiguration.ts'

const unlessLeader = ({ id, role }: Server): string | null =>
  role._tag === 'Leader' ? null : `${id} is not the leader`

/** Returns the reason that the server cannot start any membership change, or null if it can. */
const membershipChangeBlocker = (constants: Constants, s: Server): string | null => {
  const { options } = constants
  if (!options.JointConsensus && !options.SingleServerChanges)
    return 'membership changes require JointConsensus or SingleServerChanges'
  if (s.role._tag !== 'Leader') return `${s.id} is not the leader`
  if (s.role.transferTarget !== null)
    return `${s.id} is transferring leadership to ${s.role.transferTarget}`
  if (!isVoter(configurationOf(constants, s), s.id)) return `${s.id} is no longer a voter`
  if (isJoint(configurationOf(constants, s)) || !latestIsCommitted(constants, s))
    return 'another membership change is in progress'
  return mayChange(constants, s) === null
    ? `${s.id} has not yet committed an entry from its own term`
    : null
}

const catchUpBlocker = (
  constants: Constants,
  s: Server,
  leader: Leader,
  joining: readonly ServerId[],
): string | null => {
  const configuration = configurationOf(constants, s)
  const lagging = joining.find((id) => !hasCaughtUp(constants, configuration, leader, id))
  return lagging === undefined ? null : `${lagging} has not caught up`
}

const readBlocker = ({ options }: Constants, s: Server): string | null => {
  if (!options.ReadIndex) return 'read-only queries require ReadIndex'
  return unlessLeader(s) ?? `${s.id} has not yet committed an entry from its own term`
}

const requestBlocker = ({ id, role }: Server): string | null => {
  if (role._tag !== 'Leader') return `${id} is not the leader`
  return role.transferTarget === null
    ? null
    : `${id} is transferring leadership to ${role.transferTarget}`
}

const blockerOf = (constants: Constants, s: Server, event: Event): string | null => {
  switch (event._tag) {
    case 'ElectionTimeout':
      return s.role._tag === 'Leader'
        ? `${s.id} is already the leader`
        : `${s.id} is not a voter and cannot start an election`
    case 'TakeSnapshot':
      return constants.options.Compaction
        ? `${s.id} has applied no entries since its last snapshot`
        : 'snapshots require Compaction'
    case 'WriteCompleted':
      return constants.options.AsynchronousStorage
        ? 'no write is in progress'
        : 'background writes require AsynchronousStorage'
    case 'RegisterClient':
    case 'SessionRequest':
      return constants.options.ClientSessions
        ? requestBlocker(s)
        : 'sessions require ClientSessions'
    case 'ClientRequest':
    case 'HeartbeatTimeout':
    case 'TransferLeadership':
    case 'StartRound':
      return requestBlocker(s)
    case 'AddLearner':
    case 'RemoveLearner':
    case 'RemoveServer':
      return membershipChangeBlocker(constants, s)
    case 'AddServer':
      return (
        membershipChangeBlocker(constants, s) ??
        (s.role._tag === 'Leader' ? catchUpBlocker(constants, s, s.role, [event.server]) : null)
      )
    case 'ChangeConfiguration': {
      const { voters } = configurationOf(constants, s)
      if (sameServers(serverSet(event.newVoters), voters))
        return 'these servers are already the voters'
      const joining = withoutServers(event.newVoters, voters)
      return (
        membershipChangeBlocker(constants, s) ??
        (s.role._tag === 'Leader' ? catchUpBlocker(constants, s, s.role, joining) : null)
      )
    }
    case 'LeaderContactTimeout':
      return `${s.id} has no recent contact with a leader`
    case 'QuorumContactTimeout':
      return constants.options.CheckQuorum
        ? `${s.id} is a quorum by itself`
        : 'a leader steps down by itself only with CheckQuorum'
    case 'LeaseTimeout':
      return unlessLeader(s) ?? `${s.id} has no lease`
    case 'TransferTimeout':
      return unlessLeader(s) ?? `${s.id} is not transferring leadership`
    case 'Read':
      return readBlocker(constants, s)
    default:
      return null
  }
}

/** Returns the reason that an event enabled no action on server `s`. */
export const noEffectReason = (constants: Constants, s: Server, event: Event): string =>
  blockerOf(constants, s, event) ?? `this event does not apply to ${s.id} in its current state`
