/** Tests that a failure is doubted only on evidence, and that the report still shows the finding. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkedRunToJson } from '../../../src/report/Check.ts'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { slowTest } from '../../Sweep.ts'
import { checkedRunOf } from '../TestTraces.ts'
import { readLines } from './Removals.ts'

const fileOf = (name: string): string => `test/check/runs/cases/evidence/${name}.ndjson`
const caseNamed = (name: string): string => readFileSync(fileOf(name), 'utf8')

for (const [name, rule] of [
  ['order-self-elected', 'ElectionQuorum'],
  ['order-commit-alone', 'CommitQuorum'],
] as const)
  test(`${name} is faulty in every order, and violates ${rule}`, async (t) => {
    for (const safetyOnly of [false, true]) {
      const { verdict, explanation } = await checkTrace(caseNamed(name), { safetyOnly })
      t.is(verdict, 'failed')
      t.regex(explanation, new RegExp(`^trace:\\d+: safety: violates ${rule}\n`))
    }
  })

test('a violation that another order avoids is shown with its evidence, and then the remedy', async (t) => {
  for (const safetyOnly of [false, true]) {
    const result = await checkTrace(caseNamed('control-late-lines'), { safetyOnly })
    t.like(result, { verdict: 'inconclusive', safety: 'inconclusive', line: 23 })
    t.regex(
      result.explanation,
      /^trace:23: safety: inconclusive \(suspected: CommitQuorum\)\n.*not a quorum.*\n {2}Evidence:\n(.*line \d+: s\d: role=.*\n)+.*out of order\.\n {2}Next: log "message" and "sent"/,
    )
  }
})

test('the JSON of an inconclusive run has its suspected findings apart from the proved ones', async (t) => {
  const json = checkedRunToJson(await checkedRunOf(caseNamed('control-late-lines')))
  t.like(json, { violations: [], deviations: [], suspectedViolation: { rule: 'CommitQuorum' } })
  t.like(json.suspectedDeviations?.[0], {
    name: 'Timeout.votedFor-different',
    first: { file: 'trace', line: 11 },
  })
})

test('a doubt of the search appears under conformance', async (t) => {
  const result = await checkTrace(caseNamed('doubt-under-safety'))
  t.like(result, { verdict: 'inconclusive', safety: 'no violation found', line: 6 })
  t.regex(
    result.explanation,
    /^trace:6: conformance: inconclusive \(suspected: HandleAppendEntriesRequest\.log-longer\)\n {2}s3 has lastLogIndex = 1 \(expected 0\)[^]*\n {2}Next: log "message"/,
  )
})

test('a lost write fails, and the report names asynchronous storage second', async (t) => {
  const { verdict, explanation } = await checkTrace(caseNamed('unpersisted-append'))
  t.is(verdict, 'failed')
  t.regex(explanation, /entry 1 = absent[^]*If this is not a bug, .* may use AsynchronousStorage/)
})

test('an acknowledgment in a later step shows asynchronous storage', async (t) => {
  const run = await checkedRunOf(caseNamed('asynchronous-without-actions'))
  t.is(run.verdict, 'passed')
  t.true(run.header.options?.includes('AsynchronousStorage'))
})

test('a repeated acknowledgment does not show asynchronous storage', async (t) => {
  const trace = readLines('test/check/cases/omitted-field-guessed/base.ndjson')
  const [{ options: _options, ...header }, ...lines] = trace
  const { server, sent } = lines.findLast((line) => line.sent?.[0]?.success) ?? {}
  t.truthy(sent)
  const run = await checkedRunOf([header, ...lines, { server, sent }])
  t.falsy(run.header.options?.includes('AsynchronousStorage'))
})

test('no omitted message gives a follower an entry that its leader never had', async (t) => {
  const result = await checkTrace(caseNamed('duplicate-entry'))
  t.like(result, { verdict: 'failed', line: 8 })
})

test('an omitted matchIndex excuses only a commit that the responses can have acknowledged', async (t) => {
  const trace = readLines(fileOf('sparse-correct'), 147)
  t.like(await checkedRunOf(trace), {
    verdict: 'inconclusive',
    conformance: { stop: { line: 148, remedy: 'log "matchIndex" in each AppendEntriesResponse' } },
  })
  // Line 146 is the leader's only response from b, without which two of five servers have acknowledged.
  t.is((await checkedRunOf(trace.toSpliced(145, 1))).verdict, 'failed')
})

test('an omitted matchIndex excuses a commit only if nextIndex has moved freely before it', async (t) => {
  // The leader sends s3 both entries again at line 32, so the response of s3 at line 28 acknowledged neither.
  const trace = readLines(fileOf('minority-without-match-index'))
  const request = { type: 'AppendEntriesRequest', dest: 's2', prevLogIndex: 2, entries: [] }
  const pipelined = { server: 's1', action: 'AppendEntries', sent: [request] }
  t.is((await checkedRunOf(trace)).verdict, 'failed')
  t.is((await checkedRunOf([...trace, pipelined])).verdict, 'failed')
  t.is(
    (await checkedRunOf([...trace.slice(0, 32), pipelined, ...trace.slice(32)])).verdict,
    'inconclusive',
  )
})

test('a follower that outgrows its leader fails even without lastLogTerm', async (t) => {
  const text = caseNamed('duplicate-entry').replaceAll(/,"lastLogTerm":\d/g, '')
  t.like(await checkTrace(text), { verdict: 'failed', line: 8 })
})

test('a bug in a file with late lines is blamed instead of the late lines', async (t) => {
  const result = await checkTrace(caseNamed('late-lines-and-lost-log'))
  t.like(result, { verdict: 'failed', safety: 'inconclusive', line: 28 })
  t.regex(
    result.explanation,
    /^trace:28: conformance: deviates \(unexplained: Restart\.log-shorter/,
  )
})

slowTest('a grouped file has the same safety result with and without the search', async (t) => {
  for (const name of ['grouped-half-quorum', 'grouped-late-responses'])
    for (const safetyOnly of [false, true])
      t.is((await checkTrace(caseNamed(name), { safetyOnly })).safety, 'no violation found', name)
})

test('a late acknowledgment does not excuse the loss of the acknowledged entries', async (t) => {
  const text = caseNamed('late-acknowledgment-lost')
  const declared = text.replace('"servers"', '"options":["AsynchronousStorage"],$&')
  t.like(await checkTrace(declared), { verdict: 'failed', line: 23 })
})

test('asynchronous storage is not inferred if it would hide the loss of an acknowledged entry', async (t) => {
  // Without its responses, the leader shows nothing that the follower's acknowledgment must have covered.
  const trace = readLines(fileOf('late-acknowledgment-lost'))
  const run = await checkedRunOf([...trace.slice(0, 10), ...trace.slice(-1)])
  t.like(run, { verdict: 'failed', undeclaredOption: 'AsynchronousStorage' })
})

test('an inferred option needs no more fields in the initial states', async (t) => {
  const run = await checkedRunOf(caseNamed('late-acknowledgment-initial'))
  t.is(run.verdict, 'passed')
  t.true(run.header.options?.includes('AsynchronousStorage'))
})

test('a late acknowledgment does not override a declared "on-apply" membership', async (t) => {
  const run = await checkedRunOf(caseNamed('late-acknowledgment-on-apply'))
  t.is(run.verdict, 'failed')
  t.true(run.header.options?.includes('ConfigurationAppliedLate'))
})

test('an omitted message excuses nothing if every send is logged', async (t) => {
  const result = await checkTrace(caseNamed('late-line-and-stale-append'))
  t.like(result, { verdict: 'failed', line: 16 })
})
