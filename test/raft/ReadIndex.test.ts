import test from 'ava'
import { stable } from '../../src/raft/Configuration.ts'
import {
  AppendEntries,
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
} from '../../src/raft/LogReplication.ts'
import { BeginReadRound, ServeRead } from '../../src/raft/ReadIndex.ts'
import type { Leader } from '../../src/raft/Server.ts'
import {
  aCandidate,
  aFollower,
  aLeader,
  appendRequest,
  appendResponse,
  entries,
  joint,
  configurationEntry,
  leaderRole,
  type PlainServer,
  run,
  threeServers,
} from './Fixtures.ts'
import { actions, on, receive } from './Stepping.ts'

const constants = threeServers({ ReadIndex: true })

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

// Dissertation §6.4
test('a new read round records commitIndex as its read index and clears readAcks', (t) => {
  const busy = { log: entries(1, 2, 2), commitIndex: 2, lastApplied: 1 }
  const before = readyLeader({ readRound: 3, readIndex: 1, readAcks: ['s2', 's3'] }, busy)
  t.deepEqual(run(BeginReadRound, before, {}, constants), {
    server: readyLeader({ readRound: 4, readIndex: 2, readAcks: [] }, busy),
    effects: [],
  })
})

test('bug 42: a leader must commit an entry from its own term before it starts a read round', (t) => {
  t.is(run(BeginReadRound, readyLeader({}, { commitIndex: 1 }), {}, constants), null)
  t.is(
    run(BeginReadRound, readyLeader({}, { commitIndex: 0, lastApplied: 0 }), {}, constants),
    null,
  )
})

test('BeginReadRound requires a leader and the ReadIndex option', (t) => {
  t.is(run(BeginReadRound, aFollower(), {}, constants), null)
  t.is(run(BeginReadRound, aCandidate(['s1']), {}, constants), null)
  t.is(run(BeginReadRound, readyLeader(), {}, threeServers()), null)
})

test('waiting reads are served exactly once, after a quorum confirms their round', (t) => {
  const confirmed = { readRound: 4, readAcks: ['s3'] }
  t.deepEqual(run(ServeRead, readyLeader({ ...confirmed, readIndex: 2 }), {}, constants), {
    server: readyLeader({ ...confirmed, readIndex: 0 }),
    effects: [{ _tag: 'AnswerRead', round: 4, index: 2 }],
  })
  t.is(run(ServeRead, readyLeader({ ...confirmed, readIndex: 0 }), {}, constants), null)
  t.is(run(ServeRead, readyLeader({ readRound: 4, readIndex: 2 }), {}, constants), null)
})

test('reads wait until the read index is applied, but not for later entries', (t) => {
  const waiting = { readRound: 1, readIndex: 2, readAcks: ['s2'] }
  t.is(run(ServeRead, readyLeader(waiting, { lastApplied: 1 }), {}, constants), null)
  const more = { log: entries(1, 2, 2), commitIndex: 3 }
  t.not(run(ServeRead, readyLeader(waiting, more), {}, constants), null)
})

test('only a leader serves reads', (t) => {
  t.is(run(ServeRead, aFollower({ commitIndex: 0 }), {}, constants), null)
})

test('in a joint configuration, a read round needs separate majorities of old and new voters', (t) => {
  const both = joint(['s1', 's2'], ['s2', 's3'])
  const server = { log: [...entries(1), configurationEntry(2, both)] }
  const waiting = { readRound: 1, readIndex: 2 }
  const served = (...readAcks: readonly string[]) =>
    run(ServeRead, readyLeader({ ...waiting, readAcks }, server), {}, constants) !== null
  t.false(served('s2'))
  t.false(served('s3'))
  t.true(served('s2', 's3'))
})

test('a leader outside the configuration does not count itself toward confirming a read round', (t) => {
  const server = { log: [...entries(1), configurationEntry(2, stable(['s2', 's3']))] }
  const waiting = { readRound: 1, readIndex: 2 }
  t.is(run(ServeRead, readyLeader({ ...waiting, readAcks: ['s2'] }, server), {}, constants), null)
  t.not(
    run(ServeRead, readyLeader({ ...waiting, readAcks: ['s2', 's3'] }, server), {}, constants),
    null,
  )
})

test('AppendEntries requests carry readRound, and responses echo it even if the logs do not match', (t) => {
  const sent = run(AppendEntries, readyLeader({ readRound: 4 }), { j: 's2', n: 0 }, constants)
  t.like(sent?.effects[0], { message: { readRound: 4 } })
  const follower = aFollower({ currentTerm: 2, log: entries(1) })
  const response = (prevLogIndex: number) =>
    run(
      HandleAppendEntriesRequest,
      follower,
      { m: appendRequest({ term: 2, prevLogIndex, prevLogTerm: 1, readRound: 4 }) },
      constants,
    )?.effects.at(-1)
  t.like(response(1), { message: { success: true, readRound: 4 } })
  t.like(response(7), { message: { success: false, readRound: 4 } })
})

test('bug 43: the response to a request from an earlier term does not echo its readRound', (t) => {
  const follower = aFollower({ currentTerm: 3, log: entries(1) })
  const m = appendRequest({ term: 2, readRound: 4 })
  t.like(run(HandleAppendEntriesRequest, follower, { m }, constants)?.effects.at(-1), {
    message: { term: 3, success: false, readRound: 0 },
  })
})

test('bug 43: only a response for the current term and round confirms it, once per server', (t) => {
  const acksAfter = (fields: Parameters<typeof appendResponse>[0], readAcks: readonly string[]) => {
    const before = readyLeader({ readRound: 2, readIndex: 2, readAcks })
    const m = appendResponse({ source: 's3', term: 2, ...fields })
    const after = run(HandleAppendEntriesResponse, before, { m }, constants)
    return after?.server.role._tag === 'Leader' ? after.server.role.readAcks : null
  }
  t.deepEqual(acksAfter({ readRound: 2 }, ['s2']), ['s2', 's3'])
  t.deepEqual(acksAfter({ readRound: 2, success: false }, []), ['s3'])
  t.deepEqual(acksAfter({ readRound: 2 }, ['s3']), ['s3'])
  t.deepEqual(acksAfter({ readRound: 1 }, []), [])
  t.deepEqual(acksAfter({ readRound: 0 }, []), [])
  t.deepEqual(acksAfter({ term: 1, readRound: 2 }, []), [])
})

test('responses do not add to readAcks before the first read round', (t) => {
  const m = appendResponse({ term: 2, matchIndex: 2, readRound: 0 })
  t.deepEqual(
    run(HandleAppendEntriesResponse, readyLeader(), { m }, constants)?.server,
    readyLeader(),
  )
})

test('a Read event sends heartbeats to all members, and the read is served once a quorum responds', (t) => {
  const begun = on(readyLeader(), { _tag: 'Read' }, constants)
  t.deepEqual(actions(begun), ['BeginReadRound', 'AppendEntries', 'AppendEntries'])
  const m = appendResponse({ source: 's3', term: 2, matchIndex: 2, readRound: 1 })
  const served = on(begun.server, receive(m), constants)
  t.deepEqual(actions(served), ['HandleAppendEntriesResponse', 'ServeRead'])
  t.deepEqual(served.effects, [{ _tag: 'AnswerRead', round: 1, index: 2 }])
})

test('a Read event is served immediately by a sole voter, and ignored if no round can start', (t) => {
  const alone = { log: [...entries(1), configurationEntry(2, stable(['s1']))] }
  t.deepEqual(actions(on(readyLeader({}, alone), { _tag: 'Read' }, constants)), [
    'BeginReadRound',
    'ServeRead',
  ])
  t.deepEqual(actions(on(readyLeader({}, { commitIndex: 1 }), { _tag: 'Read' }, constants)), [])
  t.deepEqual(actions(on(aFollower(), { _tag: 'Read' }, constants)), [])
})
