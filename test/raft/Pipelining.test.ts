/** Tests the Pipelining option (dissertation §10.2.2). */
import test from 'ava'
import { AppendEntries } from '../../src/raft/LogReplication.ts'
import { defaultPolicy, type Policy } from '../../src/raft/Policy.ts'
import { aLeader, appendRequest, appendResponse, entries, run, threeServers } from './Fixtures.ts'
import { on, receive } from './Stepping.ts'

const pipelining = threeServers({ ConflictHint: true, Pipelining: true })
const log = entries(1, 1, 1, 1, 1)

/** Returns a leader with the given progress for s2. It has committed its whole log with s3. */
const leader = (next: number, match: number) =>
  aLeader(
    { s2: next, s3: 6 },
    { s2: match, s3: 5 },
    { currentTerm: 1, log, commitIndex: 5, lastApplied: 5 },
  )

/** Returns the effect that sends s2 the `n` entries after `prevLogIndex`. */
const request = (prevLogIndex: number, n: number) => ({
  _tag: 'Send',
  message: appendRequest({
    source: 's1',
    dest: 's2',
    term: 1,
    prevLogIndex,
    prevLogTerm: 1,
    entries: log.slice(prevLogIndex, prevLogIndex + n),
    leaderCommit: 5,
  }),
})

const success = (matchIndex: number) => receive(appendResponse({ term: 1, matchIndex }))

const rejection = (conflictIndex: number) =>
  receive(appendResponse({ term: 1, success: false, conflictIndex }))

test('a leader advances nextIndex past the entries that it sends, but not matchIndex', (t) => {
  t.deepEqual(run(AppendEntries, leader(2, 1), { j: 's2', n: 2 }, pipelining), {
    server: leader(4, 1),
    effects: [request(1, 2)],
  })
})

test('a heartbeat follows the entries in flight, so it reveals their loss', (t) => {
  t.deepEqual(run(AppendEntries, leader(4, 1), { j: 's2', n: 0 }, pipelining), {
    server: leader(4, 1),
    effects: [request(3, 0)],
  })
})

test('after an acknowledgment, a leader sends only the entries that are not in flight', (t) => {
  const { server, effects } = on(leader(4, 1), success(2), pipelining)
  t.deepEqual(server, leader(6, 2))
  t.deepEqual(effects, [request(3, 2)])
})

test('a leader sends nothing after a duplicate acknowledgment, or if all entries are in flight', (t) => {
  t.deepEqual(on(leader(4, 2), success(2), pipelining).effects, [])
  t.deepEqual(on(leader(6, 1), success(2), pipelining).effects, [])
})

test('after a rejection, a leader resends from the hint, but no acknowledged entry', (t) => {
  t.deepEqual(on(leader(6, 1), rejection(3), pipelining).effects, [request(2, 3)])
  t.deepEqual(on(leader(6, 4), rejection(3), pipelining).effects, [request(4, 1)])
})

test('each request that a policy adds continues the one before', (t) => {
  const policy: Policy = { ...defaultPolicy, maxEntries: 1, pace: (_, one) => [one, one] }
  const { server, effects } = on(leader(3, 1), success(2), pipelining, policy)
  t.deepEqual(server, leader(5, 2))
  t.deepEqual(effects, [request(2, 1), request(3, 1)])
})
