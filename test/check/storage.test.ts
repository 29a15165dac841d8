/** Trace validation with AsynchronousStorage, where implementations rarely log completed writes. */
import test from 'ava'
import { optionsNamed } from '../../src/raft/Server.ts'
import { type SimulationConfig, defaultConfig } from '../../src/sim/Config.ts'
import { headerOf, simulate } from '../../src/sim/Simulation.ts'
import type { ObservedMessage, ObservedState } from '../../src/trace/Observed.ts'
import { namesOf, type TraceHeader, type TraceLine } from '../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../src/check/raftSpecification.ts'
import { createTraceChecker, unexplainedLine } from './TestTraces.ts'

const simulated = (seed: number) => {
  const config: SimulationConfig = {
    ...defaultConfig,
    servers: 3,
    voters: 3,
    steps: 250,
    seed,
    loss: 0.05,
    crash: 0.03,
    options: optionsNamed(['AsynchronousStorage']),
  }
  const lines = [...simulate(config)].map(({ line }) => line)
  return { header: headerOf(config, { name: 'storage' }), lines }
}

const isWrite = (line: TraceLine): boolean => namesOf(line).includes('CompleteWrite')

/** Returns the line without its durableIndex. */
const withoutDurableIndex = ({ state = {}, ...line }: TraceLine): TraceLine => {
  const { durableIndex: _, ...seen } = state
  return { ...line, state: seen }
}

test('a simulated run with asynchronous storage conforms', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const { header, lines } = simulated(1)
  t.true(lines.filter(isWrite).length > 20)
  t.deepEqual(check({ header, lines }), { conformance: 'conforms' })
})

test('CompleteWrite and durableIndex may be omitted from a trace', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  for (const seed of [2, 3]) {
    const { header, lines } = simulated(seed)
    const others = lines
      .filter((line) => !isWrite(line) || namesOf(line).length > 1)
      .map(withoutDurableIndex)
      .map(({ actions, ...line }) => {
        const named = (actions ?? []).filter((name) => name !== 'CompleteWrite')
        return named.length === 0 ? line : { ...line, actions: named }
      })
    t.true(others.length < lines.length)
    t.deepEqual(check({ header, lines: others }), { conformance: 'conforms' }, `seed ${seed}`)
  }
})

test('acknowledging an entry that is not durable yet is an unexplained deviation', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const { header, lines } = simulated(1)
  const acknowledges = ({ sent = [], state }: TraceLine): boolean =>
    state?.logTail !== undefined &&
    sent.some((m) => 'success' in m && m.success && m.matchIndex === 0)
  const at = lines.findIndex(acknowledges)
  t.true(at >= 0)
  const early = (state: ObservedState) => {
    const changed = lines.map((line, k) =>
      k === at
        ? {
            ...line,
            state: { ...line.state, ...state },
            sent: (line.sent ?? []).map((m) => ({ ...m, matchIndex: 1 })),
          }
        : line,
    )
    return unexplainedLine(check({ header, lines: changed }))
  }
  t.is(early({ durableIndex: 0 }), at + 2)
  // Without durableIndex, the write may have completed within the line.
  t.is(early({}), `response-omitted, acknowledged-differently at line ${at + 2}`)
})

test('acknowledging one of two entries conforms only if they could have been written separately', async (t) => {
  const asks = {
    type: 'RequestVoteRequest',
    source: 's1',
    dest: 's2',
    term: 1,
    lastLogIndex: 0,
    lastLogTerm: 0,
    leadershipTransfer: false,
  } as const
  const vote = {
    type: 'RequestVoteResponse',
    source: 's2',
    dest: 's1',
    term: 1,
    voteGranted: true,
  } as const
  const entries = ['a', 'b'].map((value) => ({ term: 1, value }))
  const append = (count: number): ObservedMessage => ({
    type: 'AppendEntriesRequest',
    source: 's1',
    dest: 's2',
    term: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    entries: entries.slice(0, count),
    leaderCommit: 0,
  })
  const leads: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout', sent: [asks] },
    { server: 's2', action: 'HandleRequestVoteRequest', sent: [vote] },
    { server: 's1', message: vote, state: { role: 'Leader' }, sent: [] },
    { server: 's1', action: 'ClientRequest', args: { v: 'a' }, sent: [append(1)] },
    { server: 's1', action: 'ClientRequest', args: { v: 'b' }, sent: [append(2)] },
  ]
  const step: TraceLine = { server: 's2', action: 'HandleAppendEntriesRequest' }
  const hasBoth: TraceLine = { ...step, state: { lastLogIndex: 2 } }
  const acknowledgesOne: TraceLine = {
    server: 's2',
    message: append(2),
    sent: [{ type: 'AppendEntriesResponse', success: true, matchIndex: 1 }],
  }
  const header: TraceHeader = {
    format: 'raft-trace',
    version: 1,
    servers: ['s1', 's2'],
    options: ['AsynchronousStorage'],
  }
  const check = createTraceChecker(await raftSpecification())
  const verdict = (lines: readonly TraceLine[]) =>
    check({ header, lines: [...leads, ...lines, acknowledgesOne] }).conformance
  t.is(verdict([step, hasBoth]), 'conforms')
  t.is(verdict([hasBoth]), 'deviates')
})

test('a state that needs an unlogged write is kept even if another state matches without one', async (t) => {
  const check = createTraceChecker(await raftSpecification())
  const header: TraceHeader = {
    format: 'raft-trace',
    version: 1,
    servers: ['s1', 's2', 's3'],
    options: ['AsynchronousStorage'],
  }
  const takes = (server: string): TraceLine => ({
    server,
    message: { type: 'AppendEntriesRequest', prevLogIndex: 0, entries: [{ term: 1, value: 'x' }] },
  })
  const hears = (source: string): TraceLine => ({
    server: 's1',
    message: { type: 'AppendEntriesResponse', source, term: 1, success: true },
  })
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    { server: 's2', message: { type: 'RequestVoteRequest' }, state: { votedFor: 's1' } },
    { server: 's1', message: { type: 'RequestVoteResponse' }, state: { role: 'Leader' } },
    { server: 's1', action: 'ClientRequest', args: { v: 'x' } },
    ...['s2', 's2', 's3', 's3'].map(takes),
    hears('s3'),
    // The quorum is either s2 and s3, or s2 and the leader after its own write completes.
    { ...hears('s2'), state: { commitIndex: 1 } },
    { server: 's1', action: 'AppendEntries', state: { matchIndex: { s3: 0 } } },
  ]
  t.deepEqual(check({ header, lines }), { conformance: 'conforms' })
})
