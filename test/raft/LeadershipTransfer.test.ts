import test from 'ava'
import { stable } from '../../src/raft/Configuration.ts'
import {
  AbortTransfer,
  HandleTimeoutNowRequest,
  TimeoutNow,
  TransferLeadership,
} from '../../src/raft/LeadershipTransfer.ts'
import { RequestVote } from '../../src/raft/LeaderElection.ts'
import { ClientRequest } from '../../src/raft/LogReplication.ts'
import type { Leader } from '../../src/raft/Server.ts'
import {
  aCandidate,
  aFollower,
  aFollowerWithContact,
  aLeader,
  aPreCandidate,
  aTransferCandidate,
  configurationEntry,
  entries,
  leaderRole,
  type PlainServer,
  run,
  threeServers,
  timeoutNow,
  voteRequest,
  withLearners,
} from './Fixtures.ts'

const constants = threeServers({ LeadershipTransfer: true, PreVote: true, CheckQuorum: true })

const aLeaderOf = (
  fields: Partial<Leader> = {},
  server: Partial<PlainServer> = {},
): PlainServer => ({
  ...aLeader({}, {}, { currentTerm: 2, log: entries(1, 2), ...server }),
  role: leaderRole({ nextIndex: { s2: 3, s3: 2 }, matchIndex: { s2: 2, s3: 1 }, ...fields }),
})

// Dissertation §3.10
test('TransferLeadership records the transfer target', (t) => {
  t.deepEqual(run(TransferLeadership, aLeaderOf(), { j: 's3' }, constants), {
    server: aLeaderOf({ transferTarget: 's3' }),
    effects: [],
  })
})

test('a leader transfers leadership only to another voter, and to one target at a time', (t) => {
  t.is(run(TransferLeadership, aLeaderOf({ transferTarget: 's2' }), { j: 's3' }, constants), null)
  t.is(run(TransferLeadership, aLeaderOf(), { j: 's1' }, constants), null)
  t.is(run(TransferLeadership, aLeaderOf(), { j: 's9' }, constants), null)
  const log = [configurationEntry(1, withLearners(stable(['s1', 's2']), 's3'))]
  t.is(run(TransferLeadership, aLeaderOf({}, { log }), { j: 's3' }, constants), null)
})

test('TransferLeadership requires a leader and the LeadershipTransfer option', (t) => {
  t.is(run(TransferLeadership, aFollower(), { j: 's2' }, constants), null)
  t.is(run(TransferLeadership, aLeaderOf(), { j: 's2' }, threeServers()), null)
})

test('bug 40: a leader rejects commands during a transfer and accepts them again after an abort', (t) => {
  const s = aLeaderOf({ transferTarget: 's2' })
  t.is(run(ClientRequest, s, { v: 'x' }, constants), null)
  const aborted = run(AbortTransfer, s, {}, constants)
  t.deepEqual(aborted, { server: aLeaderOf(), effects: [] })
  t.not(run(ClientRequest, aLeaderOf(), { v: 'x' }, constants), null)
})

test('AbortTransfer requires a transfer in progress', (t) => {
  t.is(run(AbortTransfer, aLeaderOf(), {}, constants), null)
  t.is(run(AbortTransfer, aFollower(), {}, constants), null)
})

test('a leader sends TimeoutNow only once the target has its entire log', (t) => {
  const s = aLeaderOf({ transferTarget: 's2' })
  t.deepEqual(run(TimeoutNow, s, {}, constants), {
    server: s,
    effects: [{ _tag: 'Send', message: timeoutNow({ source: 's1', dest: 's2', term: 2 }) }],
  })
  t.is(run(TimeoutNow, aLeaderOf({ transferTarget: 's3' }), {}, constants), null)
  t.is(run(TimeoutNow, aLeaderOf(), {}, constants), null)
  t.is(run(TimeoutNow, aFollower(), {}, constants), null)
})

test('bug 40: the target starts an election immediately, bypassing PreVote and leader contact', (t) => {
  const s = aFollowerWithContact({ currentTerm: 2, votedFor: 's2', log: entries(1, 2) })
  t.deepEqual(run(HandleTimeoutNowRequest, s, { m: timeoutNow({ term: 2 }) }, constants), {
    server: aTransferCandidate(['s1'], { currentTerm: 3, log: entries(1, 2) }),
    effects: [
      { _tag: 'Persist', change: { currentTerm: 3, votedFor: 's1' } },
      { _tag: 'ResetElectionTimer' },
    ],
  })
})

test('bug 40: RequestVote requests set leadershipTransfer only in an election started by TimeoutNow', (t) => {
  const request = (leadershipTransfer: boolean) => [
    {
      _tag: 'Send' as const,
      message: voteRequest({ source: 's1', dest: 's3', term: 3, leadershipTransfer }),
    },
  ]
  const requestEffects = (s: PlainServer) => run(RequestVote, s, { j: 's3' }, constants)?.effects
  t.deepEqual(requestEffects(aTransferCandidate(['s1'], { currentTerm: 3 })), request(true))
  t.deepEqual(requestEffects(aCandidate(['s1'], { currentTerm: 3 })), request(false))
})

test('a candidate or pre-candidate that receives TimeoutNow starts a new election', (t) => {
  const after = aTransferCandidate(['s1'], { currentTerm: 3 })
  const afterTimeoutNow = (s: PlainServer) =>
    run(HandleTimeoutNowRequest, s, { m: timeoutNow({ term: 2 }) }, constants)?.server
  t.deepEqual(afterTimeoutNow(aPreCandidate(['s1', 's3'], { currentTerm: 2 })), after)
  t.deepEqual(afterTimeoutNow(aCandidate(['s1', 's3'], { currentTerm: 2 })), after)
})

test('bug 44: TimeoutNow is ignored if its term is stale or its recipient is a leader or non-voter', (t) => {
  const removed = aFollower({
    currentTerm: 1,
    log: [configurationEntry(1, stable(['s2']))],
    commitIndex: 1,
  })
  const leader = aLeaderOf({}, { currentTerm: 1 })
  ;[aFollower({ currentTerm: 2 }), leader, removed].forEach((s) => {
    t.deepEqual(run(HandleTimeoutNowRequest, s, { m: timeoutNow() }, constants), {
      server: s,
      effects: [],
    })
  })
})

test('bug 3: a TimeoutNow request from a higher term is not handled until that term is adopted', (t) => {
  const s = aFollower({ currentTerm: 1 })
  t.is(run(HandleTimeoutNowRequest, s, { m: timeoutNow({ term: 2 }) }, constants), null)
  t.is(run(HandleTimeoutNowRequest, s, { m: voteRequest() }, constants), null)
})
