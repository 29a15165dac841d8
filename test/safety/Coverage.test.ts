/** A rule is `checked` only if nothing can have violated it unseen, and every other status has a reason. */
import test from 'ava'
import type { SafetyRule } from '../../src/safety/Rules.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import {
  acknowledge,
  candidate,
  follower,
  grantVote,
  leader,
  monitorLines,
} from './ScriptedTraces.ts'

const outcome = (rule: SafetyRule, lines: readonly TraceLine[], header?: Partial<TraceHeader>) =>
  monitorLines(lines, header).rules[rule]

test('a rule is checked only if no step could have violated it unseen', (t) => {
  const statusAfter = (line: TraceLine, header?: Partial<TraceHeader>) =>
    outcome('TermMonotonicity', [follower('s1', 1, []), follower('s1', 1, []), line], header).status
  t.is(statusAfter(follower('s1', 2, [])), 'checked')
  t.is(statusAfter({ server: 's1' }), 'partly checked')
  t.is(statusAfter({ server: 's1' }, { complete: ['changes'] }), 'checked')
  t.is(statusAfter(follower('s1', 2, []), { mayLoseLines: true }), 'partly checked')
  t.is(statusAfter({ ...follower('s1', 2, []), message: { source: 's2' } }), 'partly checked')
})

test('a rule is no better checked than the rules that it relies on', (t) => {
  const commits = (entry: object) =>
    ['s1', 's2'].map((id) => follower(id, 1, [entry], { commitIndex: 1 }))
  t.is(outcome('StateMachineSafety', commits({ term: 1, value: 'x' })).status, 'checked')
  t.like(monitorLines(commits({ term: 1 })).rules, {
    LogMatching: {
      unsettled: { reason: 'Some entries have no value or configuration', at: { line: 2 } },
    },
    StateMachineSafety: {
      status: 'partly checked',
      unsettled: { reason: 'It relies on LogMatching, which is partly checked' },
    },
  })
})

test('a gap says whether a field is missing from every line or only from some', (t) => {
  const gapsOf = (...lines: readonly TraceLine[]) =>
    monitorLines(lines).gaps.filter((gap) => gap.includes('votedFor'))
  const [hidden, shown] = [follower('s1', 1, []), follower('s1', 1, [], { votedFor: null })]
  t.deepEqual(gapsOf(shown), [])
  t.regex(
    gapsOf(hidden, hidden).join('\n'),
    /^state\.votedFor is not logged, so .* cannot be detected\.$/,
  )
  t.regex(
    gapsOf(shown, hidden).join('\n'),
    /^state\.votedFor is not always logged, so .* can be missed\.$/,
  )
})

test('a missing field is reported only if the run uses its feature', (t) => {
  const lines = [acknowledge(follower('s2', 1, [1]), [1])]
  for (const [option, rule, gap] of [
    ['ReadIndex', 'ReadFreshness', 'Reads are not logged, so stale reads cannot be detected.'],
    [
      'AsynchronousStorage',
      'AcknowledgedEntriesDurable',
      'state.durableIndex is not logged, so acknowledgments before fsync cannot be detected.',
    ],
  ] as const) {
    const [unused, used] = [monitorLines(lines), monitorLines(lines, { options: [option] })]
    t.deepEqual(
      [unused.rules[rule].status, used.rules[rule].status],
      ['not exercised', 'not checked'],
    )
    t.deepEqual(
      used.gaps.filter((each) => !unused.gaps.includes(each)),
      [gap],
    )
  }
})

test('lost lines do not make a logged field look missing', (t) => {
  const full = { votedFor: null, lastApplied: 0 }
  const lines = [
    { ...leader('s1', 1, [1], full), sent: [] },
    acknowledge(follower('s2', 1, [1], full), [1]),
  ]
  t.deepEqual(monitorLines(lines, { mayLoseLines: true, options: [] }).gaps, [
    'Lines may be missing ("mayLoseLines"), so violations of any rule can be missed.',
  ])
})

const applied = (server: string, lastApplied: number, ...earlierDigests: readonly string[]) => ({
  ...follower(server, 1, [1, 1, 1], { lastApplied }),
  earlierDigests,
  digest: `d${lastApplied}`,
})

test('a digest is checked only by comparison with a second state machine', (t) => {
  const statusOf = (...lines: readonly TraceLine[]) => outcome('StateMachineDigest', lines).status
  const agreed = [applied('s1', 1), applied('s2', 1)]
  t.is(
    statusOf(applied('s1', 0), applied('s2', 0), applied('s1', 1), applied('s1', 1)),
    'not exercised',
  )
  t.is(statusOf(...agreed), 'checked')
  t.is(statusOf(...agreed, applied('s1', 2)), 'checked', 'only s1 has reached index 2')
  t.is(statusOf(...agreed, applied('s1', 2), applied('s2', 3)), 'partly checked')
  t.is(
    statusOf(...agreed, applied('s1', 2), { ...applied('s2', 3), action: 'Restart' }),
    'partly checked',
  )
  t.is(statusOf(...agreed, applied('s1', 2), applied('s2', 3, 'd2')), 'checked')
  t.is(statusOf(...agreed, applied('s1', 2), applied('s2', 3, 'other')), 'violated')
})

test('a snapshot chunk that installs nothing neither excuses nor unsettles anything', (t) => {
  const snapshot = { lastIncludedIndex: 0, lastIncludedTerm: 0 }
  const before = { ...follower('s2', 1, [1], { lastApplied: 1, snapshot }), sent: [] }
  const chunk = (lastApplied: number): TraceLine => ({
    ...follower('s2', 1, [1], { lastApplied, snapshot }),
    message: { type: 'InstallSnapshotRequest', term: 1, done: false },
    sent: [{ type: 'InstallSnapshotResponse', dest: 's1', term: 1, done: false }],
  })
  const header = { options: ['Compaction'] } as const
  t.deepEqual(monitorLines([before, chunk(1)], header).gaps, monitorLines([before], header).gaps)
  t.is(outcome('ApplyOrder', [before, chunk(1)], header).status, 'checked')
  t.is(outcome('ApplyOrder', [before, chunk(0)], header).status, 'violated')
})

test('if every change is logged, a logged variable starts with its initial value', (t) => {
  const overstates: readonly TraceLine[] = [
    {
      server: 's1',
      action: 'Timeout',
      state: { currentTerm: 1, role: 'Candidate' },
      sent: [{ type: 'RequestVoteRequest', term: 1, lastLogIndex: 4, lastLogTerm: 0 }],
    },
    { server: 's1', action: 'HandleRequestVoteResponse', state: { role: 'Leader' }, sent: [] },
  ]
  const appends = { server: 's1', action: 'ClientRequest', state: { log: [{ term: 1 }] } } as const
  const header = { complete: ['changes'] } as const
  t.is(outcome('CandidateLogClaim', [...overstates, appends], header).status, 'violated')
  t.is(outcome('CandidateLogClaim', overstates, header).status, 'not checked')
})

test("with one file per server, only the leader's own lines confirm its quorum", (t) => {
  const vote = grantVote(follower('s2', 1, []), 's1')
  const election = (message?: TraceLine['message']) =>
    outcome(
      'ElectionQuorum',
      [candidate('s1', 1, []), vote, { ...leader('s1', 1, []), ...(message && { message }) }],
      { order: 'per-server' },
    ).status
  t.is(election(), 'not checked')
  t.is(election({ ...vote.sent?.[0], source: 's2' }), 'checked')
})

test('a line that changes nothing leaves acknowledged entries checked', (t) => {
  const campaigns = { ...candidate('s2', 2, [1]), sent: [] }
  const lines = [
    { ...leader('s1', 1, [1]), sent: [] },
    acknowledge(follower('s2', 1, [1]), [1]),
    { ...campaigns, action: 'Timeout' } as const,
    campaigns,
  ]
  t.is(outcome('AcknowledgedEntriesKept', lines).status, 'checked')
})

test('if every change is logged, lastLogIndex and lastLogTerm each keep their value', (t) => {
  const lines = [
    { lastLogIndex: 1, lastLogTerm: 1 },
    { lastLogIndex: 2, commitIndex: 2 },
  ].map((state) => ({ server: 's1', state }))
  const replaced = { server: 's1', state: { lastLogTerm: 2 } }
  const statusOf = (header: Partial<TraceHeader>) =>
    outcome('StateMachineSafety', [...lines, replaced], header).status
  t.is(statusOf({ complete: ['changes'] }), 'violated')
  t.is(statusOf({}), 'not checked')
})

test('no rule is checked if a leader is logged without the servers that elected it', (t) => {
  t.like(outcome('ElectionSafety', [{ ...leader('s1', 1, []), sent: [] }]), {
    status: 'partly checked',
    unsettled: { reason: 'A server takes part in the run but has no lines' },
  })
})

test('a rejected request needs no logTail, but a Restart after lost lines needs the log', (t) => {
  const end = { currentTerm: 2, role: 'Follower', lastLogIndex: 1, lastLogTerm: 1 } as const
  const reasonAfter = (line: Omit<TraceLine, 'server'>) =>
    outcome('LogMatching', [follower('s2', 2, [1]), { server: 's2', state: end, ...line }], {
      logMayLoseTail: true,
    }).unsettled?.reason
  const message = {
    type: 'AppendEntriesRequest',
    term: 2,
    prevLogIndex: 0,
    entries: [{ term: 2 }],
  } as const
  t.is(
    reasonAfter({ message, sent: [{ type: 'AppendEntriesResponse', success: false }] }),
    undefined,
  )
  t.regex(reasonAfter({ message }) ?? '', /state\.logTail/)
  t.regex(reasonAfter({ action: 'Restart' }) ?? '', /^A Restart does not show/)
})
