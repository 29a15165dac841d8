import test from 'ava'
import type { Divergence, Reason } from '../../src/check/reasons/Divergence.ts'
import { checkedTraceToJson, showCheckedTrace, type CheckedTrace } from '../../src/report/Check.ts'
import { sanitizeLines } from '../../src/report/Sanitize.ts'

const shown = (trace: CheckedTrace): string => sanitizeLines(showCheckedTrace(trace))

const coverage = {
  actions: { Timeout: 2 },
  actionsNeverTaken: ['Restart'],
  fields: { 'state.role': 1, 'message.term': 1200 },
  fieldsNeverObserved: ['state.log', 'state.votedFor', 'sent.type', 'sent.term'],
}

const trace: CheckedTrace = {
  file: 'run.ndjson',
  options: [],
  verdict: { verdict: 'conforms' },
  report: {
    events: 2,
    coverage,
    properties: { ElectionSafety: 1, LogMatching: 0 },
    unchecked: 0,
    mostStates: 1,
    messages: { count: 0, bytes: 0 },
  },
  seconds: 0.002,
}

const REPORT = `
  actions         Timeout 2
  never taken     Restart
  compared        state: role 1
                  message: term 1,200
  never observed  state: log, votedFor
                  sent: all fields
  evaluated       ElectionSafety 1
  not evaluated   LogMatching`

const STATISTICS = '  0 messages tracked, 0 bytes each; 1,000 lines/s\n'

test('the report for a conforming trace lists the compared and unobserved fields', (t) => {
  t.is(shown(trace), `run.ndjson: conforms, 2 events${REPORT}\n${STATISTICS}`)
})

test('the report omits the evaluated row if no property was evaluated', (t) => {
  const properties = { ElectionSafety: 0, LogMatching: 0 }
  const text = shown({ ...trace, report: { ...trace.report, properties } })
  t.true(text.includes('all fields\n  not evaluated   ElectionSafety, LogMatching\n'))
})

test('the verdict names the Raft options that it assumes', (t) => {
  const headline = (...options: readonly string[]) => shown({ ...trace, options }).split('\n')[0]
  t.is(headline('PreVote'), 'run.ndjson: conforms, 2 events, with the option PreVote')
  t.is(
    headline('LeaderNoOp', 'ConflictHint'),
    'run.ndjson: conforms, 2 events, with the options LeaderNoOp, ConflictHint',
  )
})

test('only a conforming verdict lists the aspects that were not checked', (t) => {
  const options = ['Compaction', 'LeaseRead']
  const actions = { Restart: 1, ServeLeaseRead: 2 }
  const report = { ...trace.report, coverage: { ...coverage, actions } }
  const countUnchecked = (overrides: Partial<CheckedTrace>): number =>
    shown({ ...trace, report, ...overrides }).split('not checked').length - 1
  t.is(countUnchecked({ options }), 3)
  t.is(countUnchecked({}), 1)
  t.is(
    countUnchecked({
      options,
      verdict: { verdict: 'undecided', server: 's1', line: 2, limit: '' },
    }),
    0,
  )
  const fields = { 'state.heardFromLeader': 1 }
  t.is(
    countUnchecked({ options, report: { ...report, coverage: { ...coverage, actions, fields } } }),
    2,
  )
})

test('the report mentions messages sent before the trace and an incomplete last line', (t) => {
  const text = shown({
    ...trace,
    tornLine: 4,
    report: { ...trace.report, unchecked: 3, messages: { count: 2, bytes: 127 } },
  })
  t.true(
    text.endsWith(`
  3 received messages assumed to have been sent before the trace began
  line 4 is incomplete and was ignored
  2 messages tracked, 64 bytes each; 1,000 lines/s
`),
  )
})

test('an inconclusive verdict names the limit that was reached', (t) => {
  const verdict = {
    verdict: 'undecided',
    server: 's1',
    line: 7,
    limit: 'reached the limit of 10 states',
  } as const
  t.regex(
    shown({ ...trace, verdict }),
    /^run\.ndjson:7: undecided: reached the limit of 10 states\n/,
  )
})

const divergence: Divergence = {
  line: 3,
  event: 1002,
  server: 's1',
  before: [['currentTerm', '1']],
  fitting: 1,
  asAtStart: [],
  reasons: [],
}

const diverging = (given: Partial<Divergence>): CheckedTrace => ({
  ...trace,
  verdict: { verdict: 'diverges', divergence: { ...divergence, ...given } },
})

const explained = (reason: Reason): string => shown(diverging({ reasons: [reason] }))

test('a divergence shows the line, the event, the server, and the prior state', (t) => {
  t.true(
    shown(diverging({})).startsWith(`\
run.ndjson:3: differs from the paper at event 1,002, on server s1
  State of s1 before this line:
      currentTerm = 1${REPORT}`),
  )
})

test('a divergence shows the number of possible prior states, and no state for the header', (t) => {
  t.regex(
    shown(diverging({ fitting: 1_000 })),
    /\n {2}State of s1 before this line \(one of 1,000 possible states\):\n {6}currentTerm = 1\n/,
  )
  t.notRegex(shown(diverging({ event: 0, before: [], fitting: 0 })), /State of s1/)
})

test('variables at their initial values are counted, except for those that are always shown', (t) => {
  const before = [
    ['role', '"Follower"'],
    ['nextIndex', '1'],
    ['readIndex', '0'],
  ] as const
  t.true(
    shown(diverging({ before, asAtStart: ['role', 'readIndex'] })).includes(`
      role = "Follower"
      nextIndex = 1
      (1 other variable at its initial value)
`),
  )
})

test('a violated property is shown with the earlier line that it conflicts with', (t) => {
  const property = { property: 'ElectionSafety', because: 'term 1 has two leaders' } as const
  t.regex(
    shown(diverging({ property })),
    /: breaks ElectionSafety at event .*\n {2}term 1 has two leaders\.\n/,
  )
  t.regex(
    shown(diverging({ property: { ...property, earlier: { server: 's2', line: 2 } } })),
    /\n {2}term 1 has two leaders \(see line 2, server s2\)\.\n/,
  )
})

const message = { type: 'RequestVoteRequest', source: 's1', dest: 's2' } as const
const MESSAGE = JSON.stringify(message)
const differences = [{ field: 'currentTerm', expected: '1', observed: '2' }]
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
  If the message was sent, the sender's trace line may be missing or logged too late.
`,
  ],
  [
    { _tag: 'NeverSent', message, differences },
    `  The received message was never sent:
      ${MESSAGE}
  The closest message that s1 could have sent differs in these fields:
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
  test(`the report explains reason ${k + 1} (${reason._tag})`, (t) => {
    const withoutRule = explained(reason).replace(/ {2}Figure 2: .*\n/, '')
    t.true(withoutRule.includes(`on server s1\n${expected}  State of s1`))
  })

test('the JSON output combines the verdict, options, and statistics in one object', (t) => {
  t.like(checkedTraceToJson(diverging({})), {
    file: 'run.ndjson',
    verdict: 'diverges',
    divergence,
    options: [],
    events: 2,
    seconds: 0.002,
  })
})
