/** Measures a cluster with the default settings and a large state under a steady load. */
import { copyFileSync, existsSync, linkSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { syncPath } from '../../../src/node/journal/Files.ts'
import { restoreBackup } from '../../../src/node/Node.ts'
import { type TableCluster, withTableCluster } from '../../long/table/Cluster.ts'

const MIN_WRITES = 50_000
const MIN_SNAPSHOTS = 2
/** A run fails if it still has too few snapshots after this many further writes per megabyte. */
const EXTRA_WRITES_PER_MEGABYTE = 2000
const WRITES_PER_BATCH = 100
const BATCH_INTERVAL_MS = 50
const JOIN_TIMEOUT_MS = 180_000
const RESTARTS = 3
/** The time after the start of a backup at which its leader hands over. */
const HANDOVER_DELAY_MS = 200

const journalOf = (cluster: TableCluster, id: string): string =>
  join(cluster.storageOf(id), 'journal')

const highestTerm = async (cluster: TableCluster): Promise<number> => {
  const statuses = await Promise.all(cluster.voters.map(cluster.status))
  return Math.max(...statuses.map(({ term }) => term))
}

/** Writes in batches until `isDone`. A pause is the time that one batch takes, including its retries. */
const measureLoad = async (cluster: TableCluster, isDone: (writes: number) => boolean) => {
  const firstTerm = await highestTerm(cluster)
  const startMs = performance.now()
  const totals = { writes: 0, failedWrites: 0, longestPauseMs: 0 }
  while (!isDone(totals.writes)) {
    const interval = sleep(BATCH_INTERVAL_MS)
    const sentMs = performance.now()
    let remaining = WRITES_PER_BATCH
    await cluster.waitFor('a batch of writes', async () => {
      remaining = await cluster.write(remaining)
      totals.failedWrites += remaining
      return remaining === 0
    })
    totals.writes += WRITES_PER_BATCH
    totals.longestPauseMs = Math.max(totals.longestPauseMs, performance.now() - sentMs)
    await interval
  }
  const elapsedMs = performance.now() - startMs
  return { ...totals, elapsedMs, elections: (await highestTerm(cluster)) - firstTerm }
}

/** Returns a function to poll, which returns the number of times that a file has been replaced. */
const countReplacements = (path: string): (() => number) => {
  let inode = statSync(path).ino
  let replacements = 0
  return () => {
    const { ino } = statSync(path)
    if (ino !== inode) replacements++
    inode = ino
    return replacements
  }
}

/**
 * Writes until every server has stored enough snapshots. Links `copy` to `journal` after its first
 * snapshot, so that the second snapshot leaves the journal there at its greatest length.
 */
const measureSnapshots = async (
  cluster: TableCluster,
  megabytes: number,
  journal: string,
  copy: string,
) => {
  const counters = cluster.voters.map((id) => countReplacements(journalOf(cluster, id)))
  const snapshots = (): number => Math.min(...counters.map((poll) => poll()))
  const replacements = countReplacements(journal)
  const load = await measureLoad(cluster, (writes) => {
    if (replacements() > 0 && !existsSync(copy)) linkSync(journal, copy)
    if (writes > MIN_WRITES + megabytes * EXTRA_WRITES_PER_MEGABYTE)
      throw new Error(`a server stored fewer than ${MIN_SNAPSHOTS} snapshots in ${writes} writes`)
    return snapshots() >= MIN_SNAPSHOTS && writes >= MIN_WRITES
  })
  return { ...load, snapshots: snapshots() }
}

/** Writes until a new server has become a voter, or the leader has given up on it. */
const measureJoin = async (cluster: TableCluster) => {
  const id = cluster.idOf(4)
  await cluster.start(id)
  let hasJoined: boolean | undefined
  void cluster
    .attempt({ _tag: 'SetVoters', voters: [...cluster.voters, id] })
    .then((succeeded) => (hasJoined = succeeded))
  const deadlineMs = performance.now() + JOIN_TIMEOUT_MS
  const load = await measureLoad(
    cluster,
    () => hasJoined !== undefined || performance.now() > deadlineMs,
  )
  if (hasJoined !== true) await cluster.kill(id)
  return { ...load, hasJoined: hasJoined === true }
}

/** Starts a server alone from a copy of its journal. Returns the fastest of several starts. */
const measureRestart = async (cluster: TableCluster, id: string, copy: string) => {
  const restarts = []
  for (let k = 0; k < RESTARTS; k++) {
    await cluster.kill(...cluster.running.keys())
    copyFileSync(copy, journalOf(cluster, id))
    syncPath(journalOf(cluster, id)) // Otherwise, the server would have to flush the copy.
    const startMs = performance.now()
    await cluster.start(id)
    const { peakMemoryBytes } = await cluster.status(id)
    restarts.push({ elapsedMs: performance.now() - startMs, peakMemoryBytes })
  }
  const fastest = restarts.reduce((a, b) => (a.elapsedMs <= b.elapsedMs ? a : b))
  return { ...fastest, journalBytes: statSync(copy).size }
}

/** Writes until the leader has saved a backup. Returns the writes that the backup must have, too. */
const measureBackup = async (cluster: TableCluster, name: string) => {
  const [file, expected] = [cluster.storageOf(name), [...cluster.acknowledged]]
  let isSaved = false
  const [load] = await Promise.all([
    measureLoad(cluster, () => isSaved),
    cluster.call(cluster.leader(), { _tag: 'BackUp', file }).finally(() => (isSaved = true)),
  ])
  return { ...load, file, expected }
}

/** Throws unless a backup that is taken across a change of leader restores with every earlier write. */
const checkRestore = async (cluster: TableCluster): Promise<void> => {
  await cluster.settle()
  const [leader, to] = [cluster.leader(), cluster.follower()]
  const [{ file, expected }] = await Promise.all([
    measureBackup(cluster, 'backup-2'),
    sleep(HANDOVER_DELAY_MS).then(() => cluster.call(leader, { _tag: 'TransferLeadership', to })),
  ])
  const id = cluster.idOf(5)
  restoreBackup(file, cluster.storageOf(id), { cluster: 'restored', id })
  await cluster.start(id)
  const restored = new Set((await cluster.call(id, { _tag: 'ListWrites' })) as readonly number[])
  await cluster.kill(id)
  const lost = expected.filter((write) => !restored.has(write))
  if (lost.length > 0) throw new Error(`the backup lacks ${lost.length} of the acknowledged writes`)
}

/**
 * Measures the runtime of a built checkout. Throws if a server fails or loses a write. Only this
 * checkout takes backups, because a baseline may lack them.
 */
export const measureLargeState = (checkout: string, megabytes: number) =>
  withTableCluster({ checkout }, megabytes, async (cluster) => {
    const follower = cluster.follower()
    const copy = `${cluster.storageOf(follower)}.journal`
    const steady = await measureSnapshots(cluster, megabytes, journalOf(cluster, follower), copy)
    const backup = checkout === '.' ? await measureBackup(cluster, 'backup-1') : undefined
    const joining = await measureJoin(cluster)
    if (backup !== undefined) await checkRestore(cluster)
    await cluster.audit()
    return { steady, backup, joining, restart: await measureRestart(cluster, follower, copy) }
  })
