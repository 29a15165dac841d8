/** The reasons that the checker gives for a deviating line. */
import test from 'ava'
import type { Divergence, Reason } from '../../../src/check/reasons/Divergence.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { checkedRunOf, createTraceChecker, findingsOf, unexplainedLine } from '../TestTraces.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }

/** Returns the divergence at the last line. Throws unless that line is the first to deviate. */
const divergenceOf = async (...lines: readonly TraceLine[]): Promise<Divergence> => {
  const finding = createTraceChecker(await raftSpecification())({ header, lines })
  const divergence = finding.checked?.divergence
  if (divergence?.event === lines.length) return divergence
  throw new Error(`expected the last line to deviate, but got ${unexplainedLine(finding)}`)
}

const reasonsOf = async (...lines: readonly TraceLine[]): Promise<readonly Reason[]> =>
  (await divergenceOf(...lines)).reasons

const request = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
} as const

const campaigns: TraceLine = { server: 's1', action: 'Timeout', sent: [] }
const wins: readonly TraceLine[] = [
  campaigns,
  { server: 's1', action: 'RequestVote', sent: [request] },
  { server: 's2', action: 'HandleRequestVoteRequest', message: request },
  { server: 's1', actions: ['HandleRequestVoteResponse', 'BecomeLeader'] },
]

test('NotEnabled gives the action, its arguments, and its first false conjunct', async (t) => {
  const [reason] = await reasonsOf({ server: 's1', action: 'BecomeLeader' })
  if (reason?._tag !== 'NotEnabled') return t.fail(JSON.stringify(reason))
  t.is(reason.action, 'BecomeLeader("s1")')
  t.regex(reason.conjuncts[0]?.text ?? '', /role\[i\] = "Candidate"/)
  t.deepEqual(reason.conjuncts[0]?.values[0], { text: 'role[i]', shown: '"Follower"' })
})

test('NotEnabled abbreviates a message argument as m', async (t) => {
  const takes: TraceLine = { server: 's2', action: 'UpdateTerm', message: request }
  const reasons = await reasonsOf(campaigns, ...wins.slice(1, 2), takes, takes)
  t.like(reasons[0], { _tag: 'NotEnabled', action: 'UpdateTerm(m)' })
})

test('receiving a message that no server sent is reported as NeverSent', async (t) => {
  const [reason] = await reasonsOf({
    server: 's2',
    action: 'HandleRequestVoteRequest',
    message: request,
  })
  t.deepEqual(reason, { _tag: 'NeverSent', message: request })
})

test('NeverSent lists the fields that differ from a message that the sender did send', async (t) => {
  const later = { ...request, term: 2 }
  const handles: TraceLine = { server: 's2', action: 'HandleRequestVoteRequest', message: later }
  const [reason] = await reasonsOf(...wins.slice(0, 2), handles)
  t.deepEqual(reason, {
    _tag: 'NeverSent',
    message: later,
    differences: [{ field: 'term', expected: '1', observed: '2', direction: 'higher' }],
  })
})

test('receiving a message addressed to another server is reported as NotAddressed', async (t) => {
  const [reason] = await reasonsOf(...wins.slice(0, 2), { server: 's3', message: request })
  t.deepEqual(reason, { _tag: 'NotAddressed', message: request })
})

test('naming a handler for a different message type is reported as NotHandled', async (t) => {
  const line: TraceLine = { server: 's2', action: 'HandleAppendEntriesRequest', message: request }
  const [reason] = await reasonsOf(...wins.slice(0, 2), line)
  t.deepEqual(reason, {
    _tag: 'NotHandled',
    actions: ['HandleAppendEntriesRequest'],
    message: request,
  })
})

test('SendsOther compares the expected message with the closest logged message', async (t) => {
  const sent = [
    { ...request, dest: 's3', term: 7 },
    { ...request, term: 9 },
  ] as const
  const line: TraceLine = { server: 's1', actions: ['RequestVote'], args: { j: 's2' }, sent }
  const [reason] = await reasonsOf(campaigns, line)
  t.like(reason, {
    _tag: 'SendsOther',
    action: 'RequestVote',
    differences: [{ field: 'term', expected: '1', observed: '9' }],
  })
})

test('a logged message without a type is compared on the fields that it has', async (t) => {
  const line: TraceLine = {
    server: 's1',
    action: 'RequestVote',
    args: { j: 's2' },
    sent: [{ dest: 's2', leaderCommit: 0 }],
  }
  const [reason] = await reasonsOf(campaigns, line)
  t.like(reason, {
    _tag: 'SendsOther',
    differences: [{ field: 'leaderCommit', expected: 'absent', observed: '0' }],
  })
})

test('an expected message that is missing from sent is reported as SendsOther', async (t) => {
  const [reason] = await reasonsOf(campaigns, { server: 's1', action: 'RequestVote', sent: [] })
  t.like(reason, { _tag: 'SendsOther', action: 'RequestVote', differences: [] })
})

test('a logged message that no action sends is reported as SendsMore', async (t) => {
  const sent = [{ ...request, lastLogIndex: 1 }]
  const reasons = await reasonsOf({ server: 's1', actions: ['Timeout'], sent })
  const differences = [{ field: 'lastLogIndex', expected: '0', observed: '1', direction: 'higher' }]
  t.deepEqual(reasons, [{ _tag: 'SendsMore', actions: ['Timeout'], observed: sent, differences }])
})

test('OtherState lists each mismatched field', async (t) => {
  const state = { currentTerm: 2, votedFor: null, role: 'Candidate' } as const
  const [reason] = await reasonsOf({ server: 's1', actions: ['Timeout'], state })
  t.deepEqual(reason, {
    _tag: 'OtherState',
    actions: ['Timeout'],
    differences: [
      { field: 'currentTerm', expected: '1', observed: '2', direction: 'higher' },
      { field: 'votedFor', expected: '"s1"', observed: 'null', direction: 'cleared' },
    ],
  })
})

test('if a line names no action, the closest match is the first reason', async (t) => {
  const reasons = await reasonsOf({ server: 's1', state: { currentTerm: 1, role: 'Leader' } })
  t.true(reasons.length > 1)
  const sizes = reasons.map((reason) =>
    reason._tag === 'OtherState' ? reason.differences.length : 100,
  )
  t.deepEqual(
    sizes,
    sizes.toSorted((a, b) => a - b),
  )
  t.is(sizes[0], 1)
})

test('a long log is abbreviated to its last entries', async (t) => {
  const asks: TraceLine = { server: 's1', action: 'ClientRequest', args: { v: 'x' } }
  const grows = Array.from({ length: 9 }, () => asks)
  const { before, reasons } = await divergenceOf(...wins, ...grows, {
    server: 's1',
    actions: ['ClientRequest'],
    args: { v: 'y' },
    state: { log: [{ term: 1, value: 'x' }] },
  })
  t.regex(new Map(before).get('log') ?? '', /^<<\.\.\. 1 entries, \[/)
  const [reason] = reasons
  if (reason?._tag !== 'OtherState') return t.fail(JSON.stringify(reasons))
  t.like(reason.differences, [{ element: 'entry 2', observed: 'absent' }])
})

test('a leader that shortens its log violates LeaderAppendOnly even if commands are not logged', async (t) => {
  const appends = (...log: readonly object[]) => ({
    server: 's1',
    action: 'ClientRequest',
    state: { role: 'Leader', currentTerm: 1, log },
  })
  const [x, y] = [
    { term: 1, value: 'x' },
    { term: 1, value: 'y' },
  ]
  const cuts = async (entry: object) =>
    findingsOf(await checkedRunOf([header, ...wins, appends(x), appends(x, x), appends(entry)]))
  t.deepEqual(await cuts({ term: 1 }), {
    unexplained: ['ClientRequest.log-shorter at 8'],
    violations: ['LeaderAppendOnly at 8'],
    benign: [],
  })
  t.deepEqual((await cuts(y)).violations, ['LogMatching at 8', 'LeaderAppendOnly at 8'])
})

test('a logTail that starts beyond the known log is reported as OtherState', async (t) => {
  const reasons = await reasonsOf({
    server: 's1',
    actions: ['Timeout'],
    state: { logTail: { from: 5, entries: [{ term: 1, value: 'x' }] } },
  })
  t.deepEqual(
    reasons.map(({ _tag }) => _tag),
    ['OtherState'],
  )
})
