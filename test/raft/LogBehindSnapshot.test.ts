/** AppendEntries where a snapshot has taken the place of what its entries follow (5.3, 7). */
import test from 'ava'
import { resetElectionTimer } from '../../src/raft/Effect.ts'
import { stable } from '../../src/raft/Configuration.ts'
import {
  AppendEntries,
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
} from '../../src/raft/LogReplication.ts'
import type { AppendEntriesRequest, AppendEntriesResponse } from '../../src/raft/Message.ts'
import {
  aFollower,
  appendAnswer,
  appendRequest,
  appendResponse,
  entries,
  leading,
  type PlainServer,
  run,
  three,
} from './examples.ts'

/** A follower whose snapshot covers two entries of term 1, with one of term 2 behind it. */
const compacted = aFollower({
  currentTerm: 2,
  snapshot: {
    lastIncludedIndex: 2,
    lastIncludedTerm: 1,
    configuration: stable(['s1', 's2', 's3']),
    machine: { state: null, sessions: [] },
  },
  log: entries(1, 1, 2).slice(2),
  commitIndex: 2,
  lastApplied: 2,
})

const receivedBy = (s: PlainServer, fields: Partial<AppendEntriesRequest>) =>
  run(HandleAppendEntriesRequest, s, { m: appendRequest({ term: 2, ...fields }) })

test('bug 29: an old request from the start does not append again what a snapshot covers', (t) => {
  const known = entries(1, 1, 2)
  t.deepEqual(receivedBy(compacted, { entries: known }), {
    server: compacted,
    effects: [resetElectionTimer, appendAnswer({ term: 2, matchIndex: 3 })],
  })
  t.deepEqual(receivedBy(compacted, { entries: known.slice(0, 1) }), {
    server: compacted,
    effects: [resetElectionTimer, appendAnswer({ term: 2, matchIndex: 1 })],
  })
})

test('of a request that begins in the snapshot, what is not covered is appended', (t) => {
  const added = { term: 2, value: 'new' }
  const after = receivedBy(compacted, {
    prevLogIndex: 1,
    prevLogTerm: 1,
    entries: [...entries(1, 1, 2).slice(1), added],
  })
  t.deepEqual(after?.server.log, [...compacted.log, added])
  t.deepEqual(after?.effects[0], {
    _tag: 'Persist',
    change: { log: { keep: 2, append: [...compacted.log, added] } },
  })
})

test('a request behind the snapshot is matched with the last entry that it covers', (t) => {
  const added = { term: 3, value: 'new' }
  const behind = { term: 3, prevLogIndex: 2, entries: [added] }
  const s = { ...compacted, currentTerm: 3 }
  t.deepEqual(receivedBy(s, { ...behind, prevLogTerm: 1 })?.server.log, [added])
  t.deepEqual(receivedBy(s, { ...behind, prevLogTerm: 2 })?.server, s)
})

test('a leader sends entries from behind its snapshot, with the term that this ends in', (t) => {
  const s: PlainServer = {
    ...compacted,
    role: leading({ nextIndex: { s2: 3, s3: 2 }, matchIndex: { s2: 0, s3: 0 } }),
  }
  t.deepEqual(run(AppendEntries, s, { j: 's2', n: 1 })?.effects, [
    {
      _tag: 'Send',
      message: appendRequest({
        source: 's1',
        dest: 's2',
        term: 2,
        prevLogIndex: 2,
        prevLogTerm: 1,
        entries: compacted.log,
        leaderCommit: 2,
      }),
    },
  ])
  t.is(run(AppendEntries, s, { j: 's3', n: 0 }), null)
})

// 5.3: the hint names the first index known of the conflicting term
test('a follower’s hint goes back to the end of its snapshot, and no further', (t) => {
  const s = { ...compacted, log: entries(1, 1, 1, 2).slice(2), currentTerm: 3 }
  const m = appendRequest({ term: 3, prevLogIndex: 3, prevLogTerm: 2 })
  t.deepEqual(run(HandleAppendEntriesRequest, s, { m }, three({ ConflictHint: true }))?.effects, [
    resetElectionTimer,
    appendAnswer({ term: 3, success: false, conflictTerm: 1, conflictIndex: 2 }),
  ])
})

const goesOn = (fields: Partial<AppendEntriesResponse>) => {
  const role = leading({ nextIndex: { s2: 4, s3: 4 }, matchIndex: { s2: 0, s3: 0 } })
  const s: PlainServer = { ...compacted, role }
  const m = appendResponse({ term: 2, success: false, ...fields })
  const after = run(HandleAppendEntriesResponse, s, { m })?.server.role
  return after?._tag === 'Leader' ? after.nextIndex : null
}

test('a leader goes back behind its own last entry of the conflicting term, if only its snapshot has it', (t) => {
  t.deepEqual(goesOn({ conflictTerm: 1, conflictIndex: 1 }), { s2: 3, s3: 4 })
})

test('a leader goes back to what it has discarded where its follower lacks that', (t) => {
  t.deepEqual(goesOn({ conflictTerm: 0, conflictIndex: 1 }), { s2: 1, s3: 4 })
  // Without a hint, one by one.
  t.deepEqual(goesOn({}), { s2: 3, s3: 4 })
})
