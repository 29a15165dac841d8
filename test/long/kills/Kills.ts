/** Kills servers at chosen points while they write snapshots under load. */
import { runOrThrow, withTemporaryDirectory } from '../../../scripts/running/Process.ts'
import { ENTRY_BYTES } from '../../../src/host/LogSize.ts'
import { type TableCluster, withTableCluster } from '../table/Cluster.ts'
import { occursInInstallation, PHASES, type SnapshotPhase } from '../table/Phases.ts'

export const VICTIMS = [
  'the leader',
  'a follower',
  'an installing follower',
  'all servers',
] as const

export interface PlannedKill {
  readonly phase: SnapshotPhase
  readonly victim: (typeof VICTIMS)[number]
}

const CLIENTS = 2
const WRITES_PER_BATCH = 10
const WINDOW_BYTES = 8192

/** Returns one kill per phase. Any four consecutive rounds cover all victims in all of their phases. */
export const planRound = (round: number): readonly PlannedKill[] =>
  PHASES.map((phase, k) => {
    const victims = VICTIMS.filter(
      (victim) => victim !== 'an installing follower' || occursInInstallation(phase),
    )
    return { phase, victim: victims[(round + k) % victims.length] ?? VICTIMS[0] }
  })

const writeUntil = async (
  cluster: TableCluster,
  goal: string,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> => {
  const runClient = () => cluster.waitFor(goal, () => cluster.write(WRITES_PER_BATCH).then(isDone))
  await Promise.all(Array.from({ length: CLIENTS }, runClient))
}

/** Stops a follower until no other server has the entries that it needs. */
const leaveBehind = async (cluster: TableCluster, id: string): Promise<void> => {
  await cluster.kill(id)
  const statuses = () => Promise.all([...cluster.running.keys()].map(cluster.status))
  const lastIndex = Math.max(...(await statuses()).map(({ lastLogIndex }) => lastLogIndex))
  // The leader can repeat the requests in its window even after it has compacted their entries.
  const lastSentIndex = lastIndex + WINDOW_BYTES / ENTRY_BYTES
  await writeUntil(cluster, 'a snapshot', async () =>
    (await statuses()).every(({ snapshotIndex }) => snapshotIndex > lastSentIndex),
  )
}

const killAndRestart = async (cluster: TableCluster, { phase, victim }: PlannedKill) => {
  const id =
    victim === 'the leader' || victim === 'all servers' ? cluster.leader() : cluster.follower()
  const others = [...cluster.running].filter(([other]) => victim === 'all servers' && other !== id)
  const killPoint = {
    phase,
    isInstallation: victim === 'an installing follower',
    otherPids: others.map(([, { pid }]) => pid),
  }
  if (killPoint.isInstallation) {
    await leaveBehind(cluster, id)
    await cluster.start(id, killPoint)
  } else {
    // A snapshot that is already in progress can kill the server before it responds.
    await cluster.running.get(id)?.call({ _tag: 'SetKillPoint', killPoint })
  }
  const ids = [id, ...others.map(([other]) => other)]
  await writeUntil(cluster, `the kill of ${victim} ${phase}`, () =>
    ids.every((each) => !cluster.running.has(each)),
  )
  await Promise.all(ids.map((each) => cluster.start(each)))
}

/**
 * Performs the kills in a new cluster, and returns the number of acknowledged writes. Throws if a phase
 * is never reached, a server fails, a write is lost or repeated, or the traces fail `check --strict`.
 */
export const runKills = (kills: readonly PlannedKill[]): Promise<number> =>
  withTemporaryDirectory(async (trace) => {
    const overrides = {
      electionTimeoutMs: 150,
      snapshotEvery: 50,
      maxBytesInFlight: WINDOW_BYTES,
      trace,
    }
    const settings = { checkout: '.', overrides, watchesPhases: true }
    const writes = await withTableCluster(settings, 1, async (cluster) => {
      for (const kill of kills) {
        await killAndRestart(cluster, kill)
        await cluster.audit()
      }
      return cluster.acknowledged.length
    })
    await runOrThrow(process.execPath, ['build/src/cli/bin.js', 'check', '--strict', trace])
    return writes
  })
