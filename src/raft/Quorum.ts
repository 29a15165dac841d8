/** Quorums (§5.2, §6). Any two quorums of one configuration have a server in common. */
import { type Configuration, isJoint } from './Configuration.ts'
import type { ServerId } from './Scalars.ts'

/** Returns true if `servers` contains more than half of the voting servers. */
const isMajority = (servers: readonly ServerId[], voters: readonly ServerId[]): boolean =>
  voters.filter((id) => servers.includes(id)).length * 2 > voters.length

/**
 * Returns true if `servers` contains a majority of the voters and, in a joint configuration, also a
 * majority of the new voters. Servers that are not voters are ignored.
 */
export const isQuorum = (configuration: Configuration, servers: readonly ServerId[]): boolean =>
  isMajority(servers, configuration.voters) &&
  (!isJoint(configuration) || isMajority(servers, configuration.newVoters))
