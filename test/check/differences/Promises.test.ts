import { readFileSync } from 'node:fs'
import test from 'ava'
import { createChecker, type Verdict } from '../../../src/check/Checker.ts'
import { goingOn } from '../../../src/check/differences/GoingOn.ts'
import { promiseNames, type PromiseName } from '../../../src/check/differences/Promises.ts'
import { createRaftMachine } from '../../../src/check/RaftMachine.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import type { ObservedMessage, ObservedState } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

type Trace = readonly [header: Partial<TraceHeader>, ...lines: TraceLine[]]

const judge = async ([header, ...lines]: Trace): Promise<Verdict> => {
  const whole: TraceHeader = {
    ...{ format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] },
    ...header,
  }
  const checker = goingOn(
    createChecker(createRaftMachine(await raftSpecification(), whole), whole),
    [],
  )
  for (const [k, line] of lines.entries()) {
    const verdict = checker.line(line, k + 2)
    if (verdict !== undefined) return verdict
  }
  return checker.end()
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
const stands = (server: string): TraceLine => ({
  server,
  actions: ['Timeout', 'RequestVote'],
  sent: ['s1', 's2', 's3'].filter((id) => id !== server).map((id) => requestVote(server, id, 1)),
})

/** s1 leads term 1, and has sent s2 its only entry. */
const led = (over: ObservedState = {}): Partial<TraceHeader> => {
  const log = [{ term: 1, value: 'a' }]
  const follower = { currentTerm: 1, role: 'Follower', votedFor: 's1', commitIndex: 0 } as const
  return {
    initial: {
      s1: {
        ...{ currentTerm: 1, role: 'Leader', log, commitIndex: 0 },
        ...{ nextIndex: { s2: 1, s3: 1 }, matchIndex: { s2: 0, s3: 0 }, ...over },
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
/** The leader of term 1, by the votes of two, makes configurations of these voters. */
const makes = (over: ObservedState, ...changes: readonly (readonly string[])[]): Trace => [
  { ...led(over), options: ['SingleServerChanges'], initialVoters: ['s1', 's2'] },
  {
    server: 's1',
    action: 'RemoveServer',
    state: {
      logTail: { from: 2, entries: changes.map((voters) => ({ term: 1, ...membership(voters) })) },
    },
  },
]

/** For each promise a run that breaks it, and no other before. */
const broken: Readonly<Record<Exclude<PromiseName, 'CommitsOwnTerm'>, Trace>> = {
  TermNeverFalls: [led(), { server: 's2', state: { currentTerm: 0 } }],
  OneVote: [
    {},
    stands('s2'),
    stands('s3'),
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
    stands('s2'),
    {
      ...{ server: 's1', action: 'HandleRequestVoteRequest', message: requestVote('s2', 's1', 1) },
      ...{ state: { currentTerm: 0, votedFor: null }, sent: [vote('s1', 's2', 1)] },
    },
  ],
  VoteForUpToDate: [
    led(),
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
    led(),
    {
      ...{ server: 's1', action: 'ClientRequest' },
      state: { logTail: { from: 2, entries: [{ term: 3, value: 'b' }] } },
    },
  ],
  FromALeader: [
    led(),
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
    // No log of now has an entry of term 1, but its leader once sent another.
    { server: 's2', state: { log: [{ term: 1, value: 'c' }] } },
  ],
  KeepsAcknowledged: [
    led(),
    sends,
    receives({ logLength: 1 }),
    { server: 's2', action: 'Restart', state: { logLength: 0 } },
  ],
  AcknowledgesWhatItHas: [led(), sends, receives({ logLength: 1 }, 5)],
  CommitsByQuorum: [
    led(),
    { server: 's1', action: 'AdvanceCommitIndex', state: { commitIndex: 1 } },
  ],
  KnowsCommitted: [led(), sends, receives({ logLength: 1, commitIndex: 1 })],
  OneChangeAtATime: makes({ commitIndex: 1 }, ['s1', 's2', 's3'], ['s1', 's2']),
  QuorumsMeet: makes({ commitIndex: 1 }, ['s3']),
  OwnTermFirst: makes({}, ['s1', 's2', 's3']),
}

for (const [property, trace] of Object.entries(broken))
  test(`${property} is broken by a line that differs`, async (t) => {
    t.like(await judge(trace), { verdict: 'diverges', divergence: { property: { property } } })
  })

const commits: TraceLine = { server: 's1', action: 'AdvanceCommitIndex', state: { commitIndex: 1 } }
const onlyDiffers = { verdict: 'diverges', divergence: { server: 's1', property: undefined } }
const lacksQuorum = { divergence: { property: { property: 'CommitsByQuorum' } } }

test('two of four may commit, as in MicroRaft, unless the membership can change', async (t) => {
  const four = {
    ...led({ nextIndex: { s2: 1, s3: 1, s4: 1 }, matchIndex: { s2: 0, s3: 0, s4: 0 } }),
    servers: ['s1', 's2', 's3', 's4'],
  }
  const lines = [sends, receives({ logLength: 1 }), commits]
  t.like(await judge([four, ...lines]), onlyDiffers)
  t.like(await judge([four, commits]), lacksQuorum)
  t.like(await judge([{ ...four, options: ['SingleServerChanges'] }, ...lines]), lacksQuorum)
})

test('a refusal may tell a leader what its follower has, as in RabbitMQ', async (t) => {
  const log = ['a', 'b'].map((value) => ({ term: 1, value }))
  const { initial } = led({ log, nextIndex: { s2: 3, s3: 3 } })
  const has = (n: number) => ({
    initial: { ...initial, s2: { ...initial?.['s2'], log: log.slice(0, n) } },
  })
  const message = { ...sendsEntry, prevLogIndex: 2, prevLogTerm: 1, entries: [] }
  const refusal: readonly TraceLine[] = [
    { ...sends, sent: [message] },
    { server: 's2', message, sent: [{ type: 'AppendEntriesResponse', success: false }] },
  ]
  t.like(await judge([has(1), ...refusal, commits]), onlyDiffers)
  t.like(await judge([has(0), ...refusal, commits]), lacksQuorum)
  t.like(await judge([has(1), commits]), lacksQuorum)
})

test('where answers are not logged, a late request that removes entries breaks a promise, and a crash need not', async (t) => {
  const before: Trace = [
    led(),
    { server: 's1', action: 'AppendEntries' },
    { server: 's2', message: sendsEntry, state: { logLength: 1 } },
  ]
  const loses = { server: 's2', state: { logLength: 0 } }
  t.like(await judge([...before, { ...loses, message: { ...sendsEntry, entries: [] } }]), {
    divergence: { property: { property: 'KeepsAcknowledged' } },
  })
  t.like(await judge([...before, { ...loses, action: 'Restart' }]), {
    divergence: { line: 4, property: undefined },
  })
})

const heartbeat: ObservedMessage = {
  ...{ type: 'AppendEntriesRequest', source: 's3', dest: 's2', term: 1 },
  ...{ prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 },
}

test('who sends a heartbeat leads, whatever its role', async (t) => {
  const verdict = await judge([led(), { server: 's3', action: 'AppendEntries', sent: [heartbeat] }])
  t.like(verdict, { divergence: { property: { property: 'LedByVotes' } } })
})

test('a term that no line has shown may be none that the server was in', async (t) => {
  const refuses = {
    type: 'RequestVoteResponse',
    source: 's1',
    dest: 's2',
    voteGranted: false,
  } as const
  const received: TraceLine = {
    server: 's2',
    action: 'UpdateTerm',
    message: { ...refuses, term: 4 },
  }
  const shows: TraceLine = { server: 's2', action: 'Timeout', state: { currentTerm: 1 } }
  const header = { ...led(), inFlight: 'unknown' } as const
  t.like(await judge([header, received, shows]), { divergence: { property: undefined } })
  t.like(await judge([header, { ...received, state: { currentTerm: 4 } }, shows]), {
    divergence: { property: { property: 'TermNeverFalls' } },
  })
})

test('a leader has the entries that it sends, though a line before did not show them', async (t) => {
  const first = { ...sendsEntry, dest: 's3', prevLogIndex: 1, prevLogTerm: 1 }
  const next = { ...first, prevLogIndex: 2, entries: [{ term: 1, value: 'c' }] }
  const verdict = await judge([
    led(),
    { server: 's1', action: 'AppendEntries', sent: [first] },
    { server: 's1', action: 'ClientRequest', args: { v: 'c' } },
    { server: 's1', action: 'AppendEntries', sent: [next], state: { logLength: 3 } },
  ])
  t.like(verdict, { divergence: { line: 2, property: undefined } })
})

test('CommitsOwnTerm is broken by the leader of Figure 8', async (t) => {
  const [header = '', ...lines] = readFileSync('traces/examples/old-term-committed.ndjson', 'utf8')
    .trimEnd()
    .split('\n')
  const trace = [JSON.parse(header), ...lines.map((line) => JSON.parse(line) as TraceLine)] as Trace
  t.like(await judge(trace), { divergence: { property: { property: 'CommitsOwnTerm' } } })
})

test('the promises are those of the specification, in its order', (t) => {
  const specification = readFileSync('spec/Promises.tla', 'utf8')
  const found = [...specification.matchAll(/^([A-Z]\w+)\(i\) ==/gm)].map(([, name]) => name ?? '')
  t.deepEqual(
    promiseNames,
    found.filter((name) => name in broken || name === 'CommitsOwnTerm'),
  )
})
