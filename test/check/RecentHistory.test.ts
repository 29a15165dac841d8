import test from 'ava'
import { explainAction } from '../../docs/site/worker/ActionExplanation.ts'
import { createChecker } from '../../src/check/Checker.ts'
import { compileRaftSpec } from '../../src/check/RaftModel.ts'
import { createRecentHistory, type ExplainedHistory } from '../../src/check/RecentHistory.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { checkedRunOf } from './TestTraces.ts'

const servers = ['s1', 's2', 's3']
const header: TraceHeader = { format: 'raft-trace', version: 1, servers }

const recentOf = async (lines: readonly TraceLine[], most = 100): Promise<ExplainedHistory> => {
  const spec = compileRaftSpec(await raftSpecification(), header)
  const checker = createChecker(spec, header)
  const history = createRecentHistory(checker, spec, header, most)
  for (const [k, line] of lines.entries()) history.add(checker.advance({ line, number: k + 2 }))
  return history.result()
}

const envelope = { source: 's1', dest: 's2', term: 1 } as const
const request = {
  type: 'RequestVoteRequest',
  ...envelope,
  lastLogIndex: 0,
  lastLogTerm: 0,
  leadershipTransfer: false,
} as const
const vote = {
  type: 'RequestVoteResponse',
  source: 's2',
  dest: 's1',
  term: 1,
  voteGranted: true,
} as const

const election: readonly TraceLine[] = [
  { server: 's1', action: 'Timeout' },
  { server: 's1', action: 'RequestVote', sent: [request, { ...request, dest: 's3' }] },
  { server: 's2', action: 'HandleRequestVoteRequest', message: request },
  { server: 's1', action: 'HandleRequestVoteResponse', message: vote, state: { role: 'Leader' } },
]

test('each recorded step has its line number, its actions, and the state before and after', async (t) => {
  const { steps } = await recentOf(election)
  t.deepEqual(
    steps.map(({ line, server, actions, before, after }) => [
      line,
      server,
      actions.join(' '),
      before.role,
      after?.role,
      after?.currentTerm,
    ]),
    [
      [2, 's1', 'Timeout', 'Follower', 'Candidate', 1],
      [3, 's1', 'RequestVote', 'Candidate', 'Candidate', 1],
      [4, 's2', 'UpdateTerm HandleRequestVoteRequest', 'Follower', 'Follower', 1],
      [5, 's1', 'HandleRequestVoteResponse BecomeLeader', 'Candidate', 'Leader', 1],
    ],
  )
  t.is(steps[2]?.logged, JSON.stringify(election[2]))
  t.is(steps[2]?.after?.variables['votedFor'], '"s1"')
})

test('a message links its logged or inferred send to its receive, or is still in flight', async (t) => {
  const { messages } = await recentOf(election)
  const toOther = { ...request, dest: 's3' }
  t.deepEqual(messages, [
    { type: request.type, from: 's1', to: 's2', message: request, sentAt: 1, receivedAt: 2 },
    { type: vote.type, from: 's2', to: 's1', message: vote, sentAt: 2, receivedAt: 3 },
    { type: request.type, from: 's1', to: 's3', message: toOther, sentAt: 1 },
  ])
})

test('a request whose entries were not logged is linked to the last send of the same type', async (t) => {
  const entry = { term: 1, value: 'x' }
  const append = {
    type: 'AppendEntriesRequest',
    ...envelope,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [entry],
    leaderCommit: 0,
    readRound: 0,
  } as const
  const { messages, steps } = await recentOf([
    ...election,
    { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
    { server: 's1', action: 'AppendEntries' },
    { server: 's2', action: 'HandleAppendEntriesRequest', message: append },
  ])
  t.like(messages[2], { type: 'AppendEntriesRequest', sentAt: 5, receivedAt: 6 })
  t.like(steps[6]?.after, { lastEntries: [entry], entriesBefore: 0, sureUpTo: 1 })
})

test('only the last steps are recorded, but the current state of every server is available', async (t) => {
  const { steps, messages, now } = await recentOf(election, 1)
  t.deepEqual(
    steps.map(({ line }) => line),
    [5],
  )
  t.deepEqual(messages, [{ type: vote.type, from: 's2', to: 's1', message: vote, receivedAt: 0 }])
  t.deepEqual(
    Object.entries(now).map(([id, { role }]) => `${id} ${role}`),
    ['s1 Leader', 's2 Follower', 's3 Follower'],
  )
})

test('a line that matches no action has no resulting state, and its JSON is truncated', async (t) => {
  const long = 'x'.repeat(10_000)
  const { steps } = await recentOf([{ server: 's3', action: 'BecomeLeader', note: long }])
  t.deepEqual(steps[0]?.actions, ['BecomeLeader'])
  t.is(steps[0]?.after, undefined)
  t.true((steps[0]?.logged.length ?? 0) < 2_100)
})

test('a recorded step reports the number of possible states', async (t) => {
  const { steps } = await recentOf([{ server: 's1', action: 'Timeout' }, { server: 's1' }])
  t.is(steps[0]?.states, 1)
  t.true((steps[1]?.states ?? 0) > 1)
})

test('the history of a failed run ends at its first unexplained deviation', async (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    { server: 's2', action: 'BecomeLeader' },
    { server: 's3', action: 'Timeout' },
    { server: 's3', action: 'ClientRequest' },
  ]
  const { recent } = await checkedRunOf([header, ...lines], { collect: ['recent'] })
  t.deepEqual(
    recent?.steps.map(({ line }) => line),
    [2, 3],
  )
  t.like(recent?.now, { s1: { role: 'Candidate' }, s3: { role: 'Follower' } })
})

/** Returns each action that was tried at a step, as its name followed by its false conjuncts. */
const triedAt = (recent: ExplainedHistory, step: number) =>
  recent.steps[step]?.tried.map(({ action }, k) => [
    action,
    ...explainAction(recent.attempt(step, k))
      .guards.filter(({ holds }) => holds === false)
      .map(({ text }) => text),
  ])

test('each recorded step lists the attempted actions and their conjuncts', async (t) => {
  const lines = [
    ...election,
    { server: 's1', action: 'AdvanceCommitIndex', args: { N: 1 } } as const,
  ]
  const recent = await recentOf(lines)
  t.deepEqual(
    recent.steps.map(({ after }) => after !== undefined),
    [true, true, true, true, false],
  )
  t.deepEqual(triedAt(recent, 1), [['RequestVote']])
  t.deepEqual(triedAt(recent, 2), [['UpdateTerm'], ['HandleRequestVoteRequest']])
  t.deepEqual(triedAt(recent, 3), [['HandleRequestVoteResponse'], ['BecomeLeader']])
  t.deepEqual(recent.steps[4]?.tried[0], {
    action: 'AdvanceCommitIndex',
    given: { i: 's1', N: '1' },
  })
  t.deepEqual(triedAt(recent, 4)?.[0]?.slice(0, 2), ['AdvanceCommitIndex', 'N <= LastIndex(i)'])
})

test('variables and entries that differ between possible states are marked as uncertain', async (t) => {
  const { steps } = await recentOf([
    ...election,
    { server: 's1', action: 'ClientRequest' },
    { server: 's1', action: 'AppendEntries' },
    { server: 's1' },
  ])
  t.deepEqual(steps[4]?.after?.lastEntries, [{ term: 1, value: '?' }])
  t.deepEqual(steps[4]?.after?.unsure, [])
  t.deepEqual(steps[4]?.tried, [{ action: 'ClientRequest', given: { i: 's1', v: '?' } }])
  t.like(steps[5]?.tried, [{ action: 'AppendEntries', isGuessed: true }])
  t.true(steps[6]?.after?.unsure.includes('role'))
  t.true((steps[6]?.after?.lastEntries.length ?? 0) > 1)
  t.is(steps[6]?.after?.sureUpTo, 1)
})
