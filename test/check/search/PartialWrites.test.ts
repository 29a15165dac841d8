/** Tests which states a server may recover after a crash in the middle of a step. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { ObservedEntry, ObservedState } from '../../../src/trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../../src/trace/RaftTrace.ts'
import {
  accepted,
  act,
  append,
  campaign,
  COMMITTED,
  COMPACTED,
  elect,
  ELECTED,
  entry,
  FIRST_REQUEST,
  installed,
  propose,
  PROPOSED,
  receive,
  send,
  sendSnapshot,
  snapshot,
  type TraceLines,
  TWO_ENTRIES,
  vote,
  voteRequest,
} from '../principles/TraceLines.ts'
import { checkedRunOf, failuresOf, findingsOf } from '../TestTraces.ts'

const HEADER = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], order: 'causal' }

interface CrashCase {
  readonly header?: Partial<TraceHeader>
  readonly before: TraceLines
  readonly step: TraceLine
  readonly possible: readonly ObservedState[]
  readonly impossible: readonly ObservedState[]
}

/** Returns an interrupted step and its restart, both as one line and as two. */
const formsOf = (step: TraceLine, state: ObservedState): readonly TraceLines[] => {
  const { action: _, state: _state, ...input } = { sent: [], ...step, interrupted: true }
  return [
    [{ ...input, actions: [...namesOf(step), 'Restart'], state }],
    [
      { ...input, ...(step.action && { action: step.action }) },
      { ...act(step.server, 'Restart', state), interrupted: true },
    ],
  ]
}

const recovers = test.macro(
  async (t, { header, before, step, possible, impossible }: CrashCase) => {
    for (const state of [...possible, ...impossible])
      for (const lines of formsOf(step, state)) {
        const run = await checkedRunOf([{ ...HEADER, ...header }, ...before, ...lines])
        const failures = failuresOf(run)
        t.is(run.conformance?.stop, undefined)
        t.is(failures.length > 0, impossible.includes(state), JSON.stringify([lines, failures]))
      }
  },
)

const REQUEST = append('s3', [0, 0], TWO_ENTRIES, 2)
const STORING: CrashCase = {
  before: [...COMMITTED, propose('s1'), send(REQUEST)],
  step: { server: 's3', action: 'HandleAppendEntriesRequest', message: REQUEST },
  possible: [
    { currentTerm: 1, log: [] },
    { currentTerm: 0, log: [entry(1)] },
    { currentTerm: 1, lastLogIndex: 1, commitIndex: 1, lastApplied: 1 },
  ],
  impossible: [
    { currentTerm: 7 },
    { votedFor: 's2' },
    { lastLogIndex: 3 },
    { log: [{ term: 1, value: 'altered' }] },
    { log: [{ term: 1, configuration: { voters: ['s3'], newVoters: [], learners: [] } }] },
    { log: [entry(1)], commitIndex: 1, lastApplied: 2 },
    { configuration: { voters: ['s3'] } },
    { role: 'Leader' },
  ],
}

test('a follower recovers only a part of the request', recovers, STORING)
test('the request need not be logged', recovers, {
  ...STORING,
  step: { server: 's3', action: 'HandleAppendEntriesRequest' },
})
test('the action need not be logged', recovers, { ...STORING, step: receive(REQUEST) })
test('an asynchronous write can be partial too', recovers, {
  ...STORING,
  header: { options: ['AsynchronousStorage'] },
})

test('a follower keeps the entries that it acknowledged in the step', recovers, {
  before: STORING.before,
  step: receive(REQUEST, [accepted(REQUEST, 2)]),
  possible: [{ lastLogIndex: 2 }],
  impossible: [{ lastLogIndex: 1 }],
})

test('a voter keeps the vote that it sent in the step', recovers, {
  before: [campaign(FIRST_REQUEST)],
  step: receive(FIRST_REQUEST, [vote(FIRST_REQUEST, true)]),
  possible: [{ currentTerm: 1, votedFor: 's1' }],
  impossible: [{ currentTerm: 1, votedFor: null }],
})

test('a candidate writes its term and its vote in either order', recovers, {
  before: COMMITTED,
  step: act('s2', 'Timeout'),
  possible: [
    { currentTerm: 2, votedFor: 's1' },
    { currentTerm: 1, votedFor: 's2' },
  ],
  impossible: [{ currentTerm: 0 }, { currentTerm: 2, votedFor: 's3' }, { lastLogIndex: 1 }],
})

const CONFLICTING = { ...append('s1', [0, 0], [entry(2)]), source: 's2', term: 2 }

test('a follower deletes conflicting entries before it appends', recovers, {
  before: [...PROPOSED, ...elect(voteRequest('s2', 's3', 2)), propose('s2'), send(CONFLICTING)],
  step: receive(CONFLICTING),
  possible: [{ log: [entry(1)] }, { log: [] }, { currentTerm: 1, log: [entry(2)] }],
  impossible: [{ log: [entry(2), entry(1)] }, { log: [entry(2)], commitIndex: 1 }],
})

test('a leader may lose an entry that it sent, but cannot commit it', recovers, {
  header: { options: ['Compaction'] },
  before: ELECTED,
  step: { ...propose('s1'), sent: [append('s2', [0, 0], [entry(1)])] },
  possible: [{ log: [] }, { log: [entry(1)] }],
  impossible: [
    { log: TWO_ENTRIES },
    { log: [], role: 'Leader' },
    { commitIndex: 1 },
    { snapshot: { lastIncludedIndex: 1 } },
  ],
})

test('a leader may have appended a batch of unlogged commands', recovers, {
  before: ELECTED,
  step: act('s1', 'ClientRequest'),
  possible: [{ log: TWO_ENTRIES }],
  impossible: [{ log: [entry(2)] }],
})

test('a leader recovers the command that it sent, even if the request was not logged', recovers, {
  before: ELECTED,
  step: act('s1', 'ClientRequest', {}, [append('s2', [0, 0], [entry(1)])]),
  possible: [{ log: [entry(1)] }],
  impossible: [{ log: [{ term: 1, value: 'altered' }] }],
})

test('a session request keeps its sequence number', recovers, {
  header: { options: ['ClientSessions'] },
  before: ELECTED,
  step: { server: 's1', action: 'SessionRequest', args: { c: 1, n: 1, v: 'x' } },
  possible: [{ log: [] }, { log: [{ ...entry(1), clientId: 1, sequenceNum: 1 }] }],
  impossible: [{ log: [{ ...entry(1), clientId: 1, sequenceNum: 2 }] }],
})

test('a follower recovers the old snapshot or the received one', recovers, {
  header: { options: ['Compaction'] },
  before: [...COMPACTED, sendSnapshot(snapshot('s3', 2))],
  step: receive(snapshot('s3', 2)),
  possible: [
    { currentTerm: 0, snapshot: { lastIncludedIndex: 2 }, log: [], commitIndex: 2 },
    { currentTerm: 1, snapshot: { lastIncludedIndex: 0 } },
  ],
  impossible: [
    { snapshot: { lastIncludedIndex: 1 } },
    { snapshot: { lastIncludedIndex: 2, configuration: { voters: ['s3'] } } },
  ],
})

test('a server saves its own snapshot before it deletes the entries', recovers, {
  header: { options: ['Compaction'] },
  before: COMMITTED,
  step: act('s1', 'TakeSnapshot'),
  possible: [
    { snapshot: { lastIncludedIndex: 0 }, log: TWO_ENTRIES },
    { snapshot: { lastIncludedIndex: 2 }, log: [] },
  ],
  impossible: [{ snapshot: { lastIncludedIndex: 0 }, log: [] }],
})

test('a follower keeps the snapshot that it acknowledged in the step', recovers, {
  header: { options: ['Compaction'] },
  before: [...COMPACTED, sendSnapshot(snapshot('s3', 2))],
  step: receive(snapshot('s3', 2), [installed(snapshot('s3', 2))]),
  possible: [{ snapshot: { lastIncludedIndex: 2 } }],
  impossible: [{ snapshot: { lastIncludedIndex: 0 } }],
})

test('a candidate whose terms are pairs may crash after it asks for a vote', recovers, {
  before: ELECTED,
  step: campaign(voteRequest('s2', 's1', 4)),
  possible: [{ currentTerm: 4, votedFor: 's2' }],
  impossible: [{ currentTerm: 7, votedFor: 's2' }],
})

const UNLOGGED_RESPONSES = [
  {
    before: [campaign(FIRST_REQUEST)],
    message: FIRST_REQUEST,
    response: vote(FIRST_REQUEST, true),
    written: { votedFor: 's1' },
  },
  {
    before: STORING.before,
    message: REQUEST,
    response: accepted(REQUEST, 2),
    written: { log: TWO_ENTRIES },
  },
  {
    before: [...COMPACTED, sendSnapshot(snapshot('s3', 2))],
    message: snapshot('s3', 2),
    response: installed(snapshot('s3', 2)),
    written: { snapshot: { lastIncludedIndex: 2 } },
  },
]

for (const { before, message, response, written } of UNLOGGED_RESPONSES)
  test(`an unlogged ${response.type} can arrive only if its write survived`, async (t) => {
    const header = { ...HEADER, options: ['Compaction'] }
    const crash = { server: message.dest, action: 'Restart', message, interrupted: true }
    const failuresAfter = async (state: ObservedState) =>
      failuresOf(await checkedRunOf([header, ...before, { ...crash, state }, receive(response)]))
    const lost = { currentTerm: 1, votedFor: null, log: [], snapshot: { lastIncludedIndex: 0 } }
    t.deepEqual(await failuresAfter({ ...lost, ...written }), [])
    t.regex((await failuresAfter(lost)).join(), /(never-sent|message-unusual) at/)
  })

test('an unlogged response that needs no write can arrive after a crash', async (t) => {
  // The request has a benign deviation: its leaderCommit is lower than the leader's commitIndex.
  const message = append('s2', [2, 1], [], 1)
  const state = { currentTerm: 2, votedFor: 's2', log: TWO_ENTRIES }
  const run = await checkedRunOf([
    HEADER,
    ...COMMITTED,
    { server: 's1', action: 'AppendEntries' },
    act('s2', 'Timeout'),
    { server: 's2', action: 'Restart', message, interrupted: true, state },
    receive({ ...accepted(message, 0), term: 2, success: false }),
  ])
  t.is(run.conformance?.stop, undefined)
  t.deepEqual(failuresOf(run), [])
})

test('a later line may reveal a partial write that the restart does not show', async (t) => {
  for (const lines of formsOf(STORING.step, {})) {
    const later = act('s3', 'Timeout', { lastLogIndex: 1 })
    t.deepEqual(failuresOf(await checkedRunOf([HEADER, ...STORING.before, ...lines, later])), [])
  }
})

test('a deviating restart has its usual name, and the partial write gets none', async (t) => {
  const state = { currentTerm: 2, votedFor: null, lastLogIndex: 1 }
  for (const lines of formsOf(act('s2', 'Timeout'), state)) {
    const { conformance } = await checkedRunOf([HEADER, ...COMMITTED, ...lines])
    t.deepEqual(
      conformance?.deviations.map(({ name }) => name),
      ['Restart.log-shorter'],
    )
  }
})

const findingsIn = async (name: string) =>
  findingsOf(await checkedRunOf(readFileSync(`test/check/cases/${name}.ndjson`, 'utf8')))

test('a crash does not explain an entry that no leader created', async (t) => {
  const { unexplained } = await findingsIn('crash-excuses-any-state/invented-entry')
  t.deepEqual(unexplained, ['Restart.log-longer at 7'])
})

test('a crash does not commit an unreplicated entry', async (t) => {
  t.like(await findingsIn('crash-excuses-any-state/applied-then-lost'), {
    violations: ['LeaderCompleteness at 8'],
    unexplained: ['Restart.commitIndex-higher at 5'],
  })
})

test('a lost disk does not explain an altered entry in a shorter log', async (t) => {
  const text = readFileSync('test/check/cases/wiped-server-conforms/run.ndjson', 'utf8')
  const untilWipe = text.slice(0, text.lastIndexOf('\n', text.indexOf('"diskLost"')))
  const deviates = async (log: readonly ObservedEntry[]) => {
    const wipe = JSON.stringify({ ...act('b', 'Restart', { log }), diskLost: true })
    return failuresOf(await checkedRunOf(`${untilWipe}\n${wipe}`)).length > 0
  }
  t.false(await deviates([]))
  t.true(await deviates([{ term: 1, value: 'altered' }]))
})
