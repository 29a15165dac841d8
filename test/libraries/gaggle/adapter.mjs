/**
 * The adapter for gaggle. It uses gaggle's Channel class, which drops reordered and duplicate
 * messages. Gaggle's log indexes start at 0, and -1 means that there is no entry.
 */
import { createInterface } from 'node:readline'
import Channel from 'gaggle/channels/channel-interface.js'
import Gaggle from 'gaggle/lib/gaggle.js'

// Disable all timers. Each timer's handle is its callback, so the adapter can fire it explicitly.
globalThis.setTimeout = globalThis.setInterval = (fire) => fire

const ROLES = { FOLLOWER: 'Follower', CANDIDATE: 'Candidate', LEADER: 'Leader' }

const entriesOf = (rawEntries) => rawEntries.map(({ term, data }) => ({ term, value: data }))

const ENCODERS = {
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

/**
 * Drains the outbox and returns the messages for other servers. Messages that a server sends to
 * itself are delivered immediately, as part of the same step.
 */
const sentBy = (server) => {
  const sent = []
  while (outbox.length > 0) {
    const { dest, packet } = outbox.shift()
    const { data } = packet
    if (dest === server.id) server._channel._recieved(dest, packet)
    else sent.push({ ...ENCODERS[data.type](data), dest, term: data.term, note: packet })
  }
  return sent
}

const handleEvent = (server, { action, args, message }) => {
  if (action === 'Timeout') server._electionTimeout()
  else if (action === 'AppendEntries') server._leaderHeartbeatInterval()
  else if (action === 'ClientRequest') server.append(args.v)
  else if (message === undefined) return { refused: `the library does not support ${action}` }
  else if (message.note.sequence <= server._channel._lastRecievedMap[message.source])
    return { lost: "the library's transport drops reordered and duplicate messages" }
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
    // Gaggle persists no state and so cannot restart. Listing Restart as an automatic action keeps
    // the driver from requesting it.
    'Restart',
  ],
}

let cluster, servers

const handleRequest = ({ init = cluster, event }) => {
  if (event !== undefined) return handleEvent(servers.get(event.server), event)
  if (init.options.length > 0) return { refused: `the adapter does not support ${init.options[0]}` }
  cluster = init
  servers = new Map(init.servers.map((id) => [id, start(id, init.servers)]))
  return READY
}

for await (const line of createInterface({ input: process.stdin }))
  console.log(JSON.stringify(handleRequest(JSON.parse(line))))
