/**
 * What the environment of a server must heed although the server cannot see it: the specification
 * says it in an action's guard, over the whole cluster, and no rule of the core can. `conform`
 * evaluates it by itself, as it does the network's actions.
 */
import type { Message } from '../raft/Message.ts'
import type { Server, ServerId } from '../raft/Server.ts'
import type { BoundName } from './Correspondence.ts'

export interface Surroundings {
  readonly servers: readonly Server[]
  /** Every different message in the network. */
  readonly messages: () => readonly Message[]
}

/** Whether the environment lets an action of server `i` happen. */
export type Environment = (around: Surroundings, i: ServerId) => boolean

const answers = (m: Message, j: ServerId, leader: Server, round: number): boolean =>
  m.type === 'AppendEntriesResponse' &&
  m.source === j &&
  m.dest === leader.id &&
  m.term === leader.currentTerm &&
  m.readRound === round

/** As LeaseMayRestOn of `spec/CheckQuorum.tla`: the assumption about clocks. */
const leaseMayRestOn = ({ servers, messages }: Surroundings, j: ServerId): boolean =>
  servers.some((leader) => {
    const { role } = leader
    if (role._tag !== 'Leader' || role.leaseWindow !== 'Open') return false
    return (
      role.readAcks.includes(j) || messages().some((m) => answers(m, j, leader, role.readRound))
    )
  })

/** By the clocks, a server hears from its leader for as long as a lease rests on that. */
const outlivesLeases: Environment = (around, i) => !leaseMayRestOn(around, i)

/** Of the actions that depend on more than their server. */
export const environments: { readonly [A in BoundName]?: Environment } = {
  LeaderContactLapsed: outlivesLeases,
}
