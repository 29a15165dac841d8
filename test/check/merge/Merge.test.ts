/**
 * Tests merging per-server logs into an order in which every message is sent before it is received.
 */
import test from 'ava'
import { createChecker } from '../../../src/check/Checker.ts'
import { mergeLimits } from '../../../src/check/merge/Merge.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { isFullRun, sweep, sweepSize } from '../../Sweep.ts'
import { createTraceChecker, corruptedTraces, validTrace } from '../TestTraces.ts'
import { membershipRun, runWithLostLines } from '../PartialRuns.ts'
import {
  ambiguous,
  campaigns,
  counting,
  deniesVote,
  filesOf,
  header,
  heartbeat,
  merged,
  specFor,
  voteRequest,
  without,
} from './MergedRuns.ts'

const seeds = Array.from({ length: 24 }, (_, seed) => seed)

test('every valid trace conforms when split into per-server logs', async (t) => {
  for (const seed of sweep(seeds, 2))
    t.like(await merged(validTrace(seed)), { conformance: 'conforms' }, `seed ${String(seed)}`)
})

test('a run on an ordered network conforms when split into per-server logs', async (t) => {
  const order = { compared: 0, notCompared: 0 }
  for (const seed of sweep(seeds, 2)) {
    const { header, steps } = membershipRun(seed, 'ordered')
    const checker = createChecker(specFor(header), header)
    const trace = { header, lines: steps.map(({ line }) => line) }
    t.like(await merged(trace, { checker }), { conformance: 'conforms' }, `seed ${seed}`)
    order.compared += checker.messages().order?.compared ?? 0
    order.notCompared += checker.messages().order?.notCompared ?? 0
  }
  t.true(order.compared > 9 * order.notCompared, JSON.stringify(order))
})

test('a reordered message is reported with line numbers from the logs of both servers', async (t) => {
  const { header } = membershipRun(0, 'ordered')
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
  const stands = (term: number): TraceLine => ({
    server: 's1',
    action: 'Timeout',
    sent: [request(term)],
  })
  const receives = (term: number): TraceLine => ({ server: 's2', message: request(term) })
  const run = (...lines: readonly TraceLine[]) =>
    merged({ header: { ...header, options: [] }, lines })
  const sends = [stands(1), stands(2)]
  t.like(await run(...sends, receives(1), receives(2)), { conformance: 'conforms' })
  t.like(await run(...sends, receives(2), receives(1)), {
    conformance: 'deviates',
    divergence: {
      server: 's2',
      line: 3,
      reasons: [
        {
          _tag: 'Overtaken',
          sentAt: { server: 's1', line: 2 },
          by: { sentAt: { server: 's1', line: 3 }, receivedAt: { server: 's2', line: 2 } },
        },
      ],
    },
  })
})

test('per-server logs that lost their last lines in a crash do not deviate', async (t) => {
  const seen = { conforms: 0, inconclusive: 0, deviates: 0 }
  for (const seed of sweep(seeds, 2)) {
    const trace = runWithLostLines(membershipRun(seed, seed % 2 === 0 ? 'ordered' : undefined))
    const { conformance } = await merged(trace)
    t.not(conformance, 'deviates', `seed ${seed}`)
    seen[conformance]++
  }
  if (isFullRun) t.true(seen.conforms > seen.inconclusive, JSON.stringify(seen))
})

test('splitting a corrupted trace into per-server logs adds no deviations and preserves most', async (t) => {
  const checked = createTraceChecker(await raftSpecification())
  const deviates = { inOne: 0, inSeveral: 0 }
  for (const trace of corruptedTraces(sweepSize(120, 6))) {
    const inOne = checked(trace).conformance
    const inSeveral = (await merged(trace)).conformance
    if (inOne === 'conforms')
      t.is(inSeveral, 'conforms', `${trace.kind}, seed ${String(trace.seed)}`)
    if (inOne === 'deviates') deviates.inOne++
    if (inSeveral === 'deviates') deviates.inSeveral++
  }
  t.true(deviates.inSeveral > (isFullRun ? 0.8 : 0) * deviates.inOne, JSON.stringify(deviates))
})

test('the merge backtracks after a wrong guess about a partially logged message', async (t) => {
  const { checker, count } = counting(ambiguous)
  t.like(await merged(ambiguous, { checker, strict: true }), { conformance: 'conforms' })
  t.true(count.restored > 0)
})

test('partially logged received messages cause no false deviations', async (t) => {
  for (const fields of [['term', 'source'], ['matchIndex'], ['type', 'success'], ['prevLogIndex']])
    for (const seed of sweep(seeds.slice(0, 12), 1))
      t.is(
        (await merged(without(validTrace(seed), fields), { strict: true })).conformance,
        'conforms',
        `without ${fields.join()}, seed ${String(seed)}`,
      )
})

test('a wrong guess does not fail a run if benign deviations pass', async (t) => {
  for (const seed of seeds.slice(0, 6)) {
    const trace = without(validTrace(seed), ['term', 'source'])
    t.like(await merged(trace), { divergence: undefined, stop: undefined }, `seed ${String(seed)}`)
  }
})

test('reaching a backtracking limit in strict mode is inconclusive instead of a benign deviation', async (t) => {
  const limited = await merged(ambiguous, { strict: true, limits: { ...mergeLimits, retries: 0 } })
  t.like(limited, {
    conformance: 'inconclusive',
    stop: {
      reason:
        'the merge reached the limit of 0 backtracking attempts to identify received messages',
    },
  })
  t.deepEqual(limited.deviations, [])
  t.like(await merged(ambiguous, { strict: true, limits: { ...mergeLimits, lines: 0 } }), {
    conformance: 'inconclusive',
    stop: {
      reason:
        'the merge reached the limit of 0 lines of backtracking to identify received messages',
    },
  })
})

test('the merge blames the line that receives a message that is never sent, not the lines it blocks', async (t) => {
  const lines = [
    deniesVote('s2', 's1', 7),
    ...campaigns('s1', 's2'),
    deniesVote('s1', 's2'),
    ...campaigns('s2', 's1'),
  ]
  const verdict = await merged({ header, lines })
  t.like(verdict.divergence, { line: 2, server: 's1' })
  t.deepEqual(verdict.divergence?.reasons, [
    { _tag: 'NeverSent', message: voteRequest('s2', 's1', 7) },
  ])
})

/**
 * Returns the expected report fields for a server that waits for a message from `server`, when
 * `server` is itself blocked at its first event.
 */
const waitsFor = (server: string) => ({
  senderWaitsAt: { server, line: 2 },
  wasSent: false,
  reasons: [],
})

test('a wait-for cycle is reported with each server and line', async (t) => {
  const lines = [
    deniesVote('s2', 's1'),
    ...campaigns('s1', 's2'),
    deniesVote('s1', 's2'),
    ...campaigns('s2', 's1'),
  ]
  const verdict = await merged({ header, lines })
  t.deepEqual(verdict.divergence?.reasons, [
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
  t.deepEqual(verdict.divergence?.reasons, [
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
const reasonsOf = async (lines: readonly TraceLine[]) => {
  const verdict = await merged({ header, lines })
  if (verdict.divergence === undefined) throw new Error(JSON.stringify(verdict))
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
  t.like(await merged(trace, { limits: { ...mergeLimits, retries: 10 } }), {
    conformance: 'conforms',
  })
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
  const response = receivesVote('s2', 's1', true)
  const later = { ...response, message: { ...response.message, term: 2 } }
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    ...votes,
    ...withoutDetails([deniesVote('s3', 's2')]),
    later,
    { server: 's3', message: heartbeat },
  ]
  t.deepEqual(await reasonsOf(lines), {
    server: 's1',
    line: 3,
    reasons: [
      {
        _tag: 'NeverSent',
        message: later.message,
        differences: [{ field: 'term', expected: '1', observed: '2', direction: 'higher' }],
      },
    ],
  })
})

test('a wait-for cycle reports why the sender of an AppendEntries request cannot be leader', async (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    ...withoutDetails([{ server: 's3', message: heartbeat }]),
    {
      server: 's1',
      action: 'HandleAppendEntriesResponse',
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
    type: 'RequestVoteResponse',
    source: 's2',
    dest: 's1',
    term: 1,
    voteGranted: true,
  } as const
  const lines: readonly TraceLine[] = [
    ...campaigns('s1', 's2'),
    { server: 's1', message: vote, state: leads, sent: [heartbeat] },
    { server: 's2', message: voteRequest('s1', 's2') },
    { server: 's3', message: heartbeat, state: leads },
  ]
  const { explanation, safety } = await checkTrace(filesOf({ header, lines }))
  t.is(safety, 'violates')
  t.regex(explanation, /ElectionSafety[^]*s1\.ndjson:4/)
  t.regex(explanation, /s3\.ndjson:2/)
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
  const accepting = (...accept: readonly string[]) =>
    merged({ header: { ...header, accept }, lines }, { limits: { ...mergeLimits, retries: 0 } })
  t.like(await accepting(), {
    conformance: 'inconclusive',
    suspectedDeviations: [{ divergence: { server: 's2', line: 3 } }],
  })
  t.like(await accepting('Restart.currentTerm-lower'), { conformance: 'inconclusive' })
  t.like(await accepting('Timeout.stepped-down-without-cause'), { conformance: 'inconclusive' })
  t.like(await accepting('Restart.stepped-down-without-cause'), { conformance: 'deviates' })
  t.like(await accepting('stepped-down-without-cause'), {
    conformance: 'deviates',
    stop: undefined,
  })
})

test('a wait-for cycle fails the run without a safety violation', async (t) => {
  const entries = [{ term: 1, value: 'x' }]
  const lines: readonly TraceLine[] = [
    {
      server: 's1',
      message: { ...heartbeat, source: 's3', dest: 's1', entries, leaderCommit: 1 },
      state: { log: entries, commitIndex: 1 },
    },
    { server: 's3', message: { ...heartbeat, term: 2 } },
  ]
  t.like(await merged({ header, lines }), { divergence: { reasons: [{ _tag: 'Circle' }] } })
  const files = filesOf({ header: { ...header, servers: ['s1', 's3'] }, lines })
  const { verdict, safety } = await checkTrace(files)
  t.is(verdict, 'failed')
  t.not(safety, 'violates')
})
