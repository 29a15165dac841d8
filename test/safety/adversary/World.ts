/** The true state of the adversary's cluster. */
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { Dice } from './Dice.ts'
import type { AdversarySwitch } from './Switches.ts'

export interface TrueVoters {
  readonly voters: readonly string[]
  /** Empty unless the configuration is joint. */
  readonly newVoters: readonly string[]
}

/** An entry is created once and never copied, so `===` tells whether two entries are the same. */
export interface TrueEntry {
  readonly term: number
  readonly value?: string | null
  readonly configuration?: TrueVoters
}

export interface TrueMessage {
  readonly source: string
  readonly dest: string
  readonly term: number
  /** The message as it appears in the trace. */
  readonly fields: ObservedMessage
  /** The entries of an AppendEntries request, or the entries that a snapshot covers. */
  readonly payload: readonly TrueEntry[]
}

interface PendingRead {
  readonly id: string
  readonly index: number
  readonly round: number
}

/** A leader's view of one follower. */
interface Peer {
  next: number
  match: number
  round: number
}

export interface TrueServer {
  readonly id: string
  up: boolean
  term: number
  votedFor: string | null
  role: 'Follower' | 'PreCandidate' | 'Candidate' | 'Leader'
  /** The whole log, including the entries that the snapshot covers. Never mutated in place. */
  log: readonly TrueEntry[]
  snapshotIndex: number
  commitIndex: number
  /** The state machine, which is the list of applied entries. */
  applied: readonly TrueEntry[]
  votes: Set<string>
  peers: Map<string, Peer>
  round: number
  reads: readonly PendingRead[]
}

export interface AdversaryWorld {
  readonly dice: Dice
  readonly has: (name: AdversarySwitch) => boolean
  readonly servers: readonly TrueServer[]
  readonly initialVoters: readonly string[]
  /** The messages that the current step has sent. */
  outbox: TrueMessage[]
}

export const createServer = (id: string): TrueServer => ({
  id,
  up: true,
  term: 0,
  votedFor: null,
  role: 'Follower',
  log: [],
  snapshotIndex: 0,
  commitIndex: 0,
  applied: [],
  votes: new Set(),
  peers: new Map(),
  round: 0,
  reads: [],
})

export const termAt = (server: TrueServer, index: number): number =>
  server.log[index - 1]?.term ?? 0

export const endOfLog = (server: TrueServer) => ({
  lastLogIndex: server.log.length,
  lastLogTerm: termAt(server, server.log.length),
})

/** Returns the latest configuration in the first `length` entries of the server's log. */
export const votersAt = (
  world: AdversaryWorld,
  { log }: TrueServer,
  length = log.length,
): TrueVoters =>
  log.findLast((entry, k) => k < length && entry.configuration !== undefined)?.configuration ?? {
    voters: world.initialVoters,
    newVoters: [],
  }

export const snapshotOf = (world: AdversaryWorld, server: TrueServer) => ({
  lastIncludedIndex: server.snapshotIndex,
  lastIncludedTerm: termAt(server, server.snapshotIndex),
  configuration: votersAt(world, server, server.snapshotIndex),
})

export const isVoter = (world: AdversaryWorld, server: TrueServer, id = server.id): boolean => {
  const { voters, newVoters } = votersAt(world, server)
  return voters.includes(id) || newVoters.includes(id)
}

/** Returns true if the servers that agree, plus `extra`, are a quorum of the server's voters. */
export const hasQuorum = (
  world: AdversaryWorld,
  server: TrueServer,
  agrees: (id: string) => boolean,
  extra = 0,
): boolean => {
  const { voters, newVoters } = votersAt(world, server)
  const majority = (ids: readonly string[]) => 2 * (ids.filter(agrees).length + extra) > ids.length
  if (newVoters.length === 0) return majority(voters)
  return majority(newVoters) && (world.has('ignoreOldVoters') || majority(voters))
}

export const send = (
  world: AdversaryWorld,
  server: TrueServer,
  dest: string,
  body: ObservedMessage,
  payload: readonly TrueEntry[] = [],
): void => {
  const envelope = { source: server.id, dest, term: body.term ?? server.term }
  world.outbox.push({ ...envelope, fields: { ...body, ...envelope }, payload })
}

export const becomeFollower = (server: TrueServer): void => {
  server.role = 'Follower'
  server.votes = new Set()
  server.peers = new Map()
  server.round = 0
  server.reads = []
}
