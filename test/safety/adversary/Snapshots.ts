/** The adversary's snapshots (§7). */
import {
  type AdversaryWorld,
  follow,
  loadSnapshot,
  noticedChanges,
  send,
  snapshotOf,
  sync,
  termAt,
  type TrueMessage,
  type TrueServer,
  truncate,
  votersAt,
} from './World.ts'

/** Takes a snapshot. Returns false if it would cover no new entry. */
export const takeSnapshot = (world: AdversaryWorld, server: TrueServer): boolean => {
  const { dice, has } = world
  const lag = has('snapshotLate') ? dice.below(3) : 0
  const index = has('snapshotUncommitted') ? server.log.length : server.applied.length - lag
  if (index <= server.snapshotIndex || index > server.log.length) return false
  server.snapshotIndex = index
  server.snapshotState = server.machine.slice(0, index)
  const covered = has('snapshotLatestVoters') ? server.log.length : index
  server.snapshotVoters = votersAt(world, noticedChanges(world, server), covered)
  sync(server, index)
  if (has('compactWholeLog')) truncate(world, server, index)
  return true
}

/** Sends the snapshot in one chunk, or in two. */
export const sendSnapshot = (world: AdversaryWorld, server: TrueServer, dest: string): void => {
  const { snapshotState: state, snapshotVoters: voters } = server
  const chunks = world.dice.chance(0.6) ? [state.slice(0, 1), state.slice(1)] : [state]
  const payload = server.log.slice(0, server.snapshotIndex)
  const body = { type: 'InstallSnapshotRequest', ...snapshotOf(server) } as const
  for (const [offset, chunk] of chunks.entries()) {
    const done = offset === chunks.length - 1
    send(world, server, dest, { ...body, offset, done }, { payload, chunk, voters })
  }
}

const install = (
  world: AdversaryWorld,
  server: TrueServer,
  m: TrueMessage,
  state: readonly string[],
): void => {
  const index = m.payload.length
  const voters = world.has('installWithoutVoters') ? undefined : m.voters
  server.snapshotVoters = voters ?? votersAt(world, server)
  if (termAt(server, index) !== m.fields.lastIncludedTerm) truncate(world, server, 0)
  server.log = [...m.payload, ...server.log.slice(index)]
  server.snapshotIndex = index
  server.snapshotState = state
  server.commitIndex = index
  loadSnapshot(server)
}

/** Handles a chunk from the current leader. Returns true if the server has the snapshot's entries. */
const receiveChunk = (world: AdversaryWorld, server: TrueServer, m: TrueMessage): boolean => {
  const { offset, done } = m.fields
  if (m.payload.length <= Math.max(server.commitIndex, server.snapshotIndex)) return true
  if (done === false) {
    server.firstChunk = m
    if (world.has('clearStateOnChunk')) loadSnapshot(server)
    return world.has('acknowledgeFirstChunk')
  }
  const { firstChunk } = server
  const continues = firstChunk?.term === m.term && firstChunk.payload.length === m.payload.length
  if (offset !== 0 && !continues && !world.has('ignoreMissingChunk')) return false
  const start = offset !== 0 && continues ? firstChunk.chunk : undefined
  install(world, server, m, [...(start ?? []), ...(m.chunk ?? [])])
  return true
}

export const onSnapshotRequest = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const lastIncludedIndex = m.payload.length
  const current = m.term === server.term
  if (current) follow(world, server, m.source)
  const done = current && receiveChunk(world, server, m)
  if (done) sync(server, lastIncludedIndex)
  send(world, server, m.source, { type: 'InstallSnapshotResponse', lastIncludedIndex, done })
}
