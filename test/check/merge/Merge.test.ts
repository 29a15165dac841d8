/**
 * Tests merging per-server logs into an order in which every message is sent before it is received.
 */
import test from 'ava'
import { createChecker, type Checker } from '../../../src/check/Checker.ts'
import type { Verdict } from '../../../src/check/Verdict.ts'
import { tolerating } from '../../../src/check/deviations/TolerantChecker.ts'
import { checkLogs, mergeLimits, type MergeLimits } from '../../../src/check/merge/Merge.ts'
import { createSpecCache } from '../../../src/check/RaftModel.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import {
  createTraceChecker,
  corruptedTraces,
  validTrace,
  type InMemoryTrace,
} from '../testTraces.ts'
import { membershipRun, runWithLostLines } from '../partialRuns.ts'

const machineFor = createSpecCache(await raftSpecification())

/** Splits a trace into per-server logs, numbering the lines as if each log were a separate file. */
const logsOf = ({ header, lines }: InMemoryTrace) =>
  header.servers.map((server) => {
    const own = lines.filter((line) => line.server === server)
    let read = 0
    return {
      server,
      next: () => {
        const line = own[read++]
        return Promise.resolve(line && { number: read + 1, line })
      },
    }
  })

const merged = (
  trace: InMemoryTrace,
  limits: MergeLimits = mergeLimits,
  checker: Checker = createChecker(machineFor(trace.header), trace.header),
): Promise<Verdict> => checkLogs(checker, logsOf(trace), limits)

const seeds = Array.from({ length: 24 }, (_, seed) => seed)

test('every valid trace conforms when split into per-server logs', async (t) => {
  for (const seed of seeds)
    t.deepEqual(await merged(validTrace(seed)), { verdict: 'conforms' }, `seed ${String(seed)}`)
})

test('a run on an ordered network conforms when split into per-server logs', async (t) => {
  const order = { compared: 0, notCompared: 0 }
  for (const seed of seeds) {
    const { header, steps } = membershipRun(seed, 'ordered')
    const checker = createChecker(machineFor(header), header)
    const trace = { header, lines: steps.map(({ line }) => line) }
    t.deepEqual(await merged(trace, mergeLimits, checker), { verdict: 'conforms' }, `seed ${seed}`)
    order.compared += checker.report().order?.compared ?? 0
    order.notCompared += checker.report().order?.notCompared ?? 0
  }
  t.true(order.compared > 9 * order.notCompared, JSON.stringify(order))
})

test('a reordered message is reported with line numbers from the logs of both servers', async (t) => {
  const { header } = membershipRun(0, 'ordered')
  const request = (term: number) =>
    ({
      ...{ type: 'RequestVoteRequest', source: 's1', dest: 's2', term },
      ...{ lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false },
    }) as const
  const stands = (term: number): TraceLine => ({
    ...{ server: 's1', action: 'Timeout', sent: [request(term)] },
  })
  const receives = (term: number): TraceLine => ({ server: 's2', message: request(term) })
  const run = (...lines: readonly TraceLine[]) =>
    merged({ header: { ...header, options: [] }, lines })
  const sends = [stands(1), stands(2)]
  t.deepEqual(await run(...sends, receives(1), receives(2)), { verdict: 'conforms' })
  t.like(await run(...sends, receives(2), receives(1)), {
    verdict: 'diverges',
    divergence: {
      ...{ server: 's2', line: 3 },
      reasons: [
        {
          ...{ _tag: 'Overtaken', sentAt: { server: 's1', line: 2 } },
          by: { sentAt: { server: 's1', line: 3 }, receivedAt: { server: 's2', line: 2 } },
        },
      ],
    },
  })
})

test('per-server logs that lost their last lines in a crash do not diverge', async (t) => {
  const seen = { conforms: 0, undecided: 0, diverges: 0 }
  for (const seed of seeds) {
    const trace = runWithLostLines(membershipRun(seed, seed % 2 === 0 ? 'ordered' : undefined))
    const { verdict } = await merged(trace)
    t.not(verdict, 'diverges', `seed ${seed}`)
    seen[verdict]++
  }
  t.true(seen.conforms > seen.undecided, JSON.stringify(seen))
})

test('splitting a corrupted trace into per-server logs adds no divergences and preserves most', async (t) => {
  const checked = createTraceChecker(await raftSpecification())
  const diverges = { inOne: 0, inSeveral: 0 }
  for (const trace of corruptedTraces(120)) {
    const inOne = checked(trace).verdict
    const inSeveral = (await merged(trace)).verdict
    if (inOne === 'conforms')
      t.is(inSeveral, 'conforms', `${trace.kind}, seed ${String(trace.seed)}`)
    if (inOne === 'diverges') diverges.inOne++
    if (inSeveral === 'diverges') diverges.inSeveral++
  }
  t.true(diverges.inSeveral > 0.8 * diverges.inOne, JSON.stringify(diverges))
})

/** Returns the trace without logged states and without the given fields of received messages. */
const without = ({ header, lines }: InMemoryTrace, fields: readonly string[]): InMemoryTrace => ({
  header,
  lines: lines.map(({ state: _, message, ...line }) => ({
    ...line,
    ...(message === undefined
      ? {}
      : {
          message: Object.fromEntries(
            Object.entries(message).filter(([name]) => !fields.includes(name)),
          ),
        }),
  })),
})

/**
 * Returns a checker and a count of how often the merge restores the checker's state to backtrack.
 */
const counting = ({ header }: InMemoryTrace) => {
  const checker = createChecker(machineFor(header), header)
  const count = { restored: 0 }
  const save = () => {
    const saved = checker.save()
    return {
      ...saved,
      restore: () => {
        count.restored++
        saved.restore()
      },
    }
  }
  return { checker: { ...checker, save }, count }
}

/**
 * A trace whose received messages omit their term and source, so that the merge first matches one
 * of them with the wrong sent message.
 */
const ambiguous = without(validTrace(4), ['term', 'source'])

test('the merge backtracks after a wrong guess about a partially logged message', async (t) => {
  const { checker, count } = counting(ambiguous)
  t.deepEqual(await merged(ambiguous, mergeLimits, checker), { verdict: 'conforms' })
  t.true(count.restored > 0)
  t.is(checker.report().events, ambiguous.lines.length)
})

test('partially logged received messages cause no false divergences', async (t) => {
  for (const fields of [['term', 'source'], ['matchIndex'], ['type', 'success'], ['prevLogIndex']])
    for (const seed of seeds.slice(0, 12))
      t.is(
        (await merged(without(validTrace(seed), fields))).verdict,
        'conforms',
        `without ${fields.join()}, seed ${String(seed)}`,
      )
})

test('reaching a backtracking limit is inconclusive and reports the furthest divergence', async (t) => {
  const limited = await merged(ambiguous, { ...mergeLimits, retries: 0 })
  t.like(limited, {
    verdict: 'undecided',
    limit: 'reached the limit of 0 backtracking attempts to identify received messages',
  })
  t.true(limited.verdict === 'undecided' && limited.nearest !== undefined)
  t.like(await merged(ambiguous, { ...mergeLimits, lines: 0 }), {
    verdict: 'undecided',
    limit: 'reached the limit of 0 lines of backtracking to identify received messages',
  })
})

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
const voteRequest = (source: string, dest: string, term = 1) =>
  ({
    ...{ type: 'RequestVoteRequest', source, dest, term },
    ...{ lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false },
  }) as const
const campaigns = (server: string, dest: string): readonly TraceLine[] => [
  { server, action: 'Timeout', sent: [] },
  { server, action: 'RequestVote', sent: [voteRequest(server, dest)] },
]
const deniesVote = (source: string, server: string, term = 1): TraceLine => ({
  server,
  action: 'HandleRequestVoteRequest',
  message: voteRequest(source, server, term),
  sent: [{ type: 'RequestVoteResponse', source: server, dest: source, term, voteGranted: false }],
})

test('the merge blames the line that receives a message that is never sent, not the lines it blocks', async (t) => {
  const lines = [
    deniesVote('s2', 's1', 7),
    ...campaigns('s1', 's2'),
    deniesVote('s1', 's2'),
    ...campaigns('s2', 's1'),
  ]
  const verdict = await merged({ header, lines })
  t.like(verdict.verdict === 'diverges' && verdict.divergence, { line: 2, server: 's1' })
  t.deepEqual(verdict.verdict === 'diverges' && verdict.divergence.reasons, [
    { _tag: 'NeverSent', message: voteRequest('s2', 's1', 7) },
  ])
})

/**
 * Returns the expected report fields for a server that waits for a message from `server`, when
 * `server` is itself blocked at its first event.
 */
const waitsFor = (server: string) => ({
  ...{ senderWaitsAt: { server, line: 2 }, wasSent: false, reasons: [] },
})

test('a wait-for cycle is reported with each server and line', async (t) => {
  const lines = [
    deniesVote('s2', 's1'),
    ...campaigns('s1', 's2'),
    deniesVote('s1', 's2'),
    ...campaigns('s2', 's1'),
  ]
  const verdict = await merged({ header, lines })
  t.deepEqual(verdict.verdict === 'diverges' && verdict.divergence.reasons, [
    {
      _tag: 'Circle',
      waits: [
        {
          server: 's1',
          line: 2,
          message: voteRequest('s2', 's1'),
          sentAt: { server: 's2', line: 4 },
          ...waitsFor('s2'),
        },
        {
          server: 's2',
          line: 2,
          message: voteRequest('s1', 's2'),
          sentAt: { server: 's1', line: 4 },
          ...waitsFor('s1'),
        },
      ],
    },
  ])
})

test('a wait-for cycle reports where each sender is blocked if sends are not logged', async (t) => {
  const lines = [deniesVote('s2', 's1'), deniesVote('s1', 's2')].map(({ sent: _, ...line }) => line)
  const verdict = await merged({ header, lines })
  t.deepEqual(verdict.verdict === 'diverges' && verdict.divergence.reasons, [
    {
      _tag: 'Circle',
      waits: [
        { server: 's1', line: 2, message: voteRequest('s2', 's1'), ...waitsFor('s2') },
        { server: 's2', line: 2, message: voteRequest('s1', 's2'), ...waitsFor('s1') },
      ],
    },
  ])
})

/** Removes logged sends, and reduces each received message to its type, source, dest and term. */
const withoutDetails = (lines: readonly TraceLine[]): readonly TraceLine[] =>
  lines.map(({ sent: _, message, ...line }) => {
    if (message === undefined || !('type' in message)) return line
    const { type, source, dest, term } = message
    return { ...line, message: { type, source, dest, term } as ObservedMessage }
  })
const receivesVote = (source: string, dest: string, voteGranted: boolean): TraceLine => ({
  server: dest,
  action: 'HandleRequestVoteResponse',
  message: { type: 'RequestVoteResponse', source, dest, term: 1, voteGranted },
})
const heartbeat = {
  ...{ type: 'AppendEntriesRequest', source: 's1', dest: 's3', term: 1 },
  ...{ prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, readRound: 0 },
} as const
const reasonsOf = async (lines: readonly TraceLine[]) => {
  const verdict = await merged({ header, lines })
  if (verdict.verdict !== 'diverges') throw new Error(JSON.stringify(verdict))
  const { server, line, reasons } = verdict.divergence
  return { server, line, reasons }
}

test('the ordering heuristic merges partially logged messages within 10 backtracks', async (t) => {
  const { header: of, lines } = validTrace(7)
  const brief = lines.map(({ state: _, sent, ...line }) => ({
    ...withoutDetails([line])[0],
    ...(sent === undefined ? {} : { sent }),
  }))
  const trace = { header: of, lines: brief as readonly TraceLine[] }
  t.deepEqual(await merged(trace, { ...mergeLimits, retries: 10 }), { verdict: 'conforms' })
})

test('the merge blames a server that mishandles a request, not the server awaiting its response', async (t) => {
  const votes: TraceLine = { ...deniesVote('s1', 's2'), state: { votedFor: 's3' } }
  const lines = [
    ...withoutDetails([{ server: 's1', action: 'Timeout' }, votes]),
    receivesVote('s2', 's1', true),
  ]
  const { server, line, reasons } = await reasonsOf(lines)
  t.deepEqual([server, line], ['s2', 2])
  t.like(reasons.at(-1), {
    _tag: 'OtherState',
    differences: [{ field: 'votedFor', expected: '"s1"', observed: '"s3"' }],
  })
})

test('a response is reported as never sent if its sender handles no further matching request', async (t) => {
  const votes = withoutDetails([deniesVote('s1', 's2')])
  const denied = receivesVote('s2', 's1', false)
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    ...votes,
    ...withoutDetails([deniesVote('s3', 's2')]),
    denied,
    { server: 's3', message: heartbeat },
  ]
  t.deepEqual(await reasonsOf(lines), {
    ...{ server: 's1', line: 3 },
    reasons: [
      {
        ...{ _tag: 'NeverSent', message: denied.message },
        differences: [{ field: 'voteGranted', expected: 'TRUE', observed: 'false' }],
      },
    ],
  })
})

test('a wait-for cycle reports why the sender of an AppendEntries request cannot be leader', async (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    ...withoutDetails([{ server: 's3', message: heartbeat }]),
    {
      ...{ server: 's1', action: 'HandleAppendEntriesResponse' },
      message: { type: 'AppendEntriesResponse', source: 's3', dest: 's1', term: 1, success: true },
    },
  ]
  const { reasons } = await reasonsOf(lines)
  t.like(reasons[0], { _tag: 'Circle' })
  const waits = reasons[0]?._tag === 'Circle' ? reasons[0].waits : []
  const why = waits.flatMap((wait) => wait.reasons)
  t.like(why, [{ _tag: 'NotEnabled', action: 'BecomeLeader("s1")' }])
  t.deepEqual(
    waits.map(({ wasSent }) => wasSent),
    [false, false],
  )
})

test('a safety violation identifies the server log that contains the earlier conflicting line', async (t) => {
  const leads = { role: 'Leader', currentTerm: 1 } as const
  const vote = {
    ...{ type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1 },
    voteGranted: true,
  } as const
  const lines: readonly TraceLine[] = [
    ...campaigns('s1', 's2'),
    { server: 's1', message: vote, state: leads, sent: [heartbeat] },
    { server: 's2', message: voteRequest('s1', 's2') },
    { server: 's3', message: heartbeat, state: leads },
  ]
  const verdict = await merged({ header, lines })
  t.like(verdict.verdict === 'diverges' && verdict.divergence, {
    server: 's3',
    line: 2,
    property: { property: 'ElectionSafety', earlier: { server: 's1', line: 4 } },
  })
})

test('a response with the wrong term is reported as never sent even if its sender is also blocked', async (t) => {
  const state = { currentTerm: 1 }
  for (const term of [0, 2]) {
    const answer = receivesVote('s2', 's1', true)
    const { server, reasons } = await reasonsOf([
      { server: 's1', action: 'Timeout' },
      { server: 's2', action: 'HandleRequestVoteRequest', state },
      { ...answer, message: { ...answer.message, term } },
      { server: 's2', message: { ...heartbeat, dest: 's2' }, state },
    ])
    t.is(server, 's1')
    t.like(reasons, [{ _tag: 'NeverSent', differences: [{ field: 'term', observed: `${term}` }] }])
  }
})

test('untried interleavings make a deviation inconclusive unless the deviation is accepted', async (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    { server: 's2', action: 'HandleRequestVoteRequest' },
    { server: 's3', action: 'HandleRequestVoteRequest' },
    { server: 's2', action: 'Restart', state: { currentTerm: 2 } },
  ]
  const accepting = (kinds: readonly string[]) => {
    const checker = createChecker(machineFor(header), header)
    const limits = { ...mergeLimits, retries: 0 }
    return checkLogs(checker, logsOf({ header, lines }), limits, tolerating(checker, kinds))
  }
  t.like(await accepting([]), { verdict: 'undecided' })
  t.like(await accepting(['Restart.currentTerm']), { verdict: 'conforms' })
})

test('a wait-for cycle ends the check without reporting a safety violation', async (t) => {
  const entries = [{ term: 1, value: 'x' }]
  const lines: readonly TraceLine[] = [
    {
      server: 's1',
      message: { ...heartbeat, source: 's3', dest: 's1', entries, leaderCommit: 1 },
      state: { log: entries, commitIndex: 1 },
    },
    { server: 's3', message: heartbeat },
  ]
  const checker = createChecker(machineFor(header), header)
  const verdict = await checkLogs(
    checker,
    logsOf({ header, lines }),
    mergeLimits,
    tolerating(checker),
  )
  t.like(verdict, { divergence: { reasons: [{ _tag: 'Circle' }], property: undefined } })
})
