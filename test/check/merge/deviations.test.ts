/** Tests merging per-server logs that contain deviations. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { mergeLimits } from '../../../src/check/merge/Merge.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkedRunOf, corruptedTraces, type InMemoryTrace } from '../TestTraces.ts'
import {
  ambiguous,
  campaigns,
  counting,
  deniesVote,
  header,
  heartbeat,
  merged,
  voteRequest,
  without,
} from './MergedRuns.ts'

const namesIn = ({ deviations }: { readonly deviations: readonly { readonly name: string }[] }) =>
  deviations.map(({ name }) => name).toSorted()

for (const file of readdirSync('traces/deviations'))
  test(`${file} has the same deviations when split into per-server logs`, async (t) => {
    const text = readFileSync(`traces/deviations/${file}`, 'utf8')
    const run = await checkedRunOf(text)
    const lines = text
      .trimEnd()
      .split('\n')
      .slice(1)
      .map((line) => JSON.parse(line) as TraceLine)
    const result = await merged({ header: run.header, lines })
    t.is(result.stop, undefined)
    t.deepEqual(namesIn(result), run.conformance && namesIn(run.conformance))
  })

const receivesDenial: TraceLine = {
  server: 's1',
  action: 'HandleRequestVoteResponse',
  message: { type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1, voteGranted: false },
}

test('a message that is sent in a benign deviation unblocks its receiver', async (t) => {
  const lines = [...campaigns('s1', 's2'), deniesVote('s1', 's2'), receivesDenial]
  t.like(await merged({ header, lines }), {
    divergence: undefined,
    deviations: {
      length: 1,
      0: { name: 'request-rejected', lines: 1, first: { server: 's2', line: 2 } },
    },
  })
})

test('a line waits for a message that is sent later instead of assuming a benign deviation', async (t) => {
  // After its first line, s2 could have denied the vote without need. It does so for a reason later.
  const handles = (source: string): TraceLine => ({
    server: 's2',
    action: 'HandleRequestVoteRequest',
    message: { type: 'RequestVoteRequest', source },
  })
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    handles('s1'),
    { server: 's3', action: 'Timeout' },
    { server: 's3', action: 'Timeout' },
    { ...handles('s3'), state: { currentTerm: 2 } },
    { server: 's1', action: 'Timeout' },
    { ...handles('s1'), message: { type: 'RequestVoteRequest', source: 's1', term: 2 } },
    { ...receivesDenial, message: { ...receivesDenial.message, term: 2 } },
  ]
  t.like(await merged({ header, lines }), { conformance: 'conforms' })
})

test('an unexplained deviation is reported after a benign one', async (t) => {
  const forgets: TraceLine = { server: 's1', action: 'Restart', state: { votedFor: null } }
  const lines = [...campaigns('s1', 's2'), deniesVote('s1', 's2'), receivesDenial, forgets]
  const result = await merged({ header, lines })
  t.deepEqual(namesIn(result), ['Restart.votedFor-cleared', 'request-rejected'])
  t.like(result.divergence, { server: 's1', line: 5 })
})

/** Returns a trace in which s2 and s3 deny `count` vote requests that are not logged. */
const denials = (count: number): InMemoryTrace => {
  const round = (server: string): readonly TraceLine[] => [
    { server: 's1', action: 'Timeout' },
    {
      server,
      action: 'HandleRequestVoteRequest',
      sent: [{ type: 'RequestVoteResponse', voteGranted: false }],
      state: { votedFor: null },
    },
  ]
  return {
    header,
    lines: Array.from({ length: count }, (_, k) => round(k % 2 === 0 ? 's2' : 's3')).flat(),
  }
}

test('a benign deviation is not inconclusive even if no other interleaving may be tried', async (t) => {
  const result = await merged(denials(6), { limits: { ...mergeLimits, retries: 0 } })
  t.is(result.stop, undefined)
  t.deepEqual(namesIn(result), ['request-rejected'])
})

test('a line is reported once and in the order of its log, even after backtracking', async (t) => {
  let restored = 0
  for (const full of [ambiguous, ...corruptedTraces(12)]) {
    const trace = without(full, ['term', 'source'])
    const { checker, count } = counting(trace)
    const { lines, stop } = await merged(trace, {
      checker,
      strict: true,
      limits: { ...mergeLimits, retries: 20 },
    })
    restored += count.restored
    t.deepEqual(
      lines.map(({ event }) => event),
      lines.map((_, k) => k + 1),
    )
    if (stop === undefined) t.is(lines.length, trace.lines.length)
    for (const server of trace.header.servers) {
      const reported = lines.map(({ line }) => line).filter((line) => line.server === server)
      const own = trace.lines.filter((line) => line.server === server)
      t.deepEqual(reported, own.slice(0, reported.length))
    }
  }
  t.true(restored > 0)
})

const receives = (server: string, message: ObservedMessage): TraceLine => ({
  server,
  action: 'type' in message ? `Handle${message.type}` : 'UpdateTerm',
  message: { ...message, dest: server },
})
const timeout = (server: string): TraceLine => ({ server, action: 'Timeout' })

/** s1 is elected in term 1 with the vote of s3. No line logs its sends. */
const election: readonly TraceLine[] = [
  timeout('s1'),
  receives('s3', voteRequest('s1', 's3')),
  {
    ...receives('s1', { type: 'RequestVoteResponse', source: 's3', term: 1, voteGranted: true }),
    state: { role: 'Leader' },
  },
]

/** s2 receives a malformed request, and later campaigns in term 2. */
const malformedAppend = (...between: readonly TraceLine[]): readonly TraceLine[] => [
  ...election,
  receives('s2', { ...heartbeat, prevLogTerm: 1 }),
  ...between,
  timeout('s2'),
  receives('s1', voteRequest('s2', 's1', 2)),
]

const MALFORMED: Readonly<Record<string, readonly TraceLine[]>> = {
  'a leader that is about to be deposed': malformedAppend(),
  'a leader that has restarted': malformedAppend({ server: 's1', action: 'Restart' }),
  'a server in a later term': malformedAppend({ server: 's1', action: 'Restart' }, timeout('s1')),
  'a leader that stays in its term': [
    ...election,
    receives('s3', { ...heartbeat, prevLogTerm: 1 }),
    timeout('s3'),
    receives('s2', voteRequest('s3', 's2', 2)),
    timeout('s2'),
    receives('s1', { type: 'RequestVoteRequest', source: 's2', lastLogIndex: 0 }),
  ],
  'a candidate that loses': [
    ...election.slice(0, 2),
    timeout('s2'),
    receives('s1', { ...voteRequest('s2', 's1'), lastLogTerm: 1 }),
    ...election.slice(2),
    receives('s2', heartbeat),
  ],
}

for (const [sender, lines] of Object.entries(MALFORMED))
  test(`a malformed request from ${sender} is the only deviation in any order of the files`, async (t) => {
    const inOneFile = (await checkedRunOf([header, ...lines])).conformance
    const expected = inOneFile && namesIn(inOneFile)
    t.regex(expected?.join() ?? '', /^\w+Request\.\w+LogTerm-higher$/)
    for (const servers of [header.servers, header.servers.toReversed()])
      t.deepEqual(namesIn(await merged({ header: { ...header, servers }, lines })), expected)
  })

test('a leader is not blamed for an acknowledgment that looks like an earlier one', async (t) => {
  const response = { type: 'AppendEntriesResponse', term: 1, success: true } as const
  const round = (request: ObservedMessage, commitIndex: number, change = {}) => [
    { server: 's1', action: 'AppendEntries', sent: [{ ...request, dest: 's3' }] } as const,
    { ...receives('s3', { ...request, ...change }), sent: [{ ...response, dest: 's1' }] },
    { ...receives('s1', { ...response, source: 's3' }), state: { commitIndex }, sent: [] },
  ]
  const append = { ...heartbeat, entries: [{ term: 1, value: 'x' }] }
  const lines: readonly TraceLine[] = [
    ...election,
    ...round(heartbeat, 0),
    { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [] },
    ...round(append, 1, { leaderCommit: 1 }),
  ]
  t.like(await merged({ header, lines }), { divergence: { server: 's3' } })
})

test('requests that their senders can send only later are reported as a cycle', async (t) => {
  const lines = [
    ...election.slice(0, 2),
    receives('s1', voteRequest('s2', 's1', 2)),
    receives('s2', heartbeat),
    timeout('s2'),
  ]
  t.regex(namesIn(await merged({ header, lines })).join(), /received-before-sent/)
})

test('a response that a server never sent to itself is not a cycle', async (t) => {
  const response = {
    type: 'RequestVoteResponse',
    source: 's1',
    term: 1,
    voteGranted: false,
  } as const
  const lines = [timeout('s1'), receives('s1', response)]
  t.deepEqual(namesIn(await merged({ header, lines })), ['RequestVoteResponse.never-sent'])
})

test('a restart whose search reaches the limit waits for the other servers', async (t) => {
  // An etcd leader was killed after it had persisted a commitIndex, but before it logged the step.
  const directory = 'test/check/merge/lost-acknowledgment'
  const files = readdirSync(directory).map(
    (name) => [name, readFileSync(`${directory}/${name}`, 'utf8')] as const,
  )
  const { verdict, explanation } = await checkTrace(Object.fromEntries(files))
  t.is(verdict, 'passed', explanation)
})
