/** Drives a cluster into unusual states, with faults and with timeouts that ignore the clock. */
import type { Event } from '../../../../src/raft/Event.ts'
import type { Message } from '../../../../src/raft/Message.ts'
import type { ServerId } from '../../../../src/raft/Scalars.ts'
import type { Rng } from '../../../../src/sim/Rng.ts'
import { type CoreCluster, handle, isWriting, leadersOf, pick, restart } from './CoreCluster.ts'

// A repeated name is more likely to be chosen.
const LEADER_EVENTS = [
  'HeartbeatTimeout',
  'HeartbeatTimeout',
  'TransferTimeout',
  'Read',
  'RegisterClient',
] as const
const CHANGES = [
  'AddLearner',
  'AddLearner',
  'RemoveLearner',
  'AddServer',
  'AddServer',
  'RemoveServer',
] as const

const MAX_DUPLICATES = 30

const changeMembership = (cluster: CoreCluster, rng: Rng, leader: ServerId): void => {
  const ids = [...cluster.servers.keys()]
  for (const server of ids) handle(cluster, leader, { _tag: 'StartRound', server })
  const event: Event =
    cluster.constants.options.JointConsensus && rng.happens(0.6)
      ? { _tag: 'ChangeConfiguration', newVoters: ids.filter(() => rng.happens(0.55)) }
      : { _tag: pick(rng, CHANGES), server: pick(rng, ids) }
  handle(cluster, leader, event)
}

/** Returns a function that makes one random move. Partitions and stalled disks last for many moves. */
export const createAdversary = (cluster: CoreCluster, rng: Rng): (() => void) => {
  const { servers, network } = cluster
  const ids = [...servers.keys()]
  const rates = {
    loss: pick(rng, [0, 0.05, 0.25]),
    reordering: pick(rng, [0, 0.1, 0.5]),
    crash: pick(rng, [0.01, 0.08]),
    election: pick(rng, [0.01, 0.1, 0.3]),
    change: pick(rng, [0.1, 0.5]),
    snapshot: pick(rng, [0.1, 0.4]),
  }
  const duplicates: Message[] = []
  let partitioned: readonly ServerId[] = []
  let stalled: readonly ServerId[] = []

  const deliver = (): void => {
    const position = rng.happens(rates.reordering) ? rng.below(network.length) : 0
    for (const message of network.splice(position, 1)) {
      if (rng.happens(0.2)) duplicates.push(message)
      if (duplicates.length > MAX_DUPLICATES) duplicates.shift()
      const isConnected =
        partitioned.includes(message.source) === partitioned.includes(message.dest)
      if (isConnected && !rng.happens(rates.loss))
        handle(cluster, message.dest, { _tag: 'Receive', message })
    }
  }
  const timeOut = (): void => {
    for (const id of ids)
      if (rng.happens(0.8)) handle(cluster, id, { _tag: 'LeaderContactTimeout' })
    const _tag = rng.happens(0.9) ? 'ElectionTimeout' : 'QuorumContactTimeout'
    handle(cluster, pick(rng, ids), { _tag })
  }
  const lead = (leader: ServerId): void => {
    const other = pick(rng, ids)
    if (rng.happens(rates.election)) timeOut()
    else if (cluster.constants.options.Compaction && rng.happens(rates.snapshot))
      handle(cluster, pick(rng, [leader, other]), { _tag: 'TakeSnapshot' })
    else if (rng.happens(0.03)) handle(cluster, leader, { _tag: 'TransferLeadership', to: other })
    else if (rng.happens(rates.change)) changeMembership(cluster, rng, leader)
    else if (rng.happens(0.5)) handle(cluster, leader, { _tag: 'ClientRequest', value: 'old' })
    else handle(cluster, leader, { _tag: pick(rng, LEADER_EVENTS) })
  }

  return () => {
    if (rng.happens(0.02)) partitioned = ids.filter(() => rng.happens(0.25))
    if (rng.happens(0.02)) stalled = ids.filter(() => rng.happens(0.3))
    for (const [id, server] of servers)
      if (isWriting(server) && !stalled.includes(id) && rng.happens(0.6))
        handle(cluster, id, { _tag: 'WriteCompleted' })

    const leader = rng.oneOf(leadersOf(cluster))
    if (network.length > 0 && rng.happens(0.85)) deliver()
    else if (rng.happens(rates.crash)) restart(cluster, pick(rng, ids))
    else if (duplicates.length > 0 && rng.happens(rates.reordering / 2))
      network.push(pick(rng, duplicates))
    else if (leader !== undefined) lead(leader.id)
    else if (network.length === 0) timeOut()
  }
}
