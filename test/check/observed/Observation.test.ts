/** Tests the comparison of partially logged states and messages with the specification's values. */
import test from 'ava'
import {
  matchesMessage,
  matchesState,
  messageDifferences,
  stateDifferences,
  type Observable,
} from '../../../src/check/observed/Observation.ts'
import { viewOfValues } from '../../../src/check/observed/ServerView.ts'
import { createVocabulary, isComplete } from '../../../src/check/observed/Vocabulary.ts'
import { createInterner, type FunctionValue } from '../../../src/tla/Embedding.ts'
import type {
  ObservedEntry,
  ObservedMessage,
  ObservedChunk,
  ObservedState,
} from '../../../src/trace/Observed.ts'

const interner = createInterner()
const vocabulary = createVocabulary(interner, ['s1', 's2', 's3'])

const configuration = { voters: ['s1', 's2'], newVoters: [], learners: ['s3'] }
const entries: readonly ObservedEntry[] = [
  { term: 1, value: 'x' },
  { term: 2, value: null },
  { term: 2, configuration },
]

const byPeer = (first: number, second: number) =>
  interner.fn(interner.set([vocabulary.server('s2'), vocabulary.server('s3')]), [first, second])

/** A leader in term 2 whose log contains `entries`. */
const leader: Observable = {
  view: {
    ...viewOfValues({
      currentTerm: 2,
      votedFor: vocabulary.nil,
      log: interner.sequence(entries.map(vocabulary.observedEntry)),
      stored: interner.empty,
      role: interner.string('Leader'),
      commitIndex: 1,
      lastApplied: 1,
      snapshot: interner.record([
        ['lastIncludedIndex', 0],
        ['lastIncludedTerm', 0],
      ]),
      machine: interner.record([['state', vocabulary.nil]]),
      incoming: interner.record([['lastIncludedIndex', 0]]),
      heardFromLeader: false,
      votesGranted: interner.set([]),
      leadershipTransfer: false,
      nextIndex: byPeer(4, 1),
      matchIndex: byPeer(3, 0),
      snapshotOffset: byPeer(0, 0),
      roundEnd: byPeer(0, 0),
      transferTarget: vocabulary.server('s2'),
      readRound: 1,
      readIndex: 1,
      readAcks: interner.set([vocabulary.server('s3')]),
      leaseWindow: interner.string('Open'),
    }),
  },
  configuration: () => vocabulary.observedEntry({ term: 0, configuration }),
  isJoining: () => false,
}

const matchingStates: readonly ObservedState[] = [
  {},
  { log: entries },
  { log: [{}, { term: 2 }, { configuration: { learners: ['s3'] } }] },
  { log: [{ value: 'x' }, { value: null }, { configuration: {} }] },
  { logTail: { from: 3, entries: entries.slice(2) }, logLength: 3, lastLogIndex: 3 },
  { logTail: { from: 4, entries: [] }, lastLogTerm: 2, transferTarget: 's2' },
  { votedFor: null, votesGranted: [], nextIndex: { s2: 4 }, matchIndex: {} },
]

for (const state of matchingStates)
  test(`the logged state ${JSON.stringify(state)} matches the example leader`, (t) => {
    t.true(matchesState(leader, state))
    t.deepEqual(stateDifferences(leader, state), [])
  })

const mismatchedStates: readonly (readonly [ObservedState, keyof ObservedState])[] = [
  [{ log: entries.slice(1) }, 'log'],
  [{ log: [{}, {}, { value: 'x' }] }, 'log'],
  [{ log: [{}, { configuration }, {}] }, 'log'],
  [{ log: [{}, {}, { configuration: { voters: ['s1'] } }] }, 'log'],
  [{ log: [{}, {}, { configuration: { voters: ['s1', 's3'] } }] }, 'log'],
  [{ logTail: { from: 1, entries: [...entries, {}] } }, 'logTail'],
  [{ logTail: { from: 2, entries: entries.slice(2) } }, 'logTail'],
  [{ votedFor: 's1' }, 'votedFor'],
  [{ votesGranted: ['s1'] }, 'votesGranted'],
  [{ nextIndex: { s2: 3 } }, 'nextIndex'],
  [{ matchIndex: { s9: 0 } }, 'matchIndex'],
  [{ transferTarget: null }, 'transferTarget'],
]

for (const [state, field] of mismatchedStates)
  test(`the logged state ${JSON.stringify(state)} does not match the example leader`, (t) => {
    t.false(matchesState(leader, state))
    t.deepEqual(
      stateDifferences(leader, state).map((difference) => difference.field),
      [field],
    )
  })

test('an empty log has lastLogTerm 0', (t) => {
  const of = { ...leader, view: { ...leader.view, log: interner.empty } }
  t.true(matchesState(of, { lastLogTerm: 0, logLength: 0, log: [] }))
  t.false(matchesState(of, { logTail: { from: 1, entries: [{}] } }))
})

const append: ObservedMessage = {
  type: 'AppendEntriesRequest',
  source: 's1',
  dest: 's2',
  term: 2,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries,
  leaderCommit: 1,
  readRound: 0,
}

test('a message matches any subset of its fields', (t) => {
  const message = vocabulary.withDefaults(append)
  t.true(matchesMessage(message, append))
  for (const part of [{}, { dest: 's2' }, { entries: [{}, {}, {}] }, { leaderCommit: 1 }])
    t.true(matchesMessage(message, part), JSON.stringify(part))
  for (const other of [{ dest: 's3' }, { entries: [] }, { term: 1 }, { voteGranted: true }])
    t.false(matchesMessage(message, other), JSON.stringify(other))
})

test('message differences include expected and observed values, even for a nonexistent field', (t) => {
  t.deepEqual(
    messageDifferences(vocabulary.withDefaults(append), { dest: 's3', voteGranted: true }),
    [
      { field: 'dest', expected: '"s2"', observed: '"s3"', direction: 'different' },
      { field: 'voteGranted', expected: 'absent', observed: 'true', direction: 'set' },
    ],
  )
})

test('a message is complete only if all of its fields and the fields of its entries are logged', (t) => {
  t.true(isComplete(append))
  const { term: _term, ...withoutTerm } = append
  const incomplete: readonly (readonly ObservedEntry[])[] = [
    [{ term: 2 }],
    [{ value: 'x' }],
    [{ term: 2, configuration: { voters: ['s1'], newVoters: [] } }],
    [{ term: 2, configuration: { voters: ['s1'], learners: [] } }],
    [{ term: 2, configuration: { newVoters: [], learners: [] } }],
  ]
  t.false(isComplete(withoutTerm))
  t.false(isComplete({ dest: 's2' }))
  for (const some of incomplete)
    t.false(isComplete({ ...append, entries: some }), JSON.stringify(some))
})

test('a snapshot chunk is complete only if every field of each session is logged', (t) => {
  const session = { clientId: 1, sequenceNum: 1, response: null, lastIndex: 2 }
  const withData = (...data: readonly ObservedChunk[]): ObservedMessage => ({
    type: 'InstallSnapshotRequest',
    source: 's1',
    dest: 's2',
    term: 2,
    configuration,
    data,
    lastIncludedIndex: 2,
    lastIncludedTerm: 1,
    offset: 0,
    done: true,
  })
  t.true(isComplete(withData({ sessions: [session] }, { state: null })))
  for (const name of Object.keys(session)) {
    const { [name as 'clientId']: _absent, ...rest } = session
    t.false(isComplete(withData({ sessions: [rest] })), name)
  }
  t.false(isComplete(withData({})))
})

test('snapshot comparison covers the term, session fields and state machine state', (t) => {
  const snapshot = interner.record([
    ['lastIncludedIndex', 2],
    ['lastIncludedTerm', 1],
  ])
  const of = { ...leader, view: { ...leader.view, snapshot } }
  t.true(matchesState(of, { snapshot: { lastIncludedTerm: 1 } }))
  t.false(matchesState(of, { snapshot: { lastIncludedTerm: 2 } }))
  const session = { clientId: 1, sequenceNum: 1, response: 'x', lastIndex: 2 }
  const request = {
    type: 'InstallSnapshotRequest',
    source: 's1',
    dest: 's2',
    term: 2,
    configuration,
    lastIncludedIndex: 2,
    lastIncludedTerm: 1,
    offset: 0,
    done: true,
  } as const
  const message = vocabulary.withDefaults({
    ...request,
    data: [{ sessions: [session] }, { state: 'x' }],
  })
  const matches = (given: Partial<typeof session>, state = 'x') =>
    matchesMessage(message, { data: [{ sessions: [given] }, { state }] })
  t.true(matches({}))
  t.true(matches(session))
  t.false(matches({ lastIndex: 3 }))
  t.false(matches({ response: 'y' }))
  t.false(matches({}, 'y'))
})

test('unlogged server lists in a configuration default to empty', (t) => {
  const lists = { newVoters: [], learners: [] }
  t.is(
    vocabulary.observedEntry({ term: 1, configuration: { voters: ['s1'] } }),
    vocabulary.observedEntry({ term: 1, configuration: { voters: ['s1'], ...lists } }),
  )
})

test('a message without a type cannot be converted to a TLA+ value', (t) => {
  t.is(vocabulary.completeMessage({ dest: 's2' }), undefined)
})

test('an unknown server ID converts to a TLA+ string but has no peers', (t) => {
  t.deepEqual(vocabulary.peersOf(vocabulary.server('s9')), [])
  t.is(vocabulary.server('s9'), interner.string('s9'))
  t.deepEqual(vocabulary.peersOf(vocabulary.server('s1')), [
    vocabulary.server('s2'),
    vocabulary.server('s3'),
  ])
})

test('a difference names the first element that differs, with both values in JSON', (t) => {
  const first = (state: ObservedState) =>
    stateDifferences(leader, state).flatMap((each) => [each.element, each.expected, each.observed])
  const tail = (from: number, ...entries: readonly ObservedEntry[]) =>
    first({ logTail: { from, entries } })
  t.deepEqual(first({ log: [{}, { value: 'y' }, {}] }), ['value of entry 2', 'null', '"y"'])
  t.deepEqual(first({ log: [{}] }), ['entry 2', '{"term":2,"value":null}', 'absent'])
  t.deepEqual(tail(2, { term: 2 }, { term: 3 }), ['term of entry 3', '2', '3'])
  t.deepEqual(tail(3, {}, { term: 2 }), ['entry 4', 'absent', '{"term":2}'])
  t.deepEqual(tail(9), ['last log index', '3', '8'])
  t.deepEqual(first({ snapshot: { lastIncludedTerm: 1 } }), ['snapshot.lastIncludedTerm', '0', '1'])
})

test('a log that starts at another index is not compared entry by entry', (t) => {
  const snapshot = interner.record([['lastIncludedIndex', 2]])
  const compacted = { ...leader, view: { ...leader.view, snapshot } }
  const state = { snapshot: { lastIncludedIndex: 1 }, log: [{}, ...entries] }
  t.like(stateDifferences(compacted, state)[0], {
    element: 'first log index',
    expected: '3',
    observed: '2',
  })
  t.deepEqual(stateDifferences(compacted, { logTail: { from: 2, entries: [{}, ...entries] } }), [])
})

test('a difference in sessions names the client', (t) => {
  const session = interner.record([['sequenceNum', 1]])
  const sessions = interner.fn(interner.set([4, 7]), [session, session])
  const differenceTo = (...given: readonly object[]) =>
    messageDifferences(
      interner.record([['sessions', sessions]]) as FunctionValue,
      {
        sessions: given,
      } as ObservedMessage,
    )[0]
  t.like(differenceTo({ clientId: 4 }, { clientId: 7, sequenceNum: 2 }), {
    element: 'sessions.7.sequenceNum',
    expected: '1',
    observed: '2',
  })
  t.like(differenceTo({ clientId: 4 }), { element: 'sessions.7', observed: 'absent' })
  t.like(differenceTo({ clientId: 5 }), { element: 'sessions.5', expected: 'absent' })
  t.regex(differenceTo({})?.expected ?? '', /^\[\{"clientId":4,/)
})
