import test from 'ava'
import * as fc from 'fast-check'
import { createSentMessages } from '../../../src/check/sent/SentMessages.ts'
import { createUndoLog } from '../../../src/check/UndoLog.ts'
import { createVocabulary } from '../../../src/check/observed/Vocabulary.ts'
import {
  createInterner,
  type FunctionValue,
  type SequenceValue,
} from '../../../src/tla/Embedding.ts'
import type { Value } from '../../../src/tla/Tla.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'

const ids = ['s1', 's2', 's3']
const setUp = () => {
  const interner = createInterner()
  const vocabulary = createVocabulary(interner, ids)
  const entry = (term: number, value: string): Value =>
    interner.record([
      ['term', term],
      ['value', interner.string(value)],
    ])
  const log = (...terms: readonly number[]): SequenceValue =>
    interner.sequence(terms.map((term, k) => entry(term, `v${k + 1}`)))
  return {
    interner,
    vocabulary,
    sent: createSentMessages(createUndoLog(), interner, vocabulary.servers),
    log,
  }
}

const vote: ObservedMessage = {
  type: 'RequestVoteRequest',
  source: 's1',
  dest: 's2',
  term: 3,
  lastLogIndex: 4,
  lastLogTerm: 2,
  leadershipTransfer: false,
}

const append = (from: number, count: number, leaderCommit = 0): ObservedMessage => ({
  type: 'AppendEntriesRequest',
  source: 's1',
  dest: 's3',
  term: 2,
  prevLogIndex: from,
  prevLogTerm: from === 0 ? 0 : 2,
  entries: Array.from({ length: count }, (_, k) => ({ term: 2, value: `v${from + k + 1}` })),
  leaderCommit,
  readRound: 0,
})

test('the set contains a message only after that exact message was added', (t) => {
  const { vocabulary, sent, log } = setUp()
  t.false(sent.has(vocabulary.withDefaults(vote)))
  sent.add(vocabulary.withDefaults(vote), log())
  t.true(sent.has(vocabulary.withDefaults(vote)))
  for (const other of [
    { term: 4 },
    { lastLogIndex: 3 },
    { lastLogTerm: 1 },
    { leadershipTransfer: true },
    { source: 's3' },
  ])
    t.false(sent.has(vocabulary.withDefaults({ ...vote, ...other })), JSON.stringify(other))
})

test('messages with identical fields but different types are distinct', (t) => {
  const { vocabulary, sent, log } = setUp()
  const fields = { source: 's2', dest: 's3', term: 3, voteGranted: true } as const
  const preVote = vocabulary.withDefaults({ type: 'PreVoteResponse', ...fields })
  const granted = vocabulary.withDefaults({ type: 'RequestVoteResponse', ...fields })
  sent.add(preVote, log())
  t.true(sent.has(preVote))
  t.false(sent.has(granted))
  sent.add(granted, log())
  const found: FunctionValue[] = []
  sent.forEachTo(vocabulary.server('s3'), (message) => found.push(message) < 10)
  t.deepEqual(found, [granted, preVote])
})

test('the entries of an AppendEntries request are compared although only their range is stored', (t) => {
  const { vocabulary, sent, log } = setUp()
  sent.add(vocabulary.withDefaults(append(1, 2)), log(2, 2, 2))
  t.true(sent.has(vocabulary.withDefaults(append(1, 2))))
  t.false(sent.has(vocabulary.withDefaults(append(1, 1))))
  const forged = {
    ...append(1, 2),
    entries: [
      { term: 2, value: 'v2' },
      { term: 2, value: 'w' },
    ],
  }
  t.false(sent.has(vocabulary.withDefaults(forged)))
})

test('a request stays in the set after the leader appends more entries', (t) => {
  const { vocabulary, sent, log } = setUp()
  sent.add(vocabulary.withDefaults(append(0, 1)), log(2))
  sent.add(vocabulary.withDefaults(append(1, 2)), log(2, 2, 2))
  t.true(sent.has(vocabulary.withDefaults(append(0, 1))))
})

test('a possible heartbeat represents the same request with any number of entries', (t) => {
  const { vocabulary, sent, log } = setUp()
  sent.addPossible(vocabulary.withDefaults(append(1, 0, 1)), log(2, 2, 2), false)
  t.true(sent.has(vocabulary.withDefaults(append(1, 0, 1))))
  t.true(sent.has(vocabulary.withDefaults(append(1, 2, 1))))
  t.false(sent.has(vocabulary.withDefaults(append(1, 2, 0))))
  t.false(sent.has(vocabulary.withDefaults(append(0, 2, 1))))
})

test('a possible heartbeat can also represent requests with any higher prevLogIndex', (t) => {
  const { vocabulary, sent, log } = setUp()
  const of = (from: number, count: number, commit = 1) =>
    vocabulary.withDefaults(append(from, count, commit))
  sent.addPossible(of(2, 0), log(2, 2, 2), true)
  t.true(sent.has(of(3, 0)))
  t.false(sent.has(of(1, 1)))
  t.false(sent.has(of(3, 0, 0)))
  t.false(sent.has(vocabulary.withDefaults({ ...append(3, 0, 1), prevLogTerm: 1 })))
  sent.addPossible(of(1, 0), log(2, 2, 2), true)
  const all = [of(1, 0), of(1, 1), of(1, 2), of(2, 0), of(2, 1), of(3, 0)]
  t.deepEqual(
    all.map(sent.has),
    all.map(() => true),
  )
  const found: FunctionValue[] = []
  sent.forEachTo(vocabulary.server('s3'), (message) => found.push(message) < 10)
  t.deepEqual(new Set(found), new Set(all))
  t.is(found.length, all.length, 'each message is visited once')
})

test('messages to a server are decoded unchanged and visited newest first', (t) => {
  const { vocabulary, sent, log } = setUp()
  const first = vocabulary.withDefaults(append(0, 2, 1))
  const second = vocabulary.withDefaults({
    type: 'RequestVoteResponse',
    source: 's2',
    dest: 's3',
    term: 9,
    voteGranted: true,
  })
  sent.add(first, log(2, 2))
  sent.add(vocabulary.withDefaults(vote), log())
  sent.add(second, log())
  const found: FunctionValue[] = []
  sent.forEachTo(vocabulary.server('s3'), (message) => found.push(message) < 10)
  t.deepEqual(found, [second, first])
})

test('a partially logged message filters the visited messages by type, source and scalar fields', (t) => {
  const { vocabulary, sent, log } = setUp()
  const granted = { type: 'RequestVoteResponse', dest: 's3', voteGranted: true } as const
  const [first, other, later] = [
    vocabulary.withDefaults({ ...granted, source: 's1', term: 3 }),
    vocabulary.withDefaults({ ...granted, source: 's2', term: 3 }),
    vocabulary.withDefaults({ ...granted, source: 's1', term: 4 }),
  ]
  const entries = vocabulary.withDefaults({ ...append(0, 2), term: 3 })
  for (const message of [first, other, later, entries]) sent.add(message, log(2, 2))
  const visited = (observed: ObservedMessage): readonly FunctionValue[] => {
    const found: FunctionValue[] = []
    sent.forEachTo(vocabulary.server('s3'), (message) => found.push(message) < 10, observed)
    return found
  }
  t.deepEqual(visited({}), [entries, later, other, first])
  t.deepEqual(visited({ term: 3 }), [entries, other, first])
  t.deepEqual(visited({ source: 's1', term: 3 }), [entries, first])
  t.deepEqual(visited({ type: 'RequestVoteResponse', source: 's1' }), [later, first])
  t.deepEqual(visited({ type: 'RequestVoteResponse', voteGranted: false }), [])
})

test('messages are deduplicated and take at most 64 bytes each on average', async (t) => {
  const responses = fc.record({
    source: fc.constantFrom(...ids),
    dest: fc.constantFrom(...ids),
    term: fc.nat(1_000_000),
    success: fc.boolean(),
    matchIndex: fc.nat(1_000_000),
    conflictTerm: fc.nat(5),
    conflictIndex: fc.nat(5),
    readRound: fc.nat(5),
  })
  await fc.assert(
    fc.property(fc.array(responses, { minLength: 16, maxLength: 3000 }), (fields) => {
      const { vocabulary, sent, log } = setUp()
      const messages = fields.map((rest) =>
        vocabulary.withDefaults({ type: 'AppendEntriesResponse', ...rest }),
      )
      for (const message of messages) sent.add(message, log())
      t.true(messages.every(sent.has))
      t.is(sent.size(), new Set(messages).size)
      if (sent.size() >= 16) t.true(sent.bytes() / sent.size() <= 64)
    }),
    { numRuns: 20 },
  )
})

test('a scan skips a wildcard from a longer log that the leader turned out not to have', (t) => {
  const { vocabulary, sent, log } = setUp()
  for (const from of [1, 3])
    sent.addPossible(vocabulary.withDefaults(append(from, 0)), log(2, 2, 2), true)
  sent.keepLog(vocabulary.server('s1'), 2, log(1))
  const found: FunctionValue[] = []
  sent.forEachTo(vocabulary.server('s3'), (message) => found.push(message) > 0)
  t.deepEqual(found, [vocabulary.withDefaults(append(1, 0))])
})
