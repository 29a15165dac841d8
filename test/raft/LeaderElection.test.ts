import test from 'ava'
import { resetElectionTimer } from '../../src/raft/Effect.ts'
import { stable } from '../../src/raft/Configuration.ts'
import {
  BecomeLeader,
  HandleRequestVoteRequest,
  HandleRequestVoteResponse,
  RequestVote,
  Timeout,
} from '../../src/raft/LeaderElection.ts'
import { constantsOf } from '../../src/raft/Server.ts'
import {
  aCandidate,
  aFollower,
  aFollowerWithContact,
  aLeader,
  aPreCandidate,
  appendRequest,
  aTransferCandidate,
  configurationEntry,
  entries,
  joint,
  type PlainServer,
  run,
  threeServers,
  voteRequest,
  voteResponse,
  withLearners,
} from './Fixtures.ts'

const response = (term: number, voteGranted: boolean) =>
  ({
    _tag: 'Send',
    message: voteResponse({ source: 's1', dest: 's2', term, voteGranted }),
  }) as const

// §5.2
test('a follower that times out increments its term and votes for itself', (t) => {
  const s = aFollower({ currentTerm: 1, votedFor: 's2', log: entries(1) })
  t.deepEqual(run(Timeout, s, {}), {
    server: aCandidate(['s1'], { currentTerm: 2, log: entries(1) }),
    effects: [{ _tag: 'Persist', change: { currentTerm: 2, votedFor: 's1' } }, resetElectionTimer],
  })
})

// Figure 2, "Candidates", last rule
test('bug 2: a candidate that times out starts a new election and discards its old votes', (t) => {
  const s = aCandidate(['s1', 's2'], { currentTerm: 4 })
  t.deepEqual(run(Timeout, s, {}), {
    server: aCandidate(['s1'], { currentTerm: 5 }),
    effects: [{ _tag: 'Persist', change: { currentTerm: 5, votedFor: 's1' } }, resetElectionTimer],
  })
})

test('a leader has no election timeout', (t) => {
  t.is(run(Timeout, aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }), {}), null)
})

// §5.2
test('a RequestVote request carries the last log index and term of the candidate', (t) => {
  const s = aCandidate(['s1'], { currentTerm: 3, log: entries(1, 1, 1, 2) })
  t.deepEqual(run(RequestVote, s, { j: 's3' }), {
    server: s,
    effects: [
      {
        _tag: 'Send',
        message: voteRequest({
          source: 's1',
          dest: 's3',
          term: 3,
          lastLogIndex: 4,
          lastLogTerm: 2,
        }),
      },
    ],
  })
})

test('only a candidate requests votes, and never from itself or an unknown server', (t) => {
  t.is(run(RequestVote, aFollower(), { j: 's2' }), null)
  t.is(run(RequestVote, aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }), { j: 's2' }), null)
  t.is(run(RequestVote, aCandidate(['s1']), { j: 's1' }), null)
  t.is(run(RequestVote, aCandidate(['s1']), { j: 's9' }), null)
})

// Figure 2, RequestVote step 2
test('bug 8: a vote is persisted before the response is sent', (t) => {
  const s = aFollower({ currentTerm: 2, log: entries(1) })
  const m = voteRequest({ term: 2, lastLogIndex: 1, lastLogTerm: 1 })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m }), {
    server: { ...s, votedFor: 's2' },
    effects: [
      { _tag: 'Persist', change: { votedFor: 's2' } },
      resetElectionTimer,
      response(2, true),
    ],
  })
})

test('bug 25: a duplicate RequestVote request is granted again without another write', (t) => {
  const s = aFollower({ currentTerm: 2, votedFor: 's2' })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m: voteRequest({ term: 2 }) }), {
    server: s,
    effects: [resetElectionTimer, response(2, true)],
  })
})

// §5.2: one vote per term, first come, first served
test('a server denies its vote to a second candidate in the same term', (t) => {
  const s = aFollower({ currentTerm: 2, votedFor: 's3' })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m: voteRequest({ term: 2 }) }), {
    server: s,
    effects: [response(2, false)],
  })
})

// Figure 2, RequestVote step 1
test('a RequestVote request from an earlier term is denied with the current term', (t) => {
  const s = aFollower({ currentTerm: 3 })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m: voteRequest({ term: 2 }) }), {
    server: s,
    effects: [response(3, false)],
  })
})

// §5.4.1: compare the last terms first, then the log lengths
test('bug 4: a longer log with a lower last term is less up-to-date', (t) => {
  const s = aFollower({ currentTerm: 4, log: entries(1, 3) })
  const m = voteRequest({ term: 4, lastLogIndex: 9, lastLogTerm: 2 })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m }), { server: s, effects: [response(4, false)] })
})

test('bug 4: a shorter log with a higher last term is more up-to-date', (t) => {
  const s = aFollower({ currentTerm: 4, log: entries(1, 2) })
  const m = voteRequest({ term: 4, lastLogIndex: 1, lastLogTerm: 3 })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m })?.server, { ...s, votedFor: 's2' })
})

test('bug 4: if the last terms are equal, a candidate needs a log at least as long as the voter’s', (t) => {
  const s = aFollower({ currentTerm: 4, log: entries(1, 1) })
  const vote = (lastLogIndex: number) =>
    run(HandleRequestVoteRequest, s, { m: voteRequest({ term: 4, lastLogIndex, lastLogTerm: 1 }) })
      ?.server.votedFor
  t.deepEqual([vote(1), vote(2), vote(3)], [null, 's2', 's2'])
})

test('bug 1: granting a vote resets the election timer, and denying one does not', (t) => {
  const effects = (term: number) =>
    run(HandleRequestVoteRequest, aFollower({ currentTerm: 2 }), {
      m: voteRequest({ term }),
    })?.effects.map(({ _tag }) => _tag)
  t.deepEqual(effects(2), ['Persist', 'ResetElectionTimer', 'Send'])
  t.deepEqual(effects(1), ['Send'])
})

test('bug 3: a RequestVote message from a higher term is not handled until that term is adopted', (t) => {
  const s = aFollower({ currentTerm: 1, votedFor: 's3' })
  t.is(run(HandleRequestVoteRequest, s, { m: voteRequest({ term: 2 }) }), null)
  t.is(run(HandleRequestVoteResponse, s, { m: voteResponse({ term: 2 }) }), null)
})

test('the RequestVote handlers are not enabled for other message types', (t) => {
  const s = aFollower({ currentTerm: 1 })
  t.is(run(HandleRequestVoteRequest, s, { m: voteResponse() }), null)
  t.is(run(HandleRequestVoteResponse, s, { m: appendRequest() }), null)
})

test('a candidate counts a vote from its current term and keeps votesGranted sorted', (t) => {
  const s = aCandidate(['s1', 's3'], { currentTerm: 1 })
  t.deepEqual(run(HandleRequestVoteResponse, s, { m: voteResponse({ source: 's2' }) }), {
    server: aCandidate(['s1', 's2', 's3'], { currentTerm: 1 }),
    effects: [],
  })
})

test('bug 6: a duplicate vote counts only once', (t) => {
  const s = aCandidate(['s1', 's2'], { currentTerm: 1 })
  t.deepEqual(run(HandleRequestVoteResponse, s, { m: voteResponse() }), { server: s, effects: [] })
})

test('bug 5: a vote from an earlier term does not count', (t) => {
  const s = aCandidate(['s1'], { currentTerm: 2 })
  t.deepEqual(run(HandleRequestVoteResponse, s, { m: voteResponse({ term: 1 }) }), {
    server: s,
    effects: [],
  })
})

test('a denied vote does not count, and a former candidate ignores votes', (t) => {
  const s = aCandidate(['s1'], { currentTerm: 1 })
  t.deepEqual(run(HandleRequestVoteResponse, s, { m: voteResponse({ voteGranted: false }) }), {
    server: s,
    effects: [],
  })
  const after = aFollower({ currentTerm: 1, votedFor: 's1' })
  t.deepEqual(run(HandleRequestVoteResponse, after, { m: voteResponse() }), {
    server: after,
    effects: [],
  })
})

// §5.2, and Figure 2, "Volatile state on leaders"
test('a candidate with a majority of votes becomes leader and initializes nextIndex and matchIndex', (t) => {
  const s = aCandidate(['s1', 's3'], { currentTerm: 2, log: entries(1, 1) })
  t.deepEqual(run(BecomeLeader, s, {}), {
    server: aLeader({ s2: 3, s3: 3 }, { s2: 0, s3: 0 }, { currentTerm: 2, log: entries(1, 1) }),
    effects: [],
  })
})

// §8
test('with LeaderNoOp, a new leader appends a no-op and points nextIndex at it', (t) => {
  const s = aCandidate(['s1', 's3'], { currentTerm: 2, log: entries(1) })
  const noOp = { term: 2, value: null }
  t.deepEqual(run(BecomeLeader, s, {}, threeServers({ LeaderNoOp: true })), {
    server: aLeader(
      { s2: 2, s3: 2 },
      { s2: 0, s3: 0 },
      { currentTerm: 2, log: [...entries(1), noOp] },
    ),
    effects: [{ _tag: 'Persist', change: { log: { keep: 1, append: [noOp] } } }],
  })
})

test('BecomeLeader requires a candidate with a majority of votes', (t) => {
  t.is(run(BecomeLeader, aCandidate(['s1'], { currentTerm: 1 }), {}), null)
  t.is(run(BecomeLeader, aFollower({ currentTerm: 1 }), {}), null)
  t.is(run(BecomeLeader, aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }), {}), null)
})

test('Timeout is not enabled with PreVote, or for a follower that is in contact with a leader', (t) => {
  t.is(run(Timeout, aFollower(), {}, threeServers({ PreVote: true })), null)
  t.is(run(Timeout, aFollowerWithContact(), {}, threeServers({ CheckQuorum: true })), null)
  t.is(run(Timeout, aPreCandidate(['s1']), {}), null)
})

test('an election started by a timeout clears the leadershipTransfer flag', (t) => {
  t.deepEqual(
    run(Timeout, aTransferCandidate(['s1', 's2'], { currentTerm: 2 }), {})?.server,
    aCandidate(['s1'], { currentTerm: 3 }),
  )
})

const without = configurationEntry(1, stable(['s2', 's3']))

test('a server that has never been a voter does not start an election', (t) => {
  const constants = constantsOf(['s1', 's2', 's3'], { initialVoters: ['s2', 's3'] })
  const learner = aFollower({
    log: [configurationEntry(1, withLearners(stable(['s2', 's3']), 's1'))],
  })
  t.is(run(Timeout, aFollower(), {}, constants), null)
  t.is(run(Timeout, learner, {}, constants), null)
})

// Dissertation §4.2.2
test('bug 38: a removed server may campaign until its removal is committed', (t) => {
  const removed = aFollower({ currentTerm: 1, log: [without] })
  t.not(run(Timeout, removed, {}), null)
  t.is(run(Timeout, { ...removed, commitIndex: 1 }, {}), null)
})

test('bug 38: a server that joined later may campaign after a restart until its removal is committed', (t) => {
  const constants = constantsOf(['s1', 's2', 's3'], { initialVoters: ['s2', 's3'] })
  const joined = configurationEntry(1, stable(['s1', 's2', 's3']))
  const campaigns = (log: PlainServer['log'], commitIndex: number) =>
    run(Timeout, aFollower({ currentTerm: 1, log, commitIndex }), {}, constants) !== null
  t.true(campaigns([joined, without], 0))
  t.false(campaigns([joined, without], 2))
  t.false(
    campaigns([joined, without, without], 0),
    'a later change shows that the removal is committed',
  )
})

test('a new voter may campaign before the joint configuration that adds it is committed', (t) => {
  const constants = constantsOf(['s1', 's2', 's3'], { initialVoters: ['s2', 's3'] })
  const log = [configurationEntry(1, joint(['s2', 's3'], ['s1', 's2']))]
  t.not(run(Timeout, aFollower({ currentTerm: 1, log }), {}, constants), null)
})

// §6
test('a server that is only an old voter or only a new voter can win in a joint configuration', (t) => {
  const withS1 = ['s1', 's2']
  const withoutS1 = ['s2', 's3']
  for (const configuration of [joint(withS1, withoutS1), joint(withoutS1, withS1)]) {
    const committed = { log: [configurationEntry(1, configuration)], commitIndex: 1 }
    const follower = aFollower({ ...committed, currentTerm: 1 })
    t.is(run(Timeout, follower, {})?.server.role._tag, 'Candidate')
    const candidate = aCandidate(['s1', 's2', 's3'], { ...committed, currentTerm: 2 })
    t.is(run(BecomeLeader, candidate, {})?.server.role._tag, 'Leader')
  }
})

// Covers the bug reported in etcd-io/etcd#7280.
test('with ConfigurationAppliedLate, a server must apply committed configurations before it campaigns', (t) => {
  const constants = constantsOf(['s1', 's2', 's3'], { options: ['ConfigurationAppliedLate'] })
  const log = [configurationEntry(1, stable(['s1', 's2'])), ...entries(1), ...entries(1)]
  const campaigns = (commitIndex: number, lastApplied: number) =>
    run(Timeout, aFollower({ currentTerm: 1, log, commitIndex, lastApplied }), {}, constants) !==
    null
  t.false(campaigns(1, 0))
  t.true(campaigns(0, 0))
  t.true(campaigns(3, 1), 'the unapplied entries are not configuration entries')
})

test('a candidate requests votes from old and new voters, but not from learners', (t) => {
  const log = [configurationEntry(1, withLearners(joint(['s1'], ['s2']), 's3'))]
  const requestsVote = (j: string) => run(RequestVote, aCandidate(['s1'], { log }), { j }) !== null
  t.deepEqual(['s1', 's2', 's3'].map(requestsVote), [false, true, false])
})

test('bug 39: a disregarded RequestVote request gets no response and changes nothing', (t) => {
  const constants = threeServers({ CheckQuorum: true })
  const s = aFollowerWithContact({ currentTerm: 1, votedFor: 's3' })
  const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1 })
  const m = voteRequest({ term: 2 })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m }, constants), { server: s, effects: [] })
  t.deepEqual(run(HandleRequestVoteRequest, leader, { m }, constants), {
    server: leader,
    effects: [],
  })
})

test('bug 39: a RequestVote request from the current term gets a response despite leader contact', (t) => {
  const s = aFollowerWithContact({ currentTerm: 2, votedFor: 's3' })
  t.deepEqual(
    run(
      HandleRequestVoteRequest,
      s,
      { m: voteRequest({ term: 2 }) },
      threeServers({ CheckQuorum: true }),
    ),
    { server: s, effects: [response(2, false)] },
  )
})

// Dissertation §4.1
test('bug 37: a server votes regardless of its configuration, even if it is a learner', (t) => {
  const learner = configurationEntry(1, withLearners(stable(['s3']), 's1'))
  const s = aFollower({ currentTerm: 2, log: [learner] })
  const m = voteRequest({ term: 2, lastLogIndex: 1, lastLogTerm: 1 })
  t.is(run(HandleRequestVoteRequest, s, { m })?.server.votedFor, 's2')
})

// §6
test('bug 36: in a joint configuration, a candidate needs separate majorities of old and new voters', (t) => {
  const log = [configurationEntry(1, joint(['s1', 's2'], ['s2', 's3']))]
  const wins = (...votesGranted: readonly string[]) =>
    run(BecomeLeader, aCandidate(votesGranted, { currentTerm: 2, log }), {}) !== null
  t.false(wins('s1', 's2'))
  t.false(wins('s2', 's3'))
  t.true(wins('s1', 's2', 's3'))
})

test('bug 34: votes are counted against the latest configuration in the log', (t) => {
  const log = [configurationEntry(1, stable(['s2', 's3']))]
  const wins = (...votesGranted: readonly string[]) =>
    run(BecomeLeader, aCandidate(votesGranted, { currentTerm: 2, log }), {}) !== null
  t.false(wins('s1', 's2'), 's1 is not a voter, so its own vote does not count')
  t.true(wins('s1', 's2', 's3'))
})

test('a leader elected through a transfer starts in the same state as any other leader', (t) => {
  const s = aTransferCandidate(['s1', 's2'], { currentTerm: 3 })
  t.deepEqual(
    run(BecomeLeader, s, {})?.server,
    aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 3 }),
  )
})
