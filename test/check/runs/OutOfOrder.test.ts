/** Tests that a shared file whose lines are out of order fails only for what holds in every order, and hides no finding. */
import test from 'ava'
import { range } from 'fp-ts/lib/ReadonlyNonEmptyArray.js'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import type { TraceHeader, TraceLine } from '../../../src/trace/RaftTrace.ts'
import { checkedRunOf, failuresOf, findingsOf } from '../TestTraces.ts'
import { fromMessages, type HeaderAndLines, readLines, REMOVALS } from './Removals.ts'

const textOf = (lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('')

const grouped = ([header, ...lines]: HeaderAndLines): HeaderAndLines => [
  header,
  ...lines.toSorted((a, b) => a.server.localeCompare(b.server)),
]

/** Exchanges a line, given by its number in the file, with the next one. */
const swapped = (trace: HeaderAndLines, number: number): readonly object[] =>
  trace.toSpliced(number - 1, 2, ...trace.slice(number - 1, number + 1).reverse())

const declaring = ([header, ...lines]: HeaderAndLines, more: Partial<TraceHeader>) =>
  [{ ...header, ...more }, ...lines] as const

const HEADER = { format: 'raft-trace', version: 1, servers: ['a', 'b', 'c'] } as const
const state = (role: 'Candidate' | 'Follower' | 'Leader', lastLogIndex = 0, commitIndex = 0) =>
  ({
    currentTerm: 1,
    votedFor: 'a',
    role,
    lastLogIndex,
    lastLogTerm: Math.min(lastLogIndex, 1),
    commitIndex,
  }) as const

const [toB, toA] = [
  { source: 'a', dest: 'b', term: 1 },
  { source: 'b', dest: 'a', term: 1 },
]
const ask = { type: 'RequestVoteRequest', ...toB, lastLogIndex: 0, lastLogTerm: 0 } as const
const vote = { type: 'RequestVoteResponse', ...toA, voteGranted: true } as const

/** Returns the lines in which leader a replicates one more entry to b, and commits it. */
const replicate = (index: number): readonly TraceLine[] => {
  const previous = index - 1
  const request = {
    type: 'AppendEntriesRequest',
    ...toB,
    prevLogIndex: previous,
    prevLogTerm: Math.min(previous, 1),
    entries: [{ term: 1, value: 'x' }],
    leaderCommit: previous,
  } as const
  const ack = { type: 'AppendEntriesResponse', ...toA, success: true, matchIndex: index } as const
  return [
    {
      server: 'a',
      action: 'ClientRequest',
      state: state('Leader', index, previous),
      sent: [request],
    },
    { server: 'b', message: request, state: state('Follower', index, previous), sent: [ack] },
    { server: 'a', message: ack, state: state('Leader', index, index), sent: [] },
  ]
}

const RUN: HeaderAndLines = [
  { ...HEADER, complete: ['steps'] },
  { server: 'a', action: 'Timeout', state: state('Candidate'), sent: [ask] },
  { server: 'b', message: ask, state: state('Follower'), sent: [vote] },
  { server: 'a', message: vote, state: state('Leader'), sent: [] },
  ...replicate(1),
  ...replicate(2),
]

const STYLES = {
  'every field': RUN,
  'no sent': REMOVALS.sent(RUN),
  'no matchIndex': fromMessages('matchIndex')(RUN),
  'neither sent nor matchIndex': REMOVALS.sent(fromMessages('matchIndex')(RUN)),
}

for (const [style, trace] of Object.entries(STYLES))
  test(`a correct run with ${style} passes wherever a receive precedes its send`, async (t) => {
    const orders = [grouped(trace), ...[2, 3, 5, 6, 8, 9].map((line) => swapped(trace, line))]
    for (const lines of orders)
      for (const safetyOnly of [false, true]) {
        const { verdict, explanation } = await checkTrace(textOf(lines), { safetyOnly })
        t.is(verdict, 'passed', explanation)
      }
  })

test('a file that is grouped by server passes even if no line names a message', async (t) => {
  const run = await checkedRunOf(grouped(REMOVALS.action(REMOVALS.sent(REMOVALS.message(RUN)))))
  t.is(run.verdict, 'passed')
})

test('a declared order is disregarded once a line disproves it', async (t) => {
  for (const order of ['causal', 'real-time'] as const)
    t.like(await checkedRunOf(swapped(declaring(RUN, { order }), 9)), {
      verdict: 'passed',
      reorderedAt: { server: 'a', line: 9 },
    })
})

test('a bug after a misplaced line is blamed alone', async (t) => {
  const trace = readLines('test/check/runs/cases/bug-after-swapped-lines.ndjson')
  for (const lines of [trace, declaring(trace, { order: 'per-server' })])
    t.deepEqual(failuresOf(await checkedRunOf(lines)), [
      'AdvanceCommitIndex.disabled-by-currentTerm at 25',
    ])
})

test('a bug before a misplaced line is blamed alone', async (t) => {
  const bug = { server: 'c', action: 'Restart', state: { currentTerm: 1 } }
  const run = await checkedRunOf(swapped(RUN, 9).toSpliced(1, 0, bug))
  t.deepEqual(findingsOf(run).violations, [])
  t.deepEqual(failuresOf(run), ['stepped-down-without-cause at 2'])
})

test('an early commit in an ordered file fails, although another order would allow it', async (t) => {
  const commit = { server: 'a', action: 'AdvanceCommitIndex', state: state('Leader', 2, 2) }
  for (const safetyOnly of [false, true]) {
    const run = await checkedRunOf([...RUN.slice(0, 8), commit, ...RUN.slice(8)], { safetyOnly })
    t.deepEqual(findingsOf(run).violations, ['CommitQuorum at 9'])
    t.is(run.reorderedAt, undefined)
  }
})

test('a later write or a repeated request does not excuse an early acknowledgment without sent', async (t) => {
  const trace = STYLES['no sent']
  const [request, counts] = trace.slice(5, 7) as [TraceLine, TraceLine]
  const durable = (durableIndex: number) => ({ ...state('Follower', 1), durableIndex })
  const writing = { ...request, state: durable(0) }
  const written = { server: 'b', action: 'CompleteWrite', state: durable(1) }
  const cases = [
    [['AsynchronousStorage'], [writing, counts, written]],
    [['AsynchronousStorage'], [writing, counts, written, { ...request, state: durable(1) }]],
    [[], [{ ...request, state: state('Follower') }, counts, request]],
  ] as const
  for (const [options, lines] of cases)
    for (const order of [{}, { order: 'real-time' }])
      for (const safetyOnly of [false, true]) {
        const header = { ...trace[0], ...order, options }
        const run = await checkedRunOf([header, ...trace.slice(1, 5), ...lines], { safetyOnly })
        t.deepEqual([run.verdict, run.reorderedAt], ['failed', undefined])
      }
})

test('without sent, a response disproves a declared order, and a request puts it in doubt', async (t) => {
  const trace = declaring(STYLES['no sent'], { order: 'causal' })
  t.like(await checkedRunOf(swapped(trace, 9)), { verdict: 'passed', reorderedAt: { line: 9 } })
  for (const line of [2, 5, 8])
    t.like(await checkedRunOf(swapped(trace, line)), { verdict: 'inconclusive' })
})

test('without sent, an early leaderCommit in a declared order is inconclusive', async (t) => {
  const trace = declaring(STYLES['no sent'], { order: 'causal' })
  const [request] = replicate(3).slice(1)
  const message = { ...request?.message, entries: [] }
  const heartbeat = { server: 'b', message, state: state('Follower', 2, 2) }
  const { verdict, explanation } = await checkTrace(textOf(trace.toSpliced(9, 0, heartbeat)))
  t.is(verdict, 'inconclusive', explanation)
  t.regex(explanation, /:10: conformance: inconclusive \(suspected: [^]*Next: log "sent"\.\n/)
})

const STATES = REMOVALS.action(REMOVALS.sent(REMOVALS.message(RUN)))

test('a follower that has a term or an entry before its leader does not pass', async (t) => {
  const verdictWith = async (line: number, order: Partial<TraceHeader>) =>
    (await checkedRunOf(swapped(declaring(STATES, { ...order, options: [] }), line))).verdict
  const verdictsWith = (order: Partial<TraceHeader>) =>
    Promise.all([2, 5, 8].map((line) => verdictWith(line, order)))
  t.deepEqual(await verdictsWith({}), ['inconclusive', 'inconclusive', 'inconclusive'])
  t.deepEqual(await verdictsWith({ order: 'real-time' }), ['inconclusive', 'failed', 'failed'])
})

/** Server a wins and commits before b's lines are flushed. */
const BUFFERED = [1, 3, 4, 2, 6, 7, 5, 9, 8].map((k) => STATES[k] as TraceLine)
const IDLE = { server: 'c', state: { currentTerm: 0, role: 'Follower' } } as const

test('a buffered trace of states is blamed only for what holds in every order', async (t) => {
  const lines = [HEADER, IDLE, ...BUFFERED]
  const fixed = { ...HEADER, membership: 'fixed' }
  const lowersTerm = { server: 'b', state: { currentTerm: 0 } }
  const commitsAlone = [state('Leader', 3, 2), state('Leader', 3, 3)].map((each) => ({
    server: 'a',
    state: each,
  }))
  for (const safetyOnly of [false, true]) {
    const { verdict, explanation } = await checkTrace(textOf(lines), { safetyOnly })
    t.is(verdict, 'inconclusive', explanation)
    t.regex(
      explanation,
      /declare "order":"causal" if the lines are in order and "per-server" if not/,
    )
    t.regex(explanation, /:4: safety: inconclusive \(suspected: ElectionQuorum\)\n.*\n.*Evidence:/)
    t.notRegex(explanation, /Next:.*(voters|learners)/)
    const blamed = async (...more: readonly object[]) =>
      findingsOf(await checkedRunOf([fixed, ...lines.slice(1), ...more], { safetyOnly })).violations
    t.deepEqual(await blamed(lowersTerm), ['TermMonotonicity at 12'])
    t.deepEqual(await blamed(...commitsAlone), ['CommitQuorum at 13'])
  }
})

test('the advice for an unsettled order names only the fields that are missing', async (t) => {
  const trace = swapped(REMOVALS.action(REMOVALS.message(RUN)), 9)
  const { explanation } = await checkTrace(textOf(trace.toSpliced(1, 0, { ...IDLE, sent: [] })))
  t.regex(explanation, /Next: log "message", or declare/)
})

test('a long grouped trace of states needs no full search for its safety result', async (t) => {
  const rounds = Array.from({ length: 40 }, (_, k) => replicate(k + 3)).flat()
  const states = [...RUN.slice(1), ...rounds].map((line) => ({
    server: (line as TraceLine).server,
    state: (line as TraceLine).state,
  }))
  const trace = grouped([RUN[0], ...(states as TraceLine[])])
  let lines = 0
  const pause = (): undefined => void lines++
  t.is((await checkedRunOf(trace, { safetyOnly: true, pause })).verdict, 'passed')
  t.true(lines < states.length / 2, `the search read ${lines} lines`)
})

test('a membership change does not excuse a leader of three that commits entry 1 alone', async (t) => {
  const trace = declaring(STATES, { order: 'real-time', complete: ['steps'] })
    .slice(0, 7)
    .toSpliced(5, 1)
  for (const safetyOnly of [false, true])
    t.deepEqual(findingsOf(await checkedRunOf(trace, { safetyOnly })).violations, [
      'CommitQuorum at 6',
    ])
})

test('an early quorum in a trace of states is inconclusive, and fails in a declared order', async (t) => {
  const trace = declaring(STATES, { options: [], complete: ['steps'] })
  for (const safetyOnly of [false, true])
    for (const line of [3, 6, 9]) {
      const { verdict, explanation } = await checkTrace(textOf(swapped(trace, line)), {
        safetyOnly,
      })
      t.is(verdict, 'inconclusive', explanation)
      t.regex(explanation, /Next: log "message" and "sent", or declare "order"/)
      const declared = swapped(declaring(trace, { order: 'causal' }), line)
      t.is((await checkedRunOf(declared, { safetyOnly })).verdict, 'failed')
    }
})

test('a leader that commits a batch one entry at a time does not fail if its follower logs late', async (t) => {
  /** Leader a appends two entries and commits through `index`. Follower b receives both at once. */
  const batch = (last: number, index: number, isLate: boolean): readonly TraceLine[] => {
    const own = (action: 'ClientRequest' | 'HandleAppendEntriesResponse', commitIndex: number) =>
      ({ server: 'a', action, state: state('Leader', last, commitIndex) }) as const
    const response = own('HandleAppendEntriesResponse', index)
    const receive = {
      server: 'b',
      action: 'HandleAppendEntriesRequest',
      state: state('Follower', last, last - 2),
    } as const
    const acknowledged = isLate ? [response, receive] : [receive, response]
    return [
      own('ClientRequest', last - 2),
      ...acknowledged,
      own('HandleAppendEntriesResponse', last),
    ]
  }
  const verdictWith = async (...lines: readonly TraceLine[]) => {
    const election = REMOVALS.message(REMOVALS.sent(RUN)).slice(1, 4)
    const header = { ...HEADER, options: [], complete: ['steps'] }
    return (await checkedRunOf([header, ...election, ...lines])).verdict
  }
  t.is(await verdictWith(...batch(2, 1, false), ...batch(4, 3, false)), 'passed')
  t.is(await verdictWith(...batch(2, 2, false), ...batch(4, 4, true)), 'inconclusive')
  t.is(await verdictWith(...batch(2, 2, false), ...batch(4, 3, true)), 'inconclusive')
})

/** A correct trace of states. Its leader appends an entry on line 5, and on every third line after that. */
const LONG = declaring(
  REMOVALS.sent(REMOVALS.message([...RUN, ...range(3, 20).flatMap(replicate)])),
  { options: [] },
)

/** Returns `LONG` through the line after `number`, with those two lines exchanged. */
const endingInSwap = (number: number) => swapped(LONG, number).slice(0, number + 1)

test('the same swap is inconclusive wherever it is, and however often', async (t) => {
  const twice = swapped(LONG, 50).toSpliced(52, 2, ...LONG.slice(52, 54).reverse())
  for (const trace of [...[5, 50, 53, 54].map(endingInSwap), swapped(LONG, 53), twice])
    t.is((await checkedRunOf(trace)).verdict, 'inconclusive')
  const [header, ...lines] = endingInSwap(53)
  t.is((await checkedRunOf([{ ...header, order: 'per-server' }, ...lines])).verdict, 'passed')
})

test('a limit of the search does not turn a doubt about the order into a violation', async (t) => {
  const cases = [
    [swapped(declaring(LONG, { complete: ['steps'] }), 54).slice(0, 55), 'CommitQuorum'],
    [swapped(RUN, 9), 'AcknowledgedEntriesHeld'],
  ] as const
  for (const [trace, rule] of cases)
    for (const safetyOnly of [false, true])
      t.like(await checkedRunOf(trace, { perLine: 1, safetyOnly }), {
        verdict: 'inconclusive',
        safety: { violations: [], suspectedViolation: { rule } },
      })
})

test('a violation that holds in every order is certain even after a limit', async (t) => {
  const trace = declaring(STATES, { options: [], complete: ['steps'] }).toSpliced(8, 1)
  const run = await checkedRunOf(trace, { perLine: 1 })
  t.deepEqual(findingsOf(run).violations, ['CommitQuorum at 9'])
})

for (const name of ['late-unnamed-responses', 'late-surplus-response', 'late-commit-response'])
  test(`the correct run ${name} is inconclusive, although older responses match its early lines`, async (t) => {
    const run = await checkedRunOf(readLines(`test/check/runs/cases/evidence/${name}.ndjson`))
    t.is(run.verdict, 'inconclusive')
  })

test('a misplaced line does not let an early commit pass', async (t) => {
  const commit = { server: 'a', state: state('Leader', 2, 2) }
  const trace: HeaderAndLines = [
    RUN[0],
    ...(RUN.slice(1, 9).toSpliced(7, 0, commit) as TraceLine[]),
  ]
  // Line 2 receives a request early, and line 3 a response.
  for (const line of [2, 3])
    for (const safetyOnly of [false, true]) {
      const { verdict, explanation } = await checkTrace(textOf(swapped(trace, line)), {
        safetyOnly,
      })
      t.is(verdict, 'inconclusive', explanation)
      t.regex(
        explanation,
        /:9: safety: .*suspected: CommitQuorum[^]*Next: log the lines in causal order/,
      )
    }
})

test('a misplaced line does not let a stale value pass', async (t) => {
  const trace = readLines('test/check/runs/cases/evidence/stale-value.ndjson')
  const { verdict, safety } = await checkedRunOf(trace)
  t.is(verdict, 'failed')
  for (const line of [2, 3])
    for (const safetyOnly of [false, true])
      t.like(await checkedRunOf(swapped(trace, line), { safetyOnly }), {
        verdict: 'inconclusive',
        safety: { suspectedViolation: { rule: safety.violations[0]?.rule } },
      })
})

test('a misplaced line leaves the rules that need an order checked', async (t) => {
  const trace = declaring(RUN, { order: 'real-time' })
  const [ordered, late] = [await checkedRunOf(trace), await checkedRunOf(swapped(trace, 3))]
  t.deepEqual(late.safety.rules, ordered.safety.rules)
})

test('a trace of states fails if no later line supplies the quorum', async (t) => {
  const trace = declaring(STATES, { options: [], complete: ['steps'] })
  t.deepEqual(findingsOf(await checkedRunOf(trace.toSpliced(8, 1))).violations, [
    'CommitQuorum at 9',
  ])
})

test('a duplicate does not disprove a declared order', async (t) => {
  const trace = declaring(STYLES['no matchIndex'], { order: 'causal' })
  t.is((await checkedRunOf(swapped(trace, 9))).verdict, 'failed')
})

test('a message that no line sends fails an ordered file, even if it may end early', async (t) => {
  const run = await checkedRunOf([HEADER, ...RUN.slice(1).toSpliced(7, 1)])
  t.regex(failuresOf(run).join(), /^AppendEntriesResponse\.\S+ at 9$/)
  t.is(run.reorderedAt, undefined)
})

test('a misplaced line does not let a read pass that is stale in the declared order', async (t) => {
  const read = {
    server: 'c',
    reads: { begun: ['r'] },
    state: { currentTerm: 0, role: 'Follower', commitIndex: 0 },
  }
  const trace = swapped(declaring(RUN, { order: 'real-time' }), 9)
  const { verdict, explanation } = await checkTrace(
    textOf([...trace, read, { ...read, reads: { served: ['r'] } }]),
  )
  t.is(verdict, 'inconclusive')
  t.regex(explanation, /suspected: ReadFreshness[^]*Next: log the lines in real-time order/)
})

test('a file that is too long to keep in memory is reordered', async (t) => {
  const padded = RUN.map((line, k) => (k === 0 ? line : { ...line, note: 'x'.repeat(1 << 18) }))
  const run = await checkedRunOf(grouped([RUN[0], ...(padded.slice(1) as TraceLine[])]))
  t.like(run, { verdict: 'passed', safety: { events: RUN.length - 1 } })
})
