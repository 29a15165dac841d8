/** A network partition, which splits a scenario's servers into two sides. */
import type { ServerId } from '../../raft/Scalars.ts'
import { showServers } from '../../trace/RaftValues.ts'

/** The servers that are cut off from all the others. Empty if the network is connected. */
export type Partition = readonly ServerId[]

/** Returns true if a link connects the two sides. A message on such a link is lost on delivery. */
export const crosses = (
  partition: Partition,
  { source, dest }: { readonly source: ServerId; readonly dest: ServerId },
): boolean => partition.includes(source) !== partition.includes(dest)

/** Returns the narration of a change to the given partition. */
export const describePartition = (servers: readonly ServerId[], partition: Partition): string => {
  const others = servers.filter((id) => !partition.includes(id))
  return partition.length === 0
    ? 'the network heals'
    : `a partition separates ${showServers(partition)} from ${showServers(others)}`
}
