/**
 * A small Raft implementation (leader election, log replication, and restarts) with an adapter for
 * the protocol in docs/reference/adapter-protocol.md. Test it with:
 *
 *   raft-conformance fuzz --adapter "node examples/adapters/raft.mjs"
 *
 * Unlike raft.py, this example models a system that has one sender thread per peer. Handling an
 * input sends at most a response, and RequestVote and AppendEntries are separate events.
 *
 * Set RAFT_BUG to a name from BUGS to inject that bug.
 */
import process from 'node:process'
import { createInterface } from 'node:readline'

const BUGS = {
  VoteNotOnDisk: 'a server forgets its vote when it restarts, so it can vote twice in one term',
  LongestLogWins: 'a voter compares only log lengths and ignores the term of the last entry',
  MatchesWholeLog: 'a follower acknowledges entries beyond those in the request',
}
const BUG = process.env.RAFT_BUG ?? ''
if (BUG !== '' && !Object.hasOwn(BUGS, BUG)) {
  process.stderr.write(`RAFT_BUG is ${BUG}, expected one of ${Object.keys(BUGS).join(', ')}\n`)
  process.exit(2)
}

const fillWith = (names, value) => Object.fromEntries(names.map((name) => [name, value]))

const newServer = (name, names, noOp) => {
  const peers = names.filter((other) => other !== name)
  return follower({ name, peers, noOp, currentTerm: 0, votedFor: null, log: [], ...volatile })
}
const volatile = { commitIndex: 0, lastApplied: 0, waiting: [] }
const follower = (s) => ({
  ...s,
  role: 'Follower',
  votesGranted: [],
  nextIndex: fillWith(s.peers, 1),
  matchIndex: fillWith(s.peers, 0),
})

/** Stands in for choosing a new random deadline. The adapter reports and clears the flag. */
const resetTimer = (s) => ({ ...s, electionTimerReset: true })

const termAt = ({ log }, index) => (index === 0 ? 0 : log[index - 1].term)
const isMajority = ({ peers }, count) => 2 * count > peers.length + 1
const message = (s, type, dest, fields) => ({
  type,
  source: s.name,
  dest,
  term: s.currentTerm,
  ...fields,
})

/** Starts an election for the next term (§5.2). */
const timeout = (s) =>
  leadIfElected({
    ...resetTimer(follower(s)),
    role: 'Candidate',
    currentTerm: s.currentTerm + 1,
    votedFor: s.name,
    votesGranted: [s.name],
  })

const leadIfElected = (s) => {
  if (s.role !== 'Candidate' || !isMajority(s, s.votesGranted.length)) return s
  const nextIndex = fillWith(s.peers, s.log.length + 1)
  return append({ ...follower(s), role: 'Leader', nextIndex }, s.noOp ? [null] : [])
}

const append = (s, values) =>
  commit({ ...s, log: [...s.log, ...values.map((value) => ({ term: s.currentTerm, value }))] })

/** Appends a command, whose client then waits for its result. */
const submit = (s, command) => {
  const waiting = [...s.waiting, { command, index: s.log.length + 1, term: s.currentTerm }]
  return append({ ...s, waiting }, [command])
}

/**
 * Returns the server's new state, and the results for the clients whose index has been applied. A
 * command has failed if another leader's entry took its place (§8).
 */
const completeCommands = (s) => {
  const due = s.waiting.filter(({ index }) => index <= s.lastApplied)
  if (due.length === 0) return [s]
  const results = { succeeded: [], failed: [] }
  for (const { command, index, term } of due)
    results[termAt(s, index) === term ? 'succeeded' : 'failed'].push(command)
  return [{ ...s, waiting: s.waiting.filter((each) => !due.includes(each)) }, results]
}

/** Commits the leader's last entry from its current term that is stored on a majority (§5.4.2). */
const commit = (s) => {
  if (s.role !== 'Leader') return s
  const replicas = (index) => Object.values(s.matchIndex).filter((match) => match >= index).length
  for (let index = s.log.length; index > s.commitIndex; index--)
    if (termAt(s, index) === s.currentTerm && isMajority(s, 1 + replicas(index)))
      return { ...s, commitIndex: index, lastApplied: index }
  return s
}

/** Message handlers. Each returns the server's new state, followed by its response, if any. */
const handlers = {
  RequestVoteRequest: (s, m) => {
    const last = termAt(s, s.log.length)
    const upToDate =
      m.lastLogTerm === last || BUG === 'LongestLogWins'
        ? m.lastLogIndex >= s.log.length
        : m.lastLogTerm > last
    const canVote = s.votedFor === null || s.votedFor === m.source
    const voteGranted = m.term === s.currentTerm && upToDate && canVote
    const after = voteGranted ? resetTimer({ ...s, votedFor: m.source }) : s
    return [after, message(after, 'RequestVoteResponse', m.source, { voteGranted })]
  },
  RequestVoteResponse: (s, m) => {
    if (s.role !== 'Candidate' || m.term < s.currentTerm || !m.voteGranted) return [s]
    return [leadIfElected({ ...s, votesGranted: [...new Set([...s.votesGranted, m.source])] })]
  },
  AppendEntriesRequest: (s, m) => {
    const respond = (after, success, matchIndex) => [
      after,
      message(after, 'AppendEntriesResponse', m.source, { success, matchIndex }),
    ]
    if (m.term < s.currentTerm) return respond(s, false, 0)
    const asFollower = resetTimer(follower(s))
    if (m.prevLogIndex > s.log.length || termAt(s, m.prevLogIndex) !== m.prevLogTerm)
      return respond(asFollower, false, 0)
    const lastNew = m.prevLogIndex + m.entries.length
    const firstNew = m.entries.findIndex(({ term }, k) => s.log[m.prevLogIndex + k]?.term !== term)
    const keep = m.prevLogIndex + firstNew
    const log = firstNew === -1 ? s.log : [...s.log.slice(0, keep), ...m.entries.slice(firstNew)]
    const commitIndex = Math.max(s.commitIndex, Math.min(m.leaderCommit, lastNew))
    const matchIndex = BUG === 'MatchesWholeLog' ? log.length : lastNew
    return respond({ ...asFollower, log, commitIndex, lastApplied: commitIndex }, true, matchIndex)
  },
  AppendEntriesResponse: (s, m) => {
    if (s.role !== 'Leader' || m.term < s.currentTerm) return [s]
    const [next, match] = [s.nextIndex[m.source], s.matchIndex[m.source]]
    const matchIndex = { ...s.matchIndex, [m.source]: Math.max(match, m.matchIndex) }
    const nextIndex = m.success ? Math.max(next, m.matchIndex + 1) : Math.max(next - 1, match + 1)
    return [commit({ ...s, matchIndex, nextIndex: { ...s.nextIndex, [m.source]: nextIndex } })]
  },
}

/** Handles a message, first adopting the message's term if it is higher (§5.1). */
const receive = (s, m) => {
  const hasHigherTerm = m.term > s.currentTerm
  const current = hasHigherTerm ? { ...follower(s), currentTerm: m.term, votedFor: null } : s
  const stepsDown = hasHigherTerm && s.role === 'Leader'
  return handlers[m.type](stepsDown ? resetTimer(current) : current, m)
}

// Request builders. The sender for peer j calls one on a RequestVote or AppendEntries event.

const requestVote = (s, j) =>
  message(s, 'RequestVoteRequest', j, {
    lastLogIndex: s.log.length,
    lastLogTerm: termAt(s, s.log.length),
  })

const appendEntries = (s, j, n) => {
  const prevLogIndex = s.nextIndex[j] - 1
  return message(s, 'AppendEntriesRequest', j, {
    prevLogIndex,
    prevLogTerm: termAt(s, prevLogIndex),
    entries: s.log.slice(prevLogIndex, prevLogIndex + n),
    leaderCommit: s.commitIndex,
  })
}

const restart = (s) => {
  const votedFor = BUG === 'VoteNotOnDisk' ? null : s.votedFor
  return resetTimer(follower({ ...s, ...volatile, votedFor }))
}

// The adapter. The rest of this file connects the implementation to `raft-conformance fuzz`.

const DOES = ['UpdateTerm', 'BecomeLeader', 'AdvanceCommitIndex', 'ApplyEntry']

/** Returns the server's new state and any sent message, or undefined for an unknown event. */
const handleEvent = (s, { action, args, message: received }) => {
  if (received !== undefined) return receive(s, received)
  switch (action) {
    case 'Timeout':
      return [timeout(s)]
    case 'RequestVote':
      return [s, requestVote(s, args.j)]
    case 'AppendEntries':
      return [s, appendEntries(s, args.j, args.n)]
    case 'ClientRequest':
      return [submit(s, args.v)]
    case 'Restart':
      return [restart(s)]
    default:
      return undefined
  }
}

const cluster = new Map()
let settings = { servers: [], options: [] }

const initialize = () => {
  const unsupported = settings.options.find((name) => name !== 'LeaderNoOp')
  if (unsupported !== undefined) return { refused: `${unsupported} is not implemented` }
  const noOp = settings.options.includes('LeaderNoOp')
  for (const name of settings.servers) cluster.set(name, newServer(name, settings.servers, noOp))
  return { ready: true, implementation: { name: 'raft.mjs' }, does: DOES }
}

const stateOf = (s) => ({
  currentTerm: s.currentTerm,
  votedFor: s.votedFor,
  log: s.log,
  role: s.role,
  commitIndex: s.commitIndex,
  lastApplied: s.lastApplied,
  votesGranted: s.votesGranted,
  nextIndex: s.nextIndex,
  matchIndex: s.matchIndex,
})

const respond = ({ init, event }) => {
  settings = init ?? settings
  if (event === undefined) return initialize()
  const result = handleEvent({ ...cluster.get(event.server), electionTimerReset: false }, event)
  if (result === undefined) return { refused: `${event.action} is not implemented` }
  const [handled, ...sent] = result
  const [after, results] = completeCommands(handled)
  cluster.set(event.server, after)
  return { state: stateOf(after), sent, results, electionTimerReset: after.electionTimerReset }
}

for await (const line of createInterface({ input: process.stdin }))
  process.stdout.write(`${JSON.stringify(respond(JSON.parse(line)))}\n`)
