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
  aHearingFollower,
  aLeader,
  appendResponse,
  entries,
  leading,
  type PlainServer,
  run,
  three,
  toPlain,
  voteRequest,
} from './examples.ts'
import { actions, on } from './stepping.ts'

const constants = three({ ReadIndex: true, LeaseRead: true, CheckQuorum: true })
const withTransfer = three({ ...constants.options, LeadershipTransfer: true })

/** A leader of term 2, whose entries are committed and applied. */
const reading = (fields: Partial<Leader> = {}, server: Partial<PlainServer> = {}): PlainServer => ({
  ...aLeader(
    {},
    {},
    { currentTerm: 2, log: entries(1, 2), commitIndex: 2, lastApplied: 2, ...server },
  ),
  role: leading({ nextIndex: { s2: 3, s3: 3 }, matchIndex: { s2: 2, s3: 0 }, ...fields }),
})

const lease = { readRound: 1, readAcks: ['s3'], leaseWindow: 'Open' } as const

// Dissertation, 6.4.1
test('a round opens the window of a lease, from now on', (t) => {
  t.deepEqual(run(BeginReadRound, reading(), {}, constants), {
    server: reading({ readRound: 1, readIndex: 2, leaseWindow: 'Open' }),
    effects: [{ _tag: 'ResetLeaseTimer' }],
  })
  t.deepEqual(run(BeginReadRound, reading(lease), {}, constants), {
    server: reading({ ...lease, readRound: 2, readIndex: 2, readAcks: [] }),
    effects: [{ _tag: 'ResetLeaseTimer' }],
  })
})

test('the window closes when its time is up, and at no other server', (t) => {
  t.deepEqual(run(LeaseLapsed, reading(lease), {}, constants), {
    server: reading({ ...lease, leaseWindow: 'Closed' }),
    effects: [],
  })
  t.is(run(LeaseLapsed, reading(), {}, constants), null)
  t.is(run(LeaseLapsed, aFollower(), {}, constants), null)
})

test('during a lease a read is answered at once, and changes nothing', (t) => {
  t.deepEqual(run(ServeLeaseRead, reading(lease), {}, constants), {
    server: reading(lease),
    effects: [{ _tag: 'AnswerRead', round: 1, index: 2 }],
  })
})

test('it is not without a quorum, nor when the window is closed, nor behind what is committed', (t) => {
  const others = [
    reading({ ...lease, readAcks: [] }),
    reading({ ...lease, leaseWindow: 'Closed' }),
    reading({ ...lease, leaseWindow: 'GivenUp' }),
    reading(lease, { lastApplied: 1 }),
    aFollower(),
  ]
  others.forEach((s) => {
    t.is(run(ServeLeaseRead, s, {}, constants), null)
  })
})

test('bug 44: with TimeoutNow the leader gives up leases for the rest of its term', (t) => {
  const handingOver = { transferTarget: 's2', matchIndex: { s2: 2, s3: 0 } } as const
  const told = run(TimeoutNow, reading({ ...lease, ...handingOver }), {}, withTransfer)
  t.deepEqual(told?.server, reading({ ...lease, ...handingOver, leaseWindow: 'GivenUp' }))
  const later = run(BeginReadRound, reading({ leaseWindow: 'GivenUp' }), {}, withTransfer)
  t.deepEqual(later, {
    server: reading({ readRound: 1, readIndex: 2, leaseWindow: 'GivenUp' }),
    effects: [],
  })
})

test('without leases TimeoutNow changes nothing', (t) => {
  const handingOver = reading({ transferTarget: 's2' })
  const plain = three({ LeadershipTransfer: true, ReadIndex: true })
  t.deepEqual(run(TimeoutNow, handingOver, {}, plain)?.server, handingOver)
})

test('a server that starts takes it that it has just heard from a leader', (t) => {
  t.deepEqual(run(Restart, aFollower(), {}, constants)?.server, aHearingFollower())
  t.deepEqual(toPlain(initialServer(constants, 's1')), aHearingFollower())
  t.is(run(Timeout, aHearingFollower(), {}, constants), null)
})

test('who learns of a later term from an answer still hears from the leader', (t) => {
  const m = appendResponse({ term: 5, success: false })
  const learnt = { currentTerm: 5, votedFor: null }
  const after = (s: PlainServer) => run(UpdateTerm, s, { m }, constants)?.server
  t.deepEqual(after(aHearingFollower({ currentTerm: 2 })), aHearingFollower(learnt))
  t.deepEqual(after(aFollower({ currentTerm: 2 })), aFollower(learnt))
  t.deepEqual(after(aLeader({}, {}, { currentTerm: 2 })), aFollower(learnt))
  const checkQuorum = three({ CheckQuorum: true })
  t.deepEqual(
    run(UpdateTerm, aHearingFollower({ currentTerm: 2 }), { m }, checkQuorum)?.server,
    aFollower(learnt),
  )
})

test('and disregards the candidate of that term, which it would vote for without leases', (t) => {
  const s = aHearingFollower({ currentTerm: 5 })
  const m = voteRequest({ term: 5 })
  t.deepEqual(run(HandleRequestVoteRequest, s, { m }, constants), { server: s, effects: [] })
  t.like(run(HandleRequestVoteRequest, s, { m }, three({ CheckQuorum: true })), {
    server: { votedFor: 's2' },
  })
  const called = voteRequest({ term: 5, leadershipTransfer: true })
  t.like(run(HandleRequestVoteRequest, s, { m: called }, constants), { server: { votedFor: 's2' } })
})

test('a read is served by the lease, or begins a round', (t) => {
  t.deepEqual(actions(on(reading(lease), { _tag: 'Read' }, constants)), ['ServeLeaseRead'])
  const without = on(reading({ ...lease, leaseWindow: 'Closed' }), { _tag: 'Read' }, constants)
  t.deepEqual(actions(without), ['BeginReadRound', 'AppendEntries', 'AppendEntries'])
})

test('the time of a lease passes in a step of its own', (t) => {
  t.deepEqual(actions(on(reading(lease), { _tag: 'LeaseTimeout' }, constants)), ['LeaseLapsed'])
  t.deepEqual(actions(on(reading(), { _tag: 'LeaseTimeout' }, constants)), [])
})
