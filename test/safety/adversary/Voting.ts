/** The adversary's elections (§5.2, §5.4.1 and dissertation §9.6). */
import { broadcast } from './Replication.ts'
import {
  type AdversaryWorld,
  becomeFollower,
  endOfLog,
  hasQuorum,
  isVoter,
  loadSnapshot,
  send,
  type TrueMessage,
  type TrueServer,
  wasRecovered,
} from './World.ts'

/** Takes the role of leader, and resets the state of each follower. */
export const assumeLeadership = (world: AdversaryWorld, server: TrueServer): void => {
  server.role = 'Leader'
  server.reads = []
  server.votes = new Set()
  world.leaderTerm = Math.max(world.leaderTerm, server.term)
  for (const { id } of world.servers) {
    const match = world.has('keepMatchIndex') ? (server.peers.get(id)?.match ?? 0) : 0
    if (id !== server.id) server.peers.set(id, { next: server.log.length + 1, match, round: 0 })
  }
}

const becomeLeader = (world: AdversaryWorld, server: TrueServer): void => {
  assumeLeadership(world, server)
  if (world.has('commitOnElection')) server.commitIndex = server.log.length
  if (world.has('replayOnElection')) loadSnapshot(server)
  if (world.has('LeaderNoOp')) server.log = [...server.log, { term: server.term, value: null }]
  if (world.has('sendEagerly')) broadcast(world, server)
}

const tally = (world: AdversaryWorld, server: TrueServer): void => {
  if (!hasQuorum(world, server, (id) => server.votes.has(id))) return
  if (server.role === 'PreCandidate') campaign(world, server, false)
  else becomeLeader(world, server)
}

const claimedLogEnd = ({ has }: AdversaryWorld, server: TrueServer) => {
  const end = endOfLog(server)
  if (has('claimNextIndex')) return { ...end, lastLogIndex: end.lastLogIndex + 1 }
  if (has('claimCurrentTerm') && end.lastLogIndex > 0)
    return { ...end, lastLogTerm: server.term - 1 }
  const isStale = has('claimLostEntries') && wasRecovered(server, end.lastLogIndex)
  return isStale ? endOfLog(server.crash ?? server) : end
}

/** Starts an election, or a round of pre-votes. */
export const campaign = (world: AdversaryWorld, server: TrueServer, preVote: boolean): void => {
  const term = server.term + 1
  server.role = preVote ? 'PreCandidate' : 'Candidate'
  server.votes = new Set([server.id])
  server.deferred = undefined
  if (!preVote) {
    server.term = term
    server.votedFor = server.id
  }
  const type = preVote ? 'PreVoteRequest' : 'RequestVoteRequest'
  for (const { id } of world.servers)
    if (id !== server.id && isVoter(world, server, id))
      send(world, server, id, { type, term, ...claimedLogEnd(world, server) })
  tally(world, server)
}

const acceptsLog = (world: AdversaryWorld, server: TrueServer, request: TrueMessage): boolean => {
  const { lastLogIndex = 0, lastLogTerm = 0 } = request.fields
  const own = endOfLog(server)
  if (world.has('voteForAnyLog')) return true
  if (world.has('ignoreRecoveredLog') && wasRecovered(server, own.lastLogIndex)) return true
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
  else if (world.has('clearVoteOnDenial') && server.role === 'Follower') server.votedFor = null
  send(world, server, m.source, { type: 'RequestVoteResponse', voteGranted })
}

const count = (world: AdversaryWorld, server: TrueServer, m: TrueMessage): void => {
  if (m.fields.voteGranted !== true) return
  server.votes.add(m.source)
  tally(world, server)
}

export const onVoteResponse = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  if (server.role !== 'Candidate') return
  if (m.term === server.term || world.has('countStaleVotes')) count(world, server, m)
  if (m.fields.voteGranted === false && world.has('revertTermWhenDenied')) {
    server.term--
    becomeFollower(server)
  }
}

export const onPreVoteResponse = (world: AdversaryWorld, server: TrueServer, m: TrueMessage) => {
  const late = server.role === 'Candidate' && m.term === server.term
  const awaited = server.role === 'PreCandidate' && m.term === server.term + 1
  if (awaited || (late && world.has('countPreVotesAsVotes'))) count(world, server, m)
}
