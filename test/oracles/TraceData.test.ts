import test from 'ava'
import { acceptedLines, traceData } from './TraceData.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2'] }

const record = (line: TraceLine, of: TraceHeader = header): string =>
  traceData([{ header: of, lines: [line] }])
    .module.split('\n')
    .filter((text) => text.startsWith('    '))
    .join()
    .trim()

test('a line becomes a record with its logged fields and its possible client commands', (t) => {
  t.is(
    record({ server: 's1', action: 'Timeout' }),
    '[server |-> "s1", commands |-> {"never mentioned"}, requests |-> {}, action |-> "Timeout"]',
  )
})

test('null becomes Nil, server lists become sets, and per-peer fields become functions', (t) => {
  t.is(
    record({
      server: 's1',
      state: { votedFor: null, votesGranted: ['s1'], nextIndex: { s2: 3 }, matchIndex: {} },
    }),
    '[server |-> "s1", commands |-> {"never mentioned"}, requests |-> {}, ' +
      'state |-> [votedFor |-> Nil, votesGranted |-> {"s1"}, ' +
      'nextIndex |-> ("s2" :> 3), matchIndex |-> <<>>]]',
  )
})

test('a record omits the effects and results of commands', (t) => {
  const applied = [{ index: 1, writes: { '': 'x' } }]
  t.is(record({ server: 's1', applied, results: { arrived: ['x'] } }), record({ server: 's1' }))
})

test('an entry with no logged fields becomes the empty record', (t) => {
  t.is(
    record({ server: 's1', sent: [{ entries: [{}, { term: 2 }] }] }),
    '[server |-> "s1", commands |-> {"never mentioned"}, requests |-> {}, ' +
      'sent |-> <<[entries |-> <<<<>>, [term |-> 2]>>]>>]',
  )
})

test('quotes, backslashes, and non-ASCII characters in strings are escaped for TLC', (t) => {
  t.true(
    record({ server: 's1', args: { v: 'a"b\\c\u2028' } }).includes(
      'args |-> [v |-> "a\\"b\\\\c<8232>"]',
    ),
  )
})

test('the possible commands of a line come from its arguments or its logged entries', (t) => {
  t.true(record({ server: 's1', args: { v: 'x' } }).includes('commands |-> {"x"}'))
  const logTail = { from: 1, entries: [{ term: 1, value: 'y' }] }
  t.true(record({ server: 's1', state: { logTail } }).includes('commands |-> {"y"}'))
  const batch = { from: 1, entries: ['y', 'z', 'y'].map((value) => ({ term: 1, value })) }
  t.true(record({ server: 's1', state: { logTail: batch } }).includes('commands |-> {"y", "z"}'))
})

test('a request without a logged command may carry any command in the trace', (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'ClientRequest' },
    { server: 's1', sent: [{ entries: [{ value: 'z' }] }] },
  ]
  t.true(
    traceData([{ header, lines }]).module.includes(
      'commands |-> {"z", "never mentioned"}, requests |-> {}, action |-> "ClientRequest"',
    ),
  )
})

test('a message that may predate the trace counts as sent only if all its fields are logged', (t) => {
  const cut: TraceHeader = { ...header, inFlight: 'unknown' }
  const message = { type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1 } as const
  const full = { ...message, voteGranted: true }
  t.true(record({ server: 's1', message: full }, cut).includes('older |-> [type |-> '))
  t.false(record({ server: 's1', message }, cut).includes('older'))
  t.false(record({ server: 's1', message: full }).includes('older'))
  const started: TraceHeader = { ...cut, initial: { s2: { currentTerm: 0 } } }
  t.false(record({ server: 's1', message: full }, started).includes('older'))
})

test('acceptedLines counts the accepted lines that TLC printed for each trace', (t) => {
  const output = '<<"accepted", 1, 1>>\n<<"accepted", 3, 2>>\n<<"accepted", 3, 1>>\n'
  t.deepEqual(acceptedLines(output, 3), [1, 0, 2])
})
