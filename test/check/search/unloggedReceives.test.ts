/**
 * Tests that a server's lines may omit the received message until one of its lines includes one.
 */
import test from 'ava'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { createTraceChecker, unexplainedLine } from '../TestTraces.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
const request = (term: number) =>
  ({
    type: 'RequestVoteRequest',
    source: 's1',
    dest: 's2',
    term,
    lastLogIndex: 0,
    lastLogTerm: 0,
    leadershipTransfer: false,
  }) as const
const campaigns = (term: number): TraceLine => ({
  server: 's1',
  actions: ['Timeout', 'RequestVote'],
  sent: [request(term)],
})
const voted: TraceLine = { server: 's2', state: { currentTerm: 2, votedFor: 's1' } }

const deviatingLine = async (lines: readonly TraceLine[]) =>
  unexplainedLine(createTraceChecker(await raftSpecification())({ header, lines }))

test('a server that never logs received messages may have received any sent message', async (t) => {
  t.is(await deviatingLine([campaigns(1), campaigns(2), voted]), null)
})

test('once a server logs a received message, later lines must log theirs or name the handler', async (t) => {
  const logged: TraceLine = { server: 's2', message: request(1) }
  const prefix = [campaigns(1), logged, campaigns(2)]
  t.is(await deviatingLine([...prefix, voted]), 5)
  const named: TraceLine = { ...voted, action: 'HandleRequestVoteRequest' }
  t.is(await deviatingLine([...prefix, named]), null)
})
