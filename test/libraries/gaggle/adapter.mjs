/**
 * The adapter of gaggle, with a channel of its own kind, which drops what is overtaken or repeated.
 * The library counts entries from 0, and has -1 for none.
 */
import { createInterface } from 'node:readline'
import Channel from 'gaggle/channels/channel-interface.js'
import Gaggle from 'gaggle/lib/gaggle.js'

// No timer fires by itself: its handle is what it would call.
globalThis.setTimeout = globalThis.setInterval = (fire) => fire

const ROLES = { FOLLOWER: 'Follower', CANDIDATE: 'Candidate', LEADER: 'Leader' }

const entriesOf = (theirs) => theirs.map(({ term, data }) => ({ term, value: data }))

const WORDS = {
  REQUEST_VOTE: (m) => ({
    type: 'RequestVoteRequest',
    lastLogIndex: m.lastLogIndex + 1,
    lastLogTerm: Math.max(m.lastLogTerm, 0),
  }),
  REQUEST_VOTE_REPLY: (m) => ({ type: 'RequestVoteResponse', voteGranted: m.voteGranted }),
  APPEND_ENTRIES: (m) => ({
    type: 'AppendEntriesRequest',
    prevLogIndex: m.prevLogIndex + 1,
    prevLogTerm: Math.max(m.prevLogTerm, 0),
    entries: entriesOf(m.entries),
    leaderCommit: m.leaderCommit + 1,
  }),
  APPEND_ENTRIES_REPLY: (m) => ({
    type: 'AppendEntriesResponse',
    success: m.success,
    matchIndex: m.success ? m.lastLogIndex + 1 : 0,
  }),
}

const outbox = []

const start = (id, ids) => {
  const channel = new Channel({ id })
  channel._connect = channel._connected
  channel._send = (dest, packet) => outbox.push({ dest, packet })
  channel._broadcast = (packet) => ids.forEach((dest) => channel._send(dest, packet))
  return new Gaggle({ id, channel, clusterSize: ids.length })
}

/** What a server sends to itself arrives within the step. */
const sentBy = (server) => {
  const sent = []
  while (outbox.length > 0) {
    const { dest, packet } = outbox.shift()
    const { data } = packet
    if (dest === server.id) server._channel._recieved(dest, packet)
    else sent.push({ ...WORDS[data.type](data), dest, term: data.term, note: packet })
  }
  return sent
}

const take = (server, { action, args, message }) => {
  if (action === 'Timeout') server._electionTimeout()
  else if (action === 'AppendEntries') server._leaderHeartbeatInterval()
  else if (action === 'ClientRequest') server.append(args.v)
  else if (message === undefined) return { refused: `the library has no ${action}` }
  else if (message.note.sequence <= server._channel._lastRecievedMap[message.source])
    return { lost: 'its links keep the order of messages' }
  else server._channel._recieved(message.source, message.note)
  const sent = sentBy(server)
  const state = {
    currentTerm: server._currentTerm,
    votedFor: server._votedFor,
    role: ROLES[server._state],
    log: entriesOf(server.getLog()),
    commitIndex: server.getCommitIndex() + 1,
  }
  return { state, sent }
}

const READY = {
  ready: true,
  implementation: { name: 'gaggle', version: '2.1.4' },
  does: [
    ...['UpdateTerm', 'BecomeLeader', 'AdvanceCommitIndex', 'ApplyEntry'],
    ...['RequestVote', 'AppendEntries'],
    // So that it is not asked for: the library keeps nothing on disk.
    'Restart',
  ],
}

let cluster, servers

const answer = ({ init = cluster, event }) => {
  if (event !== undefined) return take(servers.get(event.server), event)
  if (init.options.length > 0) return { refused: `the adapter has no ${init.options[0]}` }
  cluster = init
  servers = new Map(init.servers.map((id) => [id, start(id, init.servers)]))
  return READY
}

for await (const line of createInterface({ input: process.stdin }))
  console.log(JSON.stringify(answer(JSON.parse(line))))
