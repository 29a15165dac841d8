/** The adversary's log replication (§5.3 and §5.4.2). */
import { sendSnapshot } from './Snapshots.ts'
import {
  type AdversaryWorld,
  follow,
  hasQuorum,
  isOwnEntry,
  send,
  sync,
  termAt,
  type TrueMessage,
  type TrueServer,
  truncate,
} from './World.ts'

/** Sends a few entries to a follower, or the snapshot if it covers the next entry. */
export const replicate = (world: AdversaryWorld, server: TrueServer, dest: string): void => {
  const peer = server.peers.get(dest)
  if (peer === undefined) return
  if (peer.next <= server.snapshotIndex) return sendSnapshot(world, server, dest)
  const prevLogIndex = Math.min(peer.next - 1, server.log.length)
  const entries = server.log.slice(prevLogIndex, prevLogIndex + world.dice.pick([0, 1, 1, 2, 8, 8]))
  const lag = world.has('understateLeaderCommit') ? world.dice.below(3) : 0
  // No follower in this term has an entry from the next one, so the wrong term matches no log.
  const misstates = world.has('misstatePrevLogTerm') && world.dice.chance(0.1)
  const body = {
    type: 'AppendEntriesRequest',
    prevLogIndex,
    prevLogTerm: misstates ? server.term + 1 : termAt(server, prevLogIndex),
    entries,
    leaderCommit: Math.max(0, server.commitIndex - lag),
    ...(world.has('ReadIndex') && { readRound: server.round }),
  } as const
  send(world, server, dest, body, { payload: entries })
  if (world.has('pipeline')) peer.next += entries.length
}

export const broadcast = (world: AdversaryWorld, server: TrueServer): void => {
  for (const id of server.peers.keys()) replicate(world, server, id)
}

const store = (world: AdversaryWorld, server: TrueServer, prev: number, m: TrueMessage): void => {
  for (const [k, entry] of m.payload.entries()) {
    const own = server.log[prev + k]
    if (prev + k < server.snapshotIndex || own?.term === entry.term) continue
    if (own !== undefined && world.has('keepConflictingEntries')) continue
    truncate(world, server, prev + k)
    server.log = [...server.log, entry]
  }
  if (world.has('alwaysTruncate')) truncate(world, server, prev + m.payload.length)
  if (!world.has('AsynchronousStorage')) sync(server)
}

/** Stores and commits the entries of a request. Returns the index to acknowledge. */
const accept = (world: AdversaryWorld, server: TrueServer, m: TrueMessage): number => {
  const { has } = world
  const { prevLogIndex: prev = 0, leaderCommit = 0 } = m.fields
  const end = prev + m.payload.length
  const wasStored = m.payload.length > 0 && server.crash?.log[end - 1] === m.payload.at(-1)
  if (wasStored && has('acknowledgeLostEntries')) return end
  store(world, server, prev, m)
  const limit = Math.min(server.log.length, has('commitBeyondRequest') ? Infinity : end)
  server.commitIndex = Math.max(server.commitIndex, Math.min(leaderCommit, limit))
  if (has('rewindToLeaderCommit') && leaderCommit < server.applied.length) {
    server.applied = server.applied.slice(0, leaderCommit)
    server.machine = server.machine.slice(0, leaderCommit)
  }
  const index = has('acknowledgeWholeLog') ? server.log.length : end
  if (index <= server.synced || has('acknowledgeBeforeWrite')) return index
  server.deferred = { dest: m.source, index }
  return server.synced
}

export const onAppendRequest = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const { prevLogIndex: prev = 0, prevLogTerm, readRound } = m.fields
  if (world.has('followStaleLeader') && server.role === 'Follower') server.term = m.term
  const current = m.term === server.term
  if (current) follow(world, server, m.source)
  const skipsCheck =
    world.has('ignorePrevLogTerm') || (world.has('acceptAnyHeartbeat') && m.payload.length === 0)
  const matches =
    prev < server.snapshotIndex ||
    termAt(server, prev) === prevLogTerm ||
    (skipsCheck && prev <= server.log.length)
  const success = current && matches
  send(world, server, m.source, {
    type: 'AppendEntriesResponse',
    success,
    matchIndex: success ? accept(world, server, m) : 0,
    // The response to a stale request must not confirm a read of the current term.
    ...(readRound !== undefined && { readRound: current ? readRound : 0 }),
  })
}

/** Completes some of the pending writes, and acknowledges the entries that waited for them. */
export const completeWrite = (world: AdversaryWorld, server: TrueServer): void => {
  sync(server, server.durableIndex + world.dice.pick([1, 8, 8]))
  const { deferred } = server
  if (deferred === undefined || deferred.index > server.durableIndex) return
  server.deferred = undefined
  const body = { type: 'AppendEntriesResponse', success: true, matchIndex: deferred.index } as const
  send(world, server, deferred.dest, body)
}

/** Handles the response to AppendEntries or InstallSnapshot. */
export const onAcknowledgment = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const peer = server.peers.get(m.source)
  if (peer === undefined || server.role !== 'Leader' || m.term !== server.term) return
  const { success, done, matchIndex, lastIncludedIndex, readRound = 0 } = m.fields
  peer.round = Math.max(peer.round, readRound)
  if (success === false && world.has('countRejections')) peer.match = peer.next - 1
  if (success === false && world.has('truncateWhenRejected'))
    truncate(world, server, Math.max(server.commitIndex, server.log.length - 1))
  if (success === true || done === true) {
    peer.match = Math.max(peer.match, matchIndex ?? lastIncludedIndex ?? 0)
    peer.next = Math.max(peer.next, peer.match + 1)
  } else peer.next = Math.max(peer.match + 1, peer.next - (world.has('backtrackTooFar') ? 5 : 1))
  // Both chunks of a snapshot are sent together, so the response to the first one triggers nothing.
  if (done === false) return
  if (peer.next <= server.log.length && world.dice.chance(0.7)) replicate(world, server, m.source)
}

/** Raises a leader's commitIndex to the highest entry of its term that a quorum has stored. */
export const advanceCommitIndex = (world: AdversaryWorld, server: TrueServer): void => {
  const extra = world.has('commitWithoutQuorum') ? 1 : 0
  const own = world.has('countOwnPendingWrites') ? server.log.length : server.synced
  const matchOf = (id: string) => (id === server.id ? own : (server.peers.get(id)?.match ?? 0))
  for (let index = server.log.length; index > server.commitIndex; index--) {
    const mayCommit = isOwnEntry(world, server, index) || world.has('commitEarlierTerm')
    if (mayCommit && hasQuorum(world, server, (id) => matchOf(id) >= index, extra))
      server.commitIndex = index
  }
}
