import test from 'ava'
import { initialServer } from '../../src/raft/Disk.ts'
import { HandleRequestVoteRequest, Timeout } from '../../src/raft/LeaderElection.ts'
import { TimeoutNow } from '../../src/raft/LeadershipTransfer.ts'
import { LeaseLapsed, ServeLeaseRead } from '../../src/raft/LeaseRead.ts'
import { BeginReadRound } from '../../src/raft/ReadIndex.ts'
import { Restart } from '../../src/raft/Restart.ts'
import type { Leader } from '../../src/raft/Server.ts'
import { UpdateTerm } from '../../src/raft/Terms.ts'
import {
  aFollower,
  aFollowerWithContact,
  aLeader,
  appendResponse,
  entries,
  leaderRole,
  type PlainServer,
  run,
  threeServers,
  toPlain,
  voteRequest,
} from './Fixtures.ts'
import { actions, on } from './Stepping.ts'

const constants = threeServers({ ReadIndex: true, LeaseRead: true, CheckQuorum: true })
const withTransfer = threeServers({ ...constants.options, LeadershipTransfer: true })

/** Returns a leader of term 2 that has committed and applied both of its entries. */
const readyLeader = (
  fields: Partial<Leader> = {},
  server: Partial<PlainServer> = {},
): PlainServer => ({
  ...aLeader(
    {},
    {},
    { currentTerm: 2, log: entries(1, 2), commitIndex: 2, lastApplied: 2, ...server },
  ),
  role: leaderRole({ nextIndex: { s2: 3, s3: 3 }, matchIndex: { s2: 2, s3: 0 }, ...fields }),
})

const lease = { readRound: 1, readAcks: ['s3'], leaseWindow: 'Open' } as const

// Dissertation §6.4.1
test('starting a read round opens the lease window and resets the lease timer', (t) => {
  t.deepEqual(run(BeginReadRound, readyLeader(), {}, constants), {
    server: readyLeader({ readRound: 1, readIndex: 2, leaseWindow: 'Open' }),
    effects: [{ _tag: 'ResetLeaseTimer' }],
  })
  t.deepEqual(run(BeginReadRound, readyLeader(lease), {}, constants), {
    server: readyLeader({ ...lease, readRound: 2, readIndex: 2, readAcks: [] }),
    effects: [{ _tag: 'ResetLeaseTimer' }],
  })
})

test('LeaseLapsed closes an open lease window and is otherwise not enabled', (t) => {
  t.deepEqual(run(LeaseLapsed, readyLeader(lease), {}, constants), {
    server: readyLeader({ ...lease, leaseWindow: 'Closed' }),
    effects: [],
  })
  t.is(run(LeaseLapsed, readyLeader(), {}, constants), null)
  t.is(run(LeaseLapsed, aFollower(), {}, constants), null)
})

test('a leader that holds a lease serves a read immediately without changing its state', (t) => {
  t.deepEqual(run(ServeLeaseRead, readyLeader(lease), {}, constants), {
    server: readyLeader(lease),
    effects: [{ _tag: 'AnswerRead', round: 1, index: 2 }],
  })
})

test('a lease read requires a quorum, an open lease window, and all committed entries applied', (t) => {
  const others = [
    readyLeader({ ...lease, readAcks: [] }),
    readyLeader({ ...lease, leaseWindow: 'Closed' }),
    readyLeader({ ...lease, leaseWindow: 'GivenUp' }),
    readyLeader(lease, { lastApplied: 1 }),
    aFollower(),
  ]
  others.forEach((s) => {
    t.is(run(ServeLeaseRead, s, {}, constants), null)
  })
})

test('bug 44: a leader that sends TimeoutNow gives up leases for the rest of its term', (t) => {
  const transferring = { transferTarget: 's2', matchIndex: { s2: 2, s3: 0 } } as const
  const afterTimeoutNow = run(
    TimeoutNow,
    readyLeader({ ...lease, ...transferring }),
    {},
    withTransfer,
  )
  t.deepEqual(
    afterTimeoutNow?.server,
    readyLeader({ ...lease, ...transferring, leaseWindow: 'GivenUp' }),
  )
  const later = run(BeginReadRound, readyLeader({ leaseWindow: 'GivenUp' }), {}, withTransfer)
  t.deepEqual(later, {
    server: readyLeader({ readRound: 1, readIndex: 2, leaseWindow: 'GivenUp' }),
    effects: [],
  })
})

test('without LeaseRead, sending TimeoutNow does not change the state of the leader', (t) => {
  const transferring = readyLeader({ transferTarget: 's2' })
  const noLeases = threeServers({ LeadershipTransfer: true, ReadIndex: true })
  t.deepEqual(run(TimeoutNow, transferring, {}, noLeases)?.server, transferring)
})

test('with LeaseRead, a server starts as if it had just heard from a leader', (t) => {
  t.deepEqual(run(Restart, aFollower(), {}, constants)?.server, aFollowerWithContact())
  t.deepEqual(toPlain(initialServer(constants, 's1')), aFollowerWithContact())
  t.is(run(Timeout, aFollowerWithContact(), {}, constants), null)
})

test('with LeaseRead, adopting a higher term from a response preserves heardFromLeader', (t) => {
  const m = appendResponse({ term: 5, success: false })
  const newTerm = { currentTerm: 5, votedFor: null }
  const after = (s: PlainServer) => run(UpdateTerm, s, { m }, constants)?.server
  t.deepEqual(after(aFollowerWithContact({ currentTerm: 2 })), aFollowerWithContact(newTerm))
  t.deepEqual(after(aFollower({ currentTerm: 2 })), aFollower(newTerm))
  t.deepEqual(after(aLeader({}, {}, { currentTerm: 2 })), aFollower(newTerm))
  const checkQuorum = threeServers({ CheckQuorum: true })
  t.deepEqual(
    run(UpdateTerm, aFollowerWithContact({ currentTerm: 2 }), { m }, checkQuorum)?.server,
    aFollower(newTerm),
  )
})

test('with LeaseRead, a follower in contact with a leader disregards candidates of its current term', (t) => {
  const s = aFollowerWithContact({ currentTerm: 5 })
  const m = voteRequest({ term: 5 })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m }, constants), { server: s, effects: [] })
  t.like(run(HandleRequestVoteRequest, s, { m }, threeServers({ CheckQuorum: true })), {
    server: { votedFor: 's2' },
  })
  const transferRequest = voteRequest({ term: 5, leadershipTransfer: true })
  t.like(run(HandleRequestVoteRequest, s, { m: transferRequest }, constants), {
    server: { votedFor: 's2' },
  })
})

test('a Read event uses the lease if there is one, and otherwise starts a read round', (t) => {
  t.deepEqual(actions(on(readyLeader(lease), { _tag: 'Read' }, constants)), ['ServeLeaseRead'])
  const without = on(readyLeader({ ...lease, leaseWindow: 'Closed' }), { _tag: 'Read' }, constants)
  t.deepEqual(actions(without), ['BeginReadRound', 'AppendEntries', 'AppendEntries'])
})

test('a LeaseTimeout event expires an open lease and otherwise does nothing', (t) => {
  t.deepEqual(actions(on(readyLeader(lease), { _tag: 'LeaseTimeout' }, constants)), ['LeaseLapsed'])
  t.deepEqual(actions(on(readyLeader(), { _tag: 'LeaseTimeout' }, constants)), [])
})
