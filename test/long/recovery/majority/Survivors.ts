/** Chooses the servers that stay up. */
import { type Configuration, isVoter } from '../../../../src/raft/Configuration.ts'
import { mayCampaign } from '../../../../src/raft/LeaderElection.ts'
import { type Entry, isConfigurationEntry, toEntries } from '../../../../src/raft/Log.ts'
import { isQuorum } from '../../../../src/raft/Quorum.ts'
import type { Index } from '../../../../src/raft/Scalars.ts'
import { configurationOf, configurationUpTo } from '../../../../src/raft/ServerConfiguration.ts'
import type { Rng } from '../../../../src/sim/Rng.ts'
import { type CoreCluster, isWriting, restart, restrictTo } from './CoreCluster.ts'

/**
 * Returns the configurations that need a live quorum: the last committed one, and any uncommitted one
 * that a live server has or is about to receive.
 */
const requiredConfigurations = (cluster: CoreCluster): readonly Configuration[] => {
  const { mostCommitted, network } = cluster
  const { commitIndex } = mostCommitted
  const servers = [...cluster.servers.values()]
  const uncommitted = (prevLogIndex: Index, entries: readonly Entry[]) =>
    entries
      .slice(Math.max(commitIndex - prevLogIndex, 0))
      .filter(isConfigurationEntry)
      .map(({ configuration }) => configuration)
  return [
    configurationUpTo(mostCommitted, commitIndex),
    ...servers.flatMap((s) => uncommitted(s.snapshot.lastIncludedIndex, toEntries(s.log))),
    ...network.flatMap((m) =>
      m.type === 'AppendEntriesRequest' ? uncommitted(m.prevLogIndex, m.entries) : [],
    ),
  ]
}

/**
 * Returns true if each server's applied configuration has a live quorum, as ConfigurationAppliedLate
 * requires. A server that has applied its own removal does not count. If a failed leader's last entry
 * reached only that server, it denies every vote, but never campaigns.
 */
const hasAppliedQuorums = ({ constants, servers, mostCommitted }: CoreCluster): boolean => {
  const committed = configurationUpTo(mostCommitted, mostCommitted.commitIndex)
  const live = [...servers.values()]
  const counted = live
    .filter((s) => isVoter(committed, s.id) || mayCampaign(constants, s))
    .map(({ id }) => id)
  return live.every((s) => isQuorum(configurationOf(constants, s), counted))
}

/** Returns true if the live servers are enough for the cluster to make progress. */
export const mustMakeProgress = (cluster: CoreCluster): boolean =>
  requiredConfigurations(cluster).every((each) => isQuorum(each, [...cluster.servers.keys()])) &&
  (!cluster.constants.options.ConfigurationAppliedLate || hasAppliedQuorums(cluster))

/**
 * Returns a copy of the cluster in which some servers have restarted, and all but a quorum are down.
 * A spare server sometimes stays up, because a learner must catch up too, and a removed server can
 * disrupt the others.
 */
export const chooseSurvivors = (cluster: CoreCluster, rng: Rng): CoreCluster => {
  const ids = [...cluster.servers.keys()]
  let survivors = restrictTo(cluster, ids)
  if (rng.happens(0.5)) survivors.network.length = 0
  for (const [id, server] of cluster.servers)
    if (rng.happens(isWriting(server) ? 0.6 : 0.2)) restart(survivors, id)
  while (ids.length > 0) {
    const [stopped] = ids.splice(rng.below(ids.length), 1)
    if (rng.happens(0.15)) continue
    const live = [...survivors.servers.keys()].filter((id) => id !== stopped)
    const fewer = restrictTo(survivors, live)
    if (mustMakeProgress(fewer)) survivors = fewer
  }
  return survivors
}
