import test from 'ava'
import type { Event } from '../../src/raft/Event.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import { none } from 'fp-ts/lib/Option.js'
import { defaultPolicy } from '../../src/raft/Policy.ts'
import {
  aCandidate,
  aFollower,
  aFollowerWithContact,
  aLeader,
  aPreCandidate,
  appendRequest,
  appendResponse,
  aTransferCandidate,
  entries,
  leaderRole,
  type PlainServer,
  preVoteRequest,
  preVoteResponse,
  threeServers,
  timeoutNow,
  voteRequest,
  voteResponse,
} from './Fixtures.ts'
import { actions, on, receive } from './Stepping.ts'

test('an election timeout persists the new term and vote, and then requests votes', (t) => {
  const request = (dest: string) =>
    ({ _tag: 'Send', message: voteRequest({ source: 's1', dest, term: 1 }) }) as const
  t.deepEqual(on(aFollower(), { _tag: 'ElectionTimeout' }), {
    server: aCandidate(['s1'], { currentTerm: 1 }),
    effects: [
      { _tag: 'Persist', change: { currentTerm: 1, votedFor: 's1' } },
      { _tag: 'ResetElectionTimer' },
      request('s2'),
      request('s3'),
    ],
    labels: [
      { action: 'Timeout', i: 's1' },
      { action: 'RequestVote', i: 's1', j: 's2' },
      { action: 'RequestVote', i: 's1', j: 's3' },
    ],
  })
})

test('bug 3: a higher term is adopted before its message is handled', (t) => {
  const m = voteRequest({ term: 2 })
  t.deepEqual(on(aFollower({ currentTerm: 1, votedFor: 's3' }), receive(m)), {
    server: aFollower({ currentTerm: 2, votedFor: 's2' }),
    effects: [
      { _tag: 'Persist', change: { currentTerm: 2, votedFor: null } },
      { _tag: 'Persist', change: { votedFor: 's2' } },
      { _tag: 'ResetElectionTimer' },
      { _tag: 'Send', message: voteResponse({ source: 's1', dest: 's2', term: 2 }) },
    ],
    labels: [
      { action: 'UpdateTerm', m },
      { action: 'HandleRequestVoteRequest', m },
    ],
  })
})

// Figure 2, "Leaders": send heartbeats upon election
test('a new leader immediately sends heartbeats to all peers', (t) => {
  const m = voteResponse({ source: 's2' })
  const heartbeat = (dest: string) =>
    ({
      _tag: 'Send',
      message: appendRequest({ source: 's1', dest, prevLogIndex: 1, prevLogTerm: 1 }),
    }) as const
  t.deepEqual(on(aCandidate(['s1'], { currentTerm: 1, log: entries(1) }), receive(m)), {
    server: aLeader({ s2: 2, s3: 2 }, { s2: 0, s3: 0 }, { currentTerm: 1, log: entries(1) }),
    effects: [heartbeat('s2'), heartbeat('s3')],
    labels: [
      { action: 'HandleRequestVoteResponse', m },
      { action: 'BecomeLeader', i: 's1' },
      { action: 'AppendEntries', i: 's1', j: 's2', n: 0 },
      { action: 'AppendEntries', i: 's1', j: 's3', n: 0 },
    ],
  })
})

test('a candidate does not resend its request after a denied vote', (t) => {
  const s = aCandidate(['s1'], { currentTerm: 1 })
  const m = voteResponse({ voteGranted: false })
  t.deepEqual(on(s, receive(m)), {
    server: s,
    effects: [],
    labels: [{ action: 'HandleRequestVoteResponse', m }],
  })
})

test('with LeaderNoOp, the first request from a new leader carries its no-op', (t) => {
  const { labels } = on(
    aCandidate(['s1'], { currentTerm: 1 }),
    receive(voteResponse()),
    threeServers({ LeaderNoOp: true }),
  )
  t.deepEqual(labels.at(-1), { action: 'AppendEntries', i: 's1', j: 's3', n: 1 })
})

test('a single server wins an election in one step, and commits and applies a command in another', (t) => {
  const alone = constantsOf(['s1'])
  const elected = on(aFollower(), { _tag: 'ElectionTimeout' }, alone)
  t.deepEqual(elected.server, aLeader({}, {}, { currentTerm: 1 }))
  const { server, labels } = on(elected.server, { _tag: 'ClientRequest', value: 'x' }, alone)
  t.deepEqual(
    labels.map(({ action }) => action),
    ['ClientRequest', 'AdvanceCommitIndex', 'ApplyEntry'],
  )
  t.is(server.lastApplied, 1)
})

test('a leader persists a command, and then sends each peer its missing entries', (t) => {
  const s = aLeader(
    { s2: 3, s3: 1 },
    { s2: 2, s3: 0 },
    { currentTerm: 1, log: entries(1, 1), commitIndex: 2, lastApplied: 2 },
  )
  const { effects, labels } = on(s, { _tag: 'ClientRequest', value: 'x' })
  t.deepEqual(
    effects.map(({ _tag }) => _tag),
    ['Persist', 'Send', 'Send'],
  )
  t.deepEqual(labels, [
    { action: 'ClientRequest', i: 's1', v: 'x' },
    { action: 'AppendEntries', i: 's1', j: 's2', n: 1 },
    { action: 'AppendEntries', i: 's1', j: 's3', n: 3 },
  ])
})

test('a single server registers a session and executes its request immediately', (t) => {
  const alone = constantsOf(['s1'], { options: ['ClientSessions'] })
  const elected = on(aFollower(), { _tag: 'ElectionTimeout' }, alone)
  const opened = on(elected.server, { _tag: 'RegisterClient' }, alone)
  const sessionRequest: Event = { _tag: 'SessionRequest', clientId: 1, sequenceNum: 1, value: 'x' }
  const executed = on(opened.server, sessionRequest, alone)
  t.deepEqual(opened.labels[0], { action: 'RegisterClient', i: 's1' })
  t.deepEqual(executed.labels, [
    { action: 'SessionRequest', i: 's1', c: 1, n: 1, v: 'x' },
    { action: 'AdvanceCommitIndex', i: 's1', N: 2 },
    { action: 'ApplyEntry', i: 's1' },
  ])
  t.deepEqual(executed.server.machine, {
    state: 'x',
    sessions: [{ clientId: 1, sequenceNum: 1, response: null, lastIndex: 2 }],
  })
})

test('on a heartbeat timeout, a leader sends each peer up to maxEntries missing entries', (t) => {
  const done = { commitIndex: 3, lastApplied: 3 }
  const s = aLeader(
    { s2: 4, s3: 1 },
    { s2: 3, s3: 0 },
    { currentTerm: 1, log: entries(1, 1, 1), ...done },
  )
  t.deepEqual(
    on(s, { _tag: 'HeartbeatTimeout' }, threeServers(), { maxEntries: 2, maxChunks: 1 }).labels,
    [
      { action: 'AppendEntries', i: 's1', j: 's2', n: 0 },
      { action: 'AppendEntries', i: 's1', j: 's3', n: 2 },
    ],
  )
})

test('after a successful response, a leader commits, applies, and sends the remaining entries', (t) => {
  const s = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1, log: entries(1, 1, 1) })
  const m = appendResponse({ matchIndex: 2 })
  const { server, labels, effects } = on(s, receive(m))
  t.deepEqual(labels, [
    { action: 'HandleAppendEntriesResponse', m },
    { action: 'AdvanceCommitIndex', i: 's1', N: 2 },
    { action: 'ApplyEntry', i: 's1' },
    { action: 'ApplyEntry', i: 's1' },
    { action: 'AppendEntries', i: 's1', j: 's2', n: 1 },
  ])
  t.deepEqual(
    effects.map(({ _tag }) => _tag),
    ['Apply', 'Apply', 'Send'],
  )
  t.is(server.commitIndex, 2)
})

test('after a rejection, a leader retries from an earlier entry', (t) => {
  const s = aLeader({ s2: 3, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1, log: entries(1, 1) })
  const m = appendResponse({ success: false })
  t.deepEqual(on(s, receive(m)).labels, [
    { action: 'HandleAppendEntriesResponse', m },
    { action: 'AppendEntries', i: 's1', j: 's2', n: 1 },
  ])
})

test('a leader sends nothing after a response from a caught-up peer or an earlier term', (t) => {
  const log = entries(1, 1)
  const s = aLeader({ s2: 3, s3: 1 }, { s2: 2, s3: 0 }, { currentTerm: 2, log })
  const handled = (m: ReturnType<typeof appendResponse>) =>
    on(s, receive(m)).labels.map(({ action }) => action)
  t.deepEqual(handled(appendResponse({ term: 2, matchIndex: 2 })), ['HandleAppendEntriesResponse'])
  t.deepEqual(handled(appendResponse({ term: 1, source: 's3', matchIndex: 1 })), [
    'HandleAppendEntriesResponse',
  ])
})

test('bug 18: the search for a new commitIndex continues past entries from earlier terms', (t) => {
  const log = entries(1, 2, 4, 4)
  const s = aLeader({ s2: 5, s3: 1 }, { s2: 1, s3: 0 }, { currentTerm: 4, log })
  const m = appendResponse({ term: 4, matchIndex: 3 })
  t.is(on(s, receive(m)).server.commitIndex, 3)
})

test('bug 17: a leader commits nothing while a majority stores only entries from earlier terms', (t) => {
  const log = entries(1, 2, 4)
  const s = aLeader({ s2: 3, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 4, log })
  const m = appendResponse({ term: 4, matchIndex: 2 })
  t.is(on(s, receive(m)).server.commitIndex, 0)
})

test('an event that does not apply to the server changes nothing and takes no action', (t) => {
  const follower = aFollower({ currentTerm: 1, log: entries(1), commitIndex: 1 })
  const leader = aLeader({ s2: 2, s3: 1 }, { s2: 1, s3: 0 }, { currentTerm: 1, log: entries(1) })
  const idle: readonly (readonly [PlainServer, Event])[] = [
    [follower, { _tag: 'ClientRequest', value: 'x' }],
    [follower, { _tag: 'HeartbeatTimeout' }],
    [aCandidate(['s1']), { _tag: 'HeartbeatTimeout' }],
    [leader, { _tag: 'ElectionTimeout' }],
    [leader, receive(appendRequest())],
    [leader, receive(appendResponse({ dest: 's2' }))],
    [leader, receive(appendResponse({ source: 's9' }))],
    [leader, receive(appendResponse({ source: 's1' }))],
    [follower, { _tag: 'LeaderContactTimeout' }],
    [follower, { _tag: 'QuorumContactTimeout' }],
    [leader, { _tag: 'TransferTimeout' }],
    [leader, { _tag: 'TransferLeadership', to: 's2' }],
  ]
  idle.forEach(([server, event]) => {
    t.deepEqual(on(server, event), { server, effects: [], labels: [] })
  })
})

test('step uses an overriding rule instead of the default one', (t) => {
  const rules = { Timeout: () => none }
  t.deepEqual(
    on(aFollower(), { _tag: 'ElectionTimeout' }, threeServers(), defaultPolicy, rules).labels,
    [],
  )
})

test('with PreVote, every election timeout requests pre-votes', (t) => {
  const constants = threeServers({ PreVote: true })
  const outcome = {
    server: aPreCandidate(['s1'], { currentTerm: 1 }),
    effects: [
      { _tag: 'ResetElectionTimer' },
      { _tag: 'Send', message: preVoteRequest({ source: 's1', dest: 's2', term: 2 }) },
      { _tag: 'Send', message: preVoteRequest({ source: 's1', dest: 's3', term: 2 }) },
    ],
    labels: [
      { action: 'BecomePreCandidate', i: 's1' },
      { action: 'RequestPreVote', i: 's1', j: 's2' },
      { action: 'RequestPreVote', i: 's1', j: 's3' },
    ],
  }
  t.deepEqual(on(aFollower({ currentTerm: 1 }), { _tag: 'ElectionTimeout' }, constants), outcome)
  const preCandidate = aPreCandidate(['s1', 's2'], { currentTerm: 1 })
  t.deepEqual(on(preCandidate, { _tag: 'ElectionTimeout' }, constants), outcome)
})

test('an election timeout expires leader contact before it starts an election', (t) => {
  const constants = threeServers({ CheckQuorum: true })
  const s = aFollowerWithContact({ currentTerm: 1 })
  t.deepEqual(actions(on(s, { _tag: 'ElectionTimeout' }, constants)), [
    'LeaderContactLapsed',
    'Timeout',
    'RequestVote',
    'RequestVote',
  ])
  t.deepEqual(on(s, { _tag: 'LeaderContactTimeout' }, constants), {
    server: aFollower({ currentTerm: 1 }),
    effects: [],
    labels: [{ action: 'LeaderContactLapsed', i: 's1' }],
  })
})

test('a pre-candidate requests votes as soon as it wins the pre-vote, but not after a denial', (t) => {
  const constants = threeServers({ PreVote: true })
  const s = aPreCandidate(['s1'], { currentTerm: 1 })
  t.deepEqual(actions(on(s, receive(preVoteResponse({ term: 2 })), constants)), [
    'HandlePreVoteResponse',
    'BecomeCandidate',
    'RequestVote',
    'RequestVote',
  ])
  const denial = preVoteResponse({ voteGranted: false })
  t.deepEqual(actions(on(s, receive(denial), constants)), ['HandlePreVoteResponse'])
})

test('bug 9: a server grants a pre-vote for a higher term and stays in its own term', (t) => {
  const m = preVoteRequest({ term: 5 })
  t.deepEqual(on(aFollower({ currentTerm: 1 }), receive(m)), {
    server: aFollower({ currentTerm: 1 }),
    effects: [{ _tag: 'Send', message: preVoteResponse({ source: 's1', dest: 's2', term: 5 }) }],
    labels: [{ action: 'HandlePreVoteRequest', m }],
  })
})

test('bug 39: step consumes a disregarded RequestVote request with no effects', (t) => {
  const s = aFollowerWithContact({ currentTerm: 1 })
  const m = voteRequest({ term: 2 })
  t.deepEqual(on(s, receive(m), threeServers({ CheckQuorum: true })), {
    server: s,
    effects: [],
    labels: [{ action: 'HandleRequestVoteRequest', m }],
  })
})

test('on a QuorumContactTimeout, a leader steps down and sends nothing', (t) => {
  const s = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1 })
  t.deepEqual(on(s, { _tag: 'QuorumContactTimeout' }, threeServers({ CheckQuorum: true })), {
    server: aFollower({ currentTerm: 1, votedFor: 's1' }),
    effects: [],
    labels: [{ action: 'QuorumContactLapsed', i: 's1' }],
  })
})

const transfers = threeServers({ LeadershipTransfer: true })
const transferring = (match: number, transferTarget: string | null = 's2'): PlainServer => ({
  ...aLeader({}, {}, { currentTerm: 1, log: entries(1, 1), commitIndex: 2, lastApplied: 2 }),
  role: leaderRole({
    nextIndex: { s2: match + 1, s3: 3 },
    matchIndex: { s2: match, s3: 2 },
    transferTarget,
  }),
})

test('a leader sends TimeoutNow immediately if the transfer target is caught up', (t) => {
  const event: Event = { _tag: 'TransferLeadership', to: 's2' }
  t.deepEqual(on(transferring(2, null), event, transfers), {
    server: transferring(2),
    effects: [{ _tag: 'Send', message: timeoutNow({ source: 's1', dest: 's2' }) }],
    labels: [
      { action: 'TransferLeadership', i: 's1', j: 's2' },
      { action: 'TimeoutNow', i: 's1' },
    ],
  })
  t.deepEqual(actions(on(transferring(1, null), event, transfers)), ['TransferLeadership'])
})

test('a leader sends TimeoutNow when a lagging target catches up, but not on a duplicate response', (t) => {
  const deliver = (s: PlainServer, m: ReturnType<typeof appendResponse>) =>
    actions(on(s, receive(m), transfers))
  t.deepEqual(deliver(transferring(1), appendResponse({ matchIndex: 2 })), [
    'HandleAppendEntriesResponse',
    'TimeoutNow',
  ])
  t.deepEqual(deliver(transferring(0), appendResponse({ matchIndex: 1 })), [
    'HandleAppendEntriesResponse',
    'AppendEntries',
  ])
  t.deepEqual(deliver(transferring(2), appendResponse({ matchIndex: 2 })), [
    'HandleAppendEntriesResponse',
  ])
})

test('a TransferTimeout aborts the leadership transfer', (t) => {
  t.deepEqual(on(transferring(1), { _tag: 'TransferTimeout' }, transfers), {
    server: transferring(1, null),
    effects: [],
    labels: [{ action: 'AbortTransfer', i: 's1' }],
  })
})

test('bug 40: a follower or candidate that receives TimeoutNow requests votes immediately', (t) => {
  const after = aTransferCandidate(['s1'], { currentTerm: 2 })
  const deliver = (s: PlainServer) => on(s, receive(timeoutNow()), transfers)
  t.deepEqual(deliver(aFollower({ currentTerm: 1 })).server, after)
  ;[aFollower({ currentTerm: 1 }), aCandidate(['s1', 's3'], { currentTerm: 1 })].forEach((s) => {
    t.deepEqual(actions(deliver(s)), ['HandleTimeoutNowRequest', 'RequestVote', 'RequestVote'])
  })
})

test('a step applies at most maxApplied entries, and ApplyEntries continues from there', (t) => {
  const policy = { ...defaultPolicy, maxApplied: 2 }
  const apply = (s: PlainServer) => on(s, { _tag: 'ApplyEntries' }, threeServers(), policy)
  const first = apply(aFollower({ currentTerm: 1, log: entries(1, 1, 1), commitIndex: 3 }))
  const second = apply(first.server)
  t.deepEqual([first, second, apply(second.server)].map(actions), [
    ['ApplyEntry', 'ApplyEntry'],
    ['ApplyEntry'],
    [],
  ])
})
