/** Tests when the merge backtracks for a benign deviation, and which line it blames when it is stuck. */
import { readdirSync, readFileSync } from 'node:fs'
import test from 'ava'
import { mergeLimits } from '../../../src/check/merge/Merge.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { slowTest } from '../../Sweep.ts'
import type { InMemoryTrace } from '../TestTraces.ts'
import { counting, deniesVote, header, heartbeat, merged } from './MergedRuns.ts'

const readCase = (name: string): InMemoryTrace => {
  const directory = `test/check/cases/${name}`
  const files = readdirSync(directory).map((file) =>
    readFileSync(`${directory}/${file}`, 'utf8').trimEnd().split('\n'),
  )
  return {
    header: JSON.parse(files[0]?.[0] ?? '') as TraceHeader,
    lines: files.flatMap((texts) => texts.slice(1).map((text) => JSON.parse(text) as TraceLine)),
  }
}

const timeout = (server: string): TraceLine => ({ server, action: 'Timeout' })

const handlesRequest = (server: string, source: string): TraceLine => ({
  server,
  action: 'HandleRequestVoteRequest',
  message: { type: 'RequestVoteRequest', source },
})

/** s2 denies s1 its vote in term 2. That is a benign deviation unless s3's request was of term 2 too. */
const denial: readonly TraceLine[] = [
  timeout('s1'),
  timeout('s1'),
  timeout('s3'),
  { ...handlesRequest('s3', 's1'), state: { currentTerm: 1 } },
  timeout('s3'),
  handlesRequest('s2', 's3'),
  deniesVote('s1', 's2', 2),
]

test('the merge backtracks to avoid a benign deviation only if it is strict', async (t) => {
  const trace = { header, lines: denial }
  const { checker, count } = counting(trace)
  t.like(await merged(trace, { checker }), { deviations: [{ name: 'request-rejected' }] })
  t.is(count.restored, 0)
  t.like(await merged(trace, { strict: true }), { conformance: 'conforms' })
})

for (const guesses of [0, 12])
  test(`the merge undoes a benign deviation that leads to a failure ${guesses} guesses later`, async (t) => {
    const guess = [handlesRequest('s2', 's3'), handlesRequest('s1', 's3')].map((line) => ({
      ...line,
      sent: [{ voteGranted: false }],
    }))
    const lines: readonly TraceLine[] = [
      ...denial,
      ...Array.from({ length: guesses }, () => guess).flat(),
      { server: 's2', action: 'Restart', state: { votedFor: 's3' } },
    ]
    const limits = { ...mergeLimits, retries: 5 }
    t.like(await merged({ header, lines }, { limits }), { conformance: 'conforms' })
  })

test('a benign deviation that cannot be avoided does not make the earlier choices final', async (t) => {
  const guess = [handlesRequest('s2', 's1'), handlesRequest('s1', 's3')].map((line) => ({
    ...line,
    sent: [{ voteGranted: false }],
  }))
  const lines: readonly TraceLine[] = [
    timeout('s1'),
    timeout('s3'),
    { ...handlesRequest('s3', 's1'), state: { currentTerm: 1 } },
    timeout('s3'),
    // Only the last line shows that this request was from term 2.
    { ...handlesRequest('s2', 's3'), sent: [{ voteGranted: true }] },
    { ...handlesRequest('s2', 's1'), sent: [] },
    { server: 's1', message: { type: 'RequestVoteResponse', source: 's2' } },
    ...Array.from({ length: 24 }, () => guess).flat(),
    { server: 's2', action: 'Restart', state: { currentTerm: 2, votedFor: 's3' } },
  ]
  t.like(await merged({ header, lines }), {
    deviations: [{ name: 'response-omitted' }],
    divergence: undefined,
    stop: undefined,
  })
})

slowTest('a correct lab run with benign deviations needs no backtracking', async (t) => {
  const run = readCase('benign-backtracking/run')
  const trace: InMemoryTrace = { ...run, header: { ...run.header, options: ['Compaction'] } }
  const { checker, count } = counting(trace)
  t.like(await merged(trace, { checker }), { divergence: undefined, stop: undefined })
  t.is(count.restored, 0)
})

test('a stuck merge blames a vote that was never cast, not a request that is sent later', async (t) => {
  const run = readCase('lab-blames-wrong-rpc/as-recorded')
  for (const servers of [header.servers, header.servers.toReversed()])
    t.like(await merged({ ...run, header: { ...run.header, servers } }), {
      divergence: {
        server: 's1',
        line: 4,
        unexplained: [{ name: 'RequestVoteResponse.voteGranted-true' }],
      },
    })
})

test('a stuck merge does not blame the response to a premature leaderCommit', async (t) => {
  const election = readCase('lab-blames-wrong-rpc/as-recorded').lines.filter(
    ({ server, message }) => server !== 's3' && message?.source !== 's3',
  )
  const lines: readonly TraceLine[] = [
    ...election,
    {
      server: 's3',
      action: 'HandleAppendEntriesRequest',
      message: { ...heartbeat, entries: [{ term: 1, value: 'x' }], leaderCommit: 1 },
    },
    {
      server: 's1',
      action: 'HandleAppendEntriesResponse',
      message: {
        type: 'AppendEntriesResponse',
        source: 's3',
        term: 1,
        success: true,
        matchIndex: 1,
      },
      state: { commitIndex: 1 },
    },
  ]
  t.like(await merged({ header, lines }), { divergence: { server: 's3', line: 2 } })
})
