/** Building blocks for the gallery runs that take and send snapshots. */
import type { Index, ServerId } from '../../raft/Scalars.ts'
import type { AdapterEnvelope } from '../../trace/Adapter.ts'
import type { AdapterNetwork } from '../Schedule.ts'
import {
  abortRun,
  assume,
  backlogOf,
  commitIndexOf,
  type GalleryCluster,
  hasLogOf,
  intercept,
  lastIndexOf,
  lose,
  mustDeliver,
  perform,
  snapshotIndexOf,
  stateField,
  tryInput,
} from './GalleryCluster.ts'
import { bootstrap, exchange, exchangeUntil, propose, replicate, sendHeartbeat } from './Steps.ts'

export const isChunk = ({ message }: AdapterEnvelope): boolean =>
  message.type === 'InstallSnapshotRequest'

export const isLastChunk = (envelope: AdapterEnvelope): boolean =>
  isChunk(envelope) && envelope.message.done !== false

/** Returns true if a leader has sent a peer any chunk of the snapshot that ends at `index`, or of a later one. */
export const hasSentSnapshot = (
  network: AdapterNetwork,
  [leader, peer]: readonly [ServerId, ServerId],
  index: Index = 0,
): boolean =>
  network
    .history()
    .filter(isChunk)
    .some(
      ({ message: { source, dest, lastIncludedIndex = index } }) =>
        source === leader && dest === peer && lastIncludedIndex >= index,
    )

/** Returns a predicate for a chunk that continues or completes a snapshot. Without offsets, it counts the chunks. */
const matchLaterChunk = () => {
  let count = 0
  return (envelope: AdapterEnvelope): boolean =>
    isLastChunk(envelope) || (isChunk(envelope) && (envelope.message.offset ?? count++) > 0)
}

/**
 * The reasons for which trailing entries keep a test from running. An adapter that keeps them either reports the
 * snapshot that it took and still sends the entries, or reports a snapshot that ends where its log begins.
 */
export const TRAILING_ENTRIES = {
  sent: 'the test needs the leader to send its snapshot, but it sent the entries that the snapshot covers',
  excluded: 'the test needs a snapshot that ends at commitIndex, but it ends earlier',
} as const

/** Has the server take a snapshot of all its committed entries. Returns lastIncludedIndex. */
export const compact = async (c: GalleryCluster, s: ServerId): Promise<Index> => {
  await perform(c, s, 'TakeSnapshot')
  const index = stateField(c, s, 'snapshot').lastIncludedIndex
  assume(index === undefined || index >= commitIndexOf(c, s), TRAILING_ENTRIES.excluded)
  assume(
    index === commitIndexOf(c, s),
    `the test needs a snapshot that ends at commitIndex, but the snapshot of ${s} ends elsewhere`,
  )
  // A leader may send its new snapshot at once, and then wait a long time before it does so again.
  intercept(c, (envelope) => !isChunk(envelope))
  return snapshotIndexOf(c, s)
}

/**
 * Has s1 commit two entries that s3 is missing, and has `server` compact them. One entry is not enough,
 * because a log may keep the snapshot's last entry. Returns lastIncludedIndex.
 */
export const compactPastFollower = async (c: GalleryCluster, server = 's1'): Promise<Index> => {
  await propose(c, 's1', 2)
  await replicate(c, 's1', 's2')
  return compact(c, server)
}

/** The number of commands within which a server that snapshots by itself, or keeps trailing entries, must compact. */
const MAX_COMMANDS = 12

/**
 * Has a leader commit commands until its snapshot covers two entries that `behind` lacks. Unlike `compact`, this
 * also works for a server that takes its snapshots by itself.
 *
 * @param commit commits one more command without `behind`
 */
export const outgrowLog = async (
  c: GalleryCluster,
  [leader, behind]: readonly [ServerId, ServerId],
  commit: () => Promise<unknown>,
): Promise<void> => {
  const index = Math.max(lastIndexOf(c, behind), commitIndexOf(c, leader)) + 2
  for (let k = 0; k < MAX_COMMANDS; k++) {
    await commit()
    if (snapshotIndexOf(c, leader) >= index) return
    const isDue = commitIndexOf(c, leader) - backlogOf(c, leader) >= index
    if (isDue && !c.does.includes('TakeSnapshot'))
      await tryInput(c, { server: leader, action: 'TakeSnapshot' })
    if (snapshotIndexOf(c, leader) >= index) return
  }
  abortRun(`the test needs ${leader} to compact its log, but it did not`)
}

/** Like `exchangeUntil`, but blames trailing entries if the follower catches up without a snapshot that it should need. */
export const exchangeUntilChunk: typeof exchangeUntil = (
  c,
  [leader, peer],
  description,
  isWanted,
) => {
  // A leader may keep one trailing entry, so a follower that lacks only that entry proves nothing.
  let needsSnapshot = lastIndexOf(c, peer) + 1 < snapshotIndexOf(c, leader)
  return exchangeUntil(c, [leader, peer], description, (envelope) => {
    if (isChunk(envelope)) needsSnapshot = false
    assume(!(needsSnapshot && hasLogOf(c, peer, leader)), TRAILING_ENTRIES.sent)
    return isWanted(envelope)
  })
}

export const firstChunk = (c: GalleryCluster, leader: ServerId, peer: ServerId) =>
  exchangeUntilChunk(
    c,
    [leader, peer],
    'multi-chunk snapshot',
    (envelope) => isChunk(envelope) && envelope.message.done === false,
  )

export const lastChunk = (c: GalleryCluster, leader: ServerId, peer: ServerId) =>
  exchangeUntilChunk(c, [leader, peer], 'snapshot', isLastChunk)

/** Sends the leader's entire snapshot to `peer`. Returns the responses to the last chunk. */
export const install = async (c: GalleryCluster, leader: ServerId, peer: ServerId) =>
  mustDeliver(c, await lastChunk(c, leader, peer))

const NO_RESPONSE = 'the test needs a response to the snapshot, but s3 sent none'

/** Installs a snapshot of s1 on s3. Returns its lastIncludedIndex and the undelivered response. */
export const installOnFollower = async (c: GalleryCluster) => {
  const index = await compactPastFollower(c)
  const [response = abortRun(NO_RESPONSE)] = await install(c, 's1', 's3')
  return { index, response }
}

/** The number of heartbeats that a leader gets to recover from a lost snapshot, or from a lost response to one. */
export const RETRY_HEARTBEATS = 50

/** Returns true if s3 receives the last entry of s1 within `RETRY_HEARTBEATS`. */
const catchesUpAfterLoss = async (c: GalleryCluster): Promise<boolean> => {
  for (let heartbeats = 0; ; heartbeats++) {
    await exchange(c, ['s1', 's3'])
    if (lastIndexOf(c, 's3') >= lastIndexOf(c, 's1')) return true
    if (heartbeats === RETRY_HEARTBEATS) return false
    await sendHeartbeat(c, 's1', 's3')
  }
}

/**
 * Has s1 send a snapshot to s3, and loses one message of the transfer. Returns true if s3 then stays behind.
 * Servers treat the first, a middle and the last chunk differently, so each of these gets a transfer of its own.
 *
 * @param messageToLose gets the undelivered chunk, and returns the message to lose, if any
 */
export const stallsAfterLosing = async (
  c: GalleryCluster,
  messageToLose: (chunk: AdapterEnvelope) => Promise<AdapterEnvelope | undefined>,
): Promise<boolean> => {
  await bootstrap(c)
  for (const isWanted of [isChunk, matchLaterChunk(), isLastChunk]) {
    await compactPastFollower(c)
    // Only this entry shows that replication resumes. If it came after the loss, it could trigger the retry.
    await propose(c, 's1')
    const chunk = await exchangeUntilChunk(c, ['s1', 's3'], 'snapshot', isWanted)
    const message = await messageToLose(chunk)
    if (message !== undefined) lose(c, message)
    if (!(await catchesUpAfterLoss(c))) return true
    if (isLastChunk(chunk)) break
  }
  return false
}

/** Delivers a chunk, and returns the undelivered response. A follower need only respond to the last chunk. */
export const responseToChunk = async (c: GalleryCluster, chunk: AdapterEnvelope) => {
  const earlier = c.network.history().length
  await mustDeliver(c, chunk)
  // The response may follow in a later step, once the snapshot is written.
  const response = c.network.history().slice(earlier).at(-1)
  assume(response !== undefined || !isLastChunk(chunk), NO_RESPONSE)
  return response
}
