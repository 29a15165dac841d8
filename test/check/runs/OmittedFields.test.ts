/** Tests correct runs that seem to deviate because of an omitted field, and similar runs that must still fail. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { readLines } from './Removals.ts'

const CASES = 'test/check/runs/cases/omissions'
const HEADER = { format: 'raft-trace', version: 1, servers: ['a', 'b', 'c'], options: [] }

interface Line {
  readonly server: string
}

const textOf = (lines: readonly object[]): string =>
  lines.map((line) => JSON.stringify(line)).join('\n')

const perServer = (header: object, lines: readonly Line[]) =>
  Object.fromEntries(
    HEADER.servers.map((id) => [
      id,
      textOf([header, ...lines.filter(({ server }) => server === id)]),
    ]),
  )

const step = (server: string, action: string, state?: object, more?: object) => ({
  server,
  action,
  state,
  ...more,
})

const elect = (term: number) => [
  step('a', 'Timeout', { currentTerm: term }),
  step(
    'b',
    'HandleRequestVoteRequest',
    { currentTerm: term, votedFor: 'a' },
    { message: { source: 'a', term } },
  ),
  step(
    'a',
    'HandleRequestVoteResponse',
    { role: 'Leader' },
    { message: { source: 'b', term, voteGranted: true } },
  ),
]

/** Returns the lines in which b stores an entry of leader a. */
const replicate = (index: number) => {
  const entries = [{ term: 1, value: 'x' }]
  const request = { source: 'a', term: 1, prevLogIndex: index - 1, entries }
  return [
    step('a', 'ClientRequest', { lastLogIndex: index }),
    step('b', 'HandleAppendEntriesRequest', { lastLogIndex: index }, { message: request }),
  ]
}

const commits = (commitIndex: number) => step('a', 'AdvanceCommitIndex', { commitIndex })
const UNCOUNTED = [...elect(1), ...replicate(1), commits(1)]

const completingWriteAfter = (line: object) =>
  textOf([
    { ...HEADER, options: ['AsynchronousStorage'] },
    ...elect(1),
    step('a', 'ClientRequest', { lastLogIndex: 1 }),
    { server: 'a', state: { role: 'Follower', lastLogIndex: 1 }, ...line },
    step('a', 'CompleteWrite', { durableIndex: 1 }),
  ])

const caseNamed = (name: string): string => readFileSync(`${CASES}/${name}.ndjson`, 'utf8')

const withLastState = (name: string, changes: object): string => {
  const [header, ...lines] = readLines(`${CASES}/${name}.ndjson`)
  const last = lines.at(-1)
  return textOf([header, ...lines.slice(0, -1), { ...last, state: { ...last?.state, ...changes } }])
}

const filesIn = (name: string) =>
  Object.fromEntries(
    readdirSync(`${CASES}/${name}`).map((file) => [
      file,
      readFileSync(`${CASES}/${name}/${file}`, 'utf8'),
    ]),
  )

const [resumedHeader, ...resumedLines] = readLines(`${CASES}/resumed-leader.ndjson`)

const [lostHeader, ...lostLines] = readLines(`${CASES}/received-acknowledgment-lost.ndjson`)

const handles = (server: string, type: string, message: object) =>
  step(server, `Handle${type}`, undefined, { message })

/** Returns lines without state, in which leader a commits one of two entries, restarts, and is elected again. */
const claimsAfterRestart = (...claims: readonly number[]) => {
  const wins = (term: number) => elect(term).map((line) => ({ ...line, state: undefined }))
  const entries = [{ term: 1, value: 'x' }]
  return textOf([
    HEADER,
    ...wins(1),
    step('a', 'ClientRequest'),
    handles('b', 'AppendEntriesRequest', { source: 'a', term: 1, prevLogIndex: 0, entries }),
    handles('a', 'AppendEntriesResponse', { source: 'b', term: 1, success: true, matchIndex: 1 }),
    step('a', 'ClientRequest'),
    step('a', 'Restart'),
    ...wins(2),
    ...claims.map((leaderCommit) =>
      handles('b', 'AppendEntriesRequest', { source: 'a', term: 2, leaderCommit }),
    ),
  ])
}

/** Returns lines without actions, in which a removes c and then b from the voters, and commits alone. */
const shrinking = (declared: object, request?: (index: number) => object) => {
  const at = (server: string, role: string, lastLogIndex: number, commitIndex: number) => {
    const log = { lastLogIndex, lastLogTerm: Math.min(lastLogIndex, 1) }
    return { server, state: { currentTerm: 1, votedFor: 'a', role, commitIndex, ...log } }
  }
  const replicated = (index: number) => [
    at('a', 'Leader', index, index - 1),
    { ...at('b', 'Follower', index, index - 1), ...request?.(index) },
    at('a', 'Leader', index, index),
  ]
  return textOf([
    { ...HEADER, options: undefined, complete: ['steps'], ...declared },
    at('a', 'Candidate', 0, 0),
    at('b', 'Follower', 0, 0),
    at('a', 'Leader', 0, 0),
    ...[1, 2].flatMap(replicated),
    at('a', 'Leader', 3, 3),
  ])
}

const CORRECT = [
  ['per-server files have responses that look alike', filesIn('merged-commit'), 'matchIndex'],
  ['a crash follows a partial sync', caseNamed('partial-sync-lost'), 'durableIndex'],
  ['a partial sync is committed', caseNamed('partial-sync-committed'), 'matchIndex'],
  ['a snapshot is made on demand', caseNamed('snapshot-on-demand'), 'message'],
  ['per-server files have a resumed leader', perServer(resumedHeader, resumedLines), 'message'],
  ['a crash interrupts an append', caseNamed('interrupted-append'), 'entries'],
  ['a server recovers its commitIndex', claimsAfterRestart(1), 'commitIndex'],
  ['a request below commitIndex is ignored', caseNamed('commit-acknowledged'), 'matchIndex'],
  ['a disregarded request is denied', caseNamed('denial-unlogged'), 'message'],
  ['a snapshot follows an unlogged commit', caseNamed('snapshot-without-commit'), 'commitIndex'],
  [
    'per-server files have an election with benign deviations',
    filesIn('merged-election'),
    'message',
  ],
  ["a leader's file lacks a response", perServer(HEADER, UNCOUNTED), 'received'],
  ['a new server catches up', filesIn('catch-up'), 'message'],
  ['a leader steps down during a write', completingWriteAfter({}), 'action'],
] as const

for (const [situation, trace, field] of CORRECT)
  test(`the report asks for ${field} if ${situation}`, async (t) => {
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'inconclusive', explanation)
    t.regex(explanation, new RegExp(`Next: log .*"${field}"`))
  })

test('a quorum that only an unlogged membership change allows fails, and the report names the option', async (t) => {
  for (const trace of [shrinking({}), caseNamed('voters-changed')]) {
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'failed', explanation)
    t.regex(explanation, /may use SingleServerChanges/)
  }
  t.like(await checkTrace(shrinking({}), { safetyOnly: true }), { verdict: 'failed' })
  t.like(await checkTrace(shrinking({ options: ['SingleServerChanges'] })), { verdict: 'passed' })
})

test('the report names no membership change that the header or the entries rule out', async (t) => {
  const request = (index: number) => {
    const entries = [{ term: 1, value: 'x' }]
    const fields = { source: 'a', term: 1, prevLogIndex: index - 1, entries }
    return { message: { type: 'AppendEntriesRequest', ...fields } }
  }
  for (const trace of [shrinking({}, request), shrinking({ membership: 'fixed' })]) {
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'failed')
    t.notRegex(explanation, /SingleServerChanges/)
  }
})

const FAULTY = {
  'a crash loses an acknowledged part of a write': caseNamed('partial-sync-acknowledged-lost'),
  'a crash loses entries whose acknowledgment then arrives': textOf([lostHeader, ...lostLines]),
  'a crash loses entries whose acknowledgment has arrived': textOf([
    lostHeader,
    ...lostLines.slice(0, -2),
    ...lostLines.slice(-2).toReversed(),
  ]),
  'a leader commits more than a partial sync covers': withLastState('partial-sync-committed', {
    commitIndex: 2,
  }),
  'a follower installs more than its leader has applied': withLastState('snapshot-on-demand', {
    lastLogIndex: 4,
    commitIndex: 4,
    lastApplied: 4,
    snapshot: { lastIncludedIndex: 4, lastIncludedTerm: 1 },
  }),
  'a leader commits alone, and the options are declared': shrinking({ options: [] }),
  'a leader commits alone, and the voters are fixed': shrinking({ membership: 'fixed' }),
  'a restarted server claims more than it had committed': claimsAfterRestart(2),
  'a restarted server claims too much only in its second request': claimsAfterRestart(1, 2),
  'a request below commitIndex empties the log': withLastState('commit-acknowledged', {
    lastLogIndex: 0,
    lastLogTerm: 0,
  }),
  'a vote that was never sent elects a leader': withLastState('denial-unlogged', {
    role: 'Leader',
  }),
  'a leader commits without a response, and all responses are logged': perServer(
    { ...HEADER, complete: ['received'] },
    UNCOUNTED,
  ),
  'a leader commits without a response twice': perServer(HEADER, [
    ...UNCOUNTED,
    ...replicate(2),
    commits(2),
  ]),
  'a write completes after a logged restart': completingWriteAfter({ action: 'Restart' }),
}

for (const [bug, trace] of Object.entries(FAULTY))
  test(`no omitted field excuses that ${bug}`, async (t) => {
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'failed', explanation)
  })
