import test from 'ava'
import { showTextChart } from '../../src/report/TextChart.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'

const rowsOf = (...lines: readonly TraceLine[]): readonly string[] =>
  showTextChart(['s1'], lines, 0)
    .slice(1)
    .map((row) => row.replace(/^.*\* +/, ''))

test('each number in an input has a label', (t) => {
  t.deepEqual(
    rowsOf(
      { server: 's1', action: 'SessionRequest', args: { c: 15, n: 1, v: 'v63' } },
      { server: 's1', action: 'AppendEntries', args: { j: 's2', n: 2 } },
      { server: 's1', action: 'AdvanceCommitIndex', args: { N: 3 } },
    ),
    [
      'SessionRequest v63 (client 15, request 1)',
      'AppendEntries s2 (count 2)',
      'AdvanceCommitIndex (index 3)',
    ],
  )
})

test('RegisterClient shows the session that it opens, unless a crash loses its entry', (t) => {
  const line: TraceLine = {
    server: 's1',
    action: 'RegisterClient',
    state: { logTail: { from: 15, entries: [{ term: 1, registration: true }] } },
  }
  t.deepEqual(rowsOf(line, { ...line, interrupted: true }), [
    'RegisterClient (client 15)',
    'RegisterClient, cut short by a crash',
  ])
})

test('a row names the commands that succeed and fail in its step, without their padding', (t) => {
  const results = { succeeded: ['v1___'], failed: ['v2'] }
  t.deepEqual(rowsOf({ server: 's1', action: 'AppendEntries', results }), [
    'Heartbeat timeout: v1 succeeded, v2 failed',
  ])
})

test('a row names the reads that begin and are served in its step', (t) => {
  const reads = { begun: ['r2'], served: ['r1'] }
  t.deepEqual(rowsOf({ server: 's1', action: 'BeginReadRound', reads }), [
    'BeginReadRound: read r2 begun, read r1 served',
  ])
})
