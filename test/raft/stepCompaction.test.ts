/** Tests how `step` takes snapshots and sends them to followers (§7). */
import test from 'ava'
import { stable } from '../../src/raft/Configuration.ts'
import type { InstallSnapshotResponse } from '../../src/raft/Message.ts'
import { defaultPolicy } from '../../src/raft/Policy.ts'
import {
  aFollower,
  aLeader,
  appendResponse,
  entries,
  leaderRole,
  type PlainServer,
  threeServers,
} from './Fixtures.ts'
import { on, receive } from './Stepping.ts'

const compacting = threeServers({ Compaction: true })
const machine = { state: 'x', sessions: [] }

/**
 * Returns a leader with two applied entries, the first of which is compacted. s2 has both entries.
 * `nextOfS3` and `offset` are the nextIndex and snapshotOffset for s3.
 */
const sending = (
  nextOfS3: number,
  offset: number,
  fields: Partial<PlainServer> = {},
): PlainServer => ({
  ...aLeader({}, {}),
  currentTerm: 1,
  snapshot: {
    lastIncludedIndex: 1,
    lastIncludedTerm: 1,
    configuration: stable(['s1', 's2', 's3']),
    machine,
  },
  log: entries(1, 1).slice(1),
  commitIndex: 2,
  lastApplied: 2,
  machine,
  role: leaderRole({
    nextIndex: { s2: 3, s3: nextOfS3 },
    matchIndex: { s2: 2, s3: 0 },
    snapshotOffset: { s2: 0, s3: offset },
  }),
  ...fields,
})

const sendChunk = { action: 'InstallSnapshot', i: 's1', j: 's3', n: 1 } as const

test('a TakeSnapshot event compacts the log', (t) => {
  const applied = { currentTerm: 1, log: entries(1), commitIndex: 1, lastApplied: 1 }
  const { labels, server } = on(aFollower(applied), { _tag: 'TakeSnapshot' }, compacting)
  t.deepEqual(labels, [{ action: 'TakeSnapshot', i: 's1' }])
  t.deepEqual(server.log, [])
})

test('a leader sends its snapshot chunk by chunk, and then the entries after it', (t) => {
  const begun = on(sending(1, 0), { _tag: 'HeartbeatTimeout' }, compacting)
  t.deepEqual(begun.labels, [{ action: 'AppendEntries', i: 's1', j: 's2', n: 0 }, sendChunk])
  const envelope = { type: 'InstallSnapshotResponse', source: 's3', dest: 's1', term: 1 } as const
  const first: InstallSnapshotResponse = {
    ...envelope,
    lastIncludedIndex: 1,
    offset: 1,
    done: false,
  }
  const next = on(begun.server, receive(first), compacting)
  t.deepEqual(next.labels.slice(1), [sendChunk])
  // A duplicate response does not advance the offset, so the leader sends nothing.
  const again = on(next.server, receive(first), compacting)
  t.is(again.labels.length, 1)
  const last: InstallSnapshotResponse = { ...envelope, lastIncludedIndex: 1, offset: 0, done: true }
  const afterInstall = on(next.server, receive(last), compacting)
  t.deepEqual(afterInstall.labels.slice(1), [{ action: 'AppendEntries', i: 's1', j: 's3', n: 1 }])
})

test('a leader sends its snapshot immediately if a rejection points to a compacted entry', (t) => {
  const rejection = appendResponse({ source: 's3', success: false, conflictIndex: 1 })
  const { labels } = on(sending(3, 0), receive(rejection), compacting)
  t.deepEqual(labels.slice(1), [sendChunk])
})

test('a leader that takes a new snapshot during a transfer immediately starts sending it', (t) => {
  const { labels, server } = on(sending(1, 1), { _tag: 'TakeSnapshot' }, compacting)
  t.deepEqual(labels, [{ action: 'TakeSnapshot', i: 's1' }, sendChunk])
  t.is(server.snapshot?.lastIncludedIndex, 2)
})

test('an InstallSnapshot request carries the remaining chunks, up to maxChunks', (t) => {
  const chunkCounts = (maxChunks: number, offset: number) =>
    on(sending(1, offset), { _tag: 'HeartbeatTimeout' }, compacting, {
      ...defaultPolicy,
      maxChunks,
    }).labels.flatMap((label) => (label.action === 'InstallSnapshot' ? [label.n] : []))
  t.deepEqual(chunkCounts(1, 0), [1])
  t.deepEqual(chunkCounts(8, 0), [2])
  t.deepEqual(chunkCounts(8, 1), [1])
  for (const limit of [1.9, 0.5, 0, -1, NaN]) t.deepEqual(chunkCounts(limit, 0), [1])
})
