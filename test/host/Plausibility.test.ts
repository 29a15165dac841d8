import test from 'ava'
import { flow } from 'fp-ts/lib/function.js'
import * as O from 'fp-ts/lib/Option.js'
import { findImplausibility, findLostEntries } from '../../src/host/Host.ts'
import { stable } from '../../src/raft/Configuration.ts'
import type { Message } from '../../src/raft/Message.ts'
import {
  aFollower,
  aLeader,
  appendRequest,
  appendResponse,
  entries,
  fromPlain,
} from '../raft/Fixtures.ts'

const implausibility = flow(findImplausibility, O.toUndefined)
const lostEntries = flow(findLostEntries, O.toUndefined)
const state = { currentTerm: 2, log: entries(1, 1, 1), commitIndex: 2 }

test('a request may replace only uncommitted entries', (t) => {
  const find = (prevLogIndex: number, term: number) =>
    implausibility(
      fromPlain(aFollower(state)),
      appendRequest({ term, prevLogIndex, prevLogTerm: 1, entries: entries(2) }),
    )
  t.is(find(1, 2), 'it would replace the committed entry at index 2')
  t.is(find(2, 2), undefined)
  t.is(find(1, 1), undefined, 'the rules reject a stale request')
})

test('a response may acknowledge only entries that the leader has', (t) => {
  const leader = fromPlain(aLeader({ s2: 1, s3: 1 }, { s2: 0, s3: 0 }, state))
  const find = (m: Message) => implausibility(leader, m)
  const problem = "it acknowledges index 4, but the leader's log ends at 3"
  const installed = {
    source: 's2',
    dest: 's1',
    term: 2,
    lastIncludedIndex: 4,
    offset: 0,
    done: true,
  }
  t.is(find(appendResponse({ term: 2, matchIndex: 3 })), undefined)
  t.is(find(appendResponse({ term: 2, matchIndex: 4 })), problem)
  t.is(find({ type: 'InstallSnapshotResponse', ...installed }), problem)
  t.is(find(appendResponse({ term: 3, matchIndex: 4 })), undefined)
  t.is(find(appendResponse({ dest: 's3' })), 'it is addressed to s3')
})

test('a leader notices a follower whose log is shorter than it has acknowledged', (t) => {
  const leader = fromPlain(aLeader({ s2: 3, s3: 1 }, { s2: 2, s3: 0 }, state))
  const find = (conflictIndex: number, term = 2) =>
    lostEntries(leader, appendResponse({ term, success: false, conflictIndex }))
  t.regex(find(2) ?? '', /^s2 has acknowledged index 2, but its log now ends at 1\./)
  t.is(find(3), undefined)
  t.is(find(0), undefined, 'the response has no hint')
  t.is(find(1, 1), undefined, 'the response is from an earlier term')
})

test('a term or an index may be far ahead, but not close to overflowing', (t) => {
  const find = (term: number, lastIncludedIndex: number) =>
    implausibility(fromPlain(aFollower(state)), {
      type: 'InstallSnapshotRequest',
      source: 's2',
      dest: 's1',
      term,
      lastIncludedIndex,
      lastIncludedTerm: 1,
      configuration: stable(['s1']),
      offset: 0,
      data: [],
      done: false,
    } as const)
  t.is(find(2 ** 40, 2 ** 40), undefined)
  t.is(find(2 ** 53 - 1, 3), 'its term 9007199254740991 is impossibly high')
  t.is(find(2, 2 ** 53 - 1), 'its index 9007199254740991 is impossibly high')
})
