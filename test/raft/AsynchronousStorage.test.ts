import test from 'ava'
import { isSome } from 'fp-ts/lib/Option.js'
import { CompleteWrite, durableIndex } from '../../src/raft/AsynchronousStorage.ts'
import { RegisterClient } from '../../src/raft/ClientSessions.ts'
import { AdvanceCommitIndex } from '../../src/raft/Commitment.ts'
import { TakeSnapshot } from '../../src/raft/Compaction.ts'
import { diskAfter, diskOf, emptyDisk, initialServer, written } from '../../src/raft/Disk.ts'
import type { AppendEntriesRequest } from '../../src/raft/Message.ts'
import { BecomeLeader } from '../../src/raft/LeaderElection.ts'
import { ClientRequest, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { Restart } from '../../src/raft/Restart.ts'
import { step } from '../../src/raft/step.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  appendAnswer,
  appendRequest,
  entries,
  fromPlain,
  type PlainServer,
  run,
  three,
} from './examples.ts'

const writing = three({ AsynchronousStorage: true })

const own = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1, stored: [[]] })

/** Up to where a follower acknowledges a request. */
const acknowledged = (s: PlainServer, m: Partial<AppendEntriesRequest>): number | undefined => {
  const { effects = [] } =
    run(HandleAppendEntriesRequest, s, { m: appendRequest(m) }, writing) ?? {}
  const [index] = effects.flatMap((effect) =>
    effect._tag === 'Send' && 'matchIndex' in effect.message ? [effect.message.matchIndex] : [],
  )
  return index
}

// D 10.2.1
test('a leader begins to write a command, and goes on', (t) => {
  const entry = { term: 1, value: 'x' }
  t.deepEqual(run(ClientRequest, own, { v: 'x' }, writing), {
    server: { ...own, log: [entry], stored: [[], [entry]] },
    effects: [{ _tag: 'Write', change: { keep: 0, append: [entry] } }],
  })
})

test('so it does with a no-op, and with what opens a session', (t) => {
  const noOp = { term: 1, value: null }
  const elected = run(
    BecomeLeader,
    aCandidate(['s1', 's2'], { currentTerm: 1, stored: [[]] }),
    {},
    three({ AsynchronousStorage: true, LeaderNoOp: true }),
  )
  t.deepEqual(elected?.server.stored, [[], [noOp]])
  const sessions = three({ AsynchronousStorage: true, ClientSessions: true })
  const opened = { term: 1, registration: true } as const
  t.deepEqual(run(RegisterClient, own, {}, sessions)?.server.stored, [[], [opened]])
})

test('writes are done in the order in which they began', (t) => {
  const log = entries(1, 1)
  const s = aFollower({ log, stored: [[], log.slice(0, 1), log] })
  const once = run(CompleteWrite, s, {}, writing)
  t.deepEqual(once, { server: { ...s, stored: [log.slice(0, 1), log] }, effects: [] })
  const twice = run(CompleteWrite, once?.server ?? s, {}, writing)
  t.deepEqual(twice, { server: { ...s, stored: [log] }, effects: [] })
  t.is(run(CompleteWrite, twice?.server ?? s, {}, writing), null)
})

test('where storage is synchronous there is no write to complete', (t) => {
  t.is(run(CompleteWrite, aFollower({ log: entries(1) }), {}), null)
})

test('bug 22: a follower acknowledges new entries up to what is written of its log', (t) => {
  const log = entries(1, 1)
  const known = log.slice(0, 1)
  const s = aFollower({ currentTerm: 1, log: known, stored: [known] })
  const m = appendRequest({ prevLogIndex: 1, prevLogTerm: 1, entries: log.slice(1) })
  t.deepEqual(run(HandleAppendEntriesRequest, s, { m }, writing), {
    server: { ...s, log, stored: [known, log] },
    effects: [
      { _tag: 'Write', change: { keep: 1, append: log.slice(1) } },
      { _tag: 'ResetElectionTimer' },
      appendAnswer({ matchIndex: 1 }),
    ],
  })
})

test('bug 22: a heartbeat or a repeated request acknowledges no more', (t) => {
  const log = entries(1, 1)
  const s = aFollower({ currentTerm: 1, log, stored: [log.slice(0, 1), log] })
  t.is(acknowledged(s, { prevLogIndex: 2, prevLogTerm: 1 }), 1)
  t.is(acknowledged(s, { entries: log }), 1)
  t.is(acknowledged({ ...s, stored: [log] }, { entries: log }), 2)
})

test('bug 23: a leader counts itself for an entry when it has written it', (t) => {
  const log = entries(1)
  const s = aLeader({ s2: 2, s3: 1 }, { s2: 1, s3: 0 }, { currentTerm: 1, log, stored: [[], log] })
  t.is(run(AdvanceCommitIndex, s, { N: 1 }, writing), null)
  const done = { ...s, stored: [log] }
  t.is(run(AdvanceCommitIndex, done, { N: 1 }, writing)?.server.commitIndex, 1)
})

test('bug 23: a majority that has written an entry commits it without the leader', (t) => {
  const log = entries(1)
  const s = aLeader({ s2: 2, s3: 2 }, { s2: 1, s3: 1 }, { currentTerm: 1, log, stored: [[], log] })
  t.is(run(AdvanceCommitIndex, s, { N: 1 }, writing)?.server.commitIndex, 1)
})

test('bug 24: the write of an entry says nothing of the one that has taken its place', (t) => {
  const log = entries(2)
  const s = aFollower({ currentTerm: 2, log, stored: [entries(1), log] })
  t.is(acknowledged(s, { term: 2, entries: log }), 0)
  t.is(acknowledged({ ...s, stored: [log] }, { term: 2, entries: log }), 1)
})

// etcd: the same entry once more, while the one that had replaced it is still to be written
test('bug 24: nor does it count as written while another is to be written over it', (t) => {
  const log = entries(1)
  const s = aFollower({ currentTerm: 3, log, stored: [log, entries(2), log] })
  t.is(acknowledged(s, { term: 3, entries: log }), 0)
  t.is(acknowledged({ ...s, stored: [log] }, { term: 3, entries: log }), 1)
})

// 5.5
test('a crash loses what was not written', (t) => {
  const log = entries(1, 1, 1)
  const s = aFollower({ currentTerm: 1, log, stored: [log.slice(0, 1), log.slice(0, 2), log] })
  const kept = log.slice(0, 1)
  t.deepEqual(run(Restart, s, {}, writing), {
    server: aFollower({ currentTerm: 1, log: kept, stored: [kept] }),
    effects: [],
  })
})

// 7
test('a snapshot is on stable storage at once, and covers what was not written too', (t) => {
  const log = entries(1, 1, 1)
  const compacting = three({ AsynchronousStorage: true, Compaction: true })
  const s = aFollower({
    currentTerm: 1,
    log,
    stored: [log.slice(0, 1), log],
    commitIndex: 2,
    lastApplied: 2,
  })
  const after = run(TakeSnapshot, s, {}, compacting)?.server
  t.deepEqual(after?.stored, [[], log.slice(2)])
  t.is(after && durableIndex(fromPlain(after, compacting)), 2)
})

test('the disk has a write when it is done, and its server knows of it afterwards', (t) => {
  const leader = fromPlain(own, writing)
  const asked = ClientRequest(writing, leader, { v: 'x' })
  t.true(isSome(asked))
  if (!isSome(asked)) return
  const { server, effects } = asked.value
  const disk = diskAfter(diskOf(writing, leader), effects)
  t.is(disk.log.length, 0)
  t.is(written(disk).log.length, 1)
  t.deepEqual(written(written(disk)), written(disk))
  const told = step(writing, server, { _tag: 'WriteCompleted' })
  t.deepEqual(told.labels, [{ action: 'CompleteWrite', i: 's1' }])
  t.deepEqual(diskOf(writing, told.server), written(disk))
})

test('a write on a disk without other ones goes behind its log', (t) => {
  const change = { keep: 0, append: entries(1) }
  const disk = diskAfter(emptyDisk(three()), [{ _tag: 'Write', change }])
  t.deepEqual(
    disk.stored.map(({ length }) => length),
    [1],
  )
  t.deepEqual(initialServer(three(), 's1').stored, [])
})
