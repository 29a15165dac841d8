/** What a picture needs to know of a stage, a message or an entry, and the core does not. */
import { isJoint } from '../../../src/raft/Configuration.ts'
import {
  type Entry,
  isConfigurationEntry,
  isRegistration,
  lastTerm,
  sameEntry,
} from '../../../src/raft/Log.ts'
import type { Message } from '../../../src/raft/Message.ts'
import type { Role, Server, ServerId, Term } from '../../../src/raft/Server.ts'
import { configurationOf } from '../../../src/raft/ServerConfiguration.ts'
import type { Past } from '../../../src/sim/Figure3.ts'
import type { Cluster } from '../../../src/sim/scenario/Stage.ts'

/** As many terms as there are colours; then they begin anew. */
const COLOURS = 6

/** @param term null: nobody knows it */
export const colourOf = (term: Term | null): string =>
  `term${term === null || term === 0 ? 0 : ((term - 1) % COLOURS) + 1}`

export const contentOfEntry = (entry: Entry): string => {
  if (isConfigurationEntry(entry))
    return isJoint(entry.configuration) ? 'old + new' : entry.configuration.voters.join(' ')
  if (isRegistration(entry)) return 'session'
  return entry.value ?? '–'
}

/** What has become of an entry, as an onlooker knows who sees all servers. */
export type Fate =
  | 'pending'
  | 'committed'
  /** Another one was committed in its place. */
  | 'wrong'

export interface Box {
  /** null: nobody knows it. */
  readonly entry: Entry | null
  readonly fate: Fate
  /** The entry that was committed here. */
  readonly instead: Entry | null
}

export const boxOf = ({ committed }: Past, entry: Entry, index: number): Box => {
  const known = committed[index - 1]?.entry
  if (known === undefined) return { entry, fate: 'pending', instead: null }
  return sameEntry(known, entry)
    ? { entry, fate: 'committed', instead: null }
    : { entry, fate: 'wrong', instead: known }
}

export type RoleName = Role['_tag'] | 'Down'

/**
 * What a server is, in a word or two.
 *
 * @param votes that a candidate has
 */
export const showRole = (role: RoleName, votes: number | string): string =>
  role === 'PreCandidate' || role === 'Candidate'
    ? `${votes} ${votes === 1 ? 'vote' : 'votes'}`
    : role.toLowerCase()

export const roleOf = (stage: Cluster, id: ServerId): string => {
  const machine = stage.machines[id]
  if (machine?.up !== true) return showRole('Down', 0)
  const { role } = machine.server
  return showRole(role._tag, 'votesGranted' in role ? role.votesGranted.length : 0)
}

/** Who leads the latest term that has a leader who is up. */
export const leaderOf = ({ machines }: Cluster): Server | undefined =>
  Object.values(machines)
    .flatMap(({ server, up }) => (up && server.role._tag === 'Leader' ? [server] : []))
    .toSorted((a, b) => b.currentTerm - a.currentTerm)[0]

/** Each set of servers of which a majority must agree. */
interface Majority {
  readonly voters: readonly ServerId[]
  /** Those that have all that the leader has. */
  readonly having: readonly ServerId[]
}

export const majoritiesIn = (stage: Cluster): readonly Majority[] => {
  const leader = leaderOf(stage)
  if (leader === undefined) return []
  const { voters, newVoters } = configurationOf(stage.constants, leader)
  const hasAll = (id: ServerId): boolean => {
    const log = stage.machines[id]?.server.log
    return log?.length === leader.log.length && lastTerm(log) === lastTerm(leader.log)
  }
  return [voters, newVoters]
    .filter((set) => set.length > 0)
    .map((set) => ({ voters: set, having: set.filter(hasAll) }))
}

export interface Sign {
  /** Of whom it speaks: votes are round, entries are boxes. */
  readonly shape: 'vote' | 'entry'
  readonly text: string
}

export const signOf = (m: Message): Sign => {
  switch (m.type) {
    case 'RequestVoteRequest':
    case 'PreVoteRequest':
      return { shape: 'vote', text: '?' }
    case 'RequestVoteResponse':
    case 'PreVoteResponse':
      return { shape: 'vote', text: m.voteGranted ? '✓' : '✕' }
    case 'TimeoutNowRequest':
      return { shape: 'vote', text: '!' }
    case 'AppendEntriesRequest': {
      const last = m.entries.at(-1)
      return { shape: 'entry', text: last === undefined ? '' : contentOfEntry(last) }
    }
    case 'AppendEntriesResponse':
      return { shape: 'entry', text: m.success ? '✓' : '✕' }
    case 'InstallSnapshotRequest':
      return { shape: 'entry', text: '≡' }
    case 'InstallSnapshotResponse':
      return { shape: 'entry', text: '✓' }
  }
}
