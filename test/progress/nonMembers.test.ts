/** Tests the rejections of servers outside the configuration, for which a leader logs no nextIndex. */
import test from 'ava'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'
import {
  accept,
  CAUGHT_UP,
  LEADING,
  type LeaderLines,
  receive,
  resultOf,
  send,
  times,
} from './LeaderLines.ts'

const PASSED = { progress: 'no stall found' }
const HIDDEN = { progress: 'inconclusive', gaps: ['nextIndex'] }
const WITHOUT_S3 = { voters: ['s1', 's2'], learners: [] }

const rejection = receive({ type: 'AppendEntriesResponse', source: 's3', success: false })
const request = (m?: ObservedMessage) => send({ type: 'AppendEntriesRequest', dest: 's3', ...m })

/** Returns the result of a run in which the leader logs a configuration and the nextIndex of s2. */
const resultWith = (configuration: ObservedState['configuration'], lines: LeaderLines) => {
  const state = { ...LEADING, nextIndex: { s2: 51 }, ...(configuration && { configuration }) }
  const removal: TraceLine = { server: 's1', action: 'RemoveServer', args: { j: 's3' }, state }
  return resultOf([removal, ...lines], { options: ['SingleServerChanges'] })
}

test('the late rejections of a removed server pass, however the trace shows the removal', (t) => {
  for (const configuration of [WITHOUT_S3, { voters: ['s1', 's2'] }, undefined])
    t.like(resultWith(configuration, [...CAUGHT_UP, rejection, rejection]), PASSED)
})

test('a learner that leaves the logged configuration counts as removed', (t) => {
  const applied: TraceLine = { server: 's1', state: { ...LEADING, configuration: WITHOUT_S3 } }
  const lines = [...CAUGHT_UP, request(), applied, rejection]
  t.like(resultWith({ ...WITHOUT_S3, learners: ['s3'] }, lines), PASSED)
})

test('without logged requests, a rejection from a non-member calls for those and not for nextIndex', (t) => {
  const expected = { ...HIDDEN, missingFields: ['sent requests'] }
  for (const configuration of [WITHOUT_S3, { voters: ['s1', 's2'] }])
    t.like(resultWith(configuration, [accept(50), rejection]), expected)
})

test('one rejection is inconclusive if its sender may be a member', (t) => {
  const expected = { ...HIDDEN, missingFields: ['state.nextIndex (or prevLogIndex in sent)'] }
  const lines = [...CAUGHT_UP, rejection]
  t.like(resultWith({ voters: ['s1', 's2', 's3'], learners: [] }, lines), expected)
  t.like(resultWith({ voters: ['s1', 's2'], learners: ['s3'] }, lines), expected)
  // The trace does not list the learners.
  t.like(resultWith({ voters: ['s1', 's2'] }, [request(), ...lines]), expected)
  // The log has grown since the leader last showed its configuration.
  const grown = accept(51, { lastLogIndex: 51, commitIndex: 51 })
  t.like(resultWith(WITHOUT_S3, [request(), ...lines, grown]), expected)
})

test('a server that is stuck while it catches up to join never passes', (t) => {
  const progressWith = (before: LeaderLines, exchange: LeaderLines) =>
    resultWith(WITHOUT_S3, [...before, ...times(20, () => exchange)]).progress
  t.is(progressWith(CAUGHT_UP, [request({ prevLogIndex: 9 }), rejection]), 'stuck')
  t.is(progressWith(CAUGHT_UP, [request(), rejection]), 'inconclusive')
  t.is(progressWith([accept(50)], [rejection]), 'inconclusive')
  // The leader logs its requests to members, but not those that catch up a new server.
  t.is(progressWith(CAUGHT_UP, [rejection]), 'inconclusive')
})

test('15 rejections from a non-member count as in flight, but 16 are inconclusive', (t) => {
  const resultAfter = (n: number) =>
    resultWith(WITHOUT_S3, [...CAUGHT_UP, ...times(n, () => [rejection])])
  t.like(resultAfter(15), PASSED)
  t.like(resultAfter(16), HIDDEN)
})
