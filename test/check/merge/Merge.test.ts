/** The logs of one run, a log for each server, are checked in an order that their messages allow. */
import test from 'ava'
import { createChecker, type Checker, type Verdict } from '../../../src/check/Checker.ts'
import { goingOn } from '../../../src/check/differences/GoingOn.ts'
import { checkLogs, mergeLimits, type MergeLimits } from '../../../src/check/merge/Merge.ts'
import { raftMachines } from '../../../src/check/RaftMachine.ts'
import type { ObservedMessage } from '../../../src/trace/Observed.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { raftSpecification } from '../../../src/check/raftSpecification.ts'
import { checking, corruptedTraces, validTrace, type Trace } from '../corrupted.ts'
import { changingRun, losingRun } from '../partsOfRuns.ts'

const machineFor = raftMachines(await raftSpecification())

/** The lines of each server, numbered as in a file of its own. */
const logsOf = ({ header, lines }: Trace) =>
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
  trace: Trace,
  limits: MergeLimits = mergeLimits,
  checker: Checker = createChecker(machineFor(trace.header), trace.header),
): Promise<Verdict> => checkLogs(checker, logsOf(trace), limits)

const seeds = Array.from({ length: 24 }, (_, seed) => seed)

test('every valid trace conforms, split into a log for each server', async (t) => {
  for (const seed of seeds)
    t.deepEqual(await merged(validTrace(seed)), { verdict: 'conforms' }, `seed ${String(seed)}`)
})

test('a run on links that keep their order conforms, split into a log for each server', async (t) => {
  const order = { compared: 0, notCompared: 0 }
  for (const seed of seeds) {
    const { header, steps } = changingRun(seed, 'ordered')
    const checker = createChecker(machineFor(header), header)
    const trace = { header, lines: steps.map(({ line }) => line) }
    t.deepEqual(await merged(trace, mergeLimits, checker), { verdict: 'conforms' }, `seed ${seed}`)
    order.compared += checker.report().order?.compared ?? 0
    order.notCompared += checker.report().order?.notCompared ?? 0
  }
  t.true(order.compared > 9 * order.notCompared, JSON.stringify(order))
})

test('a message that was overtaken is told by the lines of both logs', async (t) => {
  const { header } = changingRun(0, 'ordered')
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

test('a run whose logs have lost their tails does not diverge, split into a log for each server', async (t) => {
  const seen = { conforms: 0, undecided: 0, diverges: 0 }
  for (const seed of seeds) {
    const trace = losingRun(changingRun(seed, seed % 2 === 0 ? 'ordered' : undefined))
    const { verdict } = await merged(trace)
    t.not(verdict, 'diverges', `seed ${seed}`)
    seen[verdict]++
  }
  t.true(seen.conforms > seen.undecided, JSON.stringify(seen))
})

test('what is corrupted and conforms in one file conforms in several; most of the rest diverges', async (t) => {
  const checked = checking(await raftSpecification())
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

/** The trace without some fields of the messages received, and without the states. */
const without = ({ header, lines }: Trace, fields: readonly string[]): Trace => ({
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

/** A checker that counts how often it was taken back. */
const counting = ({ header }: Trace) => {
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

/** Here a server first seems to have received another message than it did. */
const ambiguous = without(validTrace(4), ['term', 'source'])

test('where a receive is partly identified, what was tried in vain is taken back', async (t) => {
  const { checker, count } = counting(ambiguous)
  t.deepEqual(await merged(ambiguous, mergeLimits, checker), { verdict: 'conforms' })
  t.true(count.restored > 0)
  t.is(checker.report().events, ambiguous.lines.length)
})

test('receives that are partly identified give no false alarm', async (t) => {
  for (const fields of [['term', 'source'], ['matchIndex'], ['type', 'success'], ['prevLogIndex']])
    for (const seed of seeds.slice(0, 12))
      t.is(
        (await merged(without(validTrace(seed), fields))).verdict,
        'conforms',
        `without ${fields.join()}, seed ${String(seed)}`,
      )
})

test('who may not try again, or not go back so far, is undecided and shows how far it came', async (t) => {
  const limited = await merged(ambiguous, { ...mergeLimits, retries: 0 })
  t.like(limited, {
    verdict: 'undecided',
    limit: `0 ways to tell which messages were received`,
  })
  t.true(limited.verdict === 'undecided' && limited.nearest !== undefined)
  t.like(await merged(ambiguous, { ...mergeLimits, lines: 0 }), {
    verdict: 'undecided',
    limit: `0 lines taken back to tell which messages were received`,
  })
})

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
const ask = (source: string, dest: string, term = 1) =>
  ({
    ...{ type: 'RequestVoteRequest', source, dest, term },
    ...{ lastLogIndex: 0, lastLogTerm: 0, leadershipTransfer: false },
  }) as const
const stands = (server: string, dest: string): readonly TraceLine[] => [
  { server, action: 'Timeout', sent: [] },
  { server, action: 'RequestVote', sent: [ask(server, dest)] },
]
const hears = (source: string, server: string, term = 1): TraceLine => ({
  server,
  action: 'HandleRequestVoteRequest',
  message: ask(source, server, term),
  sent: [{ type: 'RequestVoteResponse', source: server, dest: source, term, voteGranted: false }],
})

test('a message that nobody sends is to blame, not the line that waits in vain for its receiver', async (t) => {
  const lines = [
    hears('s2', 's1', 7),
    ...stands('s1', 's2'),
    hears('s1', 's2'),
    ...stands('s2', 's1'),
  ]
  const verdict = await merged({ header, lines })
  t.like(verdict.verdict === 'diverges' && verdict.divergence, { line: 2, server: 's1' })
  t.deepEqual(verdict.verdict === 'diverges' && verdict.divergence.reasons, [
    { _tag: 'NeverSent', message: ask('s2', 's1', 7) },
  ])
})

/** How a server waits for another, which waits itself at its first line. */
const waitsFor = (server: string) => ({
  ...{ senderWaitsAt: { server, line: 2 }, wasSent: false, reasons: [] },
})

test('servers that wait for each other are named with their lines', async (t) => {
  const lines = [hears('s2', 's1'), ...stands('s1', 's2'), hears('s1', 's2'), ...stands('s2', 's1')]
  const verdict = await merged({ header, lines })
  t.deepEqual(verdict.verdict === 'diverges' && verdict.divergence.reasons, [
    {
      _tag: 'Circle',
      waits: [
        {
          server: 's1',
          line: 2,
          message: ask('s2', 's1'),
          sentAt: { server: 's2', line: 4 },
          ...waitsFor('s2'),
        },
        {
          server: 's2',
          line: 2,
          message: ask('s1', 's2'),
          sentAt: { server: 's1', line: 4 },
          ...waitsFor('s1'),
        },
      ],
    },
  ])
})

test('where lines do not say what was sent, a circle says where each sender waits', async (t) => {
  const lines = [hears('s2', 's1'), hears('s1', 's2')].map(({ sent: _, ...line }) => line)
  const verdict = await merged({ header, lines })
  t.deepEqual(verdict.verdict === 'diverges' && verdict.divergence.reasons, [
    {
      _tag: 'Circle',
      waits: [
        { server: 's1', line: 2, message: ask('s2', 's1'), ...waitsFor('s2') },
        { server: 's2', line: 2, message: ask('s1', 's2'), ...waitsFor('s1') },
      ],
    },
  ])
})

/** Lines that show of a message only its kind, and of what was sent nothing. */
const briefly = (lines: readonly TraceLine[]): readonly TraceLine[] =>
  lines.map(({ sent: _, message, ...line }) => {
    if (message === undefined || !('type' in message)) return line
    const { type, source, dest, term } = message
    return { ...line, message: { type, source, dest, term } as ObservedMessage }
  })
const answers = (source: string, dest: string, voteGranted: boolean): TraceLine => ({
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

test('who takes a request waits until its sender is answered no more, so that little is tried in vain', async (t) => {
  const { header: of, lines } = validTrace(7)
  const brief = lines.map(({ state: _, sent, ...line }) => ({
    ...briefly([line])[0],
    ...(sent === undefined ? {} : { sent }),
  }))
  const trace = { header: of, lines: brief as readonly TraceLine[] }
  t.deepEqual(await merged(trace, { ...mergeLimits, retries: 10 }), { verdict: 'conforms' })
})

test('who received what was sent is to blame, not who waits for the answer', async (t) => {
  const votes: TraceLine = { ...hears('s1', 's2'), state: { votedFor: 's3' } }
  const lines = [
    ...briefly([{ server: 's1', action: 'Timeout' }, votes]),
    answers('s2', 's1', true),
  ]
  const { server, line, reasons } = await reasonsOf(lines)
  t.deepEqual([server, line], ['s2', 2])
  t.like(reasons.at(-1), {
    _tag: 'OtherState',
    differences: [{ field: 'votedFor', expected: '"s1"', observed: '"s3"' }],
  })
})

test('an answer was never sent if its sender takes no more requests', async (t) => {
  const votes = briefly([hears('s1', 's2')])
  const refused = answers('s2', 's1', false)
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    ...votes,
    ...briefly([hears('s3', 's2')]),
    refused,
    { server: 's3', message: heartbeat },
  ]
  t.deepEqual(await reasonsOf(lines), {
    ...{ server: 's1', line: 3 },
    reasons: [
      {
        ...{ _tag: 'NeverSent', message: refused.message },
        differences: [{ field: 'voteGranted', expected: 'TRUE', observed: 'false' }],
      },
    ],
  })
})

test('a circle says why the sender of an AppendEntries cannot lead', async (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    ...briefly([{ server: 's3', message: heartbeat }]),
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

test('a property that broke names the log in which the earlier line stands', async (t) => {
  const leads = { role: 'Leader', currentTerm: 1 } as const
  const vote = {
    ...{ type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1 },
    voteGranted: true,
  } as const
  const lines: readonly TraceLine[] = [
    ...stands('s1', 's2'),
    { server: 's1', message: vote, state: leads, sent: [heartbeat] },
    { server: 's2', message: ask('s1', 's2') },
    { server: 's3', message: heartbeat, state: leads },
  ]
  const verdict = await merged({ header, lines })
  t.like(verdict.verdict === 'diverges' && verdict.divergence, {
    server: 's3',
    line: 2,
    property: { property: 'ElectionSafety', earlier: { server: 's1', line: 4 } },
  })
})

test('an answer with a wrong term is told as that, though its sender waits too', async (t) => {
  const state = { currentTerm: 1 }
  for (const term of [0, 2]) {
    const answer = answers('s2', 's1', true)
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

test('ways that are left untried leave a difference undecided, but not one that is accepted', async (t) => {
  const lines: readonly TraceLine[] = [
    { server: 's1', action: 'Timeout' },
    { server: 's2', action: 'HandleRequestVoteRequest' },
    { server: 's3', action: 'HandleRequestVoteRequest' },
    { server: 's2', action: 'Restart', state: { currentTerm: 2 } },
  ]
  const accepting = (kinds: readonly string[]) => {
    const checker = createChecker(machineFor(header), header)
    const limits = { ...mergeLimits, retries: 0 }
    return checkLogs(checker, logsOf({ header, lines }), limits, goingOn(checker, kinds))
  }
  t.like(await accepting([]), { verdict: 'undecided' })
  t.like(await accepting(['Restart.currentTerm']), { verdict: 'conforms' })
})

test('lines that wait for each other end the check, and break no promise', async (t) => {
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
  const verdict = await checkLogs(checker, logsOf({ header, lines }), mergeLimits, goingOn(checker))
  t.like(verdict, { divergence: { reasons: [{ _tag: 'Circle' }], property: undefined } })
})
