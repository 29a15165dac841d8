import test from 'ava'
import type { Divergence, Reason } from '../../src/check/reasons/Divergence.ts'
import { showDivergence, showReason } from '../../src/report/Divergence.ts'
import { describeDeviation } from '../../src/report/DivergenceSummary.ts'
import { sanitizeLines } from '../../src/report/Sanitize.ts'

const differences = [
  { field: 'currentTerm', expected: '1', observed: '2', direction: 'higher' },
] as const
const message = { type: 'RequestVoteRequest', source: 's1', dest: 's2' } as const
const MESSAGE = JSON.stringify(message)
const span = { file: 'spec/Restart.tla', line: 9, column: 6, endLine: 9, endColumn: 9 }

const other = { _tag: 'OtherState', actions: [], differences } as const
const wait = { server: 's2', line: 2, message, senderWaitsAt: { server: 's1', line: 3 } }

const reasons: readonly (readonly [Reason, string])[] = [
  [
    {
      _tag: 'NotEnabled',
      action: 'Restart("s1")',
      conjuncts: [
        { text: 'x = 1', span, values: [{ text: 'x', shown: '2' }] },
        { text: 'x[1]', span, values: [], error: 'not a function' },
      ],
    },
    `  Restart("s1") is not enabled:
      spec/Restart.tla:9:6: x = 1 is false (section 5.5 of the paper)
        x = 2
      spec/Restart.tla:9:6: x[1] cannot be evaluated: not a function (section 5.5 of the paper)
`,
  ],
  [
    { _tag: 'NeverSent', message },
    `  The received message was never sent:
      ${MESSAGE}
`,
  ],
  [
    { _tag: 'NeverSent', message, differences },
    `  The received message was never sent:
      ${MESSAGE}
  The closest message that s1 could have sent does not match in these fields:
      currentTerm: expected 1, observed 2
`,
  ],
  [
    {
      _tag: 'Circle',
      waits: [{ ...wait, wasSent: false, reasons: [], sentAt: { server: 's1', line: 4 } }],
    },
    `  The files cannot be merged because these lines depend on each other in a cycle:
      Line 2 of s2 receives a message that s1 sends only at its line 4, but it is blocked at its line 3:
        ${MESSAGE}
`,
  ],
  [
    { _tag: 'Circle', waits: [{ ...wait, wasSent: true, reasons: [other] }] },
    `  The files cannot be merged because these lines depend on each other in a cycle:
      Line 2 of s2 receives a message that s1 has already sent, but the line still does not match:
        ${MESSAGE}
        The logged state does not match the specification if no action is taken:
            currentTerm: expected 1, observed 2
`,
  ],
  [
    { _tag: 'NotAddressed', message },
    `  The received message is addressed to a different server:\n      ${MESSAGE}\n`,
  ],
  [
    { _tag: 'NotHandled', actions: ['Timeout', 'Restart'], message },
    `  The received message is not handled by Timeout or Restart:\n      ${MESSAGE}\n`,
  ],
  [
    {
      _tag: 'SendsOther',
      because: [],
      action: 'RequestVote',
      type: 'RequestVoteRequest',
      message: '[term |-> 1]',
      differences,
    },
    `  The line does not match the message that RequestVote sends in the specification:
      [term |-> 1]
      currentTerm: expected 1, observed 2
`,
  ],
  [
    { _tag: 'SendsMore', actions: [], observed: [message] },
    `  The line shows messages that no enabled action sends:\n      ${MESSAGE}\n`,
  ],
  [
    { _tag: 'SendsMore', actions: ['Timeout'], observed: [message] },
    `  The line shows messages that no enabled action sends after Timeout:\n      ${MESSAGE}\n`,
  ],
  [
    { _tag: 'OtherState', actions: [], differences },
    '  The logged state does not match the specification if no action is taken:\n      currentTerm: expected 1, observed 2\n',
  ],
  [
    { _tag: 'OtherState', actions: ['Timeout'], differences },
    '  The logged state does not match the specification after Timeout:\n      currentTerm: expected 1, observed 2\n',
  ],
]

for (const [k, [reason, expected]] of reasons.entries())
  test(`the verbose report explains reason ${k + 1} (${reason._tag})`, (t) => {
    t.is(sanitizeLines(showReason(reason)), expected)
  })

test('each reason is summarized in one sentence', (t) => {
  t.deepEqual(
    [...new Set(reasons.map(([reason]) => describeDeviation('s2', reason)))],
    [
      's2 took Restart, which is not enabled.',
      's2 received a RequestVoteRequest that no earlier line of s1 can have sent.',
      's2 received a RequestVoteRequest from s1 with currentTerm = 2 (expected 1).',
      's2 and its peers each received a message before it was sent (line 2 of s2).',
      's2 received a message that is addressed to another server.',
      's2 took Timeout, Restart, which does not handle a RequestVoteRequest.',
      's2 sent a RequestVoteRequest with currentTerm = 2 (expected 1).',
      's2 sent a RequestVoteRequest that no enabled action sends.',
      's2 has currentTerm = 2 (expected 1).',
      's2 has currentTerm = 2 (expected 1) after Timeout.',
    ],
  )
})

const shown = (given: Partial<Divergence>, verbose = true): string =>
  sanitizeLines(
    showDivergence(
      {
        line: 3,
        event: 2,
        server: 's1',
        fitting: 1,
        asAtStart: [],
        before: [['currentTerm', '1']],
        reasons: [other],
        unexplained: [{ name: 'Timeout.currentTerm-higher', reason: other }],
        ...given,
      },
      verbose,
    ),
  )

test('only the verbose report shows the reasons and the prior state', (t) => {
  t.regex(shown({}, false), /^s1 has currentTerm = 2 \(expected 1\)\.\nFigure 2: .*\n$/)
  t.is(
    shown({}),
    `${shown({}, false)}The logged state does not match the specification if no action is taken:
    currentTerm: expected 1, observed 2
State of s1 before this line:
    currentTerm = 1
`,
  )
})

test('a deviation shows the number of possible prior states, and no state for the header', (t) => {
  t.regex(
    shown({ fitting: 1_000 }),
    /\nState of s1 before this line \(one of 1,000 possible states\):\n/,
  )
  t.notRegex(shown({ event: 0, before: [], fitting: 0 }), /State of s1/)
})

test('variables at their initial values are counted, except for those that are always shown', (t) => {
  const before = [
    ['role', '"Follower"'],
    ['nextIndex', '1'],
    ['readIndex', '0'],
  ] as const
  t.true(
    shown({ before, asAtStart: ['role', 'readIndex'] }).endsWith(`
    role = "Follower"
    nextIndex = 1
    (1 other variable at its initial value)
`),
  )
})
