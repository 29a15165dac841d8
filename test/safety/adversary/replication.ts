/** The adversary's log replication and snapshots (§5.3, §5.4.2 and §7). */
import {
  type AdversaryWorld,
  becomeFollower,
  hasQuorum,
  send,
  snapshotOf,
  termAt,
  type TrueMessage,
  type TrueServer,
} from './World.ts'

/** Sends a few entries to a follower, or the snapshot if it covers the next entry. */
export const replicate = (world: AdversaryWorld, server: TrueServer, dest: string): void => {
  const peer = server.peers.get(dest)
  if (peer === undefined) return
  if (peer.next <= server.snapshotIndex) {
    const body = { type: 'InstallSnapshotRequest', ...snapshotOf(world, server) } as const
    send(world, server, dest, { ...body, done: true }, server.log.slice(0, server.snapshotIndex))
    return
  }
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
  send(world, server, dest, body, entries)
  if (world.has('pipeline')) peer.next += entries.length
}

export const broadcast = (world: AdversaryWorld, server: TrueServer): void => {
  for (const id of server.peers.keys()) replicate(world, server, id)
}

const follow = (world: AdversaryWorld, server: TrueServer, leader: string): void => {
  becomeFollower(server)
  if (world.has('recordLeaderAsVote')) server.votedFor ??= leader
}

const store = (world: AdversaryWorld, server: TrueServer, prev: number, m: TrueMessage): void => {
  for (const [k, entry] of m.payload.entries()) {
    const own = server.log[prev + k]
    if (prev + k < server.snapshotIndex || own?.term === entry.term) continue
    if (own === undefined || !world.has('keepConflictingEntries'))
      server.log = [...server.log.slice(0, prev + k), entry]
  }
  if (world.has('alwaysTruncate')) server.log = server.log.slice(0, prev + m.payload.length)
}

export const onAppendRequest = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const { prevLogIndex: prev = 0, prevLogTerm, leaderCommit = 0, readRound } = m.fields
  const current = m.term === server.term
  if (current) follow(world, server, m.source)
  const matches =
    prev < server.snapshotIndex ||
    termAt(server, prev) === prevLogTerm ||
    (world.has('ignorePrevLogTerm') && prev <= server.log.length)
  const success = current && matches
  const end = prev + m.payload.length
  if (success) {
    store(world, server, prev, m)
    const limit = world.has('commitBeyondRequest') ? server.log.length : end
    server.commitIndex = Math.max(server.commitIndex, Math.min(leaderCommit, limit))
  }
  const matchIndex = world.has('acknowledgeWholeLog') ? server.log.length : end
  send(world, server, m.source, {
    type: 'AppendEntriesResponse',
    success,
    matchIndex: success ? matchIndex : 0,
    // The response to a stale request must not confirm a read of the current term.
    ...(readRound !== undefined && { readRound: current ? readRound : 0 }),
  })
}

export const onSnapshotRequest = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const lastIncludedIndex = m.payload.length
  const done = m.term === server.term
  if (done) follow(world, server, m.source)
  if (done && lastIncludedIndex > server.commitIndex) {
    const matches = termAt(server, lastIncludedIndex) === m.fields.lastIncludedTerm
    server.log = [...m.payload, ...(matches ? server.log.slice(lastIncludedIndex) : [])]
    server.snapshotIndex = lastIncludedIndex
    server.commitIndex = lastIncludedIndex
    server.applied = m.payload
  }
  send(world, server, m.source, { type: 'InstallSnapshotResponse', lastIncludedIndex, done })
}

/** Handles the response to AppendEntries or InstallSnapshot. */
export const onAcknowledgment = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const peer = server.peers.get(m.source)
  if (peer === undefined || m.term !== server.term) return
  const { success, done, matchIndex, lastIncludedIndex, readRound = 0 } = m.fields
  peer.round = Math.max(peer.round, readRound)
  if (success === true || done === true) {
    peer.match = Math.max(peer.match, matchIndex ?? lastIncludedIndex ?? 0)
    peer.next = Math.max(peer.next, peer.match + 1)
  } else peer.next = Math.max(peer.match + 1, peer.next - (world.has('backtrackTooFar') ? 5 : 1))
  if (peer.next <= server.log.length && world.dice.chance(0.7)) replicate(world, server, m.source)
}

/** Raises a leader's commitIndex to the highest entry of its term that a quorum has stored. */
export const advanceCommitIndex = (world: AdversaryWorld, server: TrueServer): void => {
  const extra = world.has('commitWithoutQuorum') ? 1 : 0
  for (let index = server.log.length; index > server.commitIndex; index--) {
    if (termAt(server, index) !== server.term && !world.has('commitEarlierTerm')) return
    const stores = (id: string) => id === server.id || (server.peers.get(id)?.match ?? 0) >= index
    if (hasQuorum(world, server, stores, extra)) server.commitIndex = index
  }
}

export const takeSnapshot = (world: AdversaryWorld, server: TrueServer): void => {
  if (world.has('snapshotUncommitted')) {
    server.commitIndex = server.log.length
    server.applied = server.log
  }
  const lag = world.has('snapshotLate') ? world.dice.below(3) : 0
  server.snapshotIndex = Math.max(server.snapshotIndex, server.applied.length - lag)
}
