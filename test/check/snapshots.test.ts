/** Trace lines that combine TakeSnapshot with other actions. */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { createTraceChecker } from './TestTraces.ts'

const header: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  options: ['Compaction'],
}

const between = (source: string, dest: string) => ({ source, dest, term: 1 })

const vote = { type: 'RequestVoteResponse', ...between('s2', 's1'), voteGranted: true } as const
const request = (dest: string, leaderCommit: number) =>
  ({
    type: 'AppendEntriesRequest',
    ...between('s1', dest),
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: [{ term: 1, value: 'x' }],
    leaderCommit,
  }) as const
const response = {
  type: 'AppendEntriesResponse',
  ...between('s2', 's1'),
  success: true,
  matchIndex: 1,
} as const

test('a leader may commit, send, and compact an entry in one line', async (t) => {
  const decides = [
    'HandleAppendEntriesResponse',
    'AdvanceCommitIndex',
    'AppendEntries',
    'ApplyEntry',
  ] as const
  const asked = { type: 'RequestVoteRequest', ...between('s1', 's2') } as const
  const lines: readonly TraceLine[] = [
    { server: 's1', actions: ['Timeout', 'RequestVote'], sent: [asked] },
    { server: 's2', message: asked, sent: [vote] },
    { server: 's1', message: vote, sent: [], state: { role: 'Leader' } },
    { server: 's1', action: 'ClientRequest', args: { v: 'x' }, sent: [request('s2', 0)] },
    { server: 's2', message: request('s2', 0), sent: [response] },
    {
      server: 's1',
      actions: [...decides, 'TakeSnapshot'],
      message: response,
      sent: [request('s3', 1)],
      state: { commitIndex: 1, snapshot: { lastIncludedIndex: 1 } },
    },
    { server: 's3', message: request('s3', 1), state: { commitIndex: 1 } },
  ]
  t.like(createTraceChecker(await raftSpecification())({ header, lines }), {
    conformance: 'conforms',
  })
})
