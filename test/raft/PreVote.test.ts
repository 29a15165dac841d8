import test from 'ava'
import { resetElectionTimer } from '../../src/raft/Effect.ts'
import { stable } from '../../src/raft/Configuration.ts'
import {
  BecomeCandidate,
  BecomePreCandidate,
  HandlePreVoteRequest,
  HandlePreVoteResponse,
  RequestPreVote,
} from '../../src/raft/PreVote.ts'
import type { Constants } from '../../src/raft/Constants.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import {
  aCandidate,
  aFollower,
  aFollowerWithContact,
  aLeader,
  aPreCandidate,
  aTransferCandidate,
  configurationEntry,
  entries,
  joint,
  type PlainServer,
  preVoteRequest,
  preVoteResponse,
  run,
  threeServers,
  voteResponse,
} from './Fixtures.ts'

const constants = threeServers({ PreVote: true })
const response = (term: number, voteGranted: boolean) =>
  ({
    _tag: 'Send',
    message: preVoteResponse({ source: 's1', dest: 's2', term, voteGranted }),
  }) as const

// Dissertation §9.6
test('bug 9: a follower that times out becomes a pre-candidate without changing its term or vote', (t) => {
  const s = aFollower({ currentTerm: 1, votedFor: 's2', log: entries(1) })
  t.deepEqual(run(BecomePreCandidate, s, {}, constants), {
    server: aPreCandidate(['s1'], { currentTerm: 1, votedFor: 's2', log: entries(1) }),
    effects: [resetElectionTimer],
  })
})

test('a candidate or pre-candidate that times out starts a new pre-vote and discards its old votes', (t) => {
  const after = (s: PlainServer) => run(BecomePreCandidate, s, {}, constants)?.server
  const kept = { currentTerm: 4, votedFor: 's1' }
  t.deepEqual(after(aPreCandidate(['s1', 's2'], kept)), aPreCandidate(['s1'], kept))
  t.deepEqual(after(aCandidate(['s1', 's2'], kept)), aPreCandidate(['s1'], kept))
  t.deepEqual(after(aTransferCandidate(['s1', 's2'], kept)), aPreCandidate(['s1'], kept))
})

test('BecomePreCandidate requires PreVote and a voter that neither leads nor hears from a leader', (t) => {
  const learner = aFollower({
    currentTerm: 1,
    log: [configurationEntry(1, stable(['s2', 's3']))],
    commitIndex: 1,
  })
  t.is(run(BecomePreCandidate, aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }), {}, constants), null)
  t.is(run(BecomePreCandidate, aFollowerWithContact(), {}, constants), null)
  t.is(run(BecomePreCandidate, learner, {}, constants), null)
  t.is(run(BecomePreCandidate, aFollower(), {}, threeServers()), null)
})

test('bug 9: a PreVote request carries the term that the election would use', (t) => {
  const s = aPreCandidate(['s1'], { currentTerm: 3, log: entries(1, 2) })
  t.deepEqual(run(RequestPreVote, s, { j: 's3' }, constants), {
    server: s,
    effects: [
      {
        _tag: 'Send',
        message: preVoteRequest({
          source: 's1',
          dest: 's3',
          term: 4,
          lastLogIndex: 2,
          lastLogTerm: 2,
        }),
      },
    ],
  })
})

test('only a pre-candidate requests pre-votes, and only from other voters', (t) => {
  t.is(run(RequestPreVote, aFollower(), { j: 's2' }, constants), null)
  t.is(run(RequestPreVote, aCandidate(['s1']), { j: 's2' }, constants), null)
  t.is(run(RequestPreVote, aPreCandidate(['s1']), { j: 's1' }, constants), null)
  const without = aPreCandidate(['s1'], { log: [configurationEntry(1, stable(['s1', 's3']))] })
  t.is(run(RequestPreVote, without, { j: 's2' }, constants), null)
})

const handleRequest = (
  s: PlainServer,
  fields: Parameters<typeof preVoteRequest>[0],
  c = constants,
) => run(HandlePreVoteRequest, s, { m: preVoteRequest(fields) }, c)

test('bugs 1 and 9: granting a pre-vote echoes the requested term and changes no state or timer', (t) => {
  const s = aFollower({ currentTerm: 1, votedFor: 's3', log: entries(1) })
  const m = { term: 2, lastLogIndex: 1, lastLogTerm: 1 }
  t.deepEqual(handleRequest(s, m), { server: s, effects: [response(2, true)] })
})

test('a server grants a pre-vote for a much higher term without adopting that term', (t) => {
  const s = aFollower({ currentTerm: 1 })
  t.deepEqual(handleRequest(s, { term: 7 }), { server: s, effects: [response(7, true)] })
  t.is(run(UpdateTerm, s, { m: preVoteRequest({ term: 7 }) }, constants), null)
})

test('a server grants a pre-vote for its current term unless it voted for a different candidate', (t) => {
  const granted = (votedFor: string | null) =>
    handleRequest(aFollower({ currentTerm: 2, votedFor }), { term: 2 })?.effects
  t.deepEqual(granted(null), [response(2, true)])
  t.deepEqual(granted('s2'), [response(2, true)])
  t.deepEqual(granted('s3'), [response(2, false)])
})

test('bug 12: a PreVote request for an earlier term is denied with the current term', (t) => {
  t.deepEqual(handleRequest(aFollower({ currentTerm: 3 }), { term: 2 })?.effects, [
    response(3, false),
  ])
})

// §5.4.1
test('bug 4: a server denies a pre-vote to a less up-to-date log and replies with its own term', (t) => {
  const s = aFollower({ currentTerm: 2, log: entries(1, 2) })
  const denied = { server: s, effects: [response(2, false)] }
  t.deepEqual(handleRequest(s, { term: 3, lastLogIndex: 9, lastLogTerm: 1 }), denied)
  t.deepEqual(handleRequest(s, { term: 3, lastLogIndex: 1, lastLogTerm: 2 }), denied)
  t.deepEqual(handleRequest(s, { term: 3, lastLogIndex: 2, lastLogTerm: 2 })?.effects, [
    response(3, true),
  ])
})

test('bug 10: a leader, or a follower in contact with a leader, denies pre-votes', (t) => {
  const leader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1 })
  t.deepEqual(handleRequest(aFollowerWithContact({ currentTerm: 1 }), { term: 2 })?.effects, [
    response(1, false),
  ])
  t.deepEqual(handleRequest(leader, { term: 2 }), { server: leader, effects: [response(1, false)] })
})

test('candidates and pre-candidates grant pre-votes, so that they do not block each other', (t) => {
  const granted = [response(2, true)]
  t.deepEqual(
    handleRequest(aPreCandidate(['s1'], { currentTerm: 1 }), { term: 2 })?.effects,
    granted,
  )
  t.deepEqual(handleRequest(aCandidate(['s1'], { currentTerm: 1 }), { term: 2 })?.effects, granted)
})

test('bug 37: a server grants a pre-vote even if the requester is not in its configuration', (t) => {
  const s = aFollower({ currentTerm: 1, log: [configurationEntry(1, stable(['s1', 's3']))] })
  const m = { term: 2, lastLogIndex: 1, lastLogTerm: 1 }
  t.deepEqual(handleRequest(s, m)?.effects, [response(2, true)])
})

const handleResponse = (
  s: PlainServer,
  fields: Parameters<typeof preVoteResponse>[0],
  of: Constants = constants,
) => run(HandlePreVoteResponse, s, { m: preVoteResponse(fields) }, of)

test('a pre-candidate counts each pre-vote for its next term once', (t) => {
  const s = aPreCandidate(['s1'], { currentTerm: 1 })
  const after = aPreCandidate(['s1', 's2'], { currentTerm: 1 })
  t.deepEqual(handleResponse(s, { term: 2 }), { server: after, effects: [] })
  t.deepEqual(handleResponse(after, { term: 2 }), { server: after, effects: [] })
})

test('a pre-vote does not count if it is denied, is for another term, or reaches a candidate', (t) => {
  const s = aPreCandidate(['s1'], { currentTerm: 2 })
  const unchanged = { server: s, effects: [] }
  t.deepEqual(handleResponse(s, { term: 2 }), unchanged)
  t.deepEqual(handleResponse(s, { term: 4 }), unchanged)
  t.deepEqual(handleResponse(s, { term: 2, voteGranted: false }), unchanged)
  const candidate = aCandidate(['s1'], { currentTerm: 2 })
  t.deepEqual(handleResponse(candidate, { term: 3 }), { server: candidate, effects: [] })
})

test('bug 3: a pre-vote denial from a higher term is not handled until that term is adopted', (t) => {
  const s = aPreCandidate(['s1'], { currentTerm: 1 })
  const m = preVoteResponse({ term: 2, voteGranted: false })
  t.is(run(HandlePreVoteResponse, s, { m }, constants), null)
  t.deepEqual(run(UpdateTerm, s, { m }, constants)?.server, aFollower({ currentTerm: 2 }))
})

test('a pre-candidate with a quorum of pre-votes starts an election', (t) => {
  const s = aPreCandidate(['s1', 's3'], { currentTerm: 1, votedFor: 's2', log: entries(1) })
  t.deepEqual(run(BecomeCandidate, s, {}, constants), {
    server: aCandidate(['s1'], { currentTerm: 2, log: entries(1) }),
    effects: [{ _tag: 'Persist', change: { currentTerm: 2, votedFor: 's1' } }, resetElectionTimer],
  })
})

test('BecomeCandidate requires a pre-candidate with a quorum of pre-votes', (t) => {
  t.is(run(BecomeCandidate, aPreCandidate(['s1']), {}, constants), null)
  t.is(run(BecomeCandidate, aFollower(), {}, constants), null)
  t.is(run(BecomeCandidate, aCandidate(['s1', 's2']), {}, constants), null)
})

test('bug 36: in a joint configuration, a pre-vote needs separate majorities of old and new voters', (t) => {
  const log = [configurationEntry(1, joint(['s1', 's2'], ['s2', 's3']))]
  const campaigns = (...votesGranted: readonly string[]) =>
    run(BecomeCandidate, aPreCandidate(votesGranted, { log }), {}, constants) !== null
  t.false(campaigns('s1', 's2'))
  t.false(campaigns('s2', 's3'))
  t.true(campaigns('s1', 's2', 's3'))
})

test('the PreVote handlers are not enabled for other message types', (t) => {
  const s = aFollower({ currentTerm: 1 })
  t.is(run(HandlePreVoteRequest, s, { m: preVoteResponse() }, constants), null)
  t.is(run(HandlePreVoteResponse, s, { m: voteResponse() }, constants), null)
})
