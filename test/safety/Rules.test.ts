/** Tests each rule on a faulty trace and on a correct trace that differs only in the fault. */
import test from 'ava'
import { SAFETY_RULE_NAMES } from '../../src/safety/Rules.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import {
  acknowledge,
  candidate,
  follower,
  grantVote,
  leader,
  monitorLines,
} from './ScriptedTraces.ts'
import { configuration, change, ELECTION, TRACES, HEADERS } from './RuleTraces.ts'

const violated = (lines: readonly TraceLine[], header?: Partial<TraceHeader>) =>
  monitorLines(lines, header).violations.map(({ rule }) => rule)

for (const rule of SAFETY_RULE_NAMES) {
  test(`the faulty trace for ${rule} violates only that rule`, (t) => {
    t.deepEqual(violated(TRACES[rule](true), HEADERS[rule]), [rule])
  })

  test(`the correct trace for ${rule} exercises the rule and has no violation`, (t) => {
    const { violations, rules } = monitorLines(TRACES[rule](false), HEADERS[rule])
    t.deepEqual(violations, [])
    t.true(rules[rule].held > 0)
  })
}

const INCONSISTENT_LOGS = {
  'terms that decrease along a log': [[2, 1]],
  'equal entries after different entries': [
    [1, 3],
    [2, 3],
  ],
  'a term that starts at two indexes': [
    [1, 2],
    [2, 2],
  ],
}

for (const [title, logs] of Object.entries(INCONSISTENT_LOGS))
  test(`LogMatching detects ${title}`, (t) => {
    t.deepEqual(violated(logs.map((log, k) => follower(`s${k + 1}`, 3, log))), ['LogMatching'])
  })

test('entries at one index may differ if their terms do, however far apart the terms are', (t) => {
  const lines = [1, 2, 65, 129].map((term) => follower('s1', term, [{ term, value: `v${term}` }]))
  t.deepEqual(violated(lines), [])
})

test('a server without any line may have voted, unless the header declares all steps', (t) => {
  t.deepEqual(violated(TRACES.ElectionQuorum(true)), [])
})

test('lost lines may contain the missing vote', (t) => {
  t.deepEqual(
    violated(TRACES.ElectionQuorum(true), { complete: ['steps'], mayLoseLines: true }),
    [],
  )
})

test('a leader that logs every response needs logged votes', (t) => {
  const lines = [
    { ...candidate('s1', 1, []), action: 'Timeout' },
    { ...leader('s1', 1, []), action: 'AppendEntries' },
  ] as const
  t.deepEqual(violated(lines), [])
  t.deepEqual(violated(lines, { complete: ['received'] }), ['ElectionQuorum'])
})

test('a stale read is not a violation unless the lines are in real-time order', (t) => {
  t.deepEqual(violated(TRACES.ReadFreshness(true)), [])
})

test('a snapshot needs a quorum that stored its entry, not another entry at that index', (t) => {
  const timeout = (line: TraceLine): TraceLine => ({ ...line, action: 'Timeout' })
  const withSnapshotOf = (lastIncludedTerm: number): readonly TraceLine[] => [
    timeout(candidate('s1', 1, [])),
    grantVote(follower('s2', 1, []), 's1'),
    { ...leader('s1', 1, [1]), action: 'ClientRequest' },
    grantVote(follower('s3', 1, []), 's1'),
    timeout(candidate('s2', 2, [])),
    grantVote(follower('s3', 2, []), 's2'),
    { ...leader('s2', 2, [2]), action: 'ClientRequest' },
    { ...follower('s3', 2, [2]), action: 'HandleAppendEntriesRequest' },
    {
      server: 's1',
      action: 'TakeSnapshot',
      state: { snapshot: { lastIncludedIndex: 1, lastIncludedTerm } },
    },
  ]
  t.deepEqual(violated(withSnapshotOf(1)), ['CommitQuorum'])
  t.false(violated(withSnapshotOf(2)).includes('CommitQuorum'))
})

test("acknowledgments tie a follower's commits to entries if its log is not logged", (t) => {
  const commit = (server: string, currentTerm: number): readonly TraceLine[] => [
    { server, state: { currentTerm } },
    acknowledge({ server, state: { currentTerm, commitIndex: 1 } }, [currentTerm]),
  ]
  t.is(monitorLines([...commit('s2', 1), ...commit('s3', 1)]).safety, 'no violation found')
  t.deepEqual(violated([...commit('s2', 1), ...commit('s3', 2)]), [
    'StateMachineSafety',
    'LeaderCompleteness',
  ])
})

test('a leader can count a fetching follower only up to its lastLogIndex', (t) => {
  const fetching = (lastLogIndex: number): readonly TraceLine[] => [
    { ...candidate('s1', 1, []), action: 'Timeout' },
    {
      ...leader('s1', 1, [1, 1]),
      message: { type: 'RequestVoteResponse', source: 's2', term: 1, voteGranted: true },
    },
    {
      ...leader('s1', 1, [1, 1], { commitIndex: 2 }),
      message: { type: 'AppendEntriesResponse', source: 's2', term: 1, lastLogIndex },
    },
  ]
  t.deepEqual(violated(fetching(1), { complete: ['received'] }), ['CommitQuorum'])
  t.deepEqual(violated(fetching(2), { complete: ['received'] }), [])
})

test('a server that lost its disk need not keep its term or its entries', (t) => {
  const restart = { ...follower('s2', 0, []), action: 'Restart', diskLost: true } as const
  t.deepEqual(violated([acknowledge(follower('s2', 1, [1]), [1]), restart]), [])
})

test('a leader that wins with a repeated vote is not also reported as lacking a quorum', (t) => {
  const lines = [
    candidate('s1', 1, []),
    candidate('s3', 1, []),
    ...['s3', 's1'].map((id) => grantVote(follower('s2', 1, []), id)),
    leader('s1', 1, []),
  ]
  t.deepEqual(violated(lines), ['SingleVote'])
})

test('a second vote is allowed only for a leader that the voter may have recorded in votedFor', (t) => {
  const message = { type: 'AppendEntriesRequest', source: 's1', term: 1 } as const
  const contacted = (state: ObservedState): TraceLine => ({ server: 's3', message, state })
  const secondVote = (candidateId: string, ...between: readonly TraceLine[]) =>
    violated([
      { ...candidate('s3', 1, [], { votedFor: 's3' }), action: 'Timeout' },
      ...ELECTION,
      ...between,
      grantVote(follower('s3', 1, []), candidateId),
    ])
  t.deepEqual(secondVote('s1', contacted({ currentTerm: 1, votedFor: 's1' })), [])
  t.deepEqual(secondVote('s1', contacted({ currentTerm: 1 })), [])
  t.deepEqual(secondVote('s1', contacted({ currentTerm: 1, votedFor: 's3' })), ['SingleVote'])
  t.deepEqual(secondVote('s2', contacted({ currentTerm: 1 })), ['SingleVote'])
  t.deepEqual(secondVote('s1'), ['SingleVote'])
})

test('a repeated vote counts only for the candidates that received it', (t) => {
  const lines = [
    candidate('s3', 1, [], { votedFor: 's3' }),
    candidate('s2', 1, [], { votedFor: 's2' }),
    grantVote(follower('s2', 1, []), 's3'),
    leader('s1', 1, []),
  ]
  t.deepEqual(violated(lines), ['SingleVote', 'ElectionQuorum'])
})

test('a follower violates a rule if it accepts a request whose previous entry it lacks', (t) => {
  const message = {
    type: 'AppendEntriesRequest',
    source: 's1',
    term: 2,
    prevLogIndex: 2,
    prevLogTerm: 2,
  } as const
  const sent = [{ type: 'AppendEntriesResponse', dest: 's1', term: 2, success: true }] as const
  const endingWith = (lastLogIndex: number, lastLogTerm: number): TraceLine => ({
    server: 's2',
    state: { currentTerm: 2, commitIndex: 0, lastLogIndex, lastLogTerm },
  })
  for (const [before, stores, acknowledges] of [
    [endingWith(2, 2), [], []],
    [endingWith(2, 1), ['LogMatching'], ['AcknowledgedEntriesHeld']],
    [endingWith(1, 1), ['LogMatching'], ['AcknowledgedEntriesHeld']],
  ] as const) {
    t.deepEqual(violated([before, { ...endingWith(3, 2), message }]), stores)
    t.deepEqual(violated([before, { ...before, message, sent }]), acknowledges)
    t.deepEqual(violated([before, { ...before, message }]), [])
  }
})

test('a candidate violates CandidateLogClaim if it wins by sending its own term as lastLogTerm', (t) => {
  const sent = [{ type: 'RequestVoteRequest', term: 2, lastLogIndex: 1, lastLogTerm: 2 }] as const
  const [campaigns, leads] = [
    { ...candidate('s1', 2, [1]), action: 'Timeout' } as const,
    leader('s1', 2, [1]),
  ]
  t.deepEqual(violated([follower('s1', 1, [1]), { ...campaigns, sent }, leads]), [
    'CandidateLogClaim',
  ])
  t.deepEqual(violated([follower('s1', 1, [1]), campaigns, { ...leads, sent }]), [])
})

test('a new leader may complete a joint change before its first commit, but not abandon it', (t) => {
  const joint = { term: 1, configuration: { voters: ['s1', 's2'], newVoters: ['s2', 's3'] } }
  const leaving = (...voters: readonly string[]) =>
    violated([leader('s2', 2, [1, joint, { ...change(...voters), term: 2 }], { commitIndex: 2 })], {
      initialVoters: ['s1', 's2'],
    })
  t.deepEqual(leaving('s2', 's3'), [])
  t.deepEqual(leaving('s1', 's2'), ['ChangeAfterOwnCommit'])
})

test('a leader may change the voters before its first commit if changes take effect when applied', (t) => {
  const lines = TRACES.ChangeAfterOwnCommit(true)
  const header = HEADERS.ChangeAfterOwnCommit
  t.deepEqual(violated(lines, { ...header, membership: 'on-apply' }), [])
  t.deepEqual(violated(lines, { ...header, options: ['ConfigurationAppliedLate'] }), [])
  t.deepEqual(violated(lines, { ...header, membership: 'on-append' }), ['ChangeAfterOwnCommit'])
})

test('a change that only the older voters have committed leaves OneChangeAtATime unsettled', (t) => {
  const log = [1, change('s1', 's3')]
  const withVoters = (stored: string) =>
    monitorLines([
      { server: stored === 's2' ? 's3' : 's2' },
      leader('s1', 1, log, { commitIndex: 1 }),
      follower(stored, 1, log),
      leader('s1', 1, [...log, change('s1')], { commitIndex: 2 }),
    ]).rules.OneChangeAtATime.unknown
  t.is(withVoters('s2'), withVoters('s3') + 1)
})

test('the old voters may commit the entry that replaces them, but no later one', (t) => {
  const log = [1, change('s1', 's2'), 1]
  const committing = (commitIndex: number) =>
    violated(
      [1, commitIndex].map((each) =>
        leader('s1', 1, log, { commitIndex: each, configuration: configuration('s1', 's2') }),
      ),
      { initialVoters: ['s1'], complete: ['steps'], membership: 'on-append' },
    )
  t.deepEqual(committing(2), [])
  t.deepEqual(committing(3), ['CommitQuorum'])
})

test('entries with the same command differ if they are from different requests', (t) => {
  const request = (sequenceNum: number) => [{ term: 1, value: 'x', clientId: 1, sequenceNum }]
  t.deepEqual(violated([follower('s1', 1, request(1)), follower('s2', 1, [1])]), [])
  t.deepEqual(violated([follower('s1', 1, request(1)), follower('s2', 1, request(2))]), [
    'LogMatching',
  ])
})

test("a request's whole leaderCommit counts if no server logs its commitIndex", (t) => {
  const message = {
    type: 'AppendEntriesRequest',
    source: 's1',
    term: 1,
    leaderCommit: 2,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [{ term: 1 }],
  } as const
  const lines = [
    { server: 's1', action: 'Timeout' } as const,
    ...['s2', 's3'].map((server) => ({ server, action: 'RequestVote' }) as const),
    { server: 's2', message },
  ]
  t.true(violated(lines).includes('CommitQuorum'))
})

test('a leader that overstates leaderCommit violates CommitQuorum, even if it is later deposed', (t) => {
  const message = {
    type: 'AppendEntriesRequest',
    source: 's1',
    term: 1,
    leaderCommit: 1,
    prevLogIndex: 0,
    entries: [],
  } as const
  const leads = [
    ...ELECTION,
    { ...follower('s3', 1, []), action: 'Restart' } as const,
    leader('s1', 1, [1]),
  ]
  for (const later of [[], [follower('s1', 2, [1])]])
    t.deepEqual(violated([...leads, ...later, { ...follower('s2', 1, []), message }]), [
      'CommitQuorum',
    ])
})
