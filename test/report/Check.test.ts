import test from 'ava'
import type { Divergence, Reason } from '../../src/check/reasons/Divergence.ts'
import { checkedTraceToJson, showCheckedTrace, type CheckedTrace } from '../../src/report/Check.ts'
import { printed } from '../../src/report/Printed.ts'

const shown = (trace: CheckedTrace): string => printed(showCheckedTrace(trace))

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

const COSTS = '  0 messages sent, 0 bytes each; 1,000 lines/s\n'

test('a trace that conforms says what was compared and what never was', (t) => {
  t.is(shown(trace), `run.ndjson: conforms, 2 events${REPORT}\n${COSTS}`)
})

test('where no property was evaluated, only that is said', (t) => {
  const properties = { ElectionSafety: 0, LogMatching: 0 }
  const text = shown({ ...trace, report: { ...trace.report, properties } })
  t.true(text.includes('all fields\n  not evaluated   ElectionSafety, LogMatching\n'))
})

test('a verdict names the options under which it holds', (t) => {
  const says = (...options: readonly string[]) => shown({ ...trace, options }).split('\n')[0]
  t.is(says('PreVote'), 'run.ndjson: conforms, 2 events, with the option PreVote')
  t.is(
    says('LeaderNoOp', 'ConflictHint'),
    'run.ndjson: conforms, 2 events, with the options LeaderNoOp, ConflictHint',
  )
})

test('what a run leaves open is told, where it conforms', (t) => {
  const options = ['Compaction', 'LeaseRead']
  const actions = { Restart: 1, ServeLeaseRead: 2 }
  const report = { ...trace.report, coverage: { ...coverage, actions } }
  const openIn = (told: Partial<CheckedTrace>): number =>
    shown({ ...trace, report, ...told }).split('not judged').length - 1
  t.is(openIn({ options }), 3)
  t.is(openIn({}), 1)
  t.is(openIn({ options, verdict: { verdict: 'undecided', server: 's1', line: 2, limit: '' } }), 0)
  const fields = { 'state.heardFromLeader': 1 }
  t.is(openIn({ options, report: { ...report, coverage: { ...coverage, actions, fields } } }), 2)
})

test('messages without a known send, and a line that was cut off, are told', (t) => {
  const text = shown({
    ...trace,
    tornLine: 4,
    report: { ...trace.report, unchecked: 3, messages: { count: 2, bytes: 127 } },
  })
  t.true(
    text.endsWith(`
  3 messages received without a known send
  line 4 is cut off and was left out
  2 messages sent, 64 bytes each; 1,000 lines/s
`),
  )
})

test('a limit is undecided and is named', (t) => {
  const verdict = { verdict: 'undecided', server: 's1', line: 7, limit: '10 states' } as const
  t.regex(
    shown({ ...trace, verdict }),
    /^run\.ndjson:7: undecided, the limit of 10 states was reached\n/,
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

test('a divergence is a line, an event, a server and its state before', (t) => {
  t.true(
    shown(diverging({})).startsWith(`\
run.ndjson:3: differs from the paper at event 1,002, on server s1
  The state of s1 before the line:
      currentTerm = 1${REPORT}`),
  )
})

test('of a state that is one of several that fit, or of none at all, no more is said', (t) => {
  t.regex(
    shown(diverging({ fitting: 1_000 })),
    /\n {2}The state of s1 before the line, one of 1,000 that fit:\n {6}currentTerm = 1\n/,
  )
  t.notRegex(shown(diverging({ event: 0, before: [], fitting: 0 })), /The state of s1/)
})

test('of the state before, what is as at the start is counted, but for what all want to know', (t) => {
  const before = [
    ['role', '"Follower"'],
    ['nextIndex', '1'],
    ['readIndex', '0'],
  ] as const
  t.true(
    shown(diverging({ before, asAtStart: ['role', 'readIndex'] })).includes(`
      role = "Follower"
      nextIndex = 1
      and 1 variable as at the start
`),
  )
})

test('a broken property is named, with the line that it depends on if there is one', (t) => {
  const property = { property: 'ElectionSafety', because: 'two lead term 1' } as const
  t.regex(
    shown(diverging({ property })),
    /: breaks ElectionSafety at event .*\n {2}two lead term 1\.\n/,
  )
  t.regex(
    shown(diverging({ property: { ...property, earlier: { server: 's2', line: 2 } } })),
    /\n {2}two lead term 1 \(line 2, of s2\)\.\n/,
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
      spec/Restart.tla:9:6: x[1] is not a function (section 5.5 of the paper)
`,
  ],
  [
    { _tag: 'NeverSent', message },
    `  The message received was never sent:
      ${MESSAGE}
  If it was: is a line of its sender missing, or written too late?
`,
  ],
  [
    { _tag: 'NeverSent', message, differences },
    `  The message received was never sent:
      ${MESSAGE}
  What s1 could send so far differs from it:
      currentTerm: expected 1, observed 2
`,
  ],
  [
    {
      _tag: 'Circle',
      waits: [{ ...wait, wasSent: false, reasons: [], sentAt: { server: 's1', line: 4 } }],
    },
    `  No server can go on, since each of these lines waits for another:
      s2 received at its line 2 what s1 sends at its line 4, after its line 3:
        ${MESSAGE}
`,
  ],
  [
    { _tag: 'Circle', waits: [{ ...wait, wasSent: true, reasons: [other] }] },
    `  No server can go on, since each of these lines waits for another:
      s2 received at its line 2 what s1 had sent, but that does not explain the line:
        ${MESSAGE}
        Without any action the state differs:
            currentTerm: expected 1, observed 2
`,
  ],
  [
    { _tag: 'NotAddressed', message },
    `  The message received is to another server:\n      ${MESSAGE}\n`,
  ],
  [
    { _tag: 'NotHandled', actions: ['Timeout', 'Restart'], message },
    `  The line received a message, but Timeout, Restart does not handle it:\n      ${MESSAGE}\n`,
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
    `  RequestVote sends what the line does not have:
      [term |-> 1]
      currentTerm: expected 1, observed 2
`,
  ],
  [
    { _tag: 'SendsMore', actions: [], observed: [message] },
    `  Nothing enabled here sends:\n      ${MESSAGE}\n`,
  ],
  [
    { _tag: 'SendsMore', actions: ['Timeout'], observed: [message] },
    `  Nothing enabled after Timeout sends:\n      ${MESSAGE}\n`,
  ],
  [
    { _tag: 'OtherState', actions: [], differences },
    '  Without any action the state differs:\n      currentTerm: expected 1, observed 2\n',
  ],
  [
    { _tag: 'OtherState', actions: ['Timeout'], differences },
    '  After Timeout the state differs:\n      currentTerm: expected 1, observed 2\n',
  ],
]

for (const [k, [reason, expected]] of reasons.entries())
  test(`reason ${k + 1}, ${reason._tag}, is said in words`, (t) => {
    const behindTheRule = explained(reason).replace(/ {2}Figure 2: .*\n/, '')
    t.true(behindTheRule.includes(`on server s1\n${expected}  The state of s1`))
  })

test('as data: verdict, options and report in one record', (t) => {
  t.like(checkedTraceToJson(diverging({})), {
    file: 'run.ndjson',
    verdict: 'diverges',
    divergence,
    options: [],
    events: 2,
    seconds: 0.002,
  })
})
