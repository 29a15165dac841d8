/** A scripted cluster of three servers that logs its steps. It shares no code with the core or the checker. */
import type { ActionName } from '../../../src/raft/Actions.ts'
import type { ObservedEntry, ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'

export const SERVERS = ['s1', 's2', 's3'] as const

type Id = (typeof SERVERS)[number]

interface ScriptedServer {
  role: 'Follower' | 'PreCandidate' | 'Candidate' | 'Leader'
  currentTerm: number
  votedFor: Id | null
  readonly log: ObservedEntry[]
  /** The number of entries that earlier lines have shown. */
  shown: number
  snapshotIndex: number
  durableIndex: number
  commitIndex: number
  lastApplied: number
}

export interface ScriptedCluster {
  readonly has: (option: string) => boolean
  readonly servers: Readonly<Record<Id, ScriptedServer>>
  readonly lines: TraceLine[]
}

export const createScriptedCluster = (options: readonly string[]): ScriptedCluster => {
  const server = (): ScriptedServer => ({
    role: 'Follower',
    currentTerm: 0,
    votedFor: null,
    log: [],
    shown: 0,
    snapshotIndex: 0,
    durableIndex: 0,
    commitIndex: 0,
    lastApplied: 0,
  })
  const servers = { s1: server(), s2: server(), s3: server() }
  return { has: (option) => options.includes(option), servers, lines: [] }
}

const termAt = ({ log }: ScriptedServer, index: number): number => log[index - 1]?.term ?? 0

/** Logs a step with the server's current state. */
export const logStep = (
  { has, servers, lines }: ScriptedCluster,
  id: Id,
  action: ActionName | readonly ActionName[],
  more: Partial<TraceLine> = {},
): void => {
  const server = servers[id]
  const { log, shown, snapshotIndex, durableIndex, ...variables } = server
  const state = {
    ...variables,
    lastLogIndex: log.length,
    lastLogTerm: termAt(server, log.length),
    ...(shown < log.length && { logTail: { from: shown + 1, entries: log.slice(shown) } }),
    ...(has('AsynchronousStorage') && { durableIndex }),
    ...(snapshotIndex > 0 && { snapshot: { lastIncludedIndex: snapshotIndex } }),
  }
  server.shown = log.length
  const names = typeof action === 'string' ? { action } : { actions: action }
  lines.push({ server: id, ...names, sent: [], state, ...more })
}

/** Makes `id` the leader of the next term, with the vote of `voter`. */
export const elect = (cluster: ScriptedCluster, id: Id, voter: Id): void => {
  const [server, other] = [cluster.servers[id], cluster.servers[voter]]
  const term = Math.max(server.currentTerm, other.currentTerm) + 1
  const end = { lastLogIndex: server.log.length, lastLogTerm: termAt(server, server.log.length) }
  const ask = { type: 'RequestVoteRequest', source: id, dest: voter, term, ...end } as const
  const vote = {
    type: 'RequestVoteResponse',
    source: voter,
    dest: id,
    term,
    voteGranted: true,
  } as const
  if (cluster.has('PreVote')) {
    const preAsk = { ...ask, type: 'PreVoteRequest' } as const
    const preVote = { ...vote, type: 'PreVoteResponse' } as const
    server.role = 'PreCandidate'
    logStep(cluster, id, 'BecomePreCandidate', { sent: [preAsk] })
    logStep(cluster, voter, 'HandlePreVoteRequest', { message: preAsk, sent: [preVote] })
    Object.assign(server, { role: 'Candidate', currentTerm: term, votedFor: id })
    logStep(cluster, id, 'HandlePreVoteResponse', { message: preVote, sent: [ask] })
  } else {
    Object.assign(server, { role: 'Candidate', currentTerm: term, votedFor: id })
    logStep(cluster, id, 'Timeout', { sent: [ask] })
  }
  Object.assign(other, { role: 'Follower', currentTerm: term, votedFor: id })
  logStep(cluster, voter, 'HandleRequestVoteRequest', { message: ask, sent: [vote] })
  server.role = 'Leader'
  if (cluster.has('LeaderNoOp')) server.log.push({ term, value: null })
  logStep(cluster, id, 'HandleRequestVoteResponse', { message: vote })
}

/** Appends commands to a leader's log, without logging a step. */
export const addCommands = (cluster: ScriptedCluster, id: Id, count: number): void => {
  const { log, currentTerm: term } = cluster.servers[id]
  for (let k = 0; k < count; k++) log.push({ term, value: `v${term}.${log.length}` })
}

/** Returns the request with the leader's entries after index `before`, through index `last`. */
export const requestOf = (
  { servers }: ScriptedCluster,
  [source, dest]: readonly [Id, Id],
  before: number,
  last = servers[source].log.length,
): ObservedMessage => ({
  type: 'AppendEntriesRequest',
  source,
  dest,
  term: servers[source].currentTerm,
  prevLogIndex: before,
  prevLogTerm: termAt(servers[source], before),
  entries: servers[source].log.slice(before, last),
  leaderCommit: servers[source].commitIndex,
})

/** Makes a request's recipient a follower of its sender. */
export const follow = ({ servers }: ScriptedCluster, { dest, term = 0 }: ObservedMessage) => {
  const server = servers[dest as Id]
  if (term > server.currentTerm) server.votedFor = null
  return Object.assign(server, { role: 'Follower', currentTerm: term })
}

/** Returns the successful response to a request. */
export const responseTo = (request: ObservedMessage, matchIndex: number): ObservedMessage => ({
  type: 'AppendEntriesResponse',
  source: request.dest as Id,
  dest: request.source as Id,
  term: request.term ?? 0,
  success: true,
  matchIndex,
})

/**
 * Lets a follower accept a request, and apply the entries that it commits. Returns the response.
 *
 * @param corrupt changes the follower's state before it is logged
 */
export const accept = (
  cluster: ScriptedCluster,
  request: ObservedMessage,
  corrupt?: (server: ScriptedServer) => void,
): ObservedMessage => {
  const { prevLogIndex = 0, entries = [], leaderCommit = 0 } = request
  const server = follow(cluster, request)
  const last = prevLogIndex + entries.length
  if (entries.length > 0) {
    server.log.length = server.shown = prevLogIndex
    for (const entry of entries) server.log.push(entry)
    server.durableIndex = Math.min(server.durableIndex, prevLogIndex)
  }
  server.lastApplied = server.commitIndex = Math.max(
    server.commitIndex,
    Math.min(leaderCommit, last),
  )
  corrupt?.(server)
  const durable = cluster.has('AsynchronousStorage') ? server.durableIndex : last
  const response = responseTo(request, Math.min(last, durable))
  logStep(cluster, request.dest as Id, 'HandleAppendEntriesRequest', {
    message: request,
    sent: [response],
  })
  return response
}

/** Lets a follower write every entry in one sync, if its writes are asynchronous. Returns its response. */
export const syncFollower = (
  cluster: ScriptedCluster,
  request: ObservedMessage,
): ObservedMessage => {
  const server = cluster.servers[request.dest as Id]
  server.durableIndex = server.log.length
  const response = responseTo(request, server.log.length)
  if (cluster.has('AsynchronousStorage'))
    logStep(cluster, request.dest as Id, 'CompleteWrite', { sent: [response] })
  return response
}

/** Delivers a request, and returns the response that acknowledges all of its entries. */
export const replicate = (cluster: ScriptedCluster, request: ObservedMessage): ObservedMessage => {
  accept(cluster, request)
  return syncFollower(cluster, request)
}

/**
 * Lets a leader receive a response, and commit and apply its whole log in one step. With asynchronous writes,
 * that step is the sync that follows the response.
 */
export const commitAll = (
  cluster: ScriptedCluster,
  response: ObservedMessage,
  { applies = true } = {},
): void => {
  const id = response.dest as Id
  const server = cluster.servers[id]
  const isWriting = cluster.has('AsynchronousStorage') && server.durableIndex < server.log.length
  if (isWriting) logStep(cluster, id, 'HandleAppendEntriesResponse', { message: response })
  server.durableIndex = server.commitIndex = server.log.length
  if (applies) server.lastApplied = server.commitIndex
  if (isWriting) logStep(cluster, id, 'CompleteWrite')
  else logStep(cluster, id, 'HandleAppendEntriesResponse', { message: response })
}
