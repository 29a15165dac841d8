import test from 'ava'
import { checkedRunToJson, type ReportedRun, showCheckedRun } from '../../src/report/Check.ts'
import { sanitizeLines } from '../../src/report/Sanitize.ts'
import { RUNS, traceOf } from '../cli/check/RunCheck.ts'
import { checkedRun } from './checkedRun.ts'

const conforming = await checkedRun(traceOf(RUNS.conforming))

const coverage = {
  actions: { Timeout: 2 },
  actionsNeverTaken: ['Restart'],
  fields: { 'state.role': 1, 'message.term': 1200 },
  fieldsNeverObserved: ['state.log', 'state.votedFor', 'sent.type', 'sent.term'],
}

const conformance = {
  conformance: 'conforms',
  deviations: [],
  coverage,
  messagesBeforeTrace: 0,
  partialSteps: 0,
  mostStates: 1,
} as const

const shown = (given: Partial<ReportedRun>, verbose = true): string =>
  sanitizeLines(showCheckedRun({ ...conforming, conformance, ...given }, verbose))

test('the default report of a conforming run has two verdicts and the missing fields', (t) => {
  t.regex(
    shown({}, false),
    /^run\.ndjson: safety: no violation found in 3 events\n( {2}.*, so .*\n){2} {2}.* not logged\. .*If lines omit .*--verbose says why\)\nrun\.ndjson: conformance: conforms\n$/,
  )
})

test('the verbose report lists the options and the compared and unobserved fields', (t) => {
  const text = shown({
    header: { ...conforming.header, options: ['LeaderNoOp', 'ConflictHint'] },
    messages: { count: 2, bytes: 127 },
    seconds: 0.003,
  })
  t.is(
    text.slice(text.indexOf('conforms\n')),
    `conforms
  options         LeaderNoOp, ConflictHint
  actions         Timeout 2
  never taken     Restart
  compared        state: role 1
                  message: term 1,200
  never observed  state: log, votedFor
                  sent: all fields
  2 messages tracked, 64 bytes each; 1,000 lines/s
`,
  )
})

test('the verbose report lists the aspects that were not checked', (t) => {
  const header = { ...conforming.header, options: ['Compaction', 'LeaseRead'] } as const
  const actions = { Restart: 1, ServeLeaseRead: 2 }
  const countUnchecked = (given: Partial<ReportedRun>) =>
    shown({
      ...given,
      conformance: { ...conformance, coverage: { ...coverage, actions } },
    }).match(/^ {2}not checked/gm)?.length
  t.is(countUnchecked({ header }), 2)
  t.is(countUnchecked({}), 1)
})

test('the report names the state of a lease only where the lease has it', (t) => {
  const header = { ...conforming.header, options: ['CheckQuorum', 'LeaseRead'] } as const
  const reportFor = (actions: Readonly<Record<string, number>>) =>
    shown({
      header,
      conformance: { ...conformance, coverage: { ...coverage, actions, fields: {} } },
    })
  t.regex(reportFor({ BeginReadRound: 1 }), /heardFromLeader is not.*\n.*leaseWindow is not logged/)
  t.notRegex(reportFor({ ServeLeaseRead: 1 }), /leaseWindow is not logged/)
})

test('the report mentions messages sent before the trace, interrupted steps and an incomplete last line', (t) => {
  const given = {
    tornLines: [{ file: 'run.ndjson', line: 4 }],
    conformance: { ...conformance, messagesBeforeTrace: 3, partialSteps: 2 },
  }
  t.true(
    shown(given, false).endsWith(`
  Assumed to have been sent before the trace began: 3 received messages
  Not covered by the safety proof: 2 steps with a crash or a lost disk
  run.ndjson:4 is incomplete and was ignored.
`),
  )
})

test('an inconclusive search names the limit that was reached and the next step', (t) => {
  const stop = {
    server: 's1',
    line: 7,
    reason: 'reached the limit of 10 states',
    remedy: 'log more',
  }
  t.true(
    shown({ conformance: { ...conformance, conformance: 'inconclusive', stop } }).startsWith(`\
run.ndjson:7: conformance: inconclusive
  The search stopped at run.ndjson:7: reached the limit of 10 states.
  Next: log more.
run.ndjson: safety: `),
  )
})

test('a violation is shown with the earlier line that it conflicts with', async (t) => {
  t.regex(
    sanitizeLines(showCheckedRun(await checkedRun(traceOf(RUNS.lostVote)))),
    /\n {2}Evidence:\n {4}line 3: s2 receives RequestVoteRequest from s1: currentTerm=1 votedFor=s1\n {4}line 5: s2 Restart: currentTerm=1 votedFor=null\n/,
  )
})

test('the JSON output combines the verdicts, findings, options, and statistics', async (t) => {
  const checked = await checkedRun(traceOf(RUNS.lostVote), { waive: ['VoteRetention'] })
  t.like(checkedRunToJson({ ...checked, seconds: 0.002 }), {
    file: 'run.ndjson',
    verdict: 'failed',
    safety: 'violates',
    conformance: 'deviates',
    violations: [{ rule: 'VoteRetention', kind: 'precaution', waived: true }],
    deviations: [
      {
        name: 'Restart.votedFor-cleared',
        kind: 'unexplained',
        accepted: false,
        first: { file: 'run.ndjson', line: 5, server: 's2' },
      },
    ],
    options: [],
    events: 4,
    seconds: 0.002,
  })
})
