/** Tests the markup of the HTML report. Browser tests cover its layout and navigation. */
import test from 'ava'
import type { Verdict } from '../../../src/check/Verdict.ts'
import type { Divergence, Reason } from '../../../src/check/reasons/Divergence.ts'
import type { RecentHistory, RecentStep, ServerSummary } from '../../../src/check/RecentHistory.ts'
import { runPage } from '../../../src/report/run/Page.ts'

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
  ...{ votes: 0, lastEntries: [], entriesBefore: 0, unsure: [], sureUpTo: 0 },
}
const grown: ServerSummary = {
  variables: { ...server.variables, log: '<<... 10 entries, e>>', commitIndex: '11' },
  currentTerm: 1,
  role: 'Follower',
  commitIndex: 11,
  ...{ votes: 0, entriesBefore: 8, unsure: [], sureUpTo: 12 },
  lastEntries: [1, 1, 2, 2].map((term) => ({ term, value: 'x' })),
}

const step = (line: number, id: string, given: Partial<RecentStep> = {}): RecentStep => ({
  line,
  server: id,
  actions: ['UpdateTerm', 'HandleAppendEntriesRequest'],
  tried: [],
  logged: `{"server":"${id}"}`,
  before: server,
  after: server,
  states: 1,
  ...given,
})

const { after: _, ...divergentStep } = step(7, 's1', { actions: ['AdvanceCommitIndex'] })

const recent: RecentHistory = {
  servers: ['s1', 's2', 's3'],
  steps: [
    step(4, 's2', { after: grown }),
    step(5, 's1', { actions: ['Restart'], states: 3 }),
    step(6, 's1', { actions: ['BecomeLeader'] }),
    divergentStep,
  ],
  messages: [
    { type: 'AppendEntriesRequest', from: 's1', to: 's2', receivedAt: 0 },
    { type: 'AppendEntriesResponse', from: 's2', to: 's1', sentAt: 0, receivedAt: 2 },
    { type: 'AppendEntriesResponse', from: 's2', to: 's3', sentAt: 0 },
  ],
  now: { s1: server, s2: grown, s3: server },
}

const span = { file: 'spec/Commitment.tla', line: 13, column: 6, endLine: 13, endColumn: 9 }
const notEnabled: Reason = {
  _tag: 'NotEnabled',
  action: 'AdvanceCommitIndex("s1", 1)',
  conjuncts: [{ text: 'x < 1', span, values: [{ text: 'x', shown: '2' }] }],
}
const divergence: Divergence = {
  line: 7,
  event: 106,
  server: 's1',
  before: [],
  fitting: 1,
  asAtStart: [],
  reasons: [notEnabled],
}
const diverges = (given: Partial<Divergence> = {}): Verdict => ({
  verdict: 'diverges',
  divergence: { ...divergence, ...given },
})

const pageOf = (verdict: Verdict, shown: RecentHistory = recent, events = 106): string =>
  runPage(
    {
      ...{ file: 'run.ndjson', options: [], verdict, seconds: 1 },
      report: {
        events,
        coverage: { actions: {}, actionsNeverTaken: [], fields: {}, fieldsNeverObserved: [] },
        ...{ properties: {}, unchecked: 0, mostStates: 1, messages: { count: 0, bytes: 0 } },
      },
    },
    shown,
  )

/** Returns the text content of each element that has the given class. */
const textsOf = (page: string, className: string): readonly string[] =>
  [
    ...page.matchAll(
      new RegExp(`class="${className}"[^>]*>(.*?)</(?:em|code|p|span|pre|h1)>`, 'gs'),
    ),
  ].map(([, text = '']) => text.replace(/<[^>]*>/g, ''))

test('the divergent step shows the false conjunct in its row and its detail panel', (t) => {
  const page = pageOf(diverges())
  t.regex(
    page,
    /<h1 class="diverges">run\.ndjson:7 differs from the paper at event 106, on server s1<\/h1>/,
  )
  t.regex(page, /<em>✗ x &lt; 1 is false<\/em>/)
  t.deepEqual(textsOf(page, 'false'), ['x &lt; 1'])
  t.deepEqual(textsOf(page, 'place'), [
    'spec/Commitment.tla:13:6 (sections 5.3 and 5.4.2 of the paper)',
  ])
  t.regex(page, /102 earlier steps are not shown\./)
})

test("a step's row shows its actions, its changed variables, and the end of a changed log", (t) => {
  const page = pageOf(diverges())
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
    pageOf(diverges(), { ...recent, steps: [unsure] }),
    /<b class="t2 c">2<\/b><b class="t0">\?<\/b>/,
  )
})

test('the sequence diagram marks delivered messages, lost messages, and downtime', (t) => {
  const page = pageOf(diverges())
  t.deepEqual(
    [...page.matchAll(/<path class="(message[^"]*|down)"/g)].map(([, name]) => name),
    ['down', 'message of0', 'message of0 of2', 'message of0 lost'],
  )
  t.deepEqual(
    [...page.matchAll(/<circle class="(\w+) /g)].map(([, name]) => name),
    ['dot', 'restart', 'dot', 'wrong'],
  )
})

const reasons: readonly (readonly [string, Partial<Divergence>, string])[] = [
  [
    'a mismatched field',
    {
      reasons: [
        {
          _tag: 'OtherState',
          actions: ['Timeout'],
          differences: [{ field: 'commitIndex', expected: '0', observed: '1' }],
        },
      ],
    },
    'commitIndex: expected 0, observed 1',
  ],
  [
    'a message that was never sent',
    { reasons: [{ _tag: 'NeverSent', message: { term: 1 } }] },
    'The received message was never sent: {&quot;term&quot;:1}',
  ],
  [
    'a violated property',
    { reasons: [], property: { property: 'ElectionSafety', because: 'two leaders' } },
    'breaks ElectionSafety',
  ],
  ['a divergence without a reason', { reasons: [] }, 'diverges'],
]
for (const [name, given, summary] of reasons)
  test(`the row of a divergent step summarizes ${name}`, (t) => {
    t.true(pageOf(diverges(given)).includes(`<em>✗ ${summary}</em>`))
  })

test('the detail panel shows the number of possible states if there are several', (t) => {
  const page = pageOf(diverges())
  t.is(page.match(/after this line \(one of 3 possible states\)/g)?.length, 1)
})

test('the page for an inconclusive run shows the limit and the furthest merge attempt', (t) => {
  const undecided = {
    verdict: 'undecided',
    server: 's1',
    line: 7,
    limit: 'reached the limit of 10 states',
  } as const
  t.regex(pageOf(undecided), /<em>✗ undecided<\/em>.*Undecided: reached the limit of 10 states\./s)
  const page = pageOf({ ...undecided, server: 's1', nearest: divergence })
  t.deepEqual(textsOf(page, 'false'), ['x &lt; 1'])
  t.notRegex(pageOf({ ...undecided, server: 's2' }), /<em>/)
})

test('a divergence in the header is shown above the list of steps', (t) => {
  const page = pageOf(diverges({ line: 1, event: 0 }), recent, 0)
  t.regex(page, /<div class="explanation">.*<main>/s)
  t.notRegex(page, /<em>|earlier steps? \w+ not shown/)
})

test('the page renders for a conforming run, even if it has no steps', (t) => {
  const conforms = { verdict: 'conforms' } as const
  const page = pageOf(conforms)
  t.regex(page, /<h1 class="conforms">run\.ndjson conforms, 106 events<\/h1>/)
  t.notRegex(page, /class="explanation"/)
  t.regex(pageOf(conforms, { ...recent, steps: [], messages: [] }), /<ol class="steps"><\/ol>/)
})

test('the page blocks scripts and external resources and escapes trace content', (t) => {
  const evil = '</style></script><script>alert(1)</script><img src=x onerror=alert(2)>'
  const page = pageOf(diverges({ server: evil }), {
    ...recent,
    servers: [evil],
    steps: [
      step(7, evil, { logged: evil, before: { ...server, role: evil, variables: { role: evil } } }),
    ],
    messages: [{ type: evil, from: evil, to: evil, receivedAt: 0 }],
    now: {},
  })
  t.true(
    page.includes(`content="default-src &apos;none&apos;; style-src &apos;unsafe-inline&apos;"`),
  )
  t.notRegex(page, /<script|<img|<\/style>.*<\/style>/s)
})
