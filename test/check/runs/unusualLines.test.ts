/** Tests well-formed lines that few loggers write. Each must get a verdict, not an exception. */
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'

const check = (lines: readonly TraceLine[], header: Partial<TraceHeader> = {}) =>
  checkTrace(
    [{ format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'], ...header }, ...lines]
      .map((line) => JSON.stringify(line))
      .join('\n'),
  )

const state = { currentTerm: 1 }

/** Returns lines in which `server` wins term 1 with the vote of s2, without logging its role. */
const electionOf = (server: string): readonly TraceLine[] => [
  { server, action: 'Timeout', state },
  { server: 's2', action: 'HandleRequestVoteRequest', state },
  { server, action: 'HandleRequestVoteResponse', state },
]

test('two servers that take client requests in one term violate Election Safety', async (t) => {
  const [first, second] = ['s1', 's3'].map((server) => [
    ...electionOf(server),
    { server, action: 'ClientRequest', state } as const,
  ])
  t.like(await check(first ?? []), { verdict: 'passed' })
  const { explanation } = await check([...(first ?? []), ...(second ?? [])])
  t.regex(explanation, /^trace:9: safety: violates ElectionSafety/)
})

test('a restarted leader must not serve a read from before its own commit', async (t) => {
  const log = { ...state, lastLogIndex: 1, lastLogTerm: 1 }
  const readAt = (lastApplied: number) =>
    check(
      [
        ...electionOf('s1'),
        { server: 's1', action: 'ClientRequest', state: log },
        { server: 's2', action: 'HandleAppendEntriesRequest', state: log },
        {
          server: 's1',
          action: 'HandleAppendEntriesResponse',
          state: { ...log, role: 'Leader', commitIndex: 1 },
        },
        { server: 's1', action: 'Restart', state: log },
        {
          server: 's1',
          reads: { begun: ['r'], served: ['r'] },
          state: { ...log, role: 'Follower', lastApplied },
        },
      ],
      { order: 'real-time' },
    )
  t.regex((await readAt(0)).explanation, /safety: violates ReadFreshness/)
  t.is((await readAt(1)).safety, 'no violation found')
})

test('a line that lists the handlers of two message types deviates', async (t) => {
  const actions = ['HandleRequestVoteRequest', 'HandleAppendEntriesRequest'] as const
  const { explanation } = await check([...electionOf('s1'), { server: 's2', actions, state }])
  t.regex(explanation, /^trace:5: conformance: deviates \(unexplained/)
})

test('a partly logged response from a leader to itself was never sent', async (t) => {
  const message = { type: 'AppendEntriesResponse', source: 's1', term: 1 } as const
  const leads = { server: 's1', state: { role: 'Leader' } } as const
  const { explanation } = await check([...electionOf('s1'), leads, { server: 's1', message }])
  t.regex(explanation, /unexplained: AppendEntriesResponse\.never-sent/)
})

test('a deviating snapshot of a billion entries stops the search', async (t) => {
  const snapshot = { lastIncludedIndex: 1_000_000_000, lastIncludedTerm: 1 }
  const line = { server: 's1', action: 'TakeSnapshot', state: { ...state, snapshot } } as const
  t.like(await check([line]), { verdict: 'inconclusive', conformance: 'inconclusive' })
})

test('a vote that is not recorded is no benign denial unless the line shows the denial', async (t) => {
  const forgets = {
    server: 's2',
    action: 'HandleRequestVoteRequest',
    state: { ...state, votedFor: null },
  } as const
  const timeout = { server: 's1', action: 'Timeout', state } as const
  t.like(await check([timeout, forgets]), { verdict: 'failed' })
  const sent = [{ type: 'RequestVoteResponse', voteGranted: false }] as const
  t.like(await check([timeout, { ...forgets, sent }]), { verdict: 'passed' })
})
