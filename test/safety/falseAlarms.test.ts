/** Correct runs that resemble violations, and that the monitor must not report. */
import test from 'ava'
import type { ObservedMessage } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { acknowledge, follower, grantVote, leader, monitorLines } from './ScriptedTraces.ts'

const rulesViolated = (lines: readonly TraceLine[], header: Partial<TraceHeader>) =>
  monitorLines(lines, header).violations.map(({ rule }) => rule)

test("a leader's log that ends early does not prove that it received no votes", (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout', state: { currentTerm: 1 } },
    { server: 's2', message: { type: 'AppendEntriesRequest', source: 's1', term: 1 } },
  ]
  t.deepEqual(rulesViolated(lines, { order: 'per-server', complete: ['received'] }), [])
  t.deepEqual(rulesViolated(lines, { order: 'per-server', complete: ['received', 'steps'] }), [
    'ElectionQuorum',
  ])
})

test("one server's file does not show that the servers that it hears from did nothing", (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's2', message: { type: 'RequestVoteRequest', source: 's1', term: 1 } },
    { server: 's2', message: { type: 'AppendEntriesRequest', source: 's1', term: 1 } },
  ]
  for (const order of ['causal', 'per-server'] as const)
    t.deepEqual(rulesViolated(lines, { order, complete: ['received', 'steps'] }), [])
})

// In these runs, s1 relies on s2 and then removes s2. The remaining voter, s3, has done nothing.
const CHANGING: Partial<TraceHeader> = { options: ['SingleServerChanges'], complete: ['steps'] }
const configuration = { voters: ['s1', 's3'], newVoters: [] }
const helper: TraceLine = { server: 's2', state: { currentTerm: 1 } }

test('an election is not checked against a configuration that the leader adopted later', (t) => {
  const lines: readonly TraceLine[] = [
    helper,
    { server: 's1', state: { configuration } },
    { server: 's1', state: { configuration, role: 'Leader', currentTerm: 1 } },
  ]
  t.deepEqual(rulesViolated(lines, CHANGING), [])
})

test('a commit is not checked against a configuration that the leader adopted later', (t) => {
  const leading = { role: 'Leader', currentTerm: 1 } as const
  const lines: readonly TraceLine[] = [
    helper,
    { server: 's1', state: { ...leading, log: [], commitIndex: 0 } },
    { server: 's1', state: { ...leading, configuration } },
    { server: 's1', state: { ...leading, configuration, lastLogIndex: 2, commitIndex: 1 } },
  ]
  t.deepEqual(rulesViolated(lines, CHANGING), [])
})

// The leader has the entries [1, 2, 3], but its request says that entry 2 is from term 1.
const sender = leader('s1', 3, [1, 2, 3])
const misstated = {
  type: 'AppendEntriesRequest',
  source: 's1',
  dest: 's2',
  term: 3,
  prevLogIndex: 2,
  prevLogTerm: 1,
  entries: [{ term: 3, value: 'x' }],
} as const
const responds = (success: boolean) =>
  [{ type: 'AppendEntriesResponse', dest: 's1', term: 3, success }] as const

test('a request that misstates its previous entry violates nothing unless it is accepted', (t) => {
  for (const message of [misstated, { ...misstated, prevLogIndex: 1, prevLogTerm: 2 }]) {
    const before = follower('s2', 3, [1, 2])
    const sends = { ...sender, sent: [message] }
    for (const receives of [{ message }, { message, sent: responds(false) }]) {
      const own = [before, { ...before, ...receives }]
      t.deepEqual(rulesViolated([sends, ...own], {}), [])
      t.deepEqual(rulesViolated([...own, sends], { order: 'per-server' }), [])
    }
  }
})

test('a follower may accept a wrong prevLogTerm for an entry that it has committed', (t) => {
  const inState = (log: readonly number[]) => follower('s2', 3, log, { commitIndex: 2 })
  const accepts = { ...inState([1, 2, 3]), message: misstated, sent: responds(true) }
  t.deepEqual(rulesViolated([sender, inState([1, 2]), accepts], {}), [])
})

test('a wrong prevLogTerm that makes a follower keep a conflicting entry is a violation', (t) => {
  const endingWith = (lastLogIndex: number, lastLogTerm: number): TraceLine => ({
    server: 's2',
    state: { role: 'Follower', currentTerm: 3, commitIndex: 0, lastLogIndex, lastLogTerm },
  })
  for (const [length, after] of [
    [2, endingWith(3, 3)],
    [3, endingWith(3, 3)],
    [2, { server: 's2', sent: responds(true) }],
  ] as const) {
    const lines = [sender, endingWith(length, 1), { ...after, message: misstated }]
    t.is(rulesViolated(lines, {})[0], 'LogMatching')
  }
})

test('a suffix that conflicts with the snapshot violates only Log Matching, however it is logged', (t) => {
  const snapshot = { lastIncludedIndex: 2, lastIncludedTerm: 2 }
  for (const entry of [{ term: 1 }, { value: 'x' }]) {
    const line = follower('s2', 3, [entry], {
      commitIndex: 2,
      snapshot,
      lastLogIndex: 3,
      lastLogTerm: 1,
    })
    t.deepEqual(rulesViolated([line], { options: ['Compaction'] }), ['LogMatching'])
  }
})

test("a follower may write a later leader's entries, and crash before it writes the term", (t) => {
  const crashIn = (term: number): readonly TraceLine[] => [
    acknowledge(follower('s2', 1, [1, 1]), [1, 1]),
    {
      ...follower('s2', 1, term === 1 ? [1] : [1, 2]),
      actions: ['HandleAppendEntriesRequest', 'Restart'],
      message: { type: 'AppendEntriesRequest', source: term === 1 ? 's1' : 's3', term },
    },
  ]
  t.deepEqual(rulesViolated(crashIn(2), {}), [])
  t.deepEqual(rulesViolated(crashIn(1), {}), ['AcknowledgedEntriesKept'])
})

const ACKNOWLEDGED = acknowledge(follower('s2', 1, [1, 1]), [1, 1])

/** Returns a step in which s2 crashes during a request, and restarts in term 1 with `log`. */
const crashDuring = (
  message: NonNullable<TraceLine['message']>,
  log: readonly number[],
): TraceLine => ({
  ...follower('s2', 1, log),
  action: 'Restart',
  interrupted: true,
  message,
})
const requestIn = (term: number) => ({ type: 'AppendEntriesRequest', term }) as const

test('a crash before the term is written may also follow a snapshot, or a request of an unlogged term', (t) => {
  const snapshot = { type: 'InstallSnapshotRequest', term: 2 } as const
  for (const message of [snapshot, { type: 'AppendEntriesRequest' } as const])
    t.deepEqual(rulesViolated([ACKNOWLEDGED, crashDuring(message, [1, 2])], {}), [])
})

test('a follower that has not written the term may follow the leader of a term in between', (t) => {
  const lines = [
    ACKNOWLEDGED,
    crashDuring(requestIn(3), [1, 1, 3]),
    { ...follower('s2', 2, [1, 2]), message: requestIn(2) },
  ]
  t.deepEqual(rulesViolated(lines, {}), [])
})

test('an acknowledgment may arrive after a crash has replaced its entries', (t) => {
  const response = { ...ACKNOWLEDGED.sent?.[0], source: 's2' }
  const lines = [
    leader('s1', 1, [1, 1]),
    ACKNOWLEDGED,
    crashDuring(requestIn(2), [1, 2]),
    { ...leader('s1', 1, [1, 1]), message: response },
    { ...follower('s2', 1, [1, 2]), action: 'Restart' } as const,
  ]
  t.deepEqual(rulesViolated(lines, {}), [])
})

test('a term that was never written excuses no later step', (t) => {
  const crash = crashDuring(requestIn(3), [])
  const forgets = { ...follower('s2', 1, []), action: 'Restart' } as const
  t.deepEqual(rulesViolated([crash, ACKNOWLEDGED, forgets], {}), ['AcknowledgedEntriesKept'])
  const votes = grantVote(follower('s2', 2, [1, 1]), 's3')
  t.deepEqual(rulesViolated([crash, ACKNOWLEDGED, votes], {}), ['ElectionRestriction'])
})

test('an interrupted step has no state, but may change it even if all changes are logged', (t) => {
  const { message, sent, server } = ACKNOWLEDGED
  const lines = [
    follower('s2', 0, []),
    { server, interrupted: true, ...(message && { message }), ...(sent && { sent }) },
    { ...follower('s2', 1, [1, 1]), action: 'Restart', interrupted: true } as const,
  ]
  t.deepEqual(rulesViolated(lines, { complete: ['changes'] }), [])
})

test("a deposed leader's request does not commit its successor's entries in the old term", (t) => {
  const request = {
    type: 'AppendEntriesRequest',
    source: 's1',
    dest: 's3',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [{ term: 1 }],
    leaderCommit: 2,
  } as const
  const sender = [
    leader('s1', 1, [1]),
    leader('s2', 2, [1, 2], { commitIndex: 2 }),
    follower('s1', 2, [1, 2], { commitIndex: 2 }),
    { ...follower('s1', 2, [1, 2], { commitIndex: 2 }), sent: [request] },
  ]
  const receives = { ...follower('s3', 1, [1], { commitIndex: 1 }), message: request }
  t.deepEqual(rulesViolated([...sender, receives], { order: 'per-server' }), [])
  t.deepEqual(rulesViolated([receives, ...sender], { order: 'per-server' }), [])
  const deposed = [...sender.slice(0, 2), follower('s1', 2, [1]), receives, ...sender.slice(2)]
  t.deepEqual(rulesViolated(deposed, { order: 'per-server' }), [])
})

test('a read that began on a follower may be served just after its election', (t) => {
  const applied = { commitIndex: 1, lastApplied: 1 }
  const lines = [
    { ...follower('s1', 1, [1, 1], applied), reads: { begun: ['r'] } },
    { ...leader('s1', 2, [1, 1], applied), reads: { served: ['r'] } },
  ]
  t.deepEqual(rulesViolated(lines, { order: 'real-time' }), [])
})

test("neither an earlier request's response nor a leader's own entry shows that a request is accepted", (t) => {
  const message = { ...requestIn(2), source: 's1', prevLogIndex: 5, prevLogTerm: 2 }
  const [rejects, accepts] = [false, true].map(
    (success) => ({ type: 'AppendEntriesResponse', success }) as const,
  ) as [ObservedMessage, ObservedMessage]
  const before = follower('s2', 2, [1])
  t.deepEqual(rulesViolated([before, { ...before, message, sent: [accepts, rejects] }], {}), [])
  t.deepEqual(
    rulesViolated([before, { ...before, message, sent: [accepts] }], {
      options: ['AsynchronousStorage'],
    }),
    [],
  )
  t.deepEqual(
    rulesViolated([before, { ...before, message, sent: [{ ...accepts, matchIndex: 1 }] }], {}),
    [],
  )
  const actions = ['ClientRequest', 'UpdateTerm', 'HandleAppendEntriesRequest'] as const
  t.deepEqual(
    rulesViolated([leader('s2', 1, [1]), { ...follower('s2', 2, [1, 1]), actions, message }], {}),
    [],
  )
})
