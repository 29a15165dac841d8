/** What stands on the page of a run; how it looks and is gone through is tested in a browser. */
import test from 'ava'
import type { Verdict } from '../../../src/check/Checker.ts'
import type { Divergence, Reason } from '../../../src/check/reasons/Divergence.ts'
import type { Recent, RecentStep, ShownServer } from '../../../src/check/Recent.ts'
import { runPage } from '../../../src/report/run/Page.ts'

const server: ShownServer = {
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
const grown: ShownServer = {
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

const { after: _, ...refused } = step(7, 's1', { actions: ['AdvanceCommitIndex'] })

const recent: Recent = {
  servers: ['s1', 's2', 's3'],
  steps: [
    step(4, 's2', { after: grown }),
    step(5, 's1', { actions: ['Restart'], states: 3 }),
    step(6, 's1', { actions: ['BecomeLeader'] }),
    refused,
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

const pageOf = (verdict: Verdict, shown: Recent = recent, events = 106): string =>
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

/** The text of each element with this class, without the elements in it. */
const textsOf = (page: string, className: string): readonly string[] =>
  [
    ...page.matchAll(
      new RegExp(`class="${className}"[^>]*>(.*?)</(?:em|code|p|span|pre|h1)>`, 'gs'),
    ),
  ].map(([, text = '']) => text.replace(/<[^>]*>/g, ''))

test('the diverging step bears the conjunct that is false, in its row and in its details', (t) => {
  const page = pageOf(diverges())
  t.regex(
    page,
    /<h1 class="diverges">run\.ndjson:7 differs from the paper at event 106, on server s1<\/h1>/,
  )
  t.regex(page, /<em>✗ x &lt; 1 is false<\/em>/)
  t.deepEqual(textsOf(page, 'false'), ['x &lt; 1'])
  t.deepEqual(textsOf(page, 'place'), [
    'spec/Commitment.tla:13:6 (section 5.3 and 5.4.2 of the paper)',
  ])
  t.regex(page, /102 steps before these are not shown; they conform\./)
})

test('a row tells what was done and what it changed, a log by its end', (t) => {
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

test('the picture has an arrow for what arrived, a stub for what did not, and the time of a crash', (t) => {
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
    'a difference',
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
    'a message',
    { reasons: [{ _tag: 'NeverSent', message: { term: 1 } }] },
    'The message received was never sent: {&quot;term&quot;:1}',
  ],
  [
    'a broken property',
    { reasons: [], property: { property: 'ElectionSafety', because: 'two lead' } },
    'breaks ElectionSafety',
  ],
  ['nothing that is known', { reasons: [] }, 'diverges'],
]
for (const [name, given, said] of reasons)
  test(`the row of a diverging step says in short: ${name}`, (t) => {
    t.true(pageOf(diverges(given)).includes(`<em>✗ ${said}</em>`))
  })

test('a state that is only one of those that fit is said to be so', (t) => {
  const page = pageOf(diverges())
  t.is(page.match(/after the line \(one of 3 states that fit what was logged\)/g)?.length, 1)
})

test('an undecided run says which limit was reached, and what came nearest', (t) => {
  const undecided = { verdict: 'undecided', server: 's1', line: 7, limit: '10 states' } as const
  t.regex(
    pageOf(undecided),
    /<em>✗ undecided<\/em>.*Undecided: the limit of 10 states was reached\./s,
  )
  const page = pageOf({ ...undecided, server: 's1', nearest: divergence })
  t.deepEqual(textsOf(page, 'false'), ['x &lt; 1'])
  t.notRegex(pageOf({ ...undecided, server: 's2' }), /<em>/)
})

test('a divergence that is of no step is told above all steps', (t) => {
  const page = pageOf(diverges({ line: 1, event: 0 }), recent, 0)
  t.regex(page, /<div class="explanation">.*<main>/s)
  t.notRegex(page, /<em>|before these are not shown/)
})

test('of a run that conforms the end is shown, and without any step there is a page as well', (t) => {
  const conforms = { verdict: 'conforms' } as const
  const page = pageOf(conforms)
  t.regex(page, /<h1 class="conforms">run\.ndjson conforms, 106 events<\/h1>/)
  t.notRegex(page, /class="explanation"/)
  t.regex(pageOf(conforms, { ...recent, steps: [], messages: [] }), /<ol class="steps"><\/ol>/)
})

test('nothing on the page can run or load, and no text becomes markup', (t) => {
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
