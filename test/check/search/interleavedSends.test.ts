/**
 * Tests a trace line in which the leader advances commitIndex between two sends. Such lines occur
 * in libraries that emit their output in batches.
 */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { createTraceChecker } from '../TestTraces.ts'

const entries = [
  { term: 1, value: 'x' },
  { term: 1, value: 'y' },
]
const follower = { currentTerm: 1, votedFor: 's1', log: entries } as const
const header: TraceHeader = {
  format: 'raft-trace',
  version: 1,
  servers: ['s1', 's2', 's3'],
  inFlight: 'unknown',
  initial: {
    s1: {
      ...follower,
      role: 'Leader',
      commitIndex: 0,
      nextIndex: { s2: 3, s3: 3 },
      matchIndex: { s2: 0, s3: 0 },
    },
    s2: { ...follower, role: 'Follower', commitIndex: 0 },
    s3: { ...follower, role: 'Follower', commitIndex: 0 },
  },
}

const heartbeat = (leaderCommit: number) =>
  ({
    type: 'AppendEntriesRequest',
    source: 's1',
    dest: 's3',
    term: 1,
    prevLogIndex: 2,
    prevLogTerm: 1,
    entries: [],
    leaderCommit,
    readRound: 0,
  }) as const

/**
 * Returns a line in which s1 receives s2's acknowledgment of both entries, commits them, and sends
 * one heartbeat per given leaderCommit value.
 */
const commits = (...sent: readonly number[]): TraceLine => ({
  server: 's1',
  action: 'HandleAppendEntriesResponse',
  sent: sent.map(heartbeat),
  message: {
    type: 'AppendEntriesResponse',
    source: 's2',
    dest: 's1',
    term: 1,
    success: true,
    matchIndex: 2,
    conflictTerm: 0,
    conflictIndex: 0,
    readRound: 0,
  },
  state: { commitIndex: 2 },
})

test('sends in one line may carry intermediate commit indexes but none above the final one', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const verdictOn = (...sent: readonly number[]) =>
    check({ header, lines: [commits(...sent)] }).conformance
  t.is(verdictOn(2), 'conforms')
  t.is(verdictOn(1, 2), 'conforms')
  t.is(verdictOn(0, 1, 2), 'conforms')
  t.is(verdictOn(1, 3), 'deviates')
})
