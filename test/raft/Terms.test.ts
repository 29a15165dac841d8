import test from 'ava'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import {
  aCandidate,
  aFollower,
  aFollowerWithContact,
  aLeader,
  appendResponse,
  appendRequest,
  entries,
  preVoteRequest,
  preVoteResponse,
  run,
  threeServers,
  timeoutNow,
  voteRequest,
  voteResponse,
} from './Fixtures.ts'

// §5.1
test('bug 3: a follower adopts a higher term and clears its vote', (t) => {
  const s = aFollower({ currentTerm: 1, votedFor: 's3', log: entries(1), commitIndex: 1 })
  t.deepEqual(run(UpdateTerm, s, { m: voteRequest({ term: 4 }) }), {
    server: { ...s, currentTerm: 4, votedFor: null },
    effects: [{ _tag: 'Persist', change: { currentTerm: 4, votedFor: null } }],
  })
})

// §5.1
test('bug 3: a candidate that sees a higher term becomes a follower', (t) => {
  const s = aCandidate(['s1', 's3'], { currentTerm: 1 })
  t.deepEqual(run(UpdateTerm, s, { m: voteResponse({ term: 2, voteGranted: false }) }), {
    server: aFollower({ currentTerm: 2 }),
    effects: [{ _tag: 'Persist', change: { currentTerm: 2, votedFor: null } }],
  })
})

test('bug 21: a leader that receives a rejection from a higher term steps down and keeps its log', (t) => {
  const s = aLeader({ s2: 2, s3: 1 }, { s2: 1, s3: 0 }, { currentTerm: 1, log: entries(1, 1) })
  t.deepEqual(run(UpdateTerm, s, { m: appendResponse({ term: 2, success: false }) }), {
    server: aFollower({ currentTerm: 2, log: entries(1, 1) }),
    effects: [{ _tag: 'Persist', change: { currentTerm: 2, votedFor: null } }],
  })
})

test('bug 13: a follower that adopts a higher term keeps no state about the previous leader', (t) => {
  const s = aFollower({ currentTerm: 1, votedFor: 's2' })
  t.deepEqual(
    run(UpdateTerm, s, { m: voteRequest({ term: 2, source: 's3' }) })?.server,
    aFollower({ currentTerm: 2 }),
  )
})

test('UpdateTerm is not enabled for an equal or lower term', (t) => {
  const s = aFollower({ currentTerm: 2, votedFor: 's2' })
  t.is(run(UpdateTerm, s, { m: voteRequest({ term: 2 }) }), null)
  t.is(run(UpdateTerm, s, { m: voteRequest({ term: 1 }) }), null)
})

test('bug 1: adopting a higher term does not reset the election timer', (t) => {
  const effects = run(UpdateTerm, aFollower(), { m: voteRequest({ term: 1 }) })?.effects
  t.deepEqual(
    effects?.map(({ _tag }) => _tag),
    ['Persist'],
  )
})

const checkQuorum = threeServers({ CheckQuorum: true })

// §6, dissertation §4.2.3
test('bug 39: a server that believes there is a leader does not adopt the term of a RequestVote request', (t) => {
  const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1 })
  const m = voteRequest({ term: 2 })
  t.is(run(UpdateTerm, aFollowerWithContact({ currentTerm: 1 }), { m }, checkQuorum), null)
  t.is(run(UpdateTerm, leader, { m }, checkQuorum), null)
})

test('bug 39: without leader contact or CheckQuorum, a server adopts the term of a RequestVote request', (t) => {
  const m = voteRequest({ term: 2 })
  t.not(run(UpdateTerm, aFollower({ currentTerm: 1 }), { m }, checkQuorum), null)
  t.not(run(UpdateTerm, aCandidate(['s1'], { currentTerm: 1 }), { m }, checkQuorum), null)
  t.not(run(UpdateTerm, aFollowerWithContact({ currentTerm: 1 }), { m }), null)
})

test('bug 40: a RequestVote request from a leadership transfer is not disregarded', (t) => {
  const m = voteRequest({ term: 2, leadershipTransfer: true })
  t.deepEqual(
    run(UpdateTerm, aFollowerWithContact({ currentTerm: 1 }), { m }, checkQuorum)?.server,
    aFollower({ currentTerm: 2 }),
  )
})

test('bug 39: despite leader contact, a server adopts a higher term from other message types', (t) => {
  const s = aFollowerWithContact({ currentTerm: 1 })
  ;[
    appendRequest({ term: 2 }),
    appendResponse({ term: 2 }),
    voteResponse({ term: 2 }),
    timeoutNow({ term: 2 }),
    preVoteResponse({ term: 2, voteGranted: false }),
  ].forEach((m) => {
    const after = run(UpdateTerm, s, { m }, checkQuorum)
    t.deepEqual(after?.server, aFollower({ currentTerm: 2 }), m.type)
  })
})

// Dissertation §9.6
test('bug 9: a server does not adopt the term of a PreVote request or a granted pre-vote', (t) => {
  const s = aFollower({ currentTerm: 1 })
  t.is(run(UpdateTerm, s, { m: preVoteRequest({ term: 2 }) }), null)
  t.is(run(UpdateTerm, s, { m: preVoteResponse({ term: 2 }) }), null)
})
