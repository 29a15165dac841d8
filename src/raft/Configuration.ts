/**
 * Cluster configurations (§6, dissertation chapter 4). A configuration lists the servers that vote
 * and the servers that only replicate the log. A joint configuration (C-old,new in the paper)
 * requires separate majorities of the old and new voters.
 */
import type { ServerId } from './Scalars.ts'

/** The membership of a cluster. Each list is sorted and has no duplicates. */
export interface Configuration {
  readonly voters: readonly ServerId[]
  /** The voters of C-new in a joint configuration. Empty otherwise. */
  readonly newVoters: readonly ServerId[]
  /** Non-voting members, which receive log entries but do not count toward any majority. */
  readonly learners: readonly ServerId[]
}

/** Returns the ids sorted and without duplicates, so that equal sets are equal arrays. */
export const serverSet = (servers: readonly ServerId[]): readonly ServerId[] =>
  [...new Set(servers)].toSorted()

const union = (a: readonly ServerId[], b: readonly ServerId[]): readonly ServerId[] =>
  b.length === 0 ? a : serverSet([...a, ...b])

export const withServer = (servers: readonly ServerId[], id: ServerId): readonly ServerId[] =>
  union(servers, [id])

export const withoutServers = (
  servers: readonly ServerId[],
  others: readonly ServerId[],
): readonly ServerId[] => servers.filter((id) => !others.includes(id))

/** Returns the configuration with these voters, no learners and no change in progress. */
export const stable = (voters: readonly ServerId[]): Configuration => ({
  voters: serverSet(voters),
  newVoters: [],
  learners: [],
})

export const isJoint = ({ newVoters }: Configuration): boolean => newVoters.length > 0

/** Returns all servers that vote, including the new voters of a joint configuration. */
export const votersOf = ({ voters, newVoters }: Configuration): readonly ServerId[] =>
  union(voters, newVoters)

/** Returns all servers that receive the log: old voters, new voters and learners. */
export const membersOf = (configuration: Configuration): readonly ServerId[] =>
  union(votersOf(configuration), configuration.learners)

export const isVoter = ({ voters, newVoters }: Configuration, id: ServerId): boolean =>
  voters.includes(id) || newVoters.includes(id)

export const sameServers = (a: readonly ServerId[], b: readonly ServerId[]): boolean =>
  a.length === b.length && a.every((id, k) => id === b[k])

export const sameConfiguration = (a: Configuration, b: Configuration): boolean =>
  sameServers(a.voters, b.voters) &&
  sameServers(a.newVoters, b.newVoters) &&
  sameServers(a.learners, b.learners)
