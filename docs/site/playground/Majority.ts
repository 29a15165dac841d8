/** The acknowledgments that the entries of a joint consensus change need and have received. */
import { isJoint } from '../../../src/raft/Configuration.ts'
import { isConfigurationEntry, toEntries } from '../../../src/raft/Log.ts'
import type { Index, ServerId } from '../../../src/raft/Scalars.ts'
import type { Server } from '../../../src/raft/Server.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import { leaderOf } from './Display.ts'

/** A set of voters from which the leader needs a majority. */
interface Majority {
  readonly name: 'old' | 'new'
  readonly voters: readonly ServerId[]
  /** The voters that have acknowledged the entry, including the leader itself. */
  readonly acknowledged: readonly ServerId[]
}

export interface ChangeEntry {
  readonly index: Index
  readonly isCommitted: boolean
  /** The joint configuration has two majorities, and the new configuration has one. */
  readonly majorities: readonly Majority[]
}

const hasAcknowledged = ({ id, role }: Server, voter: ServerId, index: Index): boolean =>
  voter === id || (role._tag === 'Leader' && (role.matchIndex[voter] ?? 0) >= index)

/** Returns the entries of the latest change that the current leader has appended in its term. */
export const changeEntriesOf = (cluster: Cluster): readonly ChangeEntry[] => {
  const leader = leaderOf(cluster)
  if (leader === undefined) return []
  const entries = toEntries(leader.log)
  const start = entries.findLastIndex(
    (entry) => isConfigurationEntry(entry) && isJoint(entry.configuration),
  )
  return entries.flatMap((entry, k) => {
    if (k < start || entry.term !== leader.currentTerm || !isConfigurationEntry(entry)) return []
    const index = leader.snapshot.lastIncludedIndex + k + 1
    const majority = (name: Majority['name'], voters: readonly ServerId[]): Majority => ({
      name,
      voters,
      acknowledged: voters.filter((id) => hasAcknowledged(leader, id, index)),
    })
    const { voters, newVoters } = entry.configuration
    const majorities = isJoint(entry.configuration)
      ? [majority('old', voters), majority('new', newVoters)]
      : [majority('new', voters)]
    return [{ index, isCommitted: index <= leader.commitIndex, majorities }]
  })
}
