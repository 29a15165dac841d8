/** The inputs of the adversary's servers, and the actions that follow each input. */
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  advanceCommitIndex,
  broadcast,
  onAcknowledgment,
  onAppendRequest,
  onSnapshotRequest,
} from './replication.ts'
import { onPreVoteRequest, onPreVoteResponse, onVoteRequest, onVoteResponse } from './voting.ts'
import {
  type AdversaryWorld,
  becomeFollower,
  hasQuorum,
  isVoter,
  termAt,
  type TrueEntry,
  type TrueMessage,
  type TrueServer,
  votersAt,
} from './World.ts'

/** The fields of a trace line that describe the input. */
export type AdversaryInput = Pick<TraceLine, 'action' | 'args' | 'message' | 'reads'>

const HANDLERS = {
  PreVoteRequest: onPreVoteRequest,
  PreVoteResponse: onPreVoteResponse,
  RequestVoteRequest: onVoteRequest,
  RequestVoteResponse: onVoteResponse,
  AppendEntriesRequest: onAppendRequest,
  AppendEntriesResponse: onAcknowledgment,
  InstallSnapshotRequest: onSnapshotRequest,
  InstallSnapshotResponse: onAcknowledgment,
}

export const receive = (
  world: AdversaryWorld,
  server: TrueServer,
  m: TrueMessage,
): AdversaryInput => {
  const { fields } = m
  if (!('type' in fields) || fields.type === 'TimeoutNowRequest')
    throw new Error('the adversary sent a message that it cannot handle')
  const { type, voteGranted } = fields
  const proposed = type === 'PreVoteRequest' || (type === 'PreVoteResponse' && voteGranted === true)
  if (m.term > server.term && !proposed) {
    server.term = m.term
    server.votedFor = null
    becomeFollower(server)
  }
  const ignored =
    m.term < server.term && type.endsWith('Request') && world.has('ignoreStaleRequests')
  if (!ignored) HANDLERS[type](world, server, m)
  return { action: `Handle${type}`, message: fields }
}

export const restart = (world: AdversaryWorld, server: TrueServer): AdversaryInput => {
  becomeFollower(server)
  server.up = true
  if (world.has('forgetVote')) server.votedFor = null
  if (world.has('loseLastEntry')) server.log = server.log.slice(0, -1)
  if (!world.has('persistCommitIndex')) server.commitIndex = server.snapshotIndex
  server.applied = server.log.slice(0, server.snapshotIndex)
  return { action: 'Restart' }
}

export const append = (
  world: AdversaryWorld,
  server: TrueServer,
  content: Omit<TrueEntry, 'term'>,
): void => {
  server.log = [...server.log, { term: server.term, ...content }]
  if (world.has('sendEagerly')) broadcast(world, server)
}

const committedInOwnTerm = (server: TrueServer): boolean =>
  termAt(server, server.commitIndex) === server.term

const isChanging = ({ log, commitIndex }: TrueServer): boolean =>
  log.some((entry, k) => k >= commitIndex && entry.configuration !== undefined)

/** Adds or removes one voter (dissertation §4.1), or returns undefined if the leader must wait. */
export const changeOneServer = (
  world: AdversaryWorld,
  server: TrueServer,
): AdversaryInput | undefined => {
  if (!committedInOwnTerm(server) || (isChanging(server) && !world.has('overlapChanges')))
    return undefined
  const old = votersAt(world, server).voters
  const j = world.dice.among(world.servers)?.id ?? server.id
  const voters = old.includes(j) ? old.filter((id) => id !== j) : [...old, j]
  if (voters.length === 0) return undefined
  append(world, server, { configuration: { voters, newVoters: [] } })
  return { action: old.includes(j) ? 'RemoveServer' : 'AddServer', args: { j } }
}

/** Enters a joint configuration (§6), or returns undefined if the leader must wait. */
export const changeJointly = (
  world: AdversaryWorld,
  server: TrueServer,
): AdversaryInput | undefined => {
  const { voters } = votersAt(world, server)
  const newVoters = world.servers.map(({ id }) => id).filter(() => world.dice.chance(0.6))
  if (isChanging(server) || newVoters.length === 0) return undefined
  const configuration = world.has('skipJointConfiguration')
    ? { voters: newVoters, newVoters: [] }
    : { voters, newVoters }
  append(world, server, { configuration })
  return { action: 'ChangeConfiguration', args: { newVoters } }
}

/** Begins a read (dissertation §6.4), or returns undefined if the leader must wait. */
export const beginRead = (
  world: AdversaryWorld,
  server: TrueServer,
  id: string,
): AdversaryInput | undefined => {
  if (!committedInOwnTerm(server) && !world.has('readBeforeOwnCommit')) return undefined
  server.round++
  server.reads = [...server.reads, { id, index: server.commitIndex, round: server.round }]
  broadcast(world, server)
  return { action: 'BeginReadRound', reads: { begun: [id] } }
}

const serveReads = (world: AdversaryWorld, server: TrueServer): readonly string[] => {
  const ready = server.reads.filter(({ index, round }) => {
    const confirms = (id: string) => id === server.id || (server.peers.get(id)?.round ?? 0) >= round
    const confirmed = world.has('readWithoutQuorum') || hasQuorum(world, server, confirms)
    return confirmed && server.applied.length >= index
  })
  server.reads = server.reads.filter((read) => !ready.includes(read))
  return ready.map(({ id }) => id)
}

/** Takes the internal actions that follow an input, and returns the IDs of the reads served. */
export const settle = (world: AdversaryWorld, server: TrueServer): readonly string[] => {
  if (server.role === 'Leader') {
    advanceCommitIndex(world, server)
    const { newVoters } = votersAt(world, server)
    if (newVoters.length > 0 && !isChanging(server))
      append(world, server, { configuration: { voters: newVoters, newVoters: [] } })
    if (!isVoter(world, server) && !isChanging(server)) becomeFollower(server)
  }
  const { applied, log, commitIndex } = server
  if (commitIndex > applied.length && (!world.has('applyLate') || world.dice.chance(0.4)))
    server.applied = [...applied, ...log.slice(applied.length, commitIndex)]
  return serveReads(world, server)
}
