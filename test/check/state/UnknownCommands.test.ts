/** Traces that first show a client's command after the line that appended it to the log. */
import test from 'ava'
import { createRewrite } from '../../../src/check/state/UnknownCommands.ts'
import { createInterner, prefix } from '../../../src/tla/Embedding.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { sweepSize } from '../../Sweep.ts'
import { createTraceChecker, validTrace } from '../TestTraces.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const vote = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
} as const

/** Lines 2 to 6: s1 wins term 1 and appends two commands without logging their values. */
const unloggedRequests: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout' },
  { server: 's2', action: 'HandleRequestVoteRequest', message: vote },
  { server: 's1', actions: ['HandleRequestVoteResponse', 'BecomeLeader'] },
  { server: 's1', action: 'ClientRequest' },
  { server: 's1', action: 'ClientRequest' },
]

const entries = (...values: readonly string[]) => values.map((value) => ({ term: 1, value }))

const append = (...values: readonly string[]): ObservedMessage => ({
  type: 'AppendEntriesRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: entries(...values),
  leaderCommit: 0,
  readRound: 0,
})

const receives = (message: ObservedMessage): TraceLine => ({
  server: 's2',
  action: 'HandleAppendEntriesRequest',
  message,
})
const shows = (server: string, ...values: readonly string[]): TraceLine => ({
  server,
  state: { log: entries(...values) },
})

/** Returns the conformance as a string, including the line number unless the trace conforms. */
const verdictOf = async (...lines: readonly TraceLine[]): Promise<string> => {
  const { conformance, checked } = createTraceChecker(await raftSpecification())({ header, lines })
  if (checked === undefined) return conformance
  const details = checked.stop === undefined ? checked.benign : [checked.stop.reason]
  return [`${conformance} at ${checked.number}`, ...details].join(': ')
}

test('a leader may reveal unlogged commands on a later line', async (t) => {
  t.is(await verdictOf(...unloggedRequests, shows('s1', 'x', 'y')), 'conforms')
})

test('a follower may reveal unlogged commands before the leader does', async (t) => {
  t.is(
    await verdictOf(
      ...unloggedRequests,
      receives(append('x')),
      shows('s2', 'x'),
      shows('s1', 'x', 'y'),
    ),
    'conforms',
  )
  t.is(
    await verdictOf(...unloggedRequests, receives(append('x', 'y')), shows('s1', 'x', 'y')),
    'conforms',
  )
})

test('a command cannot change once a line has revealed it', async (t) => {
  t.is(
    await verdictOf(...unloggedRequests, receives(append('x')), shows('s1', 'z', 'y')),
    'deviates at 8',
  )
  t.is(
    await verdictOf(...unloggedRequests, shows('s1', 'x', 'y'), receives(append('z'))),
    'deviates at 8',
  )
  t.is(
    await verdictOf(...unloggedRequests, shows('s1', 'x', 'y'), shows('s1', 'x', 'z')),
    'deviates at 8',
  )
})

test('a command may remain unknown until the end of the trace', async (t) => {
  const message: ObservedMessage = { type: 'AppendEntriesRequest', dest: 's2', prevLogIndex: 0 }
  t.is(
    await verdictOf(...unloggedRequests, receives(message), {
      server: 's1',
      state: { logLength: 2 },
    }),
    'conforms',
  )
})

test('an unlogged client command cannot turn out to be a no-op', async (t) => {
  const log = [{ term: 1, value: null }, ...entries('y')]
  t.is(await verdictOf(...unloggedRequests, { server: 's1', state: { log } }), 'deviates at 7')
})

test('a command logged without its index makes the trace inconclusive', async (t) => {
  const { prevLogIndex: _index, ...message } = {
    type: 'AppendEntriesRequest',
    source: 's1',
    dest: 's2',
    term: 1,
    prevLogIndex: 0,
    entries: entries('x'),
  } as const
  t.is(
    await verdictOf(...unloggedRequests, receives(message)),
    'inconclusive at 7: this line shows a command without its term or index, so the command cannot be matched to a log entry',
  )
})

test('an older entry sent on a ClientRequest line is not mistaken for the new command', async (t) => {
  const [first, second] = [append('x'), append('x', 'y')]
  t.is(
    await verdictOf(
      ...unloggedRequests.slice(0, -1),
      { server: 's1', actions: ['ClientRequest', 'AppendEntries'], sent: [first] },
      receives(first),
      { server: 's1', action: 'AppendEntries', sent: [second] },
      receives(second),
    ),
    'conforms',
  )
})

/** Strips a ClientRequest line down to its server and actions, which hides the command. */
const withoutCommand = (line: TraceLine): TraceLine => {
  const { server, action, actions } = line
  if (action !== 'ClientRequest' && actions?.includes('ClientRequest') !== true) return line
  return { server, ...(action === undefined ? {} : { action }), ...(actions ? { actions } : {}) }
}

test('simulated runs conform when ClientRequest lines omit their commands', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  let hidden = 0
  for (let seed = 1; seed <= sweepSize(10, 2); seed++) {
    const trace = validTrace(seed)
    const lines = trace.lines.map(withoutCommand)
    hidden += lines.filter((line, k) => line !== trace.lines[k]).length
    t.deepEqual(check({ ...trace, lines }), { conformance: 'conforms' }, `seed ${seed}`)
  }
  t.true(hidden > 0)
})

test('filling in the pending writes of a batch appends each entry once', (t) => {
  const interner = createInterner()
  const indexes = Array.from({ length: 100 }, (_, k) => k + 1)
  const learned = indexes
    .slice(10)
    .map((index) => ({ term: 1, index, unknown: index, known: -index }))
  let appends = 0
  const append: typeof interner.append = (log, entry) => {
    appends++
    return interner.append(log, entry)
  }
  const rewrite = createRewrite({ ...interner, append }, learned)
  const before = interner.sequence(indexes)
  const after = interner.sequence(indexes.map((index) => (index > 10 ? -index : index)))
  for (const length of [50, ...indexes])
    t.true(rewrite(prefix(before, length)) === prefix(after, length))
  t.is(appends, learned.length)
})
