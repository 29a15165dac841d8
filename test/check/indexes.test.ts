/**
 * Traces that give only the length of each log and the number of entries in each message, which is
 * all that some implementations can log.
 */
import test from 'ava'
import type { ObservedConfiguration } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { createTraceChecker } from './TestTraces.ts'

const check = createTraceChecker(await raftSpecification())

const verdict = (given: Partial<TraceHeader>, lines: readonly TraceLine[]): string => {
  const servers = ['s1', 's2', 's3']
  const header = { format: 'raft-trace', version: 1, servers, ...given } as const
  return check({ header, lines }).conformance
}

const voters = (...ids: readonly string[]): ObservedConfiguration => ({
  voters: ids,
  newVoters: [],
  learners: [],
})

/**
 * A header in which s1 was bootstrapped with one configuration entry per voter, none yet applied.
 */
const bootstrapped: Partial<TraceHeader> = {
  options: ['SingleServerChanges', 'ConfigurationAppliedLate'],
  initial: {
    s1: {
      currentTerm: 1,
      role: 'Follower',
      votedFor: null,
      log: [voters('s1'), voters('s1', 's2'), voters('s1', 's2', 's3')].map((configuration) => ({
        term: 1,
        configuration,
      })),
      commitIndex: 3,
      lastApplied: 0,
    },
  },
}

const applies = (...ids: readonly string[]): TraceLine => ({
  server: 's1',
  actions: ['ApplyEntry'],
  state: { configuration: { voters: ids } },
})

test('with ConfigurationAppliedLate, a server may log each configuration as it applies it', (t) => {
  t.is(
    verdict(bootstrapped, [applies('s1'), applies('s1', 's2'), applies('s1', 's2', 's3')]),
    'conforms',
  )
  t.is(verdict(bootstrapped, [applies('s1', 's2'), applies('s1', 's2', 's3')]), 'conforms')
  t.is(verdict(bootstrapped, [applies('s1', 's2'), applies('s1')]), 'deviates')
})

const envelope = { source: 's1', dest: 's2', term: 1 } as const
const entries = (count: number) => Array.from({ length: count }, () => ({}))

/** Returns lines in which s1 wins term 1, appends `count` commands, and replicates them to s2. */
const replicates = (count: number): readonly TraceLine[] => {
  const asks = { type: 'RequestVoteRequest', ...envelope, lastLogIndex: 0, lastLogTerm: 0 } as const
  const votes = { ...envelope, source: 's2', dest: 's1', voteGranted: true } as const
  const request = {
    type: 'AppendEntriesRequest',
    ...envelope,
    prevLogIndex: 0,
    entries: entries(count),
    leaderCommit: 0,
  } as const
  const response = {
    ...envelope,
    source: 's2',
    dest: 's1',
    success: true,
    matchIndex: count,
  } as const
  return [
    { server: 's1', actions: ['Timeout'], sent: [] },
    { server: 's1', actions: ['RequestVote'], sent: [asks] },
    {
      server: 's2',
      actions: ['UpdateTerm', 'HandleRequestVoteRequest'],
      message: asks,
      sent: [{ type: 'RequestVoteResponse', ...votes }],
    },
    {
      server: 's1',
      actions: ['HandleRequestVoteResponse', 'BecomeLeader'],
      message: { type: 'RequestVoteResponse', ...votes },
      sent: [],
    },
    ...entries(count).map((): TraceLine => ({
      server: 's1',
      actions: ['ClientRequest'],
      sent: [],
    })),
    { server: 's1', actions: ['AppendEntries'], sent: [request] },
    {
      server: 's2',
      actions: ['HandleAppendEntriesRequest'],
      message: request,
      state: { logLength: count },
      sent: [{ type: 'AppendEntriesResponse', ...response }],
    },
    {
      server: 's1',
      actions: ['HandleAppendEntriesResponse'],
      message: { type: 'AppendEntriesResponse', ...response },
      sent: [],
    },
  ]
}

test('a request with unlogged entry contents is matched by its indexes and entry count', (t) => {
  t.is(verdict({}, replicates(3)), 'conforms')
  const others = replicates(3).map((line) =>
    line.actions?.[0] === 'HandleAppendEntriesRequest'
      ? { ...line, message: { ...line.message, entries: entries(2) }, state: { logLength: 2 } }
      : line,
  )
  t.is(verdict({}, others as readonly TraceLine[]), 'deviates')
})

test('committing many entries at once stays within the search limits', (t) => {
  const commits: TraceLine = {
    server: 's1',
    actions: ['AdvanceCommitIndex'],
    args: { N: 30 },
    state: { commitIndex: 30 },
    sent: [],
  }
  const late = { options: ['ConfigurationAppliedLate'] } as const
  t.is(verdict(late, [...replicates(30), commits]), 'conforms')
})
