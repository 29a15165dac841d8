import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import {
  ANNOUNCED,
  append,
  elect,
  propose,
  receive,
  voteRequest,
} from '../principles/TraceLines.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'
import { fromMessages, readLines, REMOVALS } from './Removals.ts'

const fileOf = (name: string): string => `test/check/cases/${name}.ndjson`

for (const name of [
  'late-no-op/run',
  'omitted-field-fails/without',
  'omitted-field-guessed/no-prev-log-index',
  'option-not-inferred/pre-vote-no-action',
  'write-completed-twice/run',
])
  test(`${name} passes`, async (t) => {
    t.is((await checkedRunOf(readLines(fileOf(name)))).verdict, 'passed')
  })

for (const [file, field] of [
  [fileOf('omitted-field-guessed/base'), 'entries'],
  [fileOf('omitted-field-guessed/base'), 'leaderCommit'],
  ['traces/deviations/lower-leader-commit.ndjson', 'term'],
  ['traces/deviations/commit-on-pre-vote-response.ndjson', 'commitIndex'],
  ['traces/deviations/timeout-now-before-catch-up.ndjson', 'sent'],
  ['traces/monitor/safe/snapshot-before-last-applied.ndjson', 'snapshot'],
  ['traces/monitor/safe/term-starts-with-configuration.ndjson', 'message'],
] as const)
  test(`a deviation that an omitted ${field} can cause is inconclusive`, async (t) => {
    const { verdict, conformance } = await checkedRunOf(REMOVALS[field](readLines(file)))
    t.is(verdict, 'inconclusive')
    t.true(conformance?.stop?.remedy.includes(`"${field}"`))
  })

const [undeclared, ...unanswered] = readLines(fileOf('option-not-inferred/async-cut'))
const synchronous = [{ ...undeclared, options: [] }, ...unanswered] as const

test('an omitted field does not excuse an unrelated deviation', async (t) => {
  const trace = fromMessages('entries', 'leaderCommit')(synchronous)
  t.deepEqual(failuresOf(await checkedRunOf(trace)), ['response-missing at 7'])
})

test('the report names an option that the header rules out and that explains the line', async (t) => {
  const text = synchronous.map((line) => JSON.stringify(line)).join('\n')
  const { verdict, explanation } = await checkTrace(text)
  t.is(verdict, 'failed')
  t.regex(explanation, /may use AsynchronousStorage/)
})

test('an option that nothing shows is off, and the report names it after the bug', async (t) => {
  const text = [undeclared, ...unanswered].map((line) => JSON.stringify(line)).join('\n')
  const { verdict, explanation } = await checkTrace(text)
  t.is(verdict, 'failed')
  t.regex(explanation, /forgets to send the response[^]*may use AsynchronousStorage/)
  const header = { ...undeclared, options: ['AsynchronousStorage'] }
  t.is((await checkedRunOf([header, ...unanswered])).verdict, 'passed')
})

test('a run without options fails if a later line fails with the option too', async (t) => {
  const bug = { server: undeclared.servers[2], action: 'ClientRequest' }
  const run = await checkedRunOf([undeclared, ...unanswered, bug])
  t.like(run, { verdict: 'failed', undeclaredOption: 'AsynchronousStorage' })
})

test('a late no-op passes even if the line of the election does not show the log', async (t) => {
  const text = readFileSync(fileOf('late-no-op/run'), 'utf8')
  const sparse = text
    .replace(',"changes"', '')
    .replaceAll(/,"lastLogIndex":0,"lastLogTerm":0(?=},"sent")/g, '')
  t.is((await checkTrace(sparse)).verdict, 'passed')
})

test('the report names a declared LeaderNoOp if the no-op comes in a later step', async (t) => {
  const text = readFileSync(fileOf('late-no-op/run'), 'utf8')
  const { verdict, explanation } = await checkTrace(
    text.replace('"complete"', '"options":["LeaderNoOp"],$&'),
  )
  t.is(verdict, 'failed')
  t.regex(explanation, /without LeaderNoOp/)
  t.notRegex(explanation, /deletes entries/)
})

test('an option that does not explain the line is not named', async (t) => {
  const [header, timeout, vote] = readLines(fileOf('option-not-inferred/async-cut'))
  const run = await checkedRunOf([header, { ...timeout }, { ...vote, sent: [] }])
  t.deepEqual(failuresOf(run), ['response-missing at 3'])
  t.is(run.undeclaredOption, undefined)
})

/** Leader a has committed entry 1 with b. Follower c has that entry too, but a does not know that yet. */
const committed = readLines(fileOf('omitted-field-guessed/base'))

const heartbeat = (follower: string, leaderCommit: number, commitIndex = leaderCommit) => {
  const request = {
    type: 'AppendEntriesRequest',
    source: 'a',
    dest: follower,
    term: 1,
    leaderCommit,
  }
  const response = { type: 'AppendEntriesResponse', source: follower, dest: 'a', term: 1 }
  return [
    { server: 'a', action: 'AppendEntries', sent: [request] },
    {
      server: follower,
      message: request,
      state: { commitIndex, lastLogIndex: 1 },
      sent: [response],
    },
    { server: 'a', message: response, state: { matchIndex: { b: 1, c: 0 } }, sent: [] },
  ]
}

test("separate heartbeats in etcd's style pass", async (t) => {
  const run = await checkedRunOf([...committed, ...heartbeat('b', 1), ...heartbeat('c', 0)])
  t.is(run.verdict, 'passed')
})

test('a follower that commits more than a separate heartbeat allows fails', async (t) => {
  const run = await checkedRunOf([...committed, ...heartbeat('c', 0, 1)])
  t.is(failuresOf(run)[0], 'commit-index-unverified at 12')
})

const stateOfB = committed[6]?.state

for (const [bug, line] of Object.entries({
  'accepts a command': { action: 'ClientRequest', state: { ...stateOfB, lastLogIndex: 2 } },
  'gains an entry in a timeout': {
    action: 'Timeout',
    state: { ...stateOfB, currentTerm: 2, role: 'Candidate', votedFor: 'b', lastLogIndex: 2 },
  },
  'overstates its log': {
    action: 'Timeout',
    state: { ...stateOfB, currentTerm: 2, role: 'Candidate', votedFor: 'b' },
    sent: [{ type: 'RequestVoteRequest', dest: 'c', term: 2, lastLogIndex: 7 }],
  },
  'commits beyond leaderCommit': {
    message: { type: 'AppendEntriesRequest', source: 'a', term: 1, leaderCommit: 0 },
    state: { ...stateOfB, commitIndex: 1 },
  },
}))
  test(`a follower that ${bug} fails, even after an inconclusive line`, async (t) => {
    const run = await checkedRunOf([...REMOVALS.entries(committed), { server: 'b', ...line }])
    t.deepEqual([run.verdict, run.conformance?.conformance], ['failed', 'deviates'])
  })

test('no omitted field excuses a commitIndex beyond the log', async (t) => {
  const run = await checkedRunOf([
    ...REMOVALS.sent(REMOVALS.message(committed)).slice(0, -1),
    {
      server: 'c',
      action: 'HandleAppendEntriesRequest',
      state: { currentTerm: 1, commitIndex: 1, lastLogIndex: 0 },
    },
  ])
  t.is(run.verdict, 'failed')
})

test('an omitted matchIndex does not excuse a follower that sends no response', async (t) => {
  const request = { ...committed[6]?.message, leaderCommit: 1 }
  const delivery = { server: 'b', message: request, state: { commitIndex: 1, lastLogIndex: 1 } }
  const longer = { ...request, entries: [{ term: 1 }, { term: 1 }] }
  const run = await checkedRunOf([
    ...REMOVALS.matchIndex(committed),
    { server: 'a', action: 'AppendEntries', sent: [request] },
    delivery,
    { server: 'a', action: 'ClientRequest', args: { v: 'y' }, sent: [longer] },
    { ...delivery, message: longer, sent: [] },
  ])
  t.deepEqual(failuresOf(run), ['message-ignored at 14'])
})

test('a field that only the sender logs is not omitted', async (t) => {
  const trace = REMOVALS['received fields'](committed)
  const last = trace[9]
  const run = await checkedRunOf([
    ...trace.slice(0, -1),
    { ...last, state: { ...last?.state, commitIndex: 1 } },
  ])
  t.deepEqual(failuresOf(run), ['commit-index-unverified at 10'])
})

test('omitted entries can have replaced a longer, conflicting suffix', async (t) => {
  const request = { ...append('s1', [2, 1]), source: 's2', term: 2 }
  const trace = REMOVALS.entries([
    { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], order: 'causal' },
    ...ANNOUNCED,
    propose('s1'),
    { ...propose('s1'), state: { lastLogIndex: 4 } },
    ...elect(voteRequest('s2', 's3', 2, [2, 1]), { commitIndex: 2, lastLogIndex: 2 }),
    { ...propose('s2'), state: { lastLogIndex: 3 } },
    { server: 's2', action: 'AppendEntries' },
    { ...propose('s2'), state: { lastLogIndex: 4 } },
    { server: 's2', action: 'Restart' },
    receive(request, [], { lastLogIndex: 3, lastLogTerm: 2 }),
  ])
  const run = await checkedRunOf(REMOVALS.sent(trace))
  t.is(run.verdict, 'inconclusive')
  t.regex(run.conformance?.suspectedDeviations?.[0]?.name ?? '', /log-shorter/)
})

for (const name of ['check/principles/busy-follower', 'progress/braft-transfer-blocked-by-lease'])
  test(`an unlogged rejection is inconclusive in ${name}`, async (t) => {
    const [header, ...lines] = readLines(`test/${name}.ndjson`, 40)
    const checked = await checkedRunOf([header, ...lines.map(({ sent: _sent, ...line }) => line)])
    t.like(checked, {
      verdict: 'inconclusive',
      conformance: { stop: { remedy: 'log "sent" on each line' } },
    })
  })

const HEADER = { format: 'raft-trace', version: 1, servers: ['a', 'b', 'c'] } as const

/** A line that logs no sends. */
const step = (server: string, role: string, currentTerm: number, input: object, state = {}) => ({
  server,
  ...input,
  state: { role, currentTerm, lastLogIndex: 0, commitIndex: 0, ...state },
})

const from = (source: string, type: string, term: number, fields = {}) => ({
  message: { type, source, term, ...fields },
})

const election = (leader: string, voter: string, term: number) => [
  step(leader, 'Candidate', term, { action: 'Timeout' }),
  step(voter, 'Follower', term, from(leader, 'RequestVoteRequest', term)),
  step(leader, 'Leader', term, from(voter, 'RequestVoteResponse', term, { voteGranted: true })),
]

const emptyRequest = (source: string, term: number) =>
  from(source, 'AppendEntriesRequest', term, { prevLogIndex: 0, entries: [] })

const proposal = (leader: string, term: number) =>
  step(leader, 'Leader', term, { action: 'ClientRequest' }, { lastLogIndex: 1 })

const commit = (leader: string, follower: string, term: number) =>
  step(leader, 'Leader', term, from(follower, 'AppendEntriesResponse', term, { success: true }), {
    lastLogIndex: 1,
    commitIndex: 1,
  })

test('a follower in a later term has not acknowledged an entry that it never had', async (t) => {
  const run = await checkedRunOf([
    HEADER,
    ...election('a', 'b', 1),
    step('b', 'Follower', 1, emptyRequest('a', 1)),
    proposal('a', 1),
    step('b', 'Candidate', 2, { action: 'Timeout' }),
    commit('a', 'b', 1),
  ])
  t.deepEqual(failuresOf(run), ['HandleAppendEntriesResponse.commitIndex-higher at 8'])
})

test('a follower whose log ends in an earlier term has not acknowledged a new entry', async (t) => {
  const run = await checkedRunOf([
    HEADER,
    ...election('a', 'b', 1),
    proposal('a', 1),
    ...election('b', 'c', 2),
    step('a', 'Follower', 2, emptyRequest('b', 2), { lastLogIndex: 1, lastLogTerm: 1 }),
    proposal('b', 2),
    commit('b', 'a', 2),
  ])
  t.deepEqual(failuresOf(run), ['HandleAppendEntriesResponse.commitIndex-higher at 11'])
})
