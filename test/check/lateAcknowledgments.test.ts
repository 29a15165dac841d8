/** Acknowledgments in a term that their sender has left, as both the checker and the safety monitor see them. */
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'
import { FORMAT, type TraceLine, VERSION } from '../../src/trace/RaftTrace.ts'
import {
  accepted,
  act,
  append,
  elect,
  ELECTED,
  entry,
  FIRST_REQUEST,
  omitSends,
  propose,
  PROPOSED,
  receive,
  send,
  type TraceLines,
  TWO_ENTRIES,
  vote,
  voteRequest,
} from './principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from './TestTraces.ts'

const HEADER = {
  format: FORMAT,
  version: VERSION,
  servers: ['s1', 's2', 's3'],
  options: ['AsynchronousStorage'],
  complete: ['steps'],
}

const resultOf = async (lines: TraceLines) => {
  const run = await checkedRunOf([HEADER, ...lines])
  return {
    violated: run.safety.violations.map(({ rule }) => rule),
    deviates: failuresOf(run).length > 0,
  }
}
const PASSES = { violated: [], deviates: false }

/** Returns the state of a server with one entry of the given term, or with none. */
const holding = (currentTerm: number, entryTerm: number | undefined, durableIndex: number) => ({
  currentTerm,
  log: entryTerm === undefined ? [] : [entry(entryTerm)],
  durableIndex,
})

/** Shows that s2 has an empty log when it votes in the election of `term`. */
const withEmptyVoter = (term: number, election: TraceLines): TraceLines =>
  election.map((line) =>
    line.server === 's2' ? { ...line, state: holding(term, undefined, 0) } : line,
  )

const REQUEST = append('s2', [0, 0], [entry(1)])
const ACKNOWLEDGMENT = accepted(REQUEST, 1)
const LEADING = { role: 'Leader', ...holding(1, 1, 1) } as const

/** s1 has stored an entry of term 1 and has sent it to s2. */
const SENT = [
  ...withEmptyVoter(1, ELECTED),
  propose('s1'),
  act('s1', 'CompleteWrite', { ...LEADING, commitIndex: 0 }),
  send(REQUEST),
]
const WRITING = [...SENT, receive(REQUEST, [], { role: 'Follower', ...holding(1, 1, 0) })]
const CAMPAIGNS = act('s2', 'Timeout', holding(2, 1, 0))
const acknowledge = (state: object): TraceLine =>
  act('s2', 'CompleteWrite', state, [ACKNOWLEDGMENT])
const COMMITS = receive(ACKNOWLEDGMENT, [], { ...LEADING, commitIndex: 1 })

const LATE = [...WRITING, CAMPAIGNS, acknowledge(holding(2, 1, 1))]

test('the old leader may commit with a write that completes after the term has changed', async (t) => {
  t.deepEqual(await resultOf([...LATE, COMMITS]), PASSES)
})

test('so it may if the follower does not log its sends, and crashes after the write', async (t) => {
  const restart = act('s2', 'Restart', holding(2, 1, 1))
  t.deepEqual(await resultOf(omitSends('s2', [...LATE, COMMITS])), PASSES)
  t.deepEqual(await resultOf(omitSends('s2', [...LATE, restart, COMMITS])), PASSES)
})

test('a change of term must not release the acknowledgment before the write', async (t) => {
  t.deepEqual(await resultOf([...WRITING, { ...CAMPAIGNS, sent: [ACKNOWLEDGMENT] }]), {
    violated: ['AcknowledgedEntriesDurable'],
    deviates: true,
  })
})

test('the leader must not count a write that is still pending, even if no send is logged', async (t) => {
  const { violated, deviates } = await resultOf(omitSends('s2', [...WRITING, CAMPAIGNS, COMMITS]))
  t.deepEqual([violated, deviates], [['AcknowledgedEntriesHeld', 'CommitQuorum'], true])
})

test('the report names the wrong term or dest of a late acknowledgment', async (t) => {
  for (const [name, value] of Object.entries({ term: 2, dest: 's3' })) {
    const sent = [{ ...ACKNOWLEDGMENT, [name]: value }]
    const lines = [
      HEADER,
      ...WRITING,
      CAMPAIGNS,
      act('s2', 'CompleteWrite', holding(2, 1, 1), sent),
    ]
    const { explanation } = await checkTrace(
      lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
    )
    t.regex(explanation, new RegExp(`${name} = "?${value}"? \\(expected`))
  }
})

test('a follower must keep an entry that it has acknowledged late', async (t) => {
  const { violated } = await resultOf([...LATE, act('s2', 'Restart', holding(2, undefined, 0))])
  t.deepEqual(violated, ['AcknowledgedEntriesKept'])
})

const FROM_S3 = { ...REQUEST, source: 's3', term: 3 }

/** s3 gets the entry, wins term 3 with the vote of s2, and sends the entry to s2. */
const RELAYED = [
  send({ ...REQUEST, dest: 's3' }),
  receive({ ...REQUEST, dest: 's3' }, [accepted({ ...REQUEST, dest: 's3' }, 0)]),
  act('s3', 'Timeout'),
  ...withEmptyVoter(3, elect(voteRequest('s3', 's2', 3, [1, 1]))),
  send(FROM_S3),
  receive(FROM_S3, [], holding(3, 1, 0)),
]

const HELD = { violated: ['AcknowledgedEntriesHeld'], deviates: true }

test('a follower must not acknowledge an entry that it got only from a later leader', async (t) => {
  const lines = [...SENT, act('s2', 'Timeout', holding(2, undefined, 0)), ...RELAYED]
  t.deepEqual(await resultOf(lines), PASSES)
  t.deepEqual(await resultOf([...lines, acknowledge(holding(3, 1, 1))]), HELD)
})

test('a follower must not acknowledge an entry that it has lost in a crash and received again', async (t) => {
  const lines = [...WRITING, CAMPAIGNS, act('s2', 'Restart', holding(2, undefined, 0)), ...RELAYED]
  t.deepEqual(await resultOf(lines), PASSES)
  t.deepEqual(await resultOf([...lines, acknowledge(holding(3, 1, 1))]), HELD)
})

/** Checks a run in which the leader of term 2 replaces the entry that s2 is writing. `ending` gets that line. */
const replacedRun = (ending: (replaces: TraceLine) => TraceLines) => {
  // s3 needs the votes of s4 and s5, because s2 has the entry that s3 lacks.
  const requests = ['s4', 's5'].map((voter) => voteRequest('s3', voter, 2))
  const replacing = { ...append('s2', [0, 0], [entry(2)]), source: 's3', term: 2 }
  const grant = (request: typeof FIRST_REQUEST) => [
    receive(request, [vote(request, true)]),
    receive(vote(request, true)),
  ]
  const secondVote = voteRequest('s1', 's4', 1)
  return checkedRunOf([
    { ...HEADER, servers: ['s1', 's2', 's3', 's4', 's5'] },
    act('s1', 'Timeout', {}, [FIRST_REQUEST, secondVote]),
    ...withEmptyVoter(1, [FIRST_REQUEST, secondVote].flatMap(grant)),
    ...WRITING.slice(ELECTED.length),
    act('s3', 'Timeout'),
    act('s3', 'Timeout', {}, requests),
    ...requests.flatMap(grant),
    propose('s3'),
    send(replacing),
    ...ending(receive(replacing, [], holding(2, 2, 0))),
  ])
}

test('a follower may acknowledge a completed write whose entry a later leader has replaced', async (t) => {
  const run = await replacedRun((replaces) => [
    replaces,
    acknowledge(holding(2, 2, 0)),
    receive(ACKNOWLEDGMENT, [], { ...LEADING, matchIndex: { s2: 1 } }),
  ])
  t.deepEqual([run.safety.violations, failuresOf(run)], [[], []])
})

test('replacing an entry must not release its acknowledgment before the write', async (t) => {
  const sent = [ACKNOWLEDGMENT]
  const endings = [
    (replaces: TraceLine) => [{ ...replaces, sent }],
    (replaces: TraceLine) => [replaces, act('s2', 'Timeout', holding(3, 2, 0), sent)],
    (replaces: TraceLine) => [{ ...replaces, sent, state: { ...replaces.state, commitIndex: 1 } }],
  ]
  for (const ending of endings) {
    const run = await replacedRun(ending)
    t.true(run.safety.violations.some(({ rule }) => rule === 'AcknowledgedEntriesDurable'))
    t.not(failuresOf(run).length, 0)
  }
})

test('a second sync of one request is inconclusive unless durableIndex shows that the first was partial', async (t) => {
  const request = append('s2', [0, 0], TWO_ENTRIES)
  const verdictWith = async (first: object, second: object) => {
    const syncs = [act('s2', 'CompleteWrite', first), act('s2', 'CompleteWrite', second)]
    const received = receive(request, [accepted(request, 0)], { lastLogIndex: 2 })
    const run = await checkedRunOf([HEADER, ...PROPOSED, send(request), received, ...syncs])
    return run.verdict === 'failed' ? run.verdict : run.conformance?.conformance
  }
  t.is(await verdictWith({}, {}), 'inconclusive')
  t.is(await verdictWith({ durableIndex: 1 }, { durableIndex: 2 }), 'deviates')
  t.is(await verdictWith({ durableIndex: 2 }, { durableIndex: 2 }), 'failed')
})
