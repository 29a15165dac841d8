import test from 'ava'
import { startLines } from './Start.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'

const startOf = (state: ObservedState, ...lines: readonly TraceLine[]): readonly string[] => {
  const initial = { s1: state }
  const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2'], initial }
  return startLines(header, lines, 's1')
}

const snapshot =
  'snapshot |-> [lastIncludedIndex |-> 0, lastIncludedTerm |-> 0, ' +
  'configuration |-> [voters |-> {"s1", "s2"}, newVoters |-> {}, learners |-> {}]]'

const line = (state: string): string =>
  `[server |-> "s1", action |-> "Start", state |-> [${state}], sent |-> <<>>]`

test('only a server with an initial state in the header gets a Start line', (t) => {
  t.deepEqual(startOf({ currentTerm: 0 }), [line(`currentTerm |-> 0, log |-> <<>>, ${snapshot}`)])
  const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }
  t.deepEqual(startLines(header, [], 's1'), [])
})

test('an initial entry without a command gets the first command logged for it, or a placeholder', (t) => {
  const log = [{ term: 1 }, { term: 1 }, { term: 1 }]
  const shows = (from: number, value: string | null): TraceLine => ({
    server: 's2',
    state: { logTail: { from, entries: [{ term: 1, value }] } },
  })
  const state: ObservedState = { currentTerm: 1, role: 'Follower', log }
  const [start] = startOf(state, shows(1, 'x'), shows(1, 'y'), shows(2, null))
  t.true(
    start?.includes(
      'log |-> <<[value |-> "x", term |-> 1], [value |-> Nil, term |-> 1], ' +
        '[value |-> "never mentioned", term |-> 1]>>',
    ),
    start,
  )
})

test('the initial configuration is stored in the snapshot if the log has no configuration entry', (t) => {
  const [start] = startOf({ currentTerm: 0, configuration: { voters: ['s2'] } })
  t.true(start?.includes('lastIncludedTerm |-> 0, configuration |-> [voters |-> {"s2"}'), start)
})
