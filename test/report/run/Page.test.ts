/** Tests the markup of the HTML report. Browser tests cover its layout and navigation. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { CheckedRun, RunOptions } from '../../../src/check/runs/checkRun.ts'
import type { RecentHistory, RecentStep, ServerSummary } from '../../../src/check/RecentHistory.ts'
import { runPage } from '../../../src/report/run/Page.ts'
import { summarize } from '../../../src/report/Summary.ts'
import { RUNS, traceOf } from '../../cli/check/RunCheck.ts'
import { checkedRun } from '../checkedRun.ts'

const server: ServerSummary = {
  variables: {
    currentTerm: '1',
    role: '"Follower"',
    log: '<<>>',
    commitIndex: '0',
    readRound: '0',
  },
  currentTerm: 1,
  role: 'Follower',
  commitIndex: 0,
  votes: 0,
  lastEntries: [],
  entriesBefore: 0,
  unsure: [],
  sureUpTo: 0,
}
const grown: ServerSummary = {
  variables: { ...server.variables, log: '<<... 10 entries, e>>', commitIndex: '11' },
  currentTerm: 1,
  role: 'Follower',
  commitIndex: 11,
  votes: 0,
  entriesBefore: 8,
  unsure: [],
  sureUpTo: 12,
  lastEntries: [1, 1, 2, 2].map((term) => ({ term, value: 'x' })),
}

const step = (line: number, id: string, given: Partial<RecentStep> = {}): RecentStep => ({
  line,
  server: id,
  actions: ['UpdateTerm', 'HandleAppendEntriesRequest'],
  tried: [],
  deviations: [],
  logged: `{"server":"${id}"}`,
  before: server,
  after: server,
  states: 1,
  ...given,
})

const { after: _, ...deviatingStep } = step(7, 's1', { actions: ['AdvanceCommitIndex'] })

const recent: RecentHistory = {
  servers: ['s1', 's2', 's3'],
  steps: [
    step(4, 's2', { after: grown }),
    step(5, 's1', { actions: ['Restart'], states: 3 }),
    step(6, 's1', { actions: ['BecomeLeader'] }),
    deviatingStep,
  ],
  messages: [
    { type: 'AppendEntriesRequest', from: 's1', to: 's2', receivedAt: 0 },
    { type: 'AppendEntriesResponse', from: 's2', to: 's1', sentAt: 0, receivedAt: 2 },
    { type: 'AppendEntriesResponse', from: 's2', to: 's3', sentAt: 0 },
  ],
  now: { s1: server, s2: grown, s3: server },
}

const FIGURE_8 = await checkedRun(
  readFileSync('traces/examples/old-term-committed.ndjson', 'utf8'),
  {
    collect: ['recent'],
  },
)
const conforming = await checkedRun(traceOf(RUNS.conforming))

/** Returns the page for a checked run, with its own steps unless it recorded none. */
const pageOf = (checked: CheckedRun, shown: RecentHistory = checked.recent ?? recent): string =>
  runPage(checked, shown, summarize([checked], { unusable: [], empty: [] }))

const pageOfTrace = async (text: string, options: RunOptions = {}): Promise<string> =>
  pageOf(await checkedRun(text, { collect: ['recent'], ...options }))

/** Returns the text content of each element that has the given class. */
const textsOf = (page: string, className: string): readonly string[] =>
  [
    ...page.matchAll(
      new RegExp(`class="${className}"[^>]*>(.*?)</(?:em|code|p|span|pre|h1)>`, 'gs'),
    ),
  ].map(([, text = '']) => text.replace(/<[^>]*>/g, ''))

const dotsOf = (page: string): readonly string[] => page.match(/(?<=<circle class=")\w+/g) ?? []

test('the failing step shows the violation in its row and the false conjunct in its panel', (t) => {
  const page = pageOf(FIGURE_8)
  t.regex(page, /<h1 class="verdict failed">run\.ndjson:25: safety: violates CommitOwnTerm<\/h1>/)
  t.regex(page, /<em class="failed">✕ safety: violates CommitOwnTerm<\/em>/)
  t.deepEqual(textsOf(page, 'false'), ['TermAt(i, N) = currentTerm[i]'])
  t.regex(
    textsOf(page, 'place').join(),
    /^A condition of AdvanceCommitIndex, at spec\/Commitment\.tla:\d+:\d+ \(sections 5\.3 and 5\.4\.2 of the paper\)$/,
  )
  t.notRegex(page, /not shown/)
  t.regex(pageOf(FIGURE_8, recent), /20 other steps are not shown\./)
})

test("a step's row shows its actions, its changed variables, and the end of a changed log", (t) => {
  const page = pageOf(conforming)
  t.deepEqual(textsOf(page, 'actions'), [
    'HandleAppendEntriesRequest',
    'Restart',
    'BecomeLeader',
    'AdvanceCommitIndex',
  ])
  t.deepEqual(textsOf(page, 'received'), ['from s1', 'from s2'])
  t.regex(
    page,
    /log <span class="log"><i>9 …<\/i><b class="t1 c">1<\/b><b class="t2 c">2<\/b><b class="t2">2<\/b>/,
  )
  t.regex(page, /<span class="change">commit 11<\/span>/)
  const unsure = step(4, 's2', { after: { ...grown, sureUpTo: 11 } })
  t.regex(
    pageOf(conforming, { ...recent, steps: [unsure] }),
    /<b class="t2 c">2<\/b><b class="t0">\?<\/b>/,
  )
})

test("the table of servers aligns their logs by index, and shows each one's last entry", (t) => {
  const logOf = (entriesBefore: number, terms: readonly number[]): ServerSummary => ({
    ...server,
    entriesBefore,
    sureUpTo: entriesBefore + terms.length,
    lastEntries: terms.map((term) => ({ term, value: 'x' })),
  })
  const now = {
    s2: logOf(7, [3, 4, 4, 4, 4, 4, 4, 5]),
    s3: logOf(0, [1, 2]),
    s4: logOf(5, []),
    s5: server,
  }
  const steps = [step(2, 's1', { after: logOf(8, [4, 4, 4, 4, 4, 4, 5, 6]) })]
  const page = pageOf(conforming, {
    servers: ['s1', ...Object.keys(now)],
    steps,
    messages: [],
    now,
  })
  const rows = /<table class="servers.*?<\/table>/s.exec(page)?.[0].match(/<tr.*?<\/tr>/gs)
  t.deepEqual(
    rows?.map((row) => row.replace(/<\/t[dh]>/g, '|').replace(/<[^>]*>/g, '')),
    [
      'server|role|term|commit|2|5|9|10|11|12|13|14|15|16|',
      's1|Follower|1|0|…|…|4|4|4|4|4|4|5|6|',
      's2|Follower|1|0|…|…|4|4|4|4|4|4|5||',
      's3|Follower|1|0|2||||||||||',
      's4|Follower|1|0|…|…|||||||||',
      's5|Follower|1|0|||||||||||',
    ],
  )
})

test('the sequence diagram marks delivered messages, lost messages, and downtime', (t) => {
  const page = pageOf(conforming)
  t.deepEqual(
    [...page.matchAll(/<path class="(message[^"]*|down)"/g)].map(([, name]) => name),
    ['down', 'message of0', 'message of0 of2', 'message of0 lost'],
  )
  t.deepEqual(dotsOf(page), ['dot', 'restart', 'dot', 'dot'])
})

test('the sequence diagram marks a violation and a failing deviation, but no accepted one', async (t) => {
  const wrongLines = async (trace: string, accept: readonly string[] = []) =>
    dotsOf(await pageOfTrace(trace, { accept })).flatMap((dot, k) => (dot === 'wrong' ? k + 2 : []))
  const staleRead = readFileSync('traces/monitor/unsafe/stale-read-after-reelection.ndjson', 'utf8')
  t.deepEqual(await wrongLines(staleRead), [17])
  t.deepEqual(await wrongLines(traceOf(RUNS.unexplained)), [5])
  t.deepEqual(await wrongLines(traceOf(RUNS.unexplained), ['Timeout.votedFor-cleared']), [])
})

test('values that the trace does not determine appear as question marks', async (t) => {
  const trace = readFileSync('traces/monitor/inconclusive/server-field-only.ndjson', 'utf8')
  const panel = (await pageOfTrace(trace)).split('aria-label="Line 4"')[1] ?? ''
  t.regex(panel, />s1<\/th><td>\?<\/td><td class="number">\?</)
  t.regex(panel, />currentTerm<\/th><td>\?</)
})

const FAILURES = [
  [
    'a mismatched field',
    RUNS.unexplained,
    'conformance: deviates (unexplained: Timeout.votedFor-cleared)',
    /^s3 has votedFor = null \(expected &quot;s3&quot;\)/,
  ],
  [
    'a suspicious deviation',
    RUNS.suspicious,
    'conformance: deviates (suspicious: terms-skipped)',
    /^s3 has currentTerm = 7 \(expected 1\)/,
  ],
  [
    'a message that was never sent',
    RUNS.conforming.slice(1, 2),
    'conformance: deviates (unexplained: RequestVoteRequest.never-sent)',
    /^s2 received a RequestVoteRequest that no earlier line/,
  ],
  ['a violated property', RUNS.twoLeaders, 'safety: violates ElectionSafety', /are both leaders/],
  [
    'a benign deviation in strict mode',
    RUNS.benign,
    'conformance: deviates (benign: request-rejected)',
    /^A server denies a vote/,
  ],
] as const

for (const [name, lines, summary, sentence] of FAILURES)
  test(`the row and the panel of a failing step explain ${name}`, async (t) => {
    const page = await pageOfTrace(traceOf(lines), { strict: true })
    t.true(page.includes(`<em class="failed">✕ ${summary}</em>`))
    t.regex(textsOf(page, 'property')[0] ?? '', sentence)
  })

const example = (name: string): string => readFileSync(`traces/examples/${name}.ndjson`, 'utf8')

const SECOND_VOTE = [
  { server: 's1', action: 'Timeout' },
  { server: 's2', action: 'Timeout' },
  {
    server: 's2',
    message: { type: 'RequestVoteRequest', source: 's1', term: 1 },
    sent: [{ type: 'RequestVoteResponse', dest: 's1', term: 1, voteGranted: true }],
  },
] as const

for (const [name, trace, condition, value] of [
  [
    'a disabled action',
    example('old-term-committed'),
    'TermAt(i, N) = currentTerm[i]',
    'currentTerm[i] = 3',
  ],
  [
    'a disabled action that the line does not name',
    example('old-term-committed').replace(/0\}\}\n.*"AdvanceCommitIndex".*/, '1}}'),
    'TermAt(i, N) = currentTerm[i]',
    'currentTerm[i] = 3',
  ],
  [
    'a second vote',
    traceOf(SECOND_VOTE),
    'votedFor[i] \\in {Nil, m.source}',
    'votedFor[i] = &quot;s2&quot;',
  ],
  [
    'a message that was never sent',
    traceOf([{ server: 's2', message: { type: 'RequestVoteRequest', source: 's1', term: 1 } }]),
    'm \\in DOMAIN messages',
    'm = {"dest":"s2","type":"RequestVoteRequest","source":"s1","term":1}'.replaceAll(
      '"',
      '&quot;',
    ),
  ],
  ['a wrong value', traceOf(RUNS.suspicious), 'currentTerm = 1', 'currentTerm = 7'],
] as const)
  test(`the explanation of ${name} starts with the false condition and its values`, async (t) => {
    const page = await pageOfTrace(trace)
    t.regex(page, /<div class="explanation"><div class="condition">/)
    t.is(textsOf(page, 'false')[0], condition)
    t.true(textsOf(page, 'value').includes(value))
  })

const TWO_CAUSES = readFileSync('traces/deviations/leader-truncates-log-and-votes.ndjson', 'utf8')

test('the explanation covers only the deviation that its headline names', async (t) => {
  t.deepEqual(textsOf(await pageOfTrace(TWO_CAUSES), 'false'), ['votedFor = null'])
  const page = await pageOfTrace(TWO_CAUSES, { accept: ['HandleRequestVoteRequest.votedFor-set'] })
  t.deepEqual(textsOf(page, 'false'), ['lastLogIndex = 2'])
  t.regex(textsOf(page, 'property').join('\n'), /^s1 has lastLogIndex = 1 .*\n.* only appends .*$/)
})

test('a violation leads with the condition that caused it, and not with its consequences', async (t) => {
  const trace = readFileSync('traces/monitor/unsafe/nats-removed-voter.ndjson', 'utf8')
  for (const accept of [[], ['HandleRequestVoteResponse.role-Leader']])
    t.deepEqual(textsOf(await pageOfTrace(trace, { accept }), 'false'), [
      'Cardinality(servers \\cap voters) * 2 &gt; Cardinality(voters)',
    ])
})

test('a violation does not lead with a message that was never sent', async (t) => {
  const message = { type: 'RequestVoteRequest', source: 's1', term: 1 }
  const trace = traceOf([
    { server: 's2', state: { currentTerm: 5 } },
    { server: 's2', message, state: { currentTerm: 1 } },
  ])
  t.deepEqual(textsOf(await pageOfTrace(trace), 'false'), [])
})

test("a violation does not lead with a deviation's expected value, which would read as its rule", async (t) => {
  const page = await pageOfTrace(example('follower-commits-too-far'))
  t.deepEqual(textsOf(page, 'false'), [])
})

test('long server names do not hide the values in the evidence or in a message', async (t) => {
  const suffix = '.raft-headless.production-eu-west-1.svc.cluster.local:2380'.repeat(2)
  const message = { type: 'RequestVoteRequest', source: 's1', term: 1 }
  for (const [trace, className] of [
    [example('follower-commits-too-far'), 'reason'],
    [traceOf([{ server: 's2', message }]), 'value'],
  ] as const) {
    const page = await pageOfTrace(trace.replace(/"(s\d)"/g, `"$1${suffix}"`))
    t.is(
      textsOf(page, className)[0]?.replaceAll(suffix, ''),
      textsOf(await pageOfTrace(trace), className)[0] ?? '',
    )
  }
})

test('a long message that was never sent is abbreviated', async (t) => {
  const entries = Array.from({ length: 64 }, () => ({ term: 1, value: 'x' }))
  const message = { type: 'AppendEntriesRequest', source: 's1', term: 1, entries }
  const [value = ''] = textsOf(await pageOfTrace(traceOf([{ server: 's2', message }])), 'value')
  t.regex(value.replaceAll('&quot;', '"'), /^m = .{200} \.\.\.$/)
})

test('an expectation in words is not shown as an equation', async (t) => {
  const trace = traceOf([{ server: 's1', action: 'Timeout', state: { commitIndex: -1 } }])
  t.deepEqual(textsOf(await pageOfTrace(trace), 'false'), ['commitIndex: at least 0'])
})

test('the detail panel shows the number of possible states if there are several', (t) => {
  const page = pageOf(conforming)
  t.is(page.match(/after this line \(one of 3 possible states\)/g)?.length, 1)
})

test('the page for an inconclusive run shows the limit at the line that reached it', async (t) => {
  const page = await pageOfTrace(traceOf(RUNS.conforming), { perLine: 1 })
  t.regex(page, /<h1 class="verdict inconclusive">/)
  t.regex(
    page,
    /<em class="inconclusive">\? conformance: inconclusive<\/em>.*reached the limit of 1 action instance/s,
  )
})

test('the page for a search that stopped shows the suspected deviation', (t) => {
  const { conformance } = FIGURE_8
  if (conformance === undefined) throw new Error('expected a deviation')
  const stop = { server: 's1', line: 7, reason: 'a limit', remedy: 'log more' }
  const suspected = { deviations: [], suspectedDeviations: conformance.deviations, stop }
  const page = pageOf({
    ...conforming,
    conformance: { ...conformance, conformance: 'inconclusive', ...suspected },
  })
  t.regex(page, /<h3>conformance: inconclusive \(suspected: AdvanceCommitIndex/)
  t.regex(textsOf(page, 'reason').join(), /TermAt\(i, N\) = currentTerm\[i\] is false.*log more/s)
})

test('a violation in the header is shown above the list of steps', async (t) => {
  const holding = (value: string) => ({
    currentTerm: 1,
    role: 'Follower',
    log: [{ term: 1, value }],
  })
  const initial = { s1: holding('x'), s2: holding('y') }
  const page = await pageOfTrace(traceOf([{ server: 's3', action: 'Timeout' }], { initial }))
  t.regex(page, /<div class="explanation">.*<h3>safety: violates LogMatching.*<main>/s)
  t.notRegex(page, /<em |not shown/)
})

test('the page renders for a conforming run, even if it has no steps', (t) => {
  const page = pageOf(conforming)
  t.deepEqual(textsOf(page, 'verdict passed'), [
    'run.ndjson: safety: no violation found in 3 events',
    'run.ndjson: conformance: conforms',
  ])
  t.notRegex(page, /class="explanation"/)
  t.regex(pageOf(conforming, { ...recent, steps: [], messages: [] }), /<ol class="steps"><\/ol>/)
})

test('the page blocks scripts and external resources and escapes trace content', async (t) => {
  const evil = '</style></script><script>alert(1)</script><img src=x onerror=alert(2)>'
  const page = pageOf(
    await checkedRun(traceOf([{ server: evil, action: 'BecomeLeader' }], { servers: [evil] })),
    {
      ...recent,
      servers: [evil],
      steps: [
        step(7, evil, {
          logged: evil,
          before: { ...server, role: evil, variables: { role: evil } },
        }),
      ],
      messages: [{ type: evil, from: evil, to: evil, receivedAt: 0 }],
      now: {},
    },
  )
  t.true(
    page.includes(`content="default-src &apos;none&apos;; style-src &apos;unsafe-inline&apos;"`),
  )
  t.notRegex(page, /<script|<img|<\/style>.*<\/style>/s)
})
