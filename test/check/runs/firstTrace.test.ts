/** Tests the reports on traces that were logged without reading the reference. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { checkFiles, traceOf } from '../../cli/check/RunCheck.ts'
import { checkedRunOf, failuresOf } from '../TestTraces.ts'

const read = (name: string) => readFileSync(`test/check/cases/first-trace/${name}.ndjson`, 'utf8')
const reportOn = async (trace: string) => (await checkTrace(trace)).explanation

test('a request to oneself is a deviation', async (t) => {
  t.deepEqual(failuresOf(await checkedRunOf(read('request-to-itself'))), [
    'AppendEntries.disabled at 3',
  ])
})

test('ConfigurationAppliedLate is suggested, unless the header rules it out', async (t) => {
  const trace = read('applied-late')
  t.regex(await reportOn(trace), /may use ConfigurationAppliedLate/)
  const onAppend = await checkTrace(trace.replace('"accept":[]', '"membership":"on-append"'))
  t.is(onAppend.verdict, 'failed')
  t.notRegex(onAppend.explanation, /Declaring/)
})

test('the summary does not offer --accept for runs that lack an option', async (t) => {
  const trace = read('applied-late')
  const { code, stdout } = await checkFiles(
    { 'a.ndjson': trace, 'b.ndjson': trace },
    '--separate-runs',
  )
  t.is(code, 1)
  t.notRegex(stdout, /runs deviate\./)
})

test('different digests get the advice on an apply thread', async (t) => {
  t.regex(await reportOn(read('async-digest')), /read lastApplied and the digest together/)
})

const NEGATIVE = /logs -1 for an empty log\.\n.*Log its index and term as 0/
const timeout = { server: 's1', action: 'Timeout' }
const request = { type: 'RequestVoteRequest', dest: 's2' }

const EMPTY_LOGS = {
  lastLogIndex: { state: { lastLogIndex: -1 } },
  lastLogTerm: { state: { lastLogIndex: 0, lastLogTerm: -1 } },
  commitIndex: { state: { commitIndex: -1 } },
  lastApplied: { state: { lastApplied: -1 } },
  'the term alone': { state: { log: [], lastLogTerm: -1 } },
  'a request': { sent: [{ ...request, lastLogIndex: -1, lastLogTerm: -1 }] },
}

for (const [name, fields] of Object.entries(EMPTY_LOGS))
  test(`-1 in ${name} gets advice instead of --accept`, async (t) => {
    const { verdict, explanation } = await checkTrace(traceOf([{ ...timeout, ...fields }]))
    t.is(verdict, 'failed')
    t.regex(explanation, NEGATIVE)
    t.notRegex(explanation, /--accept/)
  })

test('-1 gets advice even if an earlier state has no index', async (t) => {
  const lines = [{ currentTerm: 1 }, { lastLogIndex: -1 }].map((state) => ({ ...timeout, state }))
  t.regex(await reportOn(traceOf(lines)), NEGATIVE)
})

test('a nextIndex that has fallen to 0 is not called a logging mistake', async (t) => {
  const sent = [{ type: 'AppendEntriesRequest', dest: 's2', prevLogIndex: -1, prevLogTerm: -1 }]
  const report = await reportOn(
    traceOf([{ ...timeout, sent }], { servers: ['s1', 's2'], initialVoters: ['s1'] }),
  )
  t.regex(report, /conformance: deviates/)
  t.notRegex(report, NEGATIVE)
})

test('-1 after a correct start is not called a logging mistake', async (t) => {
  const lines = [0, -1].map((lastLogIndex) => ({ ...timeout, state: { lastLogIndex } }))
  const report = await reportOn(traceOf(lines))
  t.regex(report, /expected at least 0/)
  t.notRegex(report, NEGATIVE)
})

test('-1 does not explain a term that decreases', async (t) => {
  const lines = [2, 1].map((currentTerm) => ({
    server: 's1',
    state: { currentTerm, lastLogIndex: -1 },
  }))
  const report = await reportOn(traceOf(lines))
  t.regex(report, /violates TermMonotonicity/)
  t.notRegex(report, NEGATIVE)
})

test('-1 explains a wrong commit as an index, but not as a term', async (t) => {
  const lines = (lastLogIndex: number) => [
    { ...timeout, state: { currentTerm: 1, role: 'Candidate', lastLogIndex, lastLogTerm: -1 } },
    {
      server: 's2',
      message: { ...request, source: 's1', term: 1 },
      state: { currentTerm: 1, votedFor: 's1' },
    },
    {
      server: 's1',
      message: { type: 'RequestVoteResponse', source: 's2', term: 1, voteGranted: true },
      state: { currentTerm: 1, role: 'Leader' },
    },
    {
      server: 's1',
      action: 'ClientRequest',
      state: { currentTerm: 1, role: 'Leader', lastLogIndex: 1, lastLogTerm: 1, commitIndex: 1 },
    },
  ]
  const header = { complete: ['steps', 'received'] }
  const withTerm = await reportOn(traceOf(lines(0), header))
  t.regex(withTerm, /violates CommitQuorum/)
  t.notRegex(withTerm, NEGATIVE)
  t.regex(await reportOn(traceOf(lines(-1), header)), NEGATIVE)
})
