/** Tests the translation of individual etcd trace events to raft-trace lines. */
import test from 'ava'
import type { EtcdEvent, EtcdMessage } from '../../src/trace/EtcdEvent.ts'
import { traceOfEtcd } from '../../src/trace/etcd.ts'
import type { TraceLine } from '../../src/trace/RaftTrace.ts'

const message = (type: string, from: string, to: string, more: Partial<EtcdMessage>) => ({
  ...{ type, from, to, term: 1, entries: 0, logTerm: 0, index: 0, commit: 0, reject: false },
  ...more,
})

/**
 * Returns an etcd event of server 2, a follower in term 1 with one committed log entry and a
 * configuration of three voters.
 */
const event = (name: string, more: Partial<EtcdEvent> = {}): EtcdEvent => ({
  ...{ name, nid: '2', state: { term: 1, vote: '0', commit: 1 }, role: 'StateFollower', log: 1 },
  conf: [['1', '2', '3'], []],
  ...more,
})

const bootstrapped: readonly EtcdEvent[] = [
  event('InitState', { state: { term: 0, vote: '0', commit: 0 }, log: 0, conf: [[], []] }),
  event('ApplyConfChange', { conf: [[], []], prop: { cc: { newconf: ['1', '2', '3'] } } }),
]

const leader = { role: 'StateLeader', state: { term: 1, vote: '2', commit: 1 } } as const

/** Returns the events of `newRaft`. Only the last one shows the recovered state. */
const restart = (recovered: Partial<EtcdEvent> = {}): readonly EtcdEvent[] => {
  const unloaded = { state: { term: 0, vote: '0', commit: 0 }, conf: [[], []] } as const
  return [
    event('InitState', unloaded),
    event('ApplyConfChange', unloaded),
    event('BecomeFollower', recovered),
  ]
}

const applies = (before: string[], newconf: string[]): EtcdEvent =>
  event('ApplyConfChange', { conf: [before, []], prop: { cc: { newconf } } })

const translated = (...events: readonly EtcdEvent[]) =>
  traceOfEtcd([...bootstrapped, ...events].map((one, k) => ({ event: one, number: k + 1 })))

const linesOf = (...events: readonly EtcdEvent[]): readonly TraceLine[] => {
  const trace = translated(...events)
  if (trace._tag === 'Left') throw new Error(trace.left.message)
  return trace.right.lines.map(({ line }) => line)
}

const settled = {
  ...{ currentTerm: 1, votedFor: null, role: 'Follower', commitIndex: 1, logLength: 1 },
  configuration: { voters: ['1', '2', '3'] },
} as const

test('the bootstrap entries of an etcd server become its initial state', (t) => {
  const trace = translated(event('Ready'))
  const configuration = { voters: ['1', '2', '3'], newVoters: [], learners: [] }
  t.like(trace, {
    right: {
      header: {
        servers: ['2', '1', '3'],
        initialVoters: ['1', '2', '3'],
        initial: { '2': { currentTerm: 1, log: [{ term: 1, configuration }], lastApplied: 1 } },
      },
      lines: [],
    },
  })
})

test('an etcd request and its response become one line, with the state of the next event', (t) => {
  const request = message('MsgApp', '1', '2', { index: 1, logTerm: 1, entries: 2, commit: 1 })
  const response = message('MsgAppResp', '2', '1', { index: 3 })
  const append = { source: '1', dest: '2', term: 1, prevLogIndex: 1, prevLogTerm: 1 }
  t.deepEqual(
    linesOf(
      event('ReceiveAppendEntriesRequest', { msg: request }),
      event('SendAppendEntriesResponse', { msg: response, log: 3 }),
      event('Ready', { log: 3 }),
    ),
    [
      {
        server: '2',
        actions: ['HandleAppendEntriesRequest'],
        message: { type: 'AppendEntriesRequest', ...append, entries: [{}, {}], leaderCommit: 1 },
        sent: [
          {
            ...{ type: 'AppendEntriesResponse', source: '2', dest: '1', term: 1 },
            ...{ success: true, matchIndex: 3 },
          },
        ],
        state: { ...settled, logLength: 3 },
      },
    ],
  )
})

test('a request with a higher term adds UpdateTerm, and an ignored request produces no line', (t) => {
  const vote = message('MsgVote', '1', '2', { term: 2, index: 1, logTerm: 1 })
  const old = message('MsgApp', '3', '2', { term: 0 })
  const lines = linesOf(
    event('ReceiveAppendEntriesRequest', { msg: old }),
    event('ReceiveRequestVoteRequest', { msg: vote }),
    event('BecomeFollower', { state: { term: 2, vote: '0', commit: 1 } }),
    event('SendRequestVoteResponse', { msg: message('MsgVoteResp', '2', '1', { term: 2 }) }),
  )
  t.deepEqual(
    lines.map(({ actions }) => actions),
    [['UpdateTerm', 'HandleRequestVoteRequest']],
  )
})

test('an etcd heartbeat uses the matchIndex of its recipient as prevLogIndex', (t) => {
  const beat = message('MsgHeartbeat', '2', '3', { commit: 1 })
  const lines = linesOf(
    event('BecomeLeader', leader),
    event('Replicate', leader),
    event('ReceiveAppendEntriesResponse', {
      ...leader,
      msg: message('MsgAppResp', '3', '2', { index: 1 }),
    }),
    event('SendAppendEntriesRequest', { ...leader, msg: beat }),
    event('ReceiveAppendEntriesResponse', {
      ...leader,
      msg: message('MsgHeartbeatResp', '3', '2', {}),
    }),
  )
  t.deepEqual(
    lines.map(({ actions }) => actions),
    [['BecomeLeader'], ['HandleAppendEntriesResponse'], ['AppendEntries']],
  )
  t.like(lines.at(-1)?.sent?.[0], { prevLogIndex: 1, entries: [], leaderCommit: 1 })
})

test('an etcd snapshot becomes an AppendEntries request with all entries that it covers', (t) => {
  const msg = message('MsgSnap', '2', '3', { entries: 1 })
  const [line] = linesOf(event('SendAppendEntriesRequest', { ...leader, msg }))
  t.like(line?.sent?.[0], { prevLogIndex: 0, prevLogTerm: 0, entries: [{}], leaderCommit: 1 })
})

test('the role is omitted after an etcd candidate loses an election and reverts to follower', (t) => {
  const candidate = { role: 'StateCandidate', state: { term: 2, vote: '2', commit: 1 } } as const
  const denial = message('MsgVoteResp', '1', '2', { term: 2, reject: true })
  const lines = linesOf(
    event('BecomeCandidate', candidate),
    event('ReceiveRequestVoteResponse', { ...candidate, msg: denial }),
    event('BecomeFollower', { ...candidate, role: 'StateFollower' }),
    event('Ready', { ...candidate, role: 'StateFollower' }),
  )
  const { role: _, ...withoutRole } = { ...settled, currentTerm: 2, votedFor: '2' }
  t.deepEqual(lines.at(-1)?.state, withoutRole)
})

test('an etcd leader that steps down implies CheckQuorum, or StepDown if it was removed', (t) => {
  const idle = translated(event('Ready', leader), event('BecomeFollower'))
  t.true(idle._tag === 'Right' && idle.right.header.options?.includes('CheckQuorum'))
  const removed = event('BecomeFollower', { conf: [['1', '3'], []] })
  t.deepEqual(linesOf(event('Ready', leader), removed)[0]?.actions, ['StepDown'])
})

test('etcd membership changes, commits, and restarts each produce a line', (t) => {
  const change = { changes: [{ nid: '4', action: 'AddNewServer' }] }
  const lines = linesOf(
    event('ChangeConf', { ...leader, prop: { cc: change } }),
    event('Replicate', leader),
    event('Commit', { ...leader, state: { term: 1, vote: '2', commit: 3 }, log: 3 }),
    event('ApplyConfChange', { ...leader, prop: { cc: { newconf: ['1', '2', '3', '4'] } } }),
    ...restart(),
  )
  t.deepEqual(
    lines.map(({ actions, args }) => [actions?.[0], args]),
    [
      ['AddServer', { j: '4' }],
      ['ClientRequest', undefined],
      ['AdvanceCommitIndex', { N: 3 }],
      ['ApplyEntry', undefined],
      ['Restart', undefined],
    ],
  )
})

test('an etcd restart shows the recovered state, even if the server lost its vote', (t) => {
  t.deepEqual(linesOf(event('Ready', leader), ...restart()), [
    { server: '2', actions: ['Restart'], sent: [], state: settled },
  ])
})

test('an etcd restart discards the steps after the last Ready only if they were lost', (t) => {
  const candidate = { state: { term: 2, vote: '2', commit: 1 } }
  const actionsAfter = (recovered: Partial<EtcdEvent>) =>
    linesOf(event('Ready'), event('BecomeCandidate', candidate), ...restart(recovered)).flatMap(
      ({ actions }) => actions,
    )
  t.deepEqual(actionsAfter({}), ['Restart'])
  t.deepEqual(actionsAfter(candidate), ['Timeout', 'Restart'])
})

test('membership changes that a restarted etcd server applies again produce no line', (t) => {
  const lines = linesOf(
    event('Ready'),
    applies(['1', '2', '3'], ['1', '2']),
    ...restart(),
    applies(['1', '2', '3'], ['1', '2']),
    applies(['1', '2'], ['2']),
  )
  t.deepEqual(
    lines.flatMap(({ actions }) => actions),
    ['ApplyEntry', 'Restart', 'ApplyEntry'],
  )
  t.is(lines[1]?.state?.configuration, undefined)
})

test('an etcd server restores a snapshot and responds in one line', (t) => {
  const lines = linesOf(
    event('ReceiveAppendEntriesRequest', { msg: message('MsgSnap', '1', '2', { entries: 5 }) }),
    { ...applies([], ['1', '2']), log: 5 },
    event('SendAppendEntriesResponse', { msg: message('MsgAppResp', '2', '1', { index: 5 }) }),
  )
  t.deepEqual(
    lines.map(({ actions }) => actions),
    [['HandleAppendEntriesRequest', 'ApplyEntry']],
  )
})

test('an etcd snapshot omits the entries that its recipient has acknowledged', (t) => {
  const acknowledgment = message('MsgAppResp', '3', '2', { index: 2 })
  const snapshot = message('MsgSnap', '2', '3', { entries: 3 })
  const lines = linesOf(
    event('ReceiveAppendEntriesResponse', { ...leader, msg: acknowledgment }),
    event('SendAppendEntriesRequest', { ...leader, msg: snapshot }),
  )
  t.like(lines.at(-1)?.sent?.[0], { prevLogIndex: 2, entries: [{}] })
})

test('a higher term from a message that etcd does not log produces UpdateTerm', (t) => {
  const follower = event('BecomeFollower', { state: { term: 3, vote: '0', commit: 1 } })
  t.deepEqual(linesOf(event('Ready'), follower)[0]?.actions, ['UpdateTerm'])
})

test('a state change without an etcd event produces a line with no action', (t) => {
  const voted = { ...leader, state: { ...leader.state, vote: '3' } }
  const lines = linesOf(event('Replicate', leader), event('Ready', leader), event('Ready', voted))
  t.deepEqual(lines.at(-1), {
    ...{ server: '2', sent: [] },
    state: { ...settled, role: 'Leader', votedFor: '3' },
  })
})

for (const [description, wrong, expected] of [
  ['an unknown event', event('Elect'), /^event\.name is "Elect", expected one of InitState, /],
  [
    'a membership change of two servers at once',
    event('ChangeConf', {
      prop: { cc: { changes: ['3', '4'].map((nid) => ({ nid, action: 'RemoveServer' })) } },
    }),
    /^unsupported membership change \["RemoveServer","RemoveServer"\], expected exactly one of /,
  ],
  [
    'a log that starts after bootstrapping',
    event('Ready', { log: 9 }),
    /^server 2 starts with last log index 9, expected 1 from its bootstrap events; record the trace/,
  ],
] as const)
  test(`the etcd translation rejects ${description} and reports the line number`, (t) => {
    const trace = translated(wrong)
    if (trace._tag === 'Right') return t.fail('expected the translation to fail')
    t.is(trace.left.line, 3)
    t.regex(trace.left.message, expected)
  })
