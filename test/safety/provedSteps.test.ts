/** Steps that Principles.tla proves safe, each with a similar step that the monitor must report. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { follower, leader, monitorLines } from './ScriptedTraces.ts'

const rulesViolated = (lines: readonly TraceLine[], header: Partial<TraceHeader>) =>
  monitorLines(lines, { complete: ['steps'], ...header }).violations.map(({ rule }) => rule)

const simple = (...voters: readonly string[]) => ({ voters, newVoters: [] })
const change = (term: number, ...voters: readonly string[]) => ({
  term,
  configuration: simple(...voters),
})

const FOUR = ['s1', 's2', 's3', 's4']

test('half of the voters commit if a configuration entry only repeats them', (t) => {
  const run = (...voters: readonly string[]) => {
    const log = [change(1, ...voters)]
    return [
      follower('s2', 1, []),
      follower('s3', 1, []),
      leader('s1', 1, log),
      follower('s2', 1, log),
      leader('s1', 1, log, { commitIndex: 1 }),
    ]
  }
  t.deepEqual(rulesViolated(run(...FOUR), { servers: FOUR }), [])
  t.deepEqual(rulesViolated(run('s1', 's3', 's4'), { servers: FOUR }), [
    'CommitQuorum',
    'ChangeAfterOwnCommit',
  ])
})

const CHANGING: Partial<TraceHeader> = { options: ['SingleServerChanges'] }

test('a leader commits with its previous configuration in a trace without log contents', (t) => {
  const leading = (lastLogIndex: number, commitIndex: number, voters: string[]): TraceLine => ({
    server: 's1',
    state: {
      role: 'Leader',
      currentTerm: 1,
      lastLogIndex,
      lastLogTerm: 1,
      commitIndex,
      configuration: simple(...voters),
    },
  })
  // Entry 2 removes s2, which is the only follower that stores anything.
  const run = (commitIndex: number): readonly TraceLine[] => [
    follower('s2', 1, []),
    leading(1, 0, ['s1', 's2', 's3']),
    leading(1, 0, ['s1', 's2', 's3']),
    { ...leading(2, 0, ['s1', 's3']), action: 'RemoveServer' },
    leading(3, 0, ['s1', 's3']),
    { server: 's2', state: { currentTerm: 1, lastLogIndex: 3, lastLogTerm: 1 } },
    leading(3, commitIndex, ['s1', 's3']),
  ]
  t.deepEqual(rulesViolated(run(2), CHANGING), [])
  t.deepEqual(rulesViolated(run(3), CHANGING), ['CommitQuorum'])
})

test('a new leader has no previous configuration, even in a trace without log lengths', (t) => {
  const state = { currentTerm: 2, commitIndex: 0, configuration: simple('s1', 's2') }
  const lines: readonly TraceLine[] = [
    { server: 's2', action: 'Timeout', state: { ...state, role: 'Candidate' } },
    { server: 's2', action: 'BecomeLeader', state: { ...state, role: 'Leader' } },
    { server: 's2', action: 'ClientRequest', state: { ...state, role: 'Leader' } },
    {
      server: 's2',
      action: 'AdvanceCommitIndex',
      state: { ...state, role: 'Leader', commitIndex: 1 },
    },
  ]
  const header = { ...CHANGING, complete: ['steps', 'received'] } as const
  t.true(rulesViolated(lines, header).includes('CommitQuorum'))
})

test('before its first commit, a leader appends a change that it does not use yet', (t) => {
  const run = (...inEffect: readonly string[]) => [
    follower('s2', 1, []),
    follower('s3', 1, []),
    leader('s1', 1, [change(1, 's1', 's2', 's3')], { configuration: simple(...inEffect) }),
  ]
  const header = { ...CHANGING, servers: FOUR }
  const unused = run(...FOUR)
  t.deepEqual(rulesViolated(unused, header), [])
  t.is(monitorLines(unused, header).rules.ChangeAfterOwnCommit.status, 'not checked')
  t.deepEqual(rulesViolated(unused, { ...header, membership: 'on-append' }), [
    'ChangeAfterOwnCommit',
  ])
  t.deepEqual(rulesViolated(run('s1', 's2', 's3'), header), ['ChangeAfterOwnCommit'])
})

for (const order of ['causal', 'per-server'] as const)
  test(`a leader adopts a commit of an earlier leader, in ${order} order`, (t) => {
    const run = (commitIndex: number) => [
      follower('s2', 1, []),
      leader('s1', 1, [1]),
      follower('s2', 1, [1]),
      leader('s1', 1, [1], { commitIndex }),
      follower('s3', 2, []),
      leader('s2', 2, [1]),
      leader('s2', 2, [1], { commitIndex: 1 }),
    ]
    t.deepEqual(rulesViolated(run(1), { order }), [])
    t.deepEqual(rulesViolated(run(0), { order }), ['CommitOwnTerm'])
  })

test('Figure 8 is reported if the earlier leader moves on without a commit', (t) => {
  const uncommitted = { commitIndex: 0 }
  const lines = [
    follower('s2', 1, []),
    leader('s1', 1, [1], uncommitted),
    follower('s1', 3, [1], uncommitted),
    follower('s3', 3, []),
    follower('s2', 3, []),
    leader('s1', 3, [1], uncommitted),
    follower('s2', 3, [1]),
    leader('s1', 3, [1], { commitIndex: 1 }),
  ]
  t.deepEqual(rulesViolated(lines, {}), ['CommitOwnTerm'])
})

const grants = (dest: string, state: object = {}): TraceLine => ({
  server: 's1',
  state: { currentTerm: 1, ...state },
  sent: [{ type: 'RequestVoteResponse', dest, term: 1, voteGranted: true }],
})

const followsS3 = (state: object = {}): TraceLine => ({
  server: 's1',
  action: 'HandleAppendEntriesRequest',
  state: { currentTerm: 1, ...state },
})

test('a second vote is allowed only for a leader that the voter has followed', (t) => {
  const elected = leader('s3', 1, [])
  const header = { complete: [], order: 'per-server' } as const
  t.deepEqual(rulesViolated([elected, grants('s2'), followsS3(), grants('s3')], header), [])
  t.deepEqual(rulesViolated([elected, grants('s2'), grants('s3')], header), ['SingleVote'])
  const [first, second] = [{ votedFor: 's2' }, { votedFor: 's3' }]
  const leaderReadLast = [grants('s2', first), followsS3(second), grants('s3', second), elected]
  t.deepEqual(rulesViolated(leaderReadLast, header), [])
})
