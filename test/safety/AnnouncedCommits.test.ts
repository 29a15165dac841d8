/** Tests a leader that sends leaderCommit in a step that a crash interrupts, and restarts without the entry. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { acknowledge, follower, grantVote, leader, monitorLines } from './ScriptedTraces.ts'

const violationsOf = (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}) =>
  monitorLines(lines, { complete: ['steps', 'received'], ...header }).violations.map(
    ({ rule, witness }) => `${rule} at ${witness.at(-1)?.line}`,
  )

const announce = (leaderCommit: number) =>
  [
    {
      type: 'AppendEntriesRequest',
      dest: 's2',
      term: 1,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [{ term: 1, value: 'x' }],
      leaderCommit,
    },
  ] as const

const restart = (log: readonly number[]): TraceLine => ({
  ...follower('s1', 1, log),
  action: 'Restart',
  sent: [],
})

const ALONE: TraceLine = { ...leader('s1', 1, []), action: 'Timeout', sent: [] }

const crashWhileAppending = (leaderCommit: number): TraceLine => ({
  server: 's1',
  action: 'ClientRequest',
  sent: announce(leaderCommit),
  interrupted: true,
})

for (const membership of ['fixed', 'on-append', 'on-apply'] as const)
  test(`a sole voter must keep an entry that it announces, with ${membership} membership`, (t) => {
    const header = { initialVoters: ['s1'], membership }
    t.deepEqual(violationsOf([ALONE, crashWhileAppending(1), restart([])], header), [
      'AcknowledgedEntriesKept at 4',
    ])
    const inOneLine: TraceLine = {
      ...follower('s1', 1, []),
      actions: ['ClientRequest', 'Restart'],
      sent: announce(1),
      interrupted: true,
    }
    t.deepEqual(violationsOf([ALONE, inOneLine], header), ['AcknowledgedEntriesKept at 3'])
    t.deepEqual(violationsOf([ALONE, crashWhileAppending(1), restart([1])], header), [])
    t.deepEqual(violationsOf([ALONE, crashWhileAppending(0), restart([])], header), [])
  })

const response = (source: string) =>
  ({ type: 'AppendEntriesResponse', source, term: 1, success: true, matchIndex: 1 }) as const

const REPLICATED: readonly TraceLine[] = [
  grantVote(follower('s2', 1, []), 's1'),
  {
    ...leader('s1', 1, []),
    message: { type: 'RequestVoteResponse', source: 's2', term: 1, voteGranted: true },
  },
  { ...leader('s1', 1, [1]), action: 'ClientRequest' },
  acknowledge(follower('s2', 1, [1]), [1]),
]

const CRASH_AFTER_RESPONSE: readonly TraceLine[] = [
  { server: 's1', message: response('s2'), sent: announce(1), interrupted: true },
  restart([]),
]

test('a leader must keep an entry that it commits with one of two followers', (t) => {
  t.deepEqual(violationsOf([...REPLICATED, ...CRASH_AFTER_RESPONSE]), [
    'AcknowledgedEntriesKept at 7',
  ])
})

test('a leader may lose an entry that it commits with a quorum of followers', (t) => {
  const third = [
    acknowledge(follower('s3', 1, [1]), [1]),
    { ...leader('s1', 1, [1]), message: response('s3') },
  ]
  t.deepEqual(violationsOf([...REPLICATED, ...third, ...CRASH_AFTER_RESPONSE]), [])
})
