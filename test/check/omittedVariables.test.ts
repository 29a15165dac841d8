/**
 * The safety monitor, the search and the progress tracker each implement `"complete":["changes"]`.
 * These tests compare their readings of an omitted variable, and show that no reading hides a bug.
 */
import test from 'ava'
import { createProgressTracker } from '../../src/progress/ProgressTracker.ts'
import type { ObservedState } from '../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { createLineCompleter } from '../../src/check/runs/UnchangedVariables.ts'
import { createLoggedFields, noteFields } from '../../src/safety/LoggedFields.ts'
import { readStep } from '../../src/safety/MonitoredStep.ts'
import { createMonitorState } from '../../src/safety/MonitorState.ts'
import { trackLog } from '../../src/safety/ServerLog.ts'
import {
  accepted,
  act,
  append,
  entry,
  installed,
  propose,
  receive,
  send,
  sendSnapshot,
  snapshot,
  takeSnapshot,
  type TraceLines,
} from './principles/TraceLines.ts'
import { readLines } from './runs/Removals.ts'
import { checkedRunOf, failuresOf, findingsOf } from './TestTraces.ts'

const read = (name: string) =>
  readLines(`test/check/cases/restart-omits-reset-variables/${name}.ndjson`)

const [HEADER, ...LINES] = read('role')
const AT = { file: 'trace', line: 2 }

const fieldsOf = (lines: TraceLines) => {
  const logged = createLoggedFields()
  for (const line of lines) noteFields(logged, line)
  return logged
}

const readByMonitor = (header: TraceHeader, lines: TraceLines) => {
  const monitor = createMonitorState(header, 'causal', fieldsOf(lines))
  const server = monitor.servers.get('s1')
  if (server === undefined) throw new Error('s1 is not in the header')
  for (const line of lines) {
    const step = readStep(monitor, server, line, AT)
    trackLog(monitor, step)
    server.state = step.state
  }
  return { ...server.state, lastLogIndex: server.logLength }
}

const readBySearch = (header: TraceHeader, lines: TraceLines) =>
  lines.map(createLineCompleter(header, fieldsOf(lines))).at(-1)?.state

/** The tracker reports only on a leader, so this elects s1 in a line that omits its indexes. */
const readByTracker = (header: TraceHeader, lines: TraceLines) => {
  const tracker = createProgressTracker(header)
  const wins = act('s1', 'BecomeLeader', { currentTerm: 9, role: 'Leader' })
  for (const line of [...lines, wins]) tracker.add(line, AT)
  return tracker.result().replication
}

const STORED = { currentTerm: 1, votedFor: 's1', lastLogIndex: 3 }
const BEFORE = { ...STORED, role: 'Leader', commitIndex: 2, lastApplied: 1 } as const
const FIRST = act('s1', 'ClientRequest', BEFORE)
const RESTART = act('s1', 'Restart')

/** Lines that follow `FIRST`, and the variables that are known after them. */
const READINGS: Readonly<
  Record<string, readonly [TraceLines, ObservedState, Partial<TraceHeader>?]>
> = {
  'an ordinary step': [[act('s1', 'AppendEntries')], BEFORE],
  'a step that may follow lost lines': [[{ server: 's1' }], {}, { mayLoseLines: true }],
  'a Restart': [[RESTART], { ...STORED, role: 'Follower' }],
  'a Restart that recovers commitIndex': [
    [act('s1', 'Restart', { commitIndex: 2 })],
    { ...STORED, role: 'Follower', commitIndex: 2 },
  ],
  'a Restart that may follow lost lines': [[RESTART], {}, { logMayLoseTail: true }],
  'an interrupted step': [[{ server: 's1', interrupted: true }, RESTART], { role: 'Follower' }],
}

for (const [title, [rest, known, declared]] of Object.entries(READINGS))
  test(`the monitor, the search and the tracker know the same variables after ${title}`, (t) => {
    const header = { ...HEADER, ...declared }
    const lines = [FIRST, ...rest, { server: 's1' }]
    // The search need not add the role after a Restart, because the specification determines it.
    const added = { ...known, ...(known.role === 'Follower' && { role: undefined }) }
    for (const name of Object.keys(BEFORE) as (keyof typeof BEFORE)[]) {
      t.is(readByMonitor(header, lines)[name], known[name], `the monitor's ${name}`)
      t.is(readBySearch(header, lines)?.[name], added[name], `the search's ${name}`)
    }
    const { commitIndex, lastLogIndex } = known
    t.like(readByTracker(header, lines), { commitIndex, lastLogIndex })
  })

// In the next two tests, the search adds no value, because the specification determines it.
test('a commitIndex of 0 is still known after a Restart', (t) => {
  const lines = [act('s1', 'Timeout', { commitIndex: 0 }), RESTART]
  t.is(readByMonitor(HEADER, lines).commitIndex, 0)
  t.is(readByTracker(HEADER, lines)?.commitIndex, 0)
  t.is(readBySearch(HEADER, lines)?.commitIndex, undefined)
})

test('a received snapshot moves the end of an omitted log', (t) => {
  const state = { snapshot: { lastIncludedIndex: 5 } }
  const lines = [FIRST, act('s1', 'HandleInstallSnapshotRequest', state)]
  t.is(readByMonitor(HEADER, lines).lastLogIndex, 5)
  t.is(readByTracker(HEADER, lines)?.lastLogIndex, 5)
  t.is(readBySearch(HEADER, lines)?.lastLogIndex, undefined)
})

for (const name of ['role', 'applied'])
  test(`a Restart with only the stored state passes in ${name}.ndjson`, async (t) => {
    t.is((await checkedRunOf(read(name))).verdict, 'passed')
  })

const REQUEST = append('s2', [0, 0], [entry(1)])
const ONE_ENTRY = { logTail: { from: 1, entries: [entry(1)] } }
const ELECTED = LINES.slice(0, 3)
const SENT = [...ELECTED, { ...propose('s1'), state: ONE_ENTRY }, send(REQUEST)]
const STORES = receive(REQUEST, [accepted(REQUEST, 1)], ONE_ENTRY)
const COMMITTED = [
  ...SENT,
  STORES,
  receive(accepted(REQUEST, 1), [], { commitIndex: 1, lastApplied: 1 }),
]

const findingsIn = async (lines: TraceLines, header: Partial<TraceHeader> = {}) => {
  const { violations, unexplained } = findingsOf(
    await checkedRunOf([{ ...HEADER, ...header }, ...lines]),
  )
  return [...violations, ...unexplained].join(', ')
}

const [, ...VOTE_LOST] = read('vote-lost')

const BUGS: Readonly<Record<string, readonly [TraceLines, RegExp]>> = {
  'loses its vote': [VOTE_LOST, /ElectionSafety/],
  'votes again': [VOTE_LOST.with(3, act('s2', 'Restart')), /ElectionSafety/],
  'loses an acknowledged entry': [
    [...COMMITTED, act('s2', 'Restart', { log: [] })],
    /AcknowledgedEntriesKept/,
  ],
  'still acts as leader': [[...ELECTED, RESTART, propose('s1')], /ClientRequest.* at 6/],
  'treats its whole log as committed': [
    [...SENT, RESTART, { server: 's1', state: { commitIndex: 1 } }],
    / at 8/,
  ],
  'no longer syncs its log': [
    [...SENT, { server: 's1', state: { durableIndex: 1 } }, act('s2', 'Restart'), STORES],
    /AcknowledgedEntriesDurable at 9/,
  ],
}

for (const [bug, [lines, finding]] of Object.entries(BUGS))
  test(`a Restart that omits variables does not hide a server that ${bug}`, async (t) => {
    t.regex(await findingsIn(lines), finding)
  })

test('a Restart that may follow lost lines may not lose an acknowledged entry', async (t) => {
  const restartWith = (state: ObservedState) =>
    checkedRunOf([{ ...HEADER, logMayLoseTail: true }, ...COMMITTED, act('s2', 'Restart', state)])
  t.is((await restartWith({ currentTerm: 1, votedFor: 's1', log: [] })).verdict, 'failed')
  // In its lost steps, the server may have followed a later leader.
  t.is((await restartWith({ log: [] })).verdict, 'inconclusive')
})

test('a server may restore a received snapshot later, but may not serve a read before that', async (t) => {
  const header = { options: ['Compaction'], order: 'real-time' } as const
  const request = snapshot('s3', 1)
  const received = [
    ...COMMITTED,
    takeSnapshot('s1', 1),
    sendSnapshot(request),
    { server: 's3', reads: { begun: ['r'] } },
    receive(request, [installed(request)], {
      currentTerm: 1,
      commitIndex: 1,
      snapshot: { lastIncludedIndex: 1, lastIncludedTerm: 1 },
    }),
  ]
  const restores: TraceLine = { server: 's3', state: { lastApplied: 1 } }
  const serves: TraceLine = { server: 's3', reads: { served: ['r'] } }
  t.is(await findingsIn([...received, restores, serves], header), '')
  t.regex(await findingsIn([...received, serves, restores], header), /ReadFreshness/)
})

test('a lease that is given up without TimeoutNow deviates only if the line shows its sends', async (t) => {
  const header = {
    ...HEADER,
    options: ['CheckQuorum', 'LeadershipTransfer', 'ReadIndex', 'LeaseRead'],
  }
  const transfer = {
    server: 's1',
    action: 'TransferLeadership',
    args: { j: 's2' },
    state: { leaseWindow: 'GivenUp' },
  }
  t.is((await checkedRunOf([header, ...ELECTED, transfer])).verdict, 'passed')
  // The search infers TimeoutNow only if it knows that the target is up to date.
  const command = { server: 's1', action: 'ClientRequest', args: { v: 'x' } }
  t.is((await checkedRunOf([header, ...ELECTED, command, transfer])).verdict, 'inconclusive')
  t.is((await checkedRunOf([header, ...ELECTED, { ...transfer, sent: [] }])).verdict, 'failed')
})

test('a commitIndex counts as lowered only if it is below one that the follower logged', async (t) => {
  const [header, ...lines] = readLines('test/check/cases/late-commit-shares-name/late.ndjson')
  const heartbeat = lines.at(-1)
  const verdictAfter = async (...states: readonly ObservedState[]) => {
    const run = await checkedRunOf([
      { ...header, complete: ['steps', 'received'], accept: ['commit-index-behind'] },
      ...lines.slice(0, -2),
      ...states.map((state) => ({ ...heartbeat, state })),
    ])
    return run.verdict
  }
  t.is(await verdictAfter({ commitIndex: 1 }, {}, { commitIndex: 1 }), 'passed')
  t.is(await verdictAfter({ commitIndex: 2 }, {}, { commitIndex: 1 }), 'failed')
})

test('a commitIndex is compared with the initial one, but not with one before a restart', async (t) => {
  const log = [
    { term: 1, value: 'x' },
    { term: 1, value: 'x' },
  ]
  const heartbeat = {
    server: 's2',
    action: 'HandleAppendEntriesRequest',
    message: {
      type: 'AppendEntriesRequest',
      source: 's1',
      dest: 's2',
      term: 1,
      prevLogIndex: 2,
      prevLogTerm: 1,
      entries: [],
      leaderCommit: 2,
    },
  }
  const failuresAfter = async (commitIndex: number, ...lines: readonly object[]) => {
    const follower = { currentTerm: 1, votedFor: 's1', role: 'Follower', log, commitIndex }
    const progress = { nextIndex: { s2: 3 }, matchIndex: { s2: 2 } }
    const run = await checkedRunOf([
      {
        format: 'raft-trace',
        version: 1,
        servers: ['s1', 's2'],
        initial: { s1: { ...follower, ...progress, role: 'Leader', commitIndex: 2 }, s2: follower },
      },
      { server: 's1', action: 'AppendEntries', sent: [heartbeat.message] },
      ...lines,
      heartbeat,
      { ...heartbeat, state: { commitIndex: 1 } },
    ])
    return failuresOf(run)
  }
  const committed = { ...heartbeat, state: { commitIndex: 2 } }
  const failures = [
    await failuresAfter(0),
    await failuresAfter(0, committed, { server: 's2', action: 'Restart' }),
    await failuresAfter(2),
  ]
  t.deepEqual(failures, [
    ['commit-index-behind at 4'],
    ['commit-index-behind at 6'],
    ['commit-index-lowered at 4'],
  ])
})

test('the entries before a logTail are unchanged, so a follower cannot keep a conflicting one', async (t) => {
  const leader = (id: string, currentTerm: number, peers: readonly string[]) => ({
    currentTerm,
    votedFor: id,
    role: 'Leader',
    nextIndex: Object.fromEntries(peers.map((j) => [j, 1])),
    matchIndex: Object.fromEntries(peers.map((j) => [j, 0])),
  })
  const request = { ...append('s1', [0, 0], [entry(2), entry(2)]), source: 's2', term: 2 }
  const failuresAfter = async (entries: number, from: number, complete = ['changes']) => {
    const sent = { ...request, entries: request.entries.slice(0, entries) }
    const run = await checkedRunOf([
      {
        format: 'raft-trace',
        version: 1,
        servers: ['s1', 's2', 's3'],
        complete,
        initial: {
          s1: { ...leader('s1', 1, ['s2', 's3']), log: [] },
          s2: { ...leader('s2', 2, ['s1', 's3']), log: request.entries },
        },
      },
      { ...propose('s1'), state: { logTail: { from: 1, entries: [entry(1)] } } },
      send(sent),
      receive(sent, [accepted(sent, entries)], {
        currentTerm: 2,
        votedFor: null,
        role: 'Follower',
        logTail: { from, entries: sent.entries.slice(from - 1) },
      }),
    ])
    return failuresOf(run).filter((name) => name.startsWith('Handle'))
  }
  for (const entries of [1, 2]) {
    t.deepEqual(await failuresAfter(entries, 2), ['HandleAppendEntriesRequest.log-different at 4'])
    t.deepEqual(await failuresAfter(entries, 1), [])
    t.deepEqual(await failuresAfter(entries, 2, []), [])
  }
})

test('a logTail gains no entry whose term another line may have changed', (t) => {
  const tail = (from: number, term: number) => ({ logTail: { from, entries: [entry(term)] } })
  const startOfTailAfter = (...lines: TraceLines) =>
    readBySearch(HEADER, [
      act('s1', 'ClientRequest', tail(1, 1)),
      ...lines,
      receive(append('s1', [1, 1]), [], tail(2, 3)),
    ])?.logTail?.from
  t.is(startOfTailAfter(), 1)
  t.is(startOfTailAfter(act('s1', 'Timeout', { lastLogIndex: 1, lastLogTerm: 1 })), 1)
  t.is(startOfTailAfter({ server: 's1', state: { lastLogIndex: 1, lastLogTerm: 2 } }), 2)
  t.is(startOfTailAfter({ server: 's1', state: { log: [entry(2)] } }), 2)
  t.is(startOfTailAfter(RESTART), 2)
})
