import test from 'ava'
import { isSome } from 'fp-ts/lib/Option.js'
import { CompleteWrite } from '../../src/raft/AsynchronousStorage.ts'
import { RegisterClient } from '../../src/raft/ClientSessions.ts'
import { AdvanceCommitIndex } from '../../src/raft/Commitment.ts'
import { TakeSnapshot } from '../../src/raft/Compaction.ts'
import { diskAfter, diskOf, emptyDisk, initialServer, afterWrite } from '../../src/raft/Disk.ts'
import type { AppendEntriesRequest } from '../../src/raft/Message.ts'
import { BecomeLeader } from '../../src/raft/LeaderElection.ts'
import { ClientRequest, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { Restart } from '../../src/raft/Restart.ts'
import { durableIndex } from '../../src/raft/Storage.ts'
import { step } from '../../src/raft/step.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  sendAppendResponse,
  appendRequest,
  entries,
  fromPlain,
  type PlainServer,
  run,
  threeServers,
} from './Fixtures.ts'
import { snapshotOnSlowDisk } from './snapshotOnSlowDisk.ts'

const asyncStorage = threeServers({ AsynchronousStorage: true })

const newLeader = aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, { currentTerm: 1, stored: [[]] })

/** Returns the matchIndex in the response that follower `s` sends to request `m`. */
const acknowledged = (s: PlainServer, m: Partial<AppendEntriesRequest>): number | undefined => {
  const { effects = [] } =
    run(HandleAppendEntriesRequest, s, { m: appendRequest(m) }, asyncStorage) ?? {}
  const [index] = effects.flatMap((effect) =>
    effect._tag === 'Send' && 'matchIndex' in effect.message ? [effect.message.matchIndex] : [],
  )
  return index
}

// Dissertation §10.2.1
test('a leader appends a command without waiting for the write to complete', (t) => {
  const entry = { term: 1, value: 'x' }
  t.deepEqual(run(ClientRequest, newLeader, { v: 'x' }, asyncStorage), {
    server: { ...newLeader, log: [entry], stored: [[], [entry]] },
    effects: [{ _tag: 'Write', change: { keep: 0, append: [entry] } }],
  })
})

test('no-op and registration entries are also written asynchronously', (t) => {
  const noOp = { term: 1, value: null }
  const elected = run(
    BecomeLeader,
    aCandidate(['s1', 's2'], { currentTerm: 1, stored: [[]] }),
    {},
    threeServers({ AsynchronousStorage: true, LeaderNoOp: true }),
  )
  t.deepEqual(elected?.server.stored, [[], [noOp]])
  const sessions = threeServers({ AsynchronousStorage: true, ClientSessions: true })
  const opened = { term: 1, registration: true } as const
  t.deepEqual(run(RegisterClient, newLeader, {}, sessions)?.server.stored, [[], [opened]])
})

test('writes complete in the order in which they started', (t) => {
  const log = entries(1, 1)
  const s = aFollower({ log, stored: [[], log.slice(0, 1), log] })
  const once = run(CompleteWrite, s, {}, asyncStorage)
  t.deepEqual(once, { server: { ...s, stored: [log.slice(0, 1), log] }, effects: [] })
  const twice = run(CompleteWrite, once?.server ?? s, {}, asyncStorage)
  t.deepEqual(twice, { server: { ...s, stored: [log] }, effects: [] })
  t.is(run(CompleteWrite, twice?.server ?? s, {}, asyncStorage), null)
})

test('CompleteWrite is not enabled with synchronous storage', (t) => {
  t.is(run(CompleteWrite, aFollower({ log: entries(1) }), {}), null)
})

test('bug 22: a follower acknowledges only durable entries', (t) => {
  const log = entries(1, 1)
  const known = log.slice(0, 1)
  const s = aFollower({ currentTerm: 1, log: known, stored: [known] })
  const m = appendRequest({ prevLogIndex: 1, prevLogTerm: 1, entries: log.slice(1) })
  t.deepEqual(run(HandleAppendEntriesRequest, s, { m }, asyncStorage), {
    server: { ...s, log, stored: [known, log] },
    effects: [
      { _tag: 'Write', change: { keep: 1, append: log.slice(1) } },
      { _tag: 'ResetElectionTimer' },
      sendAppendResponse({ matchIndex: 1 }),
    ],
  })
})

test('bug 22: a heartbeat or duplicate request does not acknowledge entries that are not yet durable', (t) => {
  const log = entries(1, 1)
  const s = aFollower({ currentTerm: 1, log, stored: [log.slice(0, 1), log] })
  t.is(acknowledged(s, { prevLogIndex: 2, prevLogTerm: 1 }), 1)
  t.is(acknowledged(s, { entries: log }), 1)
  t.is(acknowledged({ ...s, stored: [log] }, { entries: log }), 2)
})

test('bug 23: a leader counts itself toward a majority only once the entry is durable', (t) => {
  const log = entries(1)
  const s = aLeader({ s2: 2, s3: 1 }, { s2: 1, s3: 0 }, { currentTerm: 1, log, stored: [[], log] })
  t.is(run(AdvanceCommitIndex, s, { N: 1 }, asyncStorage), null)
  const done = { ...s, stored: [log] }
  t.is(run(AdvanceCommitIndex, done, { N: 1 }, asyncStorage)?.server.commitIndex, 1)
})

test('bug 23: a majority of followers can commit an entry that the leader has not yet written', (t) => {
  const log = entries(1)
  const s = aLeader({ s2: 2, s3: 2 }, { s2: 1, s3: 1 }, { currentTerm: 1, log, stored: [[], log] })
  t.is(run(AdvanceCommitIndex, s, { N: 1 }, asyncStorage)?.server.commitIndex, 1)
})

test('bug 24: writing an entry does not make its replacement durable', (t) => {
  const log = entries(2)
  const s = aFollower({ currentTerm: 2, log, stored: [entries(1), log] })
  t.is(acknowledged(s, { term: 2, entries: log }), 0)
  t.is(acknowledged({ ...s, stored: [log] }, { term: 2, entries: log }), 1)
})

// An ABA problem: an entry is overwritten and then appended again while the overwrite is pending.
test('bug 24: an entry on disk is not durable while a pending write will overwrite it', (t) => {
  const log = entries(1)
  const s = aFollower({ currentTerm: 3, log, stored: [log, entries(2), log] })
  t.is(acknowledged(s, { term: 3, entries: log }), 0)
  t.is(acknowledged({ ...s, stored: [log] }, { term: 3, entries: log }), 1)
})

// §5.5
test('a crash loses the writes in progress', (t) => {
  const log = entries(1, 1, 1)
  const s = aFollower({ currentTerm: 1, log, stored: [log.slice(0, 1), log.slice(0, 2), log] })
  const kept = log.slice(0, 1)
  t.deepEqual(run(Restart, s, {}, asyncStorage), {
    server: aFollower({ currentTerm: 1, log: kept, stored: [kept] }),
    effects: [],
  })
})

// §7
test('a snapshot is durable immediately, even if the entries that it covers were not', (t) => {
  const log = entries(1, 1, 1)
  const compacting = threeServers({ AsynchronousStorage: true, Compaction: true })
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

test('a write reaches the disk when it completes, and WriteCompleted updates the server to match', (t) => {
  const leader = fromPlain(newLeader, asyncStorage)
  const appended = ClientRequest(asyncStorage, leader, { v: 'x' })
  t.true(isSome(appended))
  if (!isSome(appended)) return
  const { server, effects } = appended.value
  const disk = diskAfter(diskOf(asyncStorage, leader), effects)
  t.is(disk.log.length, 0)
  t.is(afterWrite(disk).log.length, 1)
  t.deepEqual(afterWrite(afterWrite(disk)), afterWrite(disk))
  const completed = step(asyncStorage, server, { _tag: 'WriteCompleted' })
  t.deepEqual(completed.labels, [{ action: 'CompleteWrite', i: 's1' }])
  t.deepEqual(diskOf(asyncStorage, completed.server), afterWrite(disk))
})

test('a Write effect becomes a pending write even on a disk without AsynchronousStorage', (t) => {
  const change = { keep: 0, append: entries(1) }
  const disk = diskAfter(emptyDisk(threeServers()), [{ _tag: 'Write', change }])
  t.deepEqual(
    disk.stored.map(({ length }) => length),
    [1],
  )
  t.deepEqual(initialServer(threeServers(), 's1').stored, [])
})

test('a follower that receives a snapshot of an unwritten entry catches up, even after a crash', (t) => {
  for (const write of ['lost', 'completes'] as const)
    t.like(snapshotOnSlowDisk(write).leader, { commitIndex: 2, role: { matchIndex: { b: 2 } } })
})
