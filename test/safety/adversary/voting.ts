/** The adversary's elections (§5.2, §5.4.1 and dissertation §9.6). */
import { broadcast } from './replication.ts'
import {
  type AdversaryWorld,
  endOfLog,
  hasQuorum,
  isVoter,
  send,
  type TrueMessage,
  type TrueServer,
} from './World.ts'

const becomeLeader = (world: AdversaryWorld, server: TrueServer): void => {
  server.role = 'Leader'
  server.votes = new Set()
  for (const { id } of world.servers)
    if (id !== server.id) server.peers.set(id, { next: server.log.length + 1, match: 0, round: 0 })
  if (world.has('LeaderNoOp')) server.log = [...server.log, { term: server.term, value: null }]
  if (world.has('sendEagerly')) broadcast(world, server)
}

const tally = (world: AdversaryWorld, server: TrueServer): void => {
  if (!hasQuorum(world, server, (id) => server.votes.has(id))) return
  if (server.role === 'PreCandidate') campaign(world, server, false)
  else becomeLeader(world, server)
}

/** Starts an election, or a round of pre-votes. */
export const campaign = (world: AdversaryWorld, server: TrueServer, preVote: boolean): void => {
  const term = server.term + 1
  server.role = preVote ? 'PreCandidate' : 'Candidate'
  server.votes = new Set([server.id])
  if (!preVote) {
    server.term = term
    server.votedFor = server.id
  }
  const type = preVote ? 'PreVoteRequest' : 'RequestVoteRequest'
  for (const { id } of world.servers)
    if (id !== server.id && isVoter(world, server, id))
      send(world, server, id, { type, term, ...endOfLog(server) })
  tally(world, server)
}

const acceptsLog = (world: AdversaryWorld, server: TrueServer, request: TrueMessage): boolean => {
  const { lastLogIndex = 0, lastLogTerm = 0 } = request.fields
  const own = endOfLog(server)
  if (world.has('voteForAnyLog')) return true
  if (world.has('denyFreeVote') && world.dice.chance(0.15)) return false
  return lastLogTerm === own.lastLogTerm || world.has('compareLogsByLength')
    ? lastLogIndex >= own.lastLogIndex
    : lastLogTerm > own.lastLogTerm
}

export const onPreVoteRequest = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const voteGranted = m.term > server.term && acceptsLog(world, server, m)
  const term = voteGranted ? m.term : server.term
  send(world, server, m.source, { type: 'PreVoteResponse', term, voteGranted })
}

export const onVoteRequest = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const free = server.votedFor === null || server.votedFor === m.source || world.has('voteTwice')
  const voteGranted = m.term === server.term && free && acceptsLog(world, server, m)
  if (voteGranted) server.votedFor = m.source
  send(world, server, m.source, { type: 'RequestVoteResponse', voteGranted })
}

const count = (world: AdversaryWorld, server: TrueServer, m: TrueMessage): void => {
  if (m.fields.voteGranted !== true) return
  server.votes.add(m.source)
  tally(world, server)
}

export const onVoteResponse = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  if (server.role === 'Candidate' && (m.term === server.term || world.has('countStaleVotes')))
    count(world, server, m)
}

export const onPreVoteResponse = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const late = server.role === 'Candidate' && m.term === server.term
  const awaited = server.role === 'PreCandidate' && m.term === server.term + 1
  if (awaited || (late && world.has('countPreVotesAsVotes'))) count(world, server, m)
}
