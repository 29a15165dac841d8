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
  change,
  leading,
  type PlainServer,
  run,
  three,
} from './examples.ts'
import { actions, on, receive } from './stepping.ts'

const constants = three({ ReadIndex: true })

/** A leader of term 2, whose first entry and no-op are committed and applied. */
const reading = (fields: Partial<Leader> = {}, server: Partial<PlainServer> = {}): PlainServer => ({
  ...aLeader(
    {},
    {},
    { currentTerm: 2, log: entries(1, 2), commitIndex: 2, lastApplied: 2, ...server },
  ),
  role: leading({ nextIndex: { s2: 3, s3: 3 }, matchIndex: { s2: 2, s3: 0 }, ...fields }),
})

// Dissertation, 6.4
test('a round begins with what is committed, and nobody has confirmed it yet', (t) => {
  const before = reading({ readRound: 3, readIndex: 1, readAcks: ['s2', 's3'] })
  t.deepEqual(run(BeginReadRound, before, {}, constants), {
    server: reading({ readRound: 4, readIndex: 2, readAcks: [] }),
    effects: [],
  })
})

test('bug 42: no round begins before an entry of the leader’s own term is committed', (t) => {
  t.is(run(BeginReadRound, reading({}, { commitIndex: 1 }), {}, constants), null)
  t.is(run(BeginReadRound, reading({}, { commitIndex: 0, lastApplied: 0 }), {}, constants), null)
})

test('only a leader begins a round, and only with ReadIndex', (t) => {
  t.is(run(BeginReadRound, aFollower(), {}, constants), null)
  t.is(run(BeginReadRound, aCandidate(['s1']), {}, constants), null)
  t.is(run(BeginReadRound, reading(), {}, three()), null)
})

test('reads are answered when a quorum has confirmed their round, and all of them once', (t) => {
  const confirmed = { readRound: 4, readAcks: ['s3'] }
  t.deepEqual(run(ServeRead, reading({ ...confirmed, readIndex: 2 }), {}, constants), {
    server: reading({ ...confirmed, readIndex: 0 }),
    effects: [{ _tag: 'AnswerRead', round: 4, index: 2 }],
  })
  t.is(run(ServeRead, reading({ ...confirmed, readIndex: 0 }), {}, constants), null)
  t.is(run(ServeRead, reading({ readRound: 4, readIndex: 2 }), {}, constants), null)
})

test('reads wait until what was committed when they began is applied, and no longer', (t) => {
  const waiting = { readRound: 1, readIndex: 2, readAcks: ['s2'] }
  t.is(run(ServeRead, reading(waiting, { lastApplied: 1 }), {}, constants), null)
  const more = { log: entries(1, 2, 2), commitIndex: 3 }
  t.not(run(ServeRead, reading(waiting, more), {}, constants), null)
})

test('nobody but a leader answers reads', (t) => {
  t.is(run(ServeRead, aFollower({ commitIndex: 0 }), {}, constants), null)
})

test('in a joint configuration both majorities confirm a round', (t) => {
  const both = joint(['s1', 's2'], ['s2', 's3'])
  const server = { log: [...entries(1), change(2, both)] }
  const waiting = { readRound: 1, readIndex: 2 }
  const served = (...readAcks: readonly string[]) =>
    run(ServeRead, reading({ ...waiting, readAcks }, server), {}, constants) !== null
  t.false(served('s2'))
  t.false(served('s3'))
  t.true(served('s2', 's3'))
})

test('a leader outside the configuration does not confirm its own round', (t) => {
  const server = { log: [...entries(1), change(2, stable(['s2', 's3']))] }
  const waiting = { readRound: 1, readIndex: 2 }
  t.is(run(ServeRead, reading({ ...waiting, readAcks: ['s2'] }, server), {}, constants), null)
  t.not(
    run(ServeRead, reading({ ...waiting, readAcks: ['s2', 's3'] }, server), {}, constants),
    null,
  )
})

test('every AppendEntries carries the round, and its answer too, also if the logs differ', (t) => {
  const sent = run(AppendEntries, reading({ readRound: 4 }), { j: 's2', n: 0 }, constants)
  t.like(sent?.effects[0], { message: { readRound: 4 } })
  const follower = aFollower({ currentTerm: 2, log: entries(1) })
  const answer = (prevLogIndex: number) =>
    run(
      HandleAppendEntriesRequest,
      follower,
      { m: appendRequest({ term: 2, prevLogIndex, prevLogTerm: 1, readRound: 4 }) },
      constants,
    )?.effects.at(-1)
  t.like(answer(1), { message: { success: true, readRound: 4 } })
  t.like(answer(7), { message: { success: false, readRound: 4 } })
})

test('bug 43: the answer to a request of an earlier term confirms no round', (t) => {
  const follower = aFollower({ currentTerm: 3, log: entries(1) })
  const m = appendRequest({ term: 2, readRound: 4 })
  t.like(run(HandleAppendEntriesRequest, follower, { m }, constants)?.effects.at(-1), {
    message: { term: 3, success: false, readRound: 0 },
  })
})

test('bug 43: an answer confirms the round that it names, once for each server', (t) => {
  const acksAfter = (fields: Parameters<typeof appendResponse>[0], readAcks: readonly string[]) => {
    const before = reading({ readRound: 2, readIndex: 2, readAcks })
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

test('before the first round nothing is confirmed', (t) => {
  const m = appendResponse({ term: 2, matchIndex: 2, readRound: 0 })
  t.deepEqual(run(HandleAppendEntriesResponse, reading(), { m }, constants)?.server, reading())
})

test('a read asks all members for the leader’s sake, and their answers let it be served', (t) => {
  const begun = on(reading(), { _tag: 'Read' }, constants)
  t.deepEqual(actions(begun), ['BeginReadRound', 'AppendEntries', 'AppendEntries'])
  const m = appendResponse({ source: 's3', term: 2, matchIndex: 2, readRound: 1 })
  const served = on(begun.server, receive(m), constants)
  t.deepEqual(actions(served), ['HandleAppendEntriesResponse', 'ServeRead'])
  t.deepEqual(served.effects, [{ _tag: 'AnswerRead', round: 1, index: 2 }])
})

test('a leader alone answers at once; one that may not begin yet does nothing', (t) => {
  const alone = { log: [...entries(1), change(2, stable(['s1']))] }
  t.deepEqual(actions(on(reading({}, alone), { _tag: 'Read' }, constants)), [
    'BeginReadRound',
    'ServeRead',
  ])
  t.deepEqual(actions(on(reading({}, { commitIndex: 1 }), { _tag: 'Read' }, constants)), [])
  t.deepEqual(actions(on(aFollower(), { _tag: 'Read' }, constants)), [])
})
