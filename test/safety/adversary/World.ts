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
  /** The part of the state machine that a snapshot chunk carries. */
  readonly chunk?: readonly string[]
  /** The voters that a snapshot records. */
  readonly voters?: TrueVoters
}

interface PendingRead {
  readonly id: string
  readonly index: number
  /** The round of heartbeats that must confirm a leader's read, or 0 if none is needed. */
  readonly round: number
}

/** A command whose client waits for its result. */
export interface WaitingCommand {
  readonly entry: TrueEntry
  readonly index: number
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
  /** The length of the prefix of the log that is on disk. */
  durableIndex: number
  /** The server's own record of `durableIndex`. Only a bug makes the two differ. */
  synced: number
  /** The acknowledgment that a follower sends when its pending writes complete. */
  deferred: { readonly dest: string; readonly index: number } | undefined
  /** The log at the last crash, and the length of the log that the server recovered from it. */
  crash: { readonly log: readonly TrueEntry[]; readonly recovered: number } | undefined
  snapshotIndex: number
  snapshotState: readonly string[]
  snapshotVoters: TrueVoters
  /** The first chunk of a snapshot whose second chunk has not arrived. */
  firstChunk: TrueMessage | undefined
  commitIndex: number
  applied: readonly TrueEntry[]
  /** The state machine, to which each applied entry adds one item. */
  machine: readonly string[]
  votes: Set<string>
  peers: Map<string, Peer>
  round: number
  reads: readonly PendingRead[]
  waiting: readonly WaitingCommand[]
}

export interface AdversaryWorld {
  readonly dice: Dice
  readonly has: (name: AdversarySwitch) => boolean
  readonly servers: readonly TrueServer[]
  readonly initialVoters: readonly string[]
  /** The messages that the current step has sent. */
  outbox: TrueMessage[]
  /** The highest term with a leader. It stands in for the clocks that make a lease expire. */
  leaderTerm: number
  /** The highest commitIndex so far. It stands in for the read index that a follower requests. */
  readIndex: number
}

export const createServer = (id: string, voters: readonly string[]): TrueServer => ({
  id,
  up: true,
  term: 0,
  votedFor: null,
  role: 'Follower',
  log: [],
  durableIndex: 0,
  synced: 0,
  deferred: undefined,
  crash: undefined,
  snapshotIndex: 0,
  snapshotState: [],
  snapshotVoters: { voters, newVoters: [] },
  firstChunk: undefined,
  commitIndex: 0,
  applied: [],
  machine: [],
  votes: new Set(),
  peers: new Map(),
  round: 0,
  reads: [],
  waiting: [],
})

export const termAt = (server: TrueServer, index: number): number =>
  server.log[index - 1]?.term ?? 0

export const endOfLog = ({ log }: Pick<TrueServer, 'log'>) => ({
  lastLogIndex: log.length,
  lastLogTerm: log.at(-1)?.term ?? 0,
})

/** Returns true if the server has restarted, and read the log through `index` from its disk. */
export const wasRecovered = ({ crash }: TrueServer, index: number): boolean =>
  crash !== undefined && index <= crash.recovered

/** Returns true if a leader takes the entry at `index` to be from its own term. */
export const isOwnEntry = (world: AdversaryWorld, server: TrueServer, index: number): boolean =>
  termAt(server, world.has('checkTermOfLastEntry') ? server.log.length : index) === server.term ||
  (world.has('adoptRecoveredEntries') && wasRecovered(server, index))

/** Removes the entries after `length`, except for those in the snapshot. */
export const truncate = (world: AdversaryWorld, server: TrueServer, length: number): void => {
  const kept = Math.max(length, server.snapshotIndex)
  if (kept >= server.log.length) return
  server.log = server.log.slice(0, kept)
  server.durableIndex = Math.min(server.durableIndex, kept)
  if (!world.has('keepSyncedAfterTruncation')) server.synced = Math.min(server.synced, kept)
}

/** Writes the log through `index` to disk. */
export const sync = (server: TrueServer, index = server.log.length): void => {
  server.durableIndex = Math.max(server.durableIndex, Math.min(index, server.log.length))
  server.synced = Math.max(server.synced, server.durableIndex)
}

/** Resets the state machine to the snapshot. */
export const loadSnapshot = (server: TrueServer): void => {
  server.applied = server.log.slice(0, server.snapshotIndex)
  server.machine = server.snapshotState
}

/** Returns the latest configuration in the first `length` entries of the server's log. */
export const votersAt = (
  world: AdversaryWorld,
  { log }: Pick<TrueServer, 'log'>,
  length = log.length,
): TrueVoters =>
  log.findLast((entry, k) => k < length && entry.configuration !== undefined)?.configuration ?? {
    voters: world.initialVoters,
    newVoters: [],
  }

/** Returns the server's log without the configurations that a bug makes the server overlook. */
export const noticedChanges = ({ has }: AdversaryWorld, server: TrueServer) => ({
  log: server.log.map((entry, k): TrueEntry =>
    (has('ignoreInheritedChanges') && entry.term < server.term) ||
    (has('ignoreRecoveredChanges') && wasRecovered(server, k + 1))
      ? { term: entry.term }
      : entry,
  ),
})

export const snapshotOf = (server: TrueServer) => ({
  lastIncludedIndex: server.snapshotIndex,
  lastIncludedTerm: termAt(server, server.snapshotIndex),
  configuration: server.snapshotVoters,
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
  contents: Pick<TrueMessage, 'payload' | 'chunk' | 'voters'> = { payload: [] },
): void => {
  const envelope = { source: server.id, dest, term: body.term ?? server.term }
  world.outbox.push({ ...envelope, fields: { ...body, ...envelope }, ...contents })
}

export const becomeFollower = (server: TrueServer): void => {
  server.role = 'Follower'
  server.votes = new Set()
  server.round = 0
  server.reads = server.reads.filter(({ round }) => round === 0)
  server.deferred = undefined
}

/** Accepts `leader` as the leader of the server's term. */
export const follow = (world: AdversaryWorld, server: TrueServer, leader: string): void => {
  if (world.has('clearVoteOnHeartbeat')) server.votedFor = null
  becomeFollower(server)
  if (world.has('recordLeaderAsVote')) server.votedFor ??= leader
}
