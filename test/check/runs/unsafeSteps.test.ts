/** Runs that the safety monitor and the search check together. Each has one unsafe or unusual step. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkedRunOf, findingsOf } from '../testTraces.ts'

type Trace = readonly [header: Partial<TraceHeader>, ...lines: TraceLine[]]

const check = async ([header, ...lines]: Trace) => {
  const run = await checkedRunOf([{ format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], ...header }, ...lines])
  console.log(JSON.stringify(findingsOf(run)), run.verdict, run.conformance?.stop?.reason ?? '')
  return findingsOf(run)
}

const requestVote = (
  source: string,
  dest: string,
  term: number,
  end = [0, 0],
): ObservedMessage => ({
  ...{ type: 'RequestVoteRequest', source, dest, term },
  ...{ lastLogTerm: end[0] ?? 0, lastLogIndex: end[1] ?? 0 },
})
const vote = (source: string, dest: string, term: number): ObservedMessage => ({
  ...{ type: 'RequestVoteResponse', source, dest, term, voteGranted: true },
})
const acknowledges = (matchIndex: number): ObservedMessage => ({
  ...{
    type: 'AppendEntriesResponse',
    source: 's2',
    dest: 's1',
    term: 1,
    success: true,
    matchIndex,
  },
})
const sendsEntry: ObservedMessage = {
  ...{ type: 'AppendEntriesRequest', source: 's1', dest: 's2', term: 1 },
  ...{ prevLogIndex: 0, prevLogTerm: 0, entries: [{ term: 1, value: 'a' }], leaderCommit: 0 },
}
const campaigns = (server: string): TraceLine => ({
  server,
  actions: ['Timeout', 'RequestVote'],
  sent: ['s1', 's2', 's3'].filter((id) => id !== server).map((id) => requestVote(server, id, 1)),
})

/** Returns a header in which s1 is leader of term 1 and has one entry that s2 and s3 lack. */
const withLeader = (overrides: ObservedState = {}): Partial<TraceHeader> => {
  const log = [{ term: 1, value: 'a' }]
  const follower = { currentTerm: 1, role: 'Follower', votedFor: 's1', commitIndex: 0 } as const
  return {
    initial: {
      s1: {
        ...{ currentTerm: 1, role: 'Leader', log, commitIndex: 0 },
        ...{ nextIndex: { s2: 1, s3: 1 }, matchIndex: { s2: 0, s3: 0 }, ...overrides },
      },
      s2: { ...follower, log: [] },
      s3: { ...follower, log: [] },
    },
  }
}
const sends: TraceLine = { server: 's1', action: 'AppendEntries', sent: [sendsEntry] }
const receives = (state: ObservedState, matchIndex = 1): TraceLine => ({
  ...{ server: 's2', action: 'HandleAppendEntriesRequest', message: sendsEntry, state },
  sent: [acknowledges(matchIndex)],
})

const membership = (voters: readonly string[]) => ({
  configuration: { voters, newVoters: [], learners: [] },
})
/**
 * Returns a trace in which s1, leader of voters s1 and s2, appends one configuration per change.
 */
const appendsConfigurations = (
  overrides: ObservedState,
  ...changes: readonly (readonly string[])[]
): Trace => [
  { ...withLeader(overrides), options: ['SingleServerChanges'], initialVoters: ['s1', 's2'] },
  {
    server: 's1',
    action: 'RemoveServer',
    state: {
      logTail: { from: 2, entries: changes.map((voters) => ({ term: 1, ...membership(voters) })) },
    },
  },
]

/** For each safety rule except CommitsOwnTerm, a trace whose first violation is of that rule. */
const violatingTraces: Readonly<Record<string, Trace>> = {
  TermNeverFalls: [withLeader(), { server: 's2', state: { currentTerm: 0 } }],
  OneVote: [
    {},
    campaigns('s2'),
    campaigns('s3'),
    {
      ...{ server: 's1', action: 'HandleRequestVoteRequest', message: requestVote('s2', 's1', 1) },
      sent: [vote('s1', 's2', 1)],
    },
    {
      ...{ server: 's1', action: 'HandleRequestVoteRequest', message: requestVote('s3', 's1', 1) },
      sent: [vote('s1', 's3', 1)],
    },
  ],
  VoteBinds: [
    {},
    campaigns('s2'),
    {
      ...{ server: 's1', action: 'HandleRequestVoteRequest', message: requestVote('s2', 's1', 1) },
      ...{ state: { currentTerm: 0, votedFor: null }, sent: [vote('s1', 's2', 1)] },
    },
  ],
  VoteForUpToDate: [
    withLeader(),
    { server: 's2', action: 'Timeout', state: { currentTerm: 2 } },
    {
      server: 's2',
      action: 'RequestVote',
      sent: [requestVote('s2', 's1', 2)],
    },
    {
      ...{ server: 's1', action: 'HandleRequestVoteRequest', message: requestVote('s2', 's1', 2) },
      ...{ state: { currentTerm: 2, votedFor: 's2' }, sent: [vote('s1', 's2', 2)] },
    },
  ],
  AsksTruly: [
    {},
    { server: 's1', action: 'Timeout' },
    { server: 's1', action: 'RequestVote', sent: [requestVote('s1', 's2', 1, [1, 3])] },
  ],
  LedByVotes: [{}, { server: 's1', action: 'Timeout', state: { role: 'Leader' } }],
  MadeByLeader: [
    withLeader(),
    {
      ...{ server: 's1', action: 'ClientRequest' },
      state: { logTail: { from: 2, entries: [{ term: 3, value: 'b' }] } },
    },
  ],
  FromALeader: [
    withLeader(),
    sends,
    { server: 's3', action: 'Timeout' },
    {
      ...{ server: 's2', action: 'HandleRequestVoteRequest', message: requestVote('s3', 's2', 2) },
      state: { votedFor: 's3' },
    },
    {
      ...{ server: 's3', message: vote('s2', 's3', 2), args: { v: 'b' } },
      actions: ['HandleRequestVoteResponse', 'BecomeLeader', 'ClientRequest'],
    },
    {
      ...{ server: 's1', action: 'HandleAppendEntriesRequest' },
      message: {
        ...sendsEntry,
        source: 's3',
        dest: 's1',
        term: 2,
        entries: [{ term: 2, value: 'b' }],
      },
    },
    // The leader of term 1 sent a different command at this index. That is a violation even though
    // no log still contains the leader's entry.
    { server: 's2', state: { log: [{ term: 1, value: 'c' }] } },
  ],
  KeepsAcknowledged: [
    withLeader(),
    sends,
    receives({ logLength: 1 }),
    { server: 's2', action: 'Restart', state: { logLength: 0 } },
  ],
  AcknowledgesWhatItHas: [withLeader(), sends, receives({ logLength: 1 }, 5)],
  CommitsByQuorum: [
    withLeader(),
    { server: 's1', action: 'AdvanceCommitIndex', state: { commitIndex: 1 } },
  ],
  KnowsCommitted: [withLeader(), sends, receives({ logLength: 1, commitIndex: 1 })],
  OneChangeAtATime: appendsConfigurations({ commitIndex: 1 }, ['s1', 's2', 's3'], ['s1', 's2']),
  QuorumsMeet: appendsConfigurations({ commitIndex: 1 }, ['s3']),
  OwnTermFirst: appendsConfigurations({}, ['s1', 's2', 's3']),
}

for (const [property, trace] of Object.entries(violatingTraces))
  test.serial(`a deviating line that violates ${property} is detected`, async (t) => {
    t.like(await check(trace), { verdict: 'diverges', divergence: { property: { property } } })
  })

const commits: TraceLine = { server: 's1', action: 'AdvanceCommitIndex', state: { commitIndex: 1 } }
const onlyDeviates = { verdict: 'diverges', divergence: { server: 's1', property: undefined } }
const lacksQuorum = { divergence: { property: { property: 'CommitsByQuorum' } } }

test.serial('two of four servers may commit, as in MicroRaft, unless membership can change', async (t) => {
  const four = {
    ...withLeader({ nextIndex: { s2: 1, s3: 1, s4: 1 }, matchIndex: { s2: 0, s3: 0, s4: 0 } }),
    servers: ['s1', 's2', 's3', 's4'],
  }
  const lines = [sends, receives({ logLength: 1 }), commits]
  t.like(await check([four, ...lines]), onlyDeviates)
  t.like(await check([four, commits]), lacksQuorum)
  t.like(await check([{ ...four, options: ['SingleServerChanges'] }, ...lines]), lacksQuorum)
})

test.serial("a rejection may count as an acknowledgment of the follower's log, as in RabbitMQ", async (t) => {
  const log = ['a', 'b'].map((value) => ({ term: 1, value }))
  const { initial } = withLeader({ log, nextIndex: { s2: 3, s3: 3 } })
  const has = (n: number) => ({
    initial: { ...initial, s2: { ...initial?.['s2'], log: log.slice(0, n) } },
  })
  const message = { ...sendsEntry, prevLogIndex: 2, prevLogTerm: 1, entries: [] }
  const rejection: readonly TraceLine[] = [
    { ...sends, sent: [message] },
    { server: 's2', message, sent: [{ type: 'AppendEntriesResponse', success: false }] },
  ]
  t.like(await check([has(1), ...rejection, commits]), onlyDeviates)
  t.like(await check([has(0), ...rejection, commits]), lacksQuorum)
  t.like(await check([has(1), commits]), lacksQuorum)
})

test.serial('with unlogged responses, losing entries violates KeepsAcknowledged on a request but not a crash', async (t) => {
  const before: Trace = [
    withLeader(),
    { server: 's1', action: 'AppendEntries' },
    { server: 's2', message: sendsEntry, state: { logLength: 1 } },
  ]
  const loses = { server: 's2', state: { logLength: 0 } }
  t.like(await check([...before, { ...loses, message: { ...sendsEntry, entries: [] } }]), {
    divergence: { property: { property: 'KeepsAcknowledged' } },
  })
  t.like(await check([...before, { ...loses, action: 'Restart' }]), {
    divergence: { line: 4, property: undefined },
  })
})

const heartbeat: ObservedMessage = {
  ...{ type: 'AppendEntriesRequest', source: 's3', dest: 's2', term: 1 },
  ...{ prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 },
}

test.serial('a server that sends a heartbeat counts as a leader regardless of its role', async (t) => {
  const verdict = await check([
    withLeader(),
    { server: 's3', action: 'AppendEntries', sent: [heartbeat] },
  ])
  t.like(verdict, { divergence: { property: { property: 'LedByVotes' } } })
})

test.serial('TermNeverFalls ignores a term that was inferred but never logged', async (t) => {
  const denial = {
    type: 'RequestVoteResponse',
    source: 's1',
    dest: 's2',
    voteGranted: false,
  } as const
  const received: TraceLine = {
    server: 's2',
    action: 'UpdateTerm',
    message: { ...denial, term: 4 },
  }
  const shows: TraceLine = { server: 's2', action: 'Timeout', state: { currentTerm: 1 } }
  const header = { ...withLeader(), inFlight: 'unknown' } as const
  t.like(await check([header, received, shows]), { divergence: { property: undefined } })
  t.like(await check([header, { ...received, state: { currentTerm: 4 } }, shows]), {
    divergence: { property: { property: 'TermNeverFalls' } },
  })
})

test.serial('entries that a leader sends are added to its log even if no earlier line showed them', async (t) => {
  const first = { ...sendsEntry, dest: 's3', prevLogIndex: 1, prevLogTerm: 1 }
  const next = { ...first, prevLogIndex: 2, entries: [{ term: 1, value: 'c' }] }
  const verdict = await check([
    withLeader(),
    { server: 's1', action: 'AppendEntries', sent: [first] },
    { server: 's1', action: 'ClientRequest', args: { v: 'c' } },
    { server: 's1', action: 'AppendEntries', sent: [next], state: { logLength: 3 } },
  ])
  t.like(verdict, { divergence: { line: 2, property: undefined } })
})

test.serial('the leader in Figure 8 violates CommitsOwnTerm', async (t) => {
  const [header = '', ...lines] = readFileSync('traces/examples/old-term-committed.ndjson', 'utf8')
    .trimEnd()
    .split('\n')
  const trace = [JSON.parse(header), ...lines.map((line) => JSON.parse(line) as TraceLine)] as Trace
  t.like(await check(trace), { divergence: { property: { property: 'CommitsOwnTerm' } } })
})

