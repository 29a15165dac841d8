/** Tests the progress tracker on scripted lines of a leader s1 in term 2, with 50 entries. */
import test from 'ava'
import { showProgressResult, showProgressWarnings } from '../../src/report/Progress.ts'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import {
  accept,
  append,
  AT_9,
  CAUGHT_UP,
  chunk,
  heartbeat,
  kindsOf,
  LEADING,
  type LeaderLines,
  notDone,
  PAIR,
  receive,
  reject,
  rejections,
  resultOf,
  send,
  sendChunk,
  times,
} from './LeaderLines.ts'

test('a warning needs 16 exchanges without effect', (t) => {
  t.deepEqual(kindsOf(rejections(15)), [])
  t.deepEqual(kindsOf(rejections(16)), ['follower-stuck'])
})

const HARMLESS: Readonly<Record<string, LeaderLines>> = {
  'idle heartbeats': times(40, () => CAUGHT_UP),
  'idle heartbeats at index 0': [...CAUGHT_UP, ...times(40, () => [append(0, 0), accept(0)])],
  'idle heartbeats without success': times(40, () => heartbeat({ matchIndex: { s2: 50 } })),
  'a long search for a match': times(40, (k) => [append(49 - k, 1), reject]),
  'a long search between heartbeats at index 0': times(40, (k) => [
    append(0, 0),
    accept(0),
    append(49 - k, 1),
    reject,
  ]),
  'a long search without logged requests': times(40, () => [reject]),
  'a burst of requests': [...times(40, () => [append(9, 1)]), ...times(40, () => [accept(10)])],
  'responses from an earlier term': times(40, () => [
    append(9, 1),
    receive({ success: false, term: 1 }),
  ]),
  'responses without matchIndex': times(40, (k) => [append(k, 1), receive({ success: true })]),
  'a long snapshot transfer that starts over once': [...times(40, chunk), ...times(39, chunk)],
  'a follower that receives a lost log again': [
    ...CAUGHT_UP,
    ...times(40, (k) => [append(k, 1), accept(k + 1), append(0, 0), accept(0)]),
  ],
  'a stall that has ended': [...rejections(20), ...CAUGHT_UP],
  'a stall of a leader that restarted': [...rejections(20), { server: 's1', action: 'Restart' }],
  'a stall of a removed follower': [
    ...rejections(20),
    { server: 's1', action: 'RemoveServer', args: { j: 's2' } },
  ],
  'a stall that is read after a later leader': [
    { server: 's3', state: { role: 'Leader', currentTerm: 3 } },
    ...rejections(20),
  ],
  'responses from unknown servers and from the leader itself': times(40, () =>
    ['s1', 's9', '__proto__'].map((source) => receive({ source, success: true, matchIndex: 0 })),
  ),
}

for (const [name, lines] of Object.entries(HARMLESS))
  test(`there is no warning for ${name}`, (t) => {
    t.deepEqual(kindsOf(lines), [])
  })

const STUCK: Readonly<Record<string, LeaderLines>> = {
  'a leader that ignores rejections and pipelines': times(20, (k) => [append(9 + k, 1), reject]),
  'a search that starts over forever': times(9, () => times(3, (k) => [append(9 - k, 1), reject])),
  'a snapshot transfer that starts over forever': times(20, () => times(3, chunk)),
  'a trace with nextIndex instead of requests': times(20, () => [
    receive({ success: false }, { nextIndex: { s2: 9 } }),
  ]),
  'a trace with matchIndex only in the state': times(20, () => [
    receive({ success: true }, { matchIndex: { s2: 9 } }),
  ]),
  'heartbeats without success': times(20, () => heartbeat()),
  'a snapshot that is refused': times(20, () => [sendChunk(true), ...heartbeat(), notDone()]),
  'a trace without roles': rejections(20).map(({ state: _state, ...line }) => line),
}

for (const [name, lines] of Object.entries(STUCK))
  test(`a stuck follower is found in ${name}`, (t) => {
    t.deepEqual(kindsOf(lines), ['follower-stuck'])
  })

test('a long transfer without offsets is inconclusive until it ends', (t) => {
  for (const lines of [
    times(40, () => [sendChunk(false), notDone(), ...heartbeat()]),
    times(20, () => [sendChunk(true), ...heartbeat()]),
    [...rejections(20), sendChunk(true), ...times(40, () => heartbeat())],
    [sendChunk(true), ...times(40, () => [append(40, 0), reject])],
  ]) {
    t.like(resultOf(lines, PAIR), { progress: 'inconclusive', gaps: ['transfer'] })
    t.regex(
      showProgressResult('run', resultOf(lines, PAIR)).join(),
      /s2 has not finished .* cannot tell a slow transfer/,
    )
    t.is(resultOf([...lines, ...CAUGHT_UP], PAIR).progress, 'no stall found')
  }
  t.is(resultOf(times(40, chunk), PAIR).progress, 'no stall found')
})

test('starting over with a newer snapshot is not progress', (t) => {
  const lines = times(20, (k) => [sendChunk(false), notDone({ lastIncludedIndex: k, offset: 1 })])
  t.deepEqual(resultOf(lines, PAIR).gaps, ['transfer'])
})

test('a matchIndex on other lines does not make up for responses that hide their effect', (t) => {
  const lines = times(20, () => [receive({ success: true }), append(9, 1, AT_9)])
  t.deepEqual(resultOf(lines, PAIR).gaps, ['matchIndex'])
})

test('a server is abandoned only if it is a voter that the leader hears from and skips', (t) => {
  const polls = times(20, () => [...CAUGHT_UP, receive({ type: 'PreVoteRequest', source: 's3' })])
  t.like(resultOf(polls).warnings, [{ kind: 'follower-abandoned', follower: 's3', exchanges: 20 }])
  t.deepEqual(kindsOf([...polls, send({ type: 'AppendEntriesRequest', dest: 's3' })]), [])
  t.deepEqual(kindsOf(polls, { mayLoseLines: true }), [])
  t.is(resultOf(polls, { initialVoters: ['s1', 's2'] }).progress, 'no stall found')
  t.deepEqual(resultOf(polls, { membership: 'on-append' }).missingFields, ['state.configuration'])
  t.deepEqual(resultOf(times(20, () => CAUGHT_UP)).gaps, ['requests'])
})

const CAMPAIGNS = times(20, () => [receive({ type: 'PreVoteRequest' })])

test('a follower is not abandoned while the leader may be waiting for it', (t) => {
  const behind = [append(8, 1), accept(9)]
  const chunks = [true, false].map((done) => [...heartbeat(), sendChunk(done)])
  for (const waiting of [[append(9, 1)], ...chunks])
    t.deepEqual(resultOf([...behind, ...waiting, ...CAMPAIGNS], PAIR).gaps, ['requests'])
  for (const idle of [[], [...heartbeat(), append(9, 1)]])
    t.deepEqual(kindsOf([...behind, ...idle, ...CAMPAIGNS], PAIR), ['follower-abandoned'])
})

test('the campaigns of a removed server do not count once it is added again', (t) => {
  const configure = (...voters: string[]): TraceLine => ({
    server: 's1',
    state: { ...LEADING, configuration: { voters } },
  })
  const lines = [...CAUGHT_UP, configure('s1'), ...CAMPAIGNS, configure('s1', 's2')]
  t.deepEqual(kindsOf(lines), [])
  t.deepEqual(kindsOf([...lines, ...CAMPAIGNS]), ['follower-abandoned'])
})

test('with Pipelining, only the requests show whether a search for a match is stuck', (t) => {
  const header = { options: ['ConflictHint', 'Pipelining'] } as const
  const retries = times(20, () => [receive({ success: false }, { nextIndex: { s2: 51 } })])
  t.like(resultOf(retries, header), { progress: 'inconclusive', missingFields: ['sent requests'] })
  t.deepEqual(kindsOf(rejections(20), header), ['follower-stuck'])
})

test('an exchange with a follower that is not behind can repeat without effect', (t) => {
  const installed = [
    send({ type: 'InstallSnapshotRequest', lastIncludedIndex: 50 }),
    receive({ type: 'InstallSnapshotResponse', lastIncludedIndex: 50, done: true }),
  ]
  for (const exchange of [[append(50, 0), reject], [append(49, 1), accept(50)], installed])
    t.deepEqual(kindsOf([...CAUGHT_UP, ...times(20, () => exchange)]), ['exchange-repeats'])
  t.deepEqual(showProgressWarnings(resultOf(times(20, () => installed)).warnings), [
    'run:5: warning: leader s1 in term 2 repeats an exchange with s2 without effect',
    '  19 exchanges from line 5 to line 41 had no effect.',
    '  Last request:  InstallSnapshotRequest lastIncludedIndex=50',
    '  Last response: InstallSnapshotResponse lastIncludedIndex=50 done=true',
  ])
})

const uncommitted = (state: ObservedState): LeaderLines => {
  const shown = { commitIndex: 49, lastLogTerm: 2, ...state }
  return times(20, () => [append(50, 0, shown), accept(50, shown)])
}

test('a commit stalls only if a quorum stores an entry of the current term', (t) => {
  t.deepEqual(showProgressWarnings(resultOf(uncommitted({})).warnings), [
    'run:3: warning: leader s1 in term 2 does not advance its commitIndex',
    '  A quorum has acknowledged entry 50, which is from this term, but commitIndex stayed at 49 for 20 exchanges from line 3 to line 41.',
  ])
  t.deepEqual(kindsOf(uncommitted({ lastLogTerm: 1 })), [])
  t.deepEqual(kindsOf(uncommitted({ durableIndex: 49 })), [])
  t.deepEqual(kindsOf(uncommitted({}), { servers: ['s1', 's2', 's3', 's4'] }), [])
  t.deepEqual(
    kindsOf(uncommitted({ configuration: { voters: ['s1', 's2'], newVoters: ['s3'] } })),
    [],
  )
})

const CHANGING = { options: ['SingleServerChanges'] } as const

test('if the voters can change, a commit stalls only on a known quorum', (t) => {
  const kindsAfter = (state: ObservedState, header?: Partial<TraceHeader>) =>
    kindsOf([append(49, 0, { commitIndex: 49, ...state }), ...uncommitted({})], {
      ...CHANGING,
      ...header,
    })
  const configuration = { voters: ['s1', 's2', 's3'] }
  t.deepEqual(kindsAfter({ configuration }), ['commit-stalled'])
  t.deepEqual(kindsAfter({}), [])
  t.deepEqual(kindsAfter({}, { servers: ['s1', 's2'] }), ['commit-stalled'])
  const servers = ['s1', 's2', 's3', 's4', 's5']
  t.deepEqual(kindsAfter({ configuration: { voters: servers } }, { servers }), [])
  // Entry 50 may be a membership change.
  const earlier = { configuration, lastLogIndex: 49 }
  t.deepEqual(kindsAfter(earlier), [])
  t.deepEqual(kindsAfter(earlier, { complete: ['changes'] }), ['commit-stalled'])
})

test('an omitted commitIndex is unchanged only if the header says so', (t) => {
  const lines = uncommitted({}).map((line, k) => (k === 0 ? line : { ...line, state: {} }))
  t.deepEqual(kindsOf(lines), [])
  t.deepEqual(kindsOf(lines, { complete: ['changes'] }), ['commit-stalled'])
})

test('an outgoing voter is tracked until the joint configuration is committed', (t) => {
  const change: TraceLine = {
    server: 's1',
    action: 'ChangeConfiguration',
    args: { newVoters: ['s1', 's3'] },
    state: { lastLogIndex: 51 },
  }
  const joint = [...rejections(20), change, { server: 's1' }]
  t.deepEqual(kindsOf(joint), ['follower-stuck'])
  t.deepEqual(kindsOf([...joint, { server: 's1', state: { commitIndex: 51 } }]), [])
})

const reading = (reads: NonNullable<TraceLine['reads']>): TraceLine => ({
  server: 's1',
  state: { ...LEADING, lastLogTerm: 2 },
  reads,
})

test('a read stalls if a quorum responds or is not asked, but not if it is unreachable', (t) => {
  const begun = reading({ begun: ['r1'] })
  const answered = times(20, () => CAUGHT_UP)
  const unanswered = times(20, () => [append(50, 0)])
  t.deepEqual(showProgressWarnings(resultOf([begun, ...answered]).warnings), [
    'run:2: warning: leader s1 in term 2 does not serve read r1',
    '  A quorum kept responding for up to 20 exchanges from line 2 to line 42.',
  ])
  t.deepEqual(kindsOf([begun, ...answered], { mayLoseLines: true }), [])
  t.like(resultOf([begun, ...unanswered]).warnings, [{ kind: 'read-stalled', unasked: ['s3'] }])
  const toS3 = send({ type: 'AppendEntriesRequest', dest: 's3' })
  t.deepEqual(kindsOf([begun, toS3, ...unanswered]), [])
  const second = [begun, reading({ begun: ['r2'] })]
  t.deepEqual(kindsOf([...second, reading({ served: ['r2'] }), ...answered]), [])
  t.like(resultOf([...second, reading({ served: ['r1'] }), ...answered]).warnings, [{ read: 'r2' }])
})

test('an overdue read is inconclusive if the trace cannot show who is at fault', (t) => {
  const lines = [reading({ begun: ['r1'] }), ...times(20, () => CAUGHT_UP)]
  t.like(resultOf(lines, CHANGING), { gaps: ['read'], missingFields: ['state.configuration'] })
  t.deepEqual(resultOf(lines, { ...PAIR, mayLoseLines: true }).gaps, ['read'])
  t.deepEqual(resultOf([...lines, { server: 's1', sent: [{}] }], PAIR).gaps, ['read'])
  t.deepEqual(kindsOf(lines, { ...CHANGING, servers: ['s1', 's2'] }), ['read-stalled'])
  t.is(resultOf(lines.slice(0, 5), CHANGING).progress, 'no stall found')
})

test('a server ignores the leader only if its own lines show no reaction', (t) => {
  const kindsAfter = (line: Partial<TraceLine>, m: ObservedMessage = {}, ...rest: LeaderLines) => {
    const message = { type: 'AppendEntriesRequest', source: 's1', term: 2, ...m } as ObservedMessage
    return kindsOf([
      ...times(20, () => [append(50, 0), { server: 's2', message, ...line }]),
      ...rest,
    ])
  }
  for (const line of [
    { sent: [] },
    { state: { role: 'Candidate' } },
    { state: { currentTerm: 1 } },
  ] as const)
    t.deepEqual(kindsAfter(line), ['leader-ignored'])
  t.deepEqual(kindsAfter({}), [])
  t.deepEqual(kindsAfter({ sent: [], state: { currentTerm: 3 } }), [])
  t.deepEqual(kindsAfter({ sent: [] }, { type: 'InstallSnapshotRequest', offset: 1 }), [])
  t.deepEqual(kindsAfter({ sent: [] }, {}, { server: 's2', sent: [{ success: true }] }), [])
  t.deepEqual(kindsAfter({ state: { role: 'Candidate' } }, {}, accept(50)), [])
  t.deepEqual(kindsAfter({ sent: [] }, {}, accept(50), append(50, 0)), [])
})

test('failed elections cause a warning only if a quorum responds and has no leader', (t) => {
  const election = (k: number): LeaderLines => [
    { server: 's1', action: 'Timeout', state: { currentTerm: k + 1 } },
    { server: 's2', action: 'HandleRequestVoteRequest', state: { currentTerm: k + 1 } },
    { server: 's1', action: 'HandleRequestVoteResponse', message: { source: 's2' } },
  ]
  const failed = times(17, election)
  t.deepEqual(showProgressResult('run', resultOf(failed)), [
    'run: progress: stuck',
    'run:5: warning: the run ends with no leader after repeated failed elections',
    '  s1 lost 16 elections from line 5 to line 50, although a quorum responded.',
  ])
  t.deepEqual(kindsOf(times(16, election)), [])
  t.deepEqual(kindsOf([...failed, ...times(2, () => [{ server: 's1', action: 'Timeout' }])]), [])
  t.deepEqual(kindsOf(failed, { servers: ['s1', 's2', 's3', 's4'] }), [])
  t.deepEqual(kindsOf([...failed, { server: 's2', action: 'HandleAppendEntriesRequest' }]), [])
  t.deepEqual(
    kindsOf([...failed, { server: 's3', state: { role: 'Leader', currentTerm: 17 } }]),
    [],
  )
})

/** Returns the lines, without actions, of an election in which `voter` denies its vote. */
const denied = (
  kind: 'PreVote' | 'RequestVote',
  server: string,
  voter: string,
  term = 2,
): LeaderLines => [
  { server, state: { currentTerm: term }, sent: [{ type: `${kind}Request`, dest: voter }] },
  { server: voter, state: { currentTerm: term }, message: { type: `${kind}Request` } },
  { server, message: { type: `${kind}Response`, source: voter } },
]

test('failed elections are counted without action names', (t) => {
  const preVote = () => denied('PreVote', 's1', 's2')
  const vote = (k: number) => denied('RequestVote', 's1', 's2', k + 1)
  for (const election of [preVote, vote, (k: number) => [...preVote(), ...vote(k)]])
    t.like(resultOf(times(20, election)).warnings, [{ kind: 'elections-fail', exchanges: 19 }])
  t.deepEqual(kindsOf(times(20, () => vote(1))), [])
})

test('a server that may still follow the leader does not count as leaderless', (t) => {
  const message = { type: 'AppendEntriesRequest', term: 2 } as const
  const led = [...CAUGHT_UP, { server: 's2', message }, { server: 's3', message }]
  const disrupted = times(20, () => denied('PreVote', 's3', 's2'))
  const timeout = denied('PreVote', 's2', 's3')
  t.deepEqual(kindsOf([...led, ...disrupted]), [])
  t.deepEqual(kindsOf([...led, ...timeout, ...disrupted]), [])
  const lost = [...led, ...disrupted, ...timeout]
  t.deepEqual(kindsOf(lost), ['elections-fail'])
  t.deepEqual(kindsOf([...lost, accept(50)]), [])
  t.deepEqual(kindsOf([...lost, accept(50)], { order: 'per-server' }), ['elections-fail'])
  t.deepEqual(kindsOf([...lost, { server: 's2', sent: [{ success: true }] }]), [])
})

test('a leader from the header is tracked', (t) => {
  const lines = times(20, () => [{ ...accept(9), state: { lastLogIndex: 50 } }])
  t.deepEqual(kindsOf(lines), [])
  t.deepEqual(kindsOf(lines, { initial: { s1: LEADING } }), ['follower-stuck'])
})

test('the result is inconclusive unless the trace could have shown a stall', (t) => {
  const without = (field: keyof typeof LEADING): LeaderLines =>
    CAUGHT_UP.map((line) => ({
      ...line,
      state: Object.fromEntries(Object.entries(LEADING).filter(([name]) => name !== field)),
    }))
  const traces = {
    leader: [{ server: 's1' }],
    responses: [append(50, 0)],
    matchIndex: [receive({ success: true })],
    nextIndex: [reject],
    lastLogIndex: without('lastLogIndex'),
    commitIndex: without('commitIndex'),
    commit: [accept(50, { commitIndex: 49 })],
  }
  for (const [gap, lines] of Object.entries(traces)) {
    const result = resultOf(lines)
    t.deepEqual([result.progress, result.gaps], ['inconclusive', [gap]])
    t.notRegex(showProgressResult('run', result).join(), /undefined/)
  }
  t.is(resultOf(CAUGHT_UP).progress, 'no stall found')
})

test('the report suggests only the fields that the trace omits', (t) => {
  const adviceOn = (...lines: LeaderLines) =>
    showProgressResult('run', resultOf(lines))
      .find((line) => line.includes(' Log '))
      ?.trim()
  const inState = (state: ObservedState): TraceLine => ({ server: 's1', state })
  t.is(adviceOn(...CAUGHT_UP, inState({ role: 'Follower', currentTerm: 3 })), undefined)
  t.is(adviceOn(inState({ currentTerm: 3 })), 'Log state.role.')
  t.is(adviceOn(inState({ role: 'Leader' })), 'Log state.currentTerm.')
  t.is(adviceOn(inState({})), 'Log state.role, state.currentTerm.')
  t.is(adviceOn(receive({ success: true })), 'Log message.matchIndex.')
  t.is(adviceOn(append(50, 0)), 'Log each AppendEntriesResponse as message.')
  t.is(adviceOn(...CAUGHT_UP, inState({ ...LEADING, currentTerm: 3 })), undefined)
})

test('an old commit is no evidence of progress', (t) => {
  const committed = [accept(49, { commitIndex: 48 }), accept(49, { commitIndex: 49 })]
  t.is(resultOf(committed).progress, 'no stall found')
  const waiting = times(40, () => [append(49, 1, { commitIndex: 49 })])
  t.deepEqual(resultOf([...committed, ...waiting], PAIR).gaps, ['silence', 'commit'])
})

test('a follower that is behind must have advanced within the last 8 requests', (t) => {
  const committed = [accept(50, { commitIndex: 49 }), accept(50)]
  const writes = (n: number) => times(n, (k) => [append(50 + k, 1, { lastLogIndex: 51 + k })])
  const reportOn = (lines: LeaderLines) => showProgressResult('run', resultOf(lines, PAIR)).join()
  const idle = times(20, () => heartbeat({ matchIndex: { s2: 50 } }))
  t.regex(reportOn([...committed, ...idle, ...writes(7)]), /no stall found/)
  t.regex(
    reportOn([...committed, ...writes(8)]),
    /inconclusive.*s2 is behind and has not responded to 8/,
  )
  t.regex(reportOn([...committed, ...writes(8), accept(51)]), /no stall found/)
  t.regex(reportOn(rejections(8)), /inconclusive.*s2 is behind, and the trace does not show/)
})

test('after a change of leader, each member must acknowledge the entries of earlier terms', (t) => {
  const campaign: TraceLine = { server: 's3', state: { role: 'Candidate', currentTerm: 2 } }
  const earlier: TraceLine = { server: 's2', state: { role: 'Leader', currentTerm: 1 } }
  const fromS3 = (m: ObservedMessage) => [receive({ source: 's3', ...m })]
  for (const starved of [
    [campaign],
    fromS3({ success: false }),
    fromS3({ success: true, matchIndex: 9 }),
  ]) {
    const lines = [...CAUGHT_UP, ...starved]
    const expected = {
      progress: 'inconclusive',
      replication: { lagging: [{ server: 's3', gap: 'lag' }] },
    }
    t.like(resultOf([earlier, ...lines]), expected)
    t.like(resultOf([...lines, earlier]), expected)
  }
  const inFlight = accept(51, { lastLogIndex: 51, commitIndex: 51 })
  const healthy = [earlier, ...fromS3({ success: true, matchIndex: 50 }), inFlight]
  t.is(resultOf(healthy).progress, 'no stall found')
})

test('a server outside the configuration lags only if the leader keeps sending to it', (t) => {
  const header = { initialVoters: ['s1', 's2'] }
  const late = receive({ source: 's3', success: true, matchIndex: 9 })
  t.deepEqual(resultOf([late, ...times(20, () => CAUGHT_UP)], header).gaps, [])
  const requests = times(8, () => [send({ type: 'AppendEntriesRequest', dest: 's3' })])
  t.deepEqual(resultOf([...CAUGHT_UP, ...requests], header).gaps, ['silence'])
})

test('a report of many stuck followers stays short', (t) => {
  const servers = Array.from({ length: 100 }, (_, k) => `s${k + 1}`)
  const lines = times(16, () =>
    servers.map((source) => receive({ source, success: true, matchIndex: 0 })),
  )
  const shown = showProgressWarnings(resultOf(lines, { servers }).warnings)
  t.deepEqual([shown.length, shown.at(-1)], [10, '  96 more warnings omitted; --json lists all.'])
})
