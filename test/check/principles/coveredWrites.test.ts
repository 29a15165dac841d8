/** A server that syncs its writes in parts, and takes a snapshot of entries that it is still writing. */
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import test from 'ava'
import { checkedRunOf } from '../TestTraces.ts'

test('a recorded run passes in which a sync covers only an entry of the snapshot', async (t) => {
  const file = readFileSync('test/check/principles/write-completes-under-snapshot.ndjson.gz')
  t.is((await checkedRunOf(gunzipSync(file).toString())).verdict, 'passed')
})

const entries = ['a', 'b', 'c'].map((value) => ({ term: 1, value }))
const request = { type: 'AppendEntriesRequest', source: 's1', dest: 's2', term: 1 }

const HEADER = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  options: ['AsynchronousStorage', 'Compaction'],
  initial: {
    s1: {
      currentTerm: 1,
      role: 'Leader',
      votedFor: 's1',
      log: entries,
      durableIndex: 3,
      commitIndex: 3,
      nextIndex: { s2: 1, s3: 4 },
      snapshotOffset: { s2: 0, s3: 0 },
      matchIndex: { s2: 0, s3: 3 },
    },
    s3: { currentTerm: 1, role: 'Follower', votedFor: 's1', log: entries, durableIndex: 3 },
  },
  inFlight: 'unknown',
}

/** s2 starts one write of three entries, and applies them. */
const WRITE = {
  server: 's2',
  action: 'HandleAppendEntriesRequest',
  message: { ...request, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 3 },
  state: {
    currentTerm: 1,
    role: 'Follower',
    lastLogIndex: 3,
    lastLogTerm: 1,
    durableIndex: 0,
    commitIndex: 3,
  },
}

const snapshot = (index: number) => ({
  server: 's2',
  action: 'TakeSnapshot',
  state: { snapshot: { lastIncludedIndex: index }, lastApplied: index, durableIndex: index },
})

const sync = (durableIndex: number) => ({
  server: 's2',
  action: 'CompleteWrite',
  state: { durableIndex },
})

for (const [title, [lines, verdict]] of Object.entries({
  'each entry has its own sync': [[snapshot(2), sync(2), sync(2), sync(3)], 'passed'],
  'the snapshot covers the whole write': [[snapshot(3), sync(3), sync(3), sync(3)], 'passed'],
  'two snapshots cover one entry each': [[snapshot(1), snapshot(2), sync(2), sync(2)], 'passed'],
  'one line has two syncs': [
    [
      snapshot(2),
      { server: 's2', actions: ['CompleteWrite', 'CompleteWrite'], state: { durableIndex: 2 } },
    ],
    'passed',
  ],
  'there are more syncs than covered entries': [[snapshot(1), sync(1), sync(1)], 'failed'],
  'the covered entries were already synced': [[sync(2), snapshot(2), sync(2)], 'failed'],
  'a later entry was already synced': [[snapshot(2), sync(3), snapshot(3), sync(3)], 'failed'],
} as const))
  test(`a run with a sync that leaves durableIndex unchanged has ${verdict} if ${title}`, async (t) => {
    const text = [HEADER, WRITE, ...lines].map((line) => JSON.stringify(line)).join('\n')
    t.is((await checkedRunOf(text)).verdict, verdict)
  })
