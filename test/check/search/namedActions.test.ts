/**
 * Tests that a line's actions and arguments are enforced, and that unlogged details are inferred.
 */
import test from 'ava'
import type { ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { createTraceChecker, unexplainedLine } from '../TestTraces.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

const campaigns: TraceLine = { server: 's1', action: 'Timeout', state: { role: 'Candidate' } }
const request = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
} as const

const deviatingLine = async (...lines: readonly TraceLine[]) =>
  unexplainedLine(createTraceChecker(await raftSpecification())({ header, lines }))

test('a line that names a send action must include the message in its logged sends', async (t) => {
  t.is(await deviatingLine(campaigns, { server: 's1', action: 'RequestVote', sent: [] }), 3)
  t.is(
    await deviatingLine(campaigns, { server: 's1', action: 'RequestVote', sent: [request] }),
    null,
  )
})

test('a line that names a send action deviates if the action is not enabled', async (t) => {
  t.is(await deviatingLine(campaigns, { server: 's1', action: 'AppendEntries', sent: [] }), 3)
})

test('the destination of a sent message must match the argument j', async (t) => {
  const sendTo = (j: string): TraceLine => ({
    server: 's1',
    action: 'RequestVote',
    args: { j },
    sent: [request],
  })
  t.is(await deviatingLine(campaigns, sendTo('s2')), null)
  t.is(await deviatingLine(campaigns, sendTo('s3')), 'vote-requested-freely at line 3')
})

test('a line that names UpdateTerm must receive a higher term', async (t) => {
  const takes: TraceLine = { server: 's2', action: 'UpdateTerm', message: request }
  t.is(await deviatingLine(campaigns, takes), null)
  t.is(await deviatingLine(campaigns, takes, takes), 4)
})

test('a line that names Timeout cannot receive a message', async (t) => {
  t.is(await deviatingLine(campaigns, { server: 's2', action: 'Timeout', message: request }), 3)
})

test('a server cannot receive a message addressed to another server', async (t) => {
  t.is(await deviatingLine(campaigns, { server: 's3', message: request }), 3)
})

test('an unlogged AppendEntries request may have carried entries', async (t) => {
  const silent: readonly TraceLine[] = [
    { server: 's1', state: { role: 'Candidate' } },
    { server: 's2', state: { votedFor: 's1' } },
    { server: 's1', state: { role: 'Leader' } },
    { server: 's1', state: { logLength: 1 } },
    { server: 's2', state: { logLength: 1 } },
    { server: 's1', state: { commitIndex: 1 } },
  ]
  t.is(await deviatingLine(...silent), null)
})

test('a client command can be inferred from the entries that the leader sends', async (t) => {
  const entries = [{ term: 1, value: 'x' }]
  t.is(
    await deviatingLine(
      campaigns,
      { server: 's2', action: 'HandleRequestVoteRequest', message: request },
      { server: 's1', actions: ['HandleRequestVoteResponse', 'BecomeLeader'] },
      {
        server: 's1',
        actions: ['ClientRequest', 'AppendEntries'],
        sent: [{ dest: 's2', entries }],
      },
      { server: 's2', action: 'HandleAppendEntriesRequest', message: { entries } },
    ),
    null,
  )
})

test('a ClientRequest line may append a batch of commands, up to the logged log length', async (t) => {
  const leads: readonly TraceLine[] = [
    campaigns,
    { server: 's2', action: 'HandleRequestVoteRequest', message: request },
    { server: 's1', action: 'HandleRequestVoteResponse', state: { role: 'Leader' } },
  ]
  const takes = (state: ObservedState, more: Partial<TraceLine> = {}): TraceLine => ({
    server: 's1',
    action: 'ClientRequest',
    state,
    ...more,
  })
  const entries = ['a', 'b', 'c'].map((value) => ({ term: 1, value }))
  const shown: readonly ObservedState[] = [
    { lastLogIndex: 3 },
    { logLength: 3 },
    { log: entries },
    { logTail: { from: 2, entries: entries.slice(1) } },
  ]
  for (const state of shown) t.is(await deviatingLine(...leads, takes(state)), null)
  t.is(await deviatingLine(...leads, takes({ lastLogIndex: 0 })), 5)
  t.is(await deviatingLine(...leads, takes({ lastLogIndex: 3 }, { args: { v: 'a' } })), 5)
  t.is(await deviatingLine(campaigns, takes({ lastLogIndex: 3 })), 3)
  t.is(
    await deviatingLine(...leads, takes({ lastLogIndex: 1_000_000 })),
    'this line appends more than 10000 commands that it does not show at line 5',
  )
})

test('a line that logs only its server may have handled a message', async (t) => {
  const silent: readonly TraceLine[] = [
    campaigns,
    { server: 's2' },
    { server: 's1', state: { role: 'Leader' } },
  ]
  t.is(await deviatingLine(...silent), null)
})
