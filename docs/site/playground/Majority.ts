/** The acknowledgments that the entries of a joint consensus change need and have received. */
import { isJoint } from '../../../src/raft/Configuration.ts'
import { isConfigurationEntry, toEntries } from '../../../src/raft/Log.ts'
import type { Index, ServerId } from '../../../src/raft/Scalars.ts'
import type { Server } from '../../../src/raft/Server.ts'
import { lastOf, type ScenarioRun } from '../scenario/Run.ts'
import { receivedAt } from './Delivery.ts'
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

/**
 * Returns the servers that have acknowledged an entry to the leader. The leader's matchIndex would
 * not do, because the leader stops tracking an old voter once the joint entry is committed.
 */
const acknowledgersOf = (run: ScenarioRun, leader: Server, index: Index): readonly ServerId[] => [
  leader.id,
  ...run.flatMap((_, k) => {
    const m = receivedAt(run, k)
    const isResponse = m?.type === 'AppendEntriesResponse' && m.term === leader.currentTerm
    return isResponse && m.matchIndex >= index ? [m.source] : []
  }),
]

/** Returns the entries of the latest change that the current leader has appended in its term. */
export const changeEntriesOf = (run: ScenarioRun): readonly ChangeEntry[] => {
  const leader = leaderOf(lastOf(run).cluster)
  if (leader === undefined) return []
  const entries = toEntries(leader.log)
  const start = entries.findLastIndex(
    (entry) => isConfigurationEntry(entry) && isJoint(entry.configuration),
  )
  return entries.flatMap((entry, k) => {
    if (k < start || entry.term !== leader.currentTerm || !isConfigurationEntry(entry)) return []
    const index = leader.snapshot.lastIncludedIndex + k + 1
    const acknowledgers = acknowledgersOf(run, leader, index)
    const majority = (name: Majority['name'], voters: readonly ServerId[]): Majority => ({
      name,
      voters,
      acknowledged: voters.filter((id) => acknowledgers.includes(id)),
    })
    const { voters, newVoters } = entry.configuration
    const majorities = isJoint(entry.configuration)
      ? [majority('old', voters), majority('new', newVoters)]
      : [majority('new', voters)]
    return [{ index, isCommitted: index <= leader.commitIndex, majorities }]
  })
}
