/** Tests a leader that keeps accepting writes, but sends nothing on its closed connections. */
import test from 'ava'
import { accept, append, LEADING, receive, resultOf, times } from './LeaderLines.ts'

const COMMITTED = [
  append(49, 1, { commitIndex: 49 }),
  receive({ source: 's3', success: true, matchIndex: 50 }, { commitIndex: 49 }),
  accept(50),
]

const writes = (n: number, size = 1) =>
  times(n, (k) => [
    { server: 's1', state: { ...LEADING, lastLogIndex: 50 + (k + 1) * size }, sent: [] },
  ])

const HANGING = { progress: 'inconclusive', gaps: ['commit'] }

test('seven writes count as in flight, but eight are inconclusive', (t) => {
  t.is(resultOf([...COMMITTED, ...writes(7)]).progress, 'no stall found')
  t.like(resultOf([...COMMITTED, ...writes(8)]), HANGING)
})

test('one batch counts as in flight, but batching does not hide the writes after it', (t) => {
  t.is(resultOf([...COMMITTED, ...writes(1, 20)]).progress, 'no stall found')
  t.like(resultOf([...COMMITTED, ...writes(3, 4)]), HANGING)
})

test('a response from a minority does not hide hanging writes', (t) => {
  const state = { lastLogIndex: 62 }
  const lines = [...COMMITTED, ...writes(12), append(50, 12, state), accept(62, state)]
  t.like(resultOf(lines, { servers: ['s1', 's2', 's3', 's4', 's5'] }), HANGING)
})

test('a leader that is committing a backlog of writes has no stall', (t) => {
  const commit = accept(51, { lastLogIndex: 62, commitIndex: 51 })
  const lines = [...COMMITTED, ...writes(12), append(50, 1, { lastLogIndex: 62 }), commit]
  t.is(resultOf(lines).progress, 'no stall found')
})

test('writes that a quorum acknowledges also hang if the leader does not commit them', (t) => {
  const acknowledged = times(12, (k) => [accept(51 + k, { lastLogIndex: 51 + k })])
  t.like(resultOf([...COMMITTED, ...acknowledged]), HANGING)
})
