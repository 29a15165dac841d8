/**
 * Guards that depend on the state of the whole cluster. The specification can state such a guard,
 * but a core rule sees only one server. `conform` therefore evaluates these guards itself, as it
 * does the network actions.
 */
import type { Message } from '../raft/Message.ts'
import type { ServerId } from '../raft/Scalars.ts'
import type { Server } from '../raft/Server.ts'
import type { BoundName } from './Correspondence.ts'

export interface ClusterView {
  readonly servers: readonly Server[]
  /** Returns the distinct messages in the network. */
  readonly messages: () => readonly Message[]
}

/**
 * A precondition of an action that depends on the whole cluster. Returns true if server `i` may
 * take the action.
 */
export type EnvironmentGuard = (cluster: ClusterView, i: ServerId) => boolean

const isRoundResponse = (m: Message, j: ServerId, leader: Server, round: number): boolean =>
  m.type === 'AppendEntriesResponse' &&
  m.source === j &&
  m.dest === leader.id &&
  m.term === leader.currentTerm &&
  m.readRound === round

/**
 * Returns true if an open read lease depends on a response from `j`, whether received or still in
 * flight. Mirrors the guard in `spec/CheckQuorum.tla` that models bounded clock drift (dissertation
 * §6.4.1).
 */
const leaseDependsOn = ({ servers, messages }: ClusterView, j: ServerId): boolean =>
  servers.some((leader) => {
    const { role } = leader
    if (role._tag !== 'Leader' || role.leaseWindow !== 'Open') return false
    return (
      role.readAcks.includes(j) ||
      messages().some((m) => isRoundResponse(m, j, leader, role.readRound))
    )
  })

/**
 * With bounded clock drift, a server's leader contact cannot expire before a lease that depends on
 * it.
 */
const noDependentLease: EnvironmentGuard = (cluster, i) => !leaseDependsOn(cluster, i)

/** The cluster-wide guard of each action that has one. */
export const environmentGuards: { readonly [A in BoundName]?: EnvironmentGuard } = {
  LeaderContactLapsed: noDependentLease,
}
