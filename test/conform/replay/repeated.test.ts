/**
 * Tests replay of lines that list an action more than once. The logged state describes only the
 * result of the last occurrence.
 */
import { right } from 'fp-ts/lib/Either.js'
import test from 'ava'
import type { ActionName } from '../../../src/raft/Actions.ts'
import { createReplay, type ReplayMismatch } from '../../../src/conform/replay/Replay.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

const singleServer: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }

const lineWith = (actions: readonly ActionName[], rest: Partial<TraceLine> = {}): TraceLine => ({
  server: 's1',
  actions,
  args: { v: 'x' },
  ...rest,
})

const becomeLeader = lineWith(['Timeout', 'BecomeLeader'])

/**
 * Replays the lines and returns the last line's mismatch or error message, or null if it agrees.
 * Throws if an earlier line fails.
 */
const outcome = (
  header: TraceHeader,
  ...lines: readonly TraceLine[]
): ReplayMismatch | string | null => {
  const replaying = createReplay(header)
  const before = lines.slice(0, -1).map(replaying.line)
  if (before.some((each) => each._tag === 'Left' || each.right !== undefined))
    throw new Error(`expected all lines before the last to replay: ${JSON.stringify(before)}`)
  const last = replaying.line(lines.at(-1) ?? becomeLeader)
  return last._tag === 'Left' ? last.left : (last.right ?? null)
}

test('an AdvanceCommitIndex that recurs later in the line commits as far as possible', (t) => {
  const twice: readonly ActionName[] = [
    ...(['ClientRequest', 'AdvanceCommitIndex'] as const),
    ...(['ClientRequest', 'AdvanceCommitIndex'] as const),
  ]
  t.is(outcome(singleServer, becomeLeader, lineWith(twice, { state: { commitIndex: 2 } })), null)
  t.like(outcome(singleServer, becomeLeader, lineWith(twice, { state: { commitIndex: 3 } })), {
    _tag: 'NotEnabled',
    label: { action: 'AdvanceCommitIndex', N: 3 },
  })
})

test('a repeated AdvanceCommitIndex is not enabled when there is nothing to commit yet', (t) => {
  const early = lineWith(['AdvanceCommitIndex', 'ClientRequest', 'AdvanceCommitIndex'])
  t.like(outcome(singleServer, becomeLeader, { ...early, state: { commitIndex: 1 } }), {
    _tag: 'NotEnabled',
    label: { action: 'AdvanceCommitIndex', N: 0 },
  })
})

const committed = lineWith(['ClientRequest', 'ClientRequest', 'AdvanceCommitIndex'], {
  state: { commitIndex: 2 },
})

test('a repeated ApplyEntry applies as many entries as the next action requires', (t) => {
  const between = lineWith(['ApplyEntry', 'ClientRequest', 'ApplyEntry'])
  t.is(
    outcome(singleServer, becomeLeader, committed, { ...between, state: { lastApplied: 2 } }),
    null,
  )
})

test('a repeated ApplyEntry fails if no number of entries enables the next action', (t) => {
  t.like(
    outcome(
      singleServer,
      becomeLeader,
      committed,
      lineWith(['ApplyEntry', 'Timeout', 'ApplyEntry']),
    ),
    {
      _tag: 'NotEnabled',
      label: { action: 'ApplyEntry' },
    },
  )
})

test('a repeated ApplyEntry fails if the next action is missing its arguments', (t) => {
  const { args: _args, ...between } = lineWith(['ApplyEntry', 'ClientRequest', 'ApplyEntry'])
  t.like(outcome(singleServer, becomeLeader, committed, between), {
    _tag: 'NotEnabled',
    label: { action: 'ApplyEntry' },
  })
})

test('a repeated ClientRequest runs once per occurrence', (t) => {
  const log = [
    { term: 1, value: 'x' },
    { term: 1, value: 'x' },
  ]
  t.is(
    outcome(
      singleServer,
      becomeLeader,
      lineWith(['ClientRequest', 'ClientRequest'], { state: { log } }),
    ),
    null,
  )
})

test('ApplyEntry in an action list without lastApplied applies all committed entries', (t) => {
  const replaying = createReplay(singleServer)
  for (const line of [becomeLeader, committed, lineWith(['ApplyEntry'])])
    t.deepEqual(replaying.line(line), right(undefined))
  const shows: TraceLine = { server: 's1', action: 'Restart', state: { lastApplied: 0 } }
  const applies = lineWith(['ApplyEntry'], { state: { lastApplied: 2 } })
  t.like(outcome(singleServer, becomeLeader, committed, lineWith(['ApplyEntry']), applies), {
    _tag: 'NotEnabled',
  })
  t.deepEqual(replaying.line(shows), right(undefined))
})

test('replay takes the recipient and entry count of AppendEntries from args', (t) => {
  const header: TraceHeader = { ...singleServer, servers: ['s1', 's2'], initialVoters: ['s1'] }
  const heartbeat: TraceLine = { server: 's1', action: 'AppendEntries', args: { j: 's2', n: 0 } }
  t.like(outcome(header, heartbeat), {
    _tag: 'NotEnabled',
    label: { action: 'AppendEntries', j: 's2', n: 0 },
  })
})

const missingField = (field: string): string =>
  `the line is missing ${field}, which replay requires; add it, or use check, which can infer it`

const pair: TraceHeader = {
  ...singleServer,
  servers: ['s1', 's2'],
  initialVoters: ['s1'],
  options: ['JointConsensus', 'LeadershipTransfer'],
}

test('replay rejects a membership change or leadership transfer without its argument', (t) => {
  const change: TraceLine = { server: 's1', action: 'ChangeConfiguration' }
  const transfer: TraceLine = { server: 's1', action: 'TransferLeadership' }
  t.is(outcome(pair, change), missingField('args.newVoters'))
  t.is(outcome(pair, transfer), missingField('args.j'))
})

test('replay runs a membership change with the voters from args.newVoters', (t) => {
  const replaying = createReplay(pair)
  const configuration = { voters: ['s1'], newVoters: ['s1', 's2'], learners: [] }
  const lines: readonly TraceLine[] = [
    becomeLeader,
    { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
    { server: 's1', action: 'AdvanceCommitIndex', args: { N: 1 } },
    {
      ...{ server: 's1', action: 'ChangeConfiguration', args: { newVoters: ['s1', 's2'] } },
      state: { configuration, logTail: { from: 2, entries: [{ term: 1, configuration }] } },
    },
  ]
  for (const line of lines) t.deepEqual(replaying.line(line), right(undefined), line.action)
})

test('replay infers the recipient of RequestPreVote from the sent messages', (t) => {
  const header: TraceHeader = { ...singleServer, servers: ['s1', 's2'], options: ['PreVote'] }
  const request = { type: 'PreVoteRequest', source: 's1', dest: 's2', term: 1 } as const
  const requestPreVote: TraceLine = { server: 's1', action: 'RequestPreVote', sent: [request] }
  const begins: TraceLine = { server: 's1', action: 'BecomePreCandidate' }
  t.is(outcome(header, begins, requestPreVote), null)
  t.like(outcome(header, begins, { ...requestPreVote, sent: [{ ...request, term: 2 }] }), {
    _tag: 'OtherSends',
  })
})
