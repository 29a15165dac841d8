/**
 * Derives display properties, such as colors and labels, from servers, messages, and log entries.
 */
import { type Configuration, isJoint } from '../../../src/raft/Configuration.ts'
import {
  type Entry,
  isConfigurationEntry,
  isRegistration,
  sameEntry,
} from '../../../src/raft/Log.ts'
import type { Message } from '../../../src/raft/Message.ts'
import type { ServerId, Term } from '../../../src/raft/Scalars.ts'
import type { Role, Server } from '../../../src/raft/Server.ts'
import type { Cluster } from '../../../src/sim/scenario/Cluster.ts'
import type { Node } from '../../../src/sim/scenario/Node.ts'
import type { RunMoment } from '../../../src/sim/scenario/Run.ts'

/** The number of term colors in playground.css. Higher terms reuse the colors. */
const TERM_COLORS = 8

/** Returns the CSS class that colors a term. Term 0 and an unknown term (null) are gray. */
export const termColorClass = (term: Term | null): string =>
  `term${term === null || term === 0 ? 0 : ((term - 1) % TERM_COLORS) + 1}`

/** Lists the voters, followed by any learners in parentheses. Two sets of voters would not fit. */
const configurationLabel = (configuration: Configuration): string =>
  isJoint(configuration)
    ? 'joint'
    : [...configuration.voters, ...configuration.learners.map((id) => `(${id})`)].join(' ')

/** Returns a server's part in a configuration. In a joint one, names the sets in which it votes. */
export const membershipOf = (configuration: Configuration, id: ServerId): string => {
  const { voters, newVoters, learners } = configuration
  if (newVoters.includes(id)) return voters.includes(id) ? 'both' : 'new'
  if (voters.includes(id)) return isJoint(configuration) ? 'old' : 'voter'
  return learners.includes(id) ? 'learner' : '–'
}

export const entryLabel = (entry: Entry): string => {
  if (isConfigurationEntry(entry)) return configurationLabel(entry.configuration)
  if (isRegistration(entry)) return 'session'
  return entry.value ?? 'no-op'
}

export type EntryStatus =
  | 'pending'
  /** The entry is at or below its server's commitIndex. */
  | 'committed'
  /** The entry is committed, but its server does not know that yet. */
  | 'committedElsewhere'
  /** A safety property is violated, and a different entry was committed at this index. */
  | 'conflicting'

export interface DisplayEntry {
  /** Null if the entry is unknown. */
  readonly entry: Entry | null
  readonly status: EntryStatus
  /** The entry that was committed at this index, if it differs from `entry`. */
  readonly committedEntry: Entry | null
}

/** Returns the box for the entry at `index`, compared with the entry committed there, if any. */
export const boxOf = (
  { history, violated }: RunMoment,
  { commitIndex }: Server,
  entry: Entry,
  index: number,
): DisplayEntry => {
  const known = history.committed[index - 1]?.entry
  const differs = known !== undefined && !sameEntry(known, entry)
  // In a correct run, such an entry is merely stale, and the leader will overwrite it.
  if (differs && violated.length > 0) return { entry, status: 'conflicting', committedEntry: known }
  if (index <= commitIndex) return { entry, status: 'committed', committedEntry: null }
  return {
    entry,
    status: known && !differs ? 'committedElsewhere' : 'pending',
    committedEntry: null,
  }
}

export type DisplayRole = Role['_tag'] | 'Down'

export const showRole = (role: DisplayRole): string =>
  role === 'PreCandidate' ? 'pre-candidate' : role.toLowerCase()

export const roleOf = ({ server, up }: Node): DisplayRole => (up ? server.role._tag : 'Down')

export const runningServers = ({ nodes }: Cluster): readonly Server[] =>
  Object.values(nodes).flatMap(({ server, up }) => (up ? [server] : []))

/** Returns the leader with the highest term, or undefined if none of the servers is a leader. */
export const leaderAmong = (servers: readonly Server[]): Server | undefined =>
  servers
    .filter(({ role }) => role._tag === 'Leader')
    .toSorted((a, b) => b.currentTerm - a.currentTerm)[0]

/** Returns the running leader with the highest term, if any. */
export const leaderOf = (cluster: Cluster): Server | undefined =>
  leaderAmong(runningServers(cluster))

/** Returns the name of the RPC that a message type belongs to, such as "RequestVote". */
export const rpcOf = (type: string): string => type.replace(/(Request|Response)$/, '')

/** Returns the text on a message: its RPC, followed by its number of entries or its result. */
export const captionOf = (m: Message): string => {
  const rpc = rpcOf(m.type)
  if ('voteGranted' in m) return `${rpc} ${m.voteGranted ? '✓' : '✕'}`
  if ('success' in m) return `${rpc} ${m.success ? '✓' : '✕'}`
  return 'entries' in m && m.entries.length > 0 ? `${rpc} +${m.entries.length}` : rpc
}
