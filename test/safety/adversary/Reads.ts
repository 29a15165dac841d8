/** The adversary's reads (dissertation §6.4). */
import { broadcast } from './Replication.ts'
import type { AdversaryInput } from './Steps.ts'
import {
  type AdversaryWorld,
  hasQuorum,
  isOwnEntry,
  type TrueServer,
  wasRecovered,
} from './World.ts'

/** Begins a read that a round of heartbeats confirms. Returns undefined if the leader must wait. */
export const beginRead = (
  world: AdversaryWorld,
  server: TrueServer,
  id: string,
): AdversaryInput | undefined => {
  if (!isOwnEntry(world, server, server.commitIndex) && !world.has('readBeforeOwnCommit'))
    return undefined
  server.round++
  server.reads = [...server.reads, { id, index: server.commitIndex, round: server.round }]
  broadcast(world, server)
  return { action: 'BeginReadRound', reads: { begun: [id] } }
}

/** Begins and serves a read in one step. Returns undefined if the leader must wait. */
export const readUnderLease = (
  world: AdversaryWorld,
  server: TrueServer,
): AdversaryInput | undefined => {
  const holdsLease = server.term === world.leaderTerm || world.has('keepLease')
  const isReady = isOwnEntry(world, server, server.commitIndex) || world.has('leaseFromElection')
  const hasApplied = server.applied.length >= server.commitIndex
  return holdsLease && isReady && hasApplied ? { action: 'ServeLeaseRead' } : undefined
}

/** Sometimes begins a read on a follower. Returns the IDs of the reads begun. */
export const beginFollowerRead = (
  { dice, has, readIndex }: AdversaryWorld,
  server: TrueServer,
  id: string,
): readonly string[] => {
  if (server.role !== 'Follower' || !has('readOnFollowers') || !dice.chance(0.1)) return []
  const isLocal =
    has('readLocally') ||
    (has('readDuringReplay') && wasRecovered(server, server.applied.length + 1))
  server.reads = [...server.reads, { id, index: isLocal ? 0 : readIndex, round: 0 }]
  return [id]
}

/** Serves the reads that are confirmed and applied, and returns their IDs. */
export const serveReads = (world: AdversaryWorld, server: TrueServer): readonly string[] => {
  const ready = server.reads.filter(({ index, round }) => {
    const confirms = (id: string) => id === server.id || (server.peers.get(id)?.round ?? 0) >= round
    const confirmed = world.has('readWithoutQuorum') || hasQuorum(world, server, confirms)
    return confirmed && (server.applied.length >= index || world.has('readBeforeApply'))
  })
  server.reads = server.reads.filter((read) => !ready.includes(read))
  return ready.map(({ id }) => id)
}
