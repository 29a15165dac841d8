/** Makes a leader send requests, whether it sends them on a timer or only when it is asked for each one. */
import type { ServerId } from '../../raft/Scalars.ts'
import type { AdapterInput } from '../../trace/Adapter.ts'
import {
  appliesLate,
  assume,
  type GalleryCluster,
  isLeader,
  lastIndexOf,
  logTailOf,
  offerInput,
  snapshotIndexOf,
  stateField,
  stateOf,
  tryInput,
} from './GalleryCluster.ts'

const nextIndexOf = (c: GalleryCluster, leader: ServerId, j: ServerId): number =>
  stateField(c, leader, 'nextIndex')[j] ?? 1

/** Returns true if the leader's snapshot covers the next entry for `j`. */
export const needsSnapshot = (c: GalleryCluster, leader: ServerId, j: ServerId): boolean =>
  nextIndexOf(c, leader, j) <= snapshotIndexOf(c, leader)

/** Returns the input that asks a leader to send `j` all entries from its nextIndex on. */
export const entriesFor = (c: GalleryCluster, server: ServerId, j: ServerId): AdapterInput => ({
  server,
  action: 'AppendEntries',
  args: { j, n: lastIndexOf(c, server) - nextIndexOf(c, server, j) + 1 },
})

/** Asks a leader for its next snapshot chunk for `j`. Returns true if it accepts. */
const offerChunk = async (c: GalleryCluster, server: ServerId, j: ServerId): Promise<boolean> =>
  needsSnapshot(c, server, j) &&
  'state' in (await tryInput(c, { server, action: 'InstallSnapshot', args: { j, n: 1 } }))

/**
 * Asks a leader without a heartbeat timer for its next request to `j`. It may reject InstallSnapshot if it has
 * kept the entries, or reject both requests while it awaits a response.
 */
export const offerNextRequest = async (c: GalleryCluster, leader: ServerId, j: ServerId) => {
  if (!(await offerChunk(c, leader, j))) await tryInput(c, entriesFor(c, leader, j))
}

/** Returns true if a leader that sends only on request may be asked to send to `j`. Any other might crash. */
export const knowsPeer = (c: GalleryCluster, leader: ServerId, j: ServerId): boolean => {
  const state = stateOf(c, leader)
  const inLog = appliesLate(c) ? [] : logTailOf(c, leader)
  const { voters, newVoters, learners } =
    [...inLog, state].findLast(({ configuration }) => configuration)?.configuration ?? {}
  return j in stateField(c, leader, 'nextIndex') || [voters, newVoters, learners].flat().includes(j)
}

/** Fires the heartbeat timer. Some leaders send snapshots only on a timer of their own, which then fires too. */
const fireTimers = async (c: GalleryCluster, server: ServerId, peers: readonly ServerId[]) => {
  const sent = await offerInput(c, { server, action: 'AppendEntries' })
  const [index, { nextIndex = {} }] = [snapshotIndexOf(c, server), stateOf(c, server)]
  const isSent = (j: ServerId): boolean =>
    sent.some(({ message }) => message.type === 'InstallSnapshotRequest' && message.dest === j)
  const waiting = peers.filter(
    (j) => (nextIndex[j] ?? lastIndexOf(c, j) + 1) <= index && !isSent(j),
  )
  if (waiting.length === 0) return
  if (c.does.includes('InstallSnapshot')) await tryInput(c, { server, action: 'InstallSnapshot' })
  else for (const j of waiting) if (knowsPeer(c, server, j)) await offerChunk(c, server, j)
}

/** Gives a leader one chance to send to each of `peers`. It may decline, and no message is dropped. */
export const offerHeartbeats = async (
  c: GalleryCluster,
  leader: ServerId,
  peers: readonly ServerId[],
): Promise<void> => {
  assume(isLeader(c, leader), `the test needs ${leader} to remain the leader, but it did not`)
  if (c.does.includes('AppendEntries')) return fireTimers(c, leader, peers)
  for (const j of peers) if (knowsPeer(c, leader, j)) await offerNextRequest(c, leader, j)
}
