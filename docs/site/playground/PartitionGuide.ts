/**
 * Guides a reader through a partition: a leader that is cut off accepts a command that it cannot
 * commit, and a later leader overwrites the entry. That takes a second command, which a newcomer
 * would not guess, because a follower deletes only entries that conflict with the leader's (§5.3).
 */
import { type Entry, entryAt, sameEntry, toEntries } from '../../../src/raft/Log.ts'
import { isQuorum } from '../../../src/raft/Quorum.ts'
import type { Index, ServerId } from '../../../src/raft/Scalars.ts'
import type { Server } from '../../../src/raft/Server.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { crosses } from '../../../src/sim/scenario/Partition.ts'
import { lastOf, type ScenarioRun } from '../../../src/sim/scenario/Run.ts'
import { isActionMoment } from './Counterexample.ts'
import { entryLabel, leaderOf, runningServers } from './Display.ts'

/** Returns the entry at an index, or undefined if the log ends earlier or has compacted it. */
const entryOf = ({ log, snapshot }: Server, index: Index): Entry | undefined =>
  index > snapshot.lastIncludedIndex && index <= log.length ? entryAt(log, index) : undefined

const isCutOff = ({ constants, partition }: Cluster, server: Server): boolean =>
  !isQuorum(
    configurationOf(constants, server),
    constants.servers.filter((dest) => !crosses(partition, { source: server.id, dest })),
  )

const cutOffLeaderOf = (cluster: Cluster): Server | undefined =>
  runningServers(cluster).find(
    (server) => server.role._tag === 'Leader' && isCutOff(cluster, server),
  )

/** An entry of a running server that the latest leader lacks. */
interface StaleEntry {
  readonly holder: ServerId
  readonly index: Index
  readonly entry: Entry
}

const staleEntryOf = (cluster: Cluster): StaleEntry | undefined => {
  const leader = leaderOf(cluster)
  if (leader === undefined) return undefined
  const isStale = ({ index, entry }: StaleEntry): boolean =>
    entry.term < leader.currentTerm &&
    index > leader.snapshot.lastIncludedIndex &&
    entryOf(leader, index)?.term !== entry.term
  return runningServers(cluster)
    .flatMap(({ id, log, snapshot }) =>
      toEntries(log).map((entry, k) => ({
        holder: id,
        index: snapshot.lastIncludedIndex + k + 1,
        entry,
      })),
    )
    .find(isStale)
}

/** Returns the leader's last entry if it is a command that the leader has not committed. */
const waitingEntryOf = (leader: Server): Entry | undefined => {
  const entry = entryOf(leader, leader.log.length)
  const isCommand = entry !== undefined && 'value' in entry && entry.value !== null
  return isCommand && leader.commitIndex < leader.log.length ? entry : undefined
}

/**
 * Returns the server that receives a command "to the leader", or undefined if there is no leader. A
 * leader that is cut off gets one command, however quickly the other side has replaced it.
 */
export const addressedLeaderOf = (cluster: Cluster): Server | undefined => {
  const cutOff = cutOffLeaderOf(cluster)
  return cutOff !== undefined && waitingEntryOf(cutOff) === undefined ? cutOff : leaderOf(cluster)
}

const quoted = (entry: Entry): string => `“${entryLabel(entry)}”`

const staleEntryHint = (
  cluster: Cluster,
  { holder, index, entry }: StaleEntry,
  toWait: string,
): string | null => {
  const leader = leaderOf(cluster)
  if (leader === undefined || isCutOff(cluster, leader)) return null
  const rival = entryOf(leader, index)
  if (rival === undefined)
    return `${holder} has ${quoted(entry)}, which the new leader ${leader.id} lacks. It stays until another entry takes index ${index}. Send a command to ${leader.id}.`
  const conflict = `At index ${index}, ${holder} has ${quoted(entry)}, but the leader ${leader.id} has ${quoted(rival)}.`
  return crosses(cluster.partition, { source: leader.id, dest: holder })
    ? `${conflict} Press Heal to see which entry survives.`
    : `${conflict} The leader’s entry wins when it reaches ${holder}.${toWait}`
}

const cutOffHint = (leader: Server, toWait: string): string => {
  const waiting = waitingEntryOf(leader)
  return waiting === undefined
    ? `${leader.id} is cut off from the majority, but still acts as a leader. Send it a command.`
    : `${leader.id} cannot commit ${quoted(waiting)} without a majority. Only the other side can elect a new leader.${toWait}`
}

/** Describes a stale entry that has been overwritten everywhere since the reader's last action. */
const overwrittenHint = (run: ScenarioRun): string | null => {
  const acted = run.findLast(({ command }) => !/^(deliver|heartbeat|timeout) /.test(command))
  const stale = acted && staleEntryOf(acted.cluster)
  if (stale === undefined) return null
  const { nodes } = lastOf(run).cluster
  const holder = nodes[stale.holder]?.server
  const successor = holder && entryOf(holder, stale.index)
  const isKept = Object.values(nodes).some(({ server }) => {
    const entry = entryOf(server, stale.index)
    return entry !== undefined && sameEntry(entry, stale.entry)
  })
  return successor === undefined || isKept
    ? null
    : `${quoted(successor)} has overwritten ${quoted(stale.entry)}. That is safe, because ${quoted(stale.entry)} was never committed.`
}

/**
 * Returns the hint for the last moment of a run, or null if there is none or the servers have a bug.
 * On a paused cluster, a hint that waits for the servers also says how to let them run.
 */
export const partitionHintOf = (run: ScenarioRun, isPlaying: boolean): string | null => {
  const toWait = isPlaying ? '' : ' Press ▶ to let that happen.'
  const { cluster } = lastOf(run)
  if (cluster.disabledRule !== null || run.some(isActionMoment)) return null
  const stale = staleEntryOf(cluster)
  if (stale !== undefined) return staleEntryHint(cluster, stale, toWait)
  const cutOff = cutOffLeaderOf(cluster)
  return cutOff === undefined ? overwrittenHint(run) : cutOffHint(cutOff, toWait)
}
