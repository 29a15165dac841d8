/** Tests a run of raft-rs 0.7.0 in which every server rejects the committed removal of s3, at index 2. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../../src/report/checkTrace.ts'
import { checkedRunOf } from '../TestTraces.ts'

const TRACE = readFileSync('test/check/runs/cases/rejected-change.ndjson', 'utf8')
const REJECTION = '"rejectedChanges":[{"index":2,"term":1}],'

/** Returns the trace after editing the lines of one server. */
const editing = (server: string, edit: (lines: string) => string): string =>
  TRACE.split('\n')
    .map((line) => (line.startsWith(`{"server":"${server}"`) ? edit(line) : line))
    .join('\n')

test('a rejected change acts as a command, even on a server that does not log the rejection', async (t) => {
  t.is(TRACE.split(REJECTION).length, 4)
  for (const trace of [TRACE, editing('s1', (line) => line.replace(REJECTION, ''))])
    t.is((await checkedRunOf(trace)).verdict, 'passed')
})

test('a change without effect fails unless a server logs its rejection', async (t) => {
  const { verdict, explanation } = await checkTrace(TRACE.replaceAll(REJECTION, ''))
  t.is(verdict, 'failed')
  t.regex(explanation, /If the application rejected that change, .*"rejectedChanges"/)
})

const rejecting = (element: string): string =>
  TRACE.replaceAll(REJECTION, `"rejectedChanges":[${element}],`)

test('a rejection that names the wrong entry is an input error', async (t) => {
  for (const [element, message] of [
    ['{"index":2,"term":9}', /lists .*index..:2,..term..:9}, but entry 2 has term 1/],
    ['{"index":1,"term":1}', /but entry 1 is a command or a no-op/],
    ['{"index":2,"term":1},{"index":3,"term":1}', /but entry 3 is a command or a no-op/],
  ] as const)
    await t.throwsAsync(checkedRunOf(rejecting(element)), { message })
})

test("a rejection is inconclusive if no leader's log shows its entry", async (t) => {
  const withoutTail = (text: string) => text.replaceAll(/"logTail":.*?"from":\d+},/g, '')
  const beyondLog = rejecting('{"index":7,"term":1}')
  for (const trace of [withoutTail(TRACE), editing('s1', withoutTail), beyondLog]) {
    const { verdict, explanation } = await checkTrace(trace)
    t.is(verdict, 'inconclusive', explanation)
    t.regex(
      explanation,
      /rejectedChanges lists {"index":[27],"term":1}[^]*Next: log state\.logTail/,
    )
    t.notRegex(explanation, /deviates|--accept/)
  }
})

test('a server that applies a change that the others reject fails', async (t) => {
  const applying = editing('s2', (line) =>
    /"lastApplied":[01],/.test(line)
      ? line
      : line.replace(REJECTION, '').replace('"voters":["s1","s2","s3"]', '"voters":["s1","s2"]'),
  )
  t.like(await checkedRunOf(applying), {
    verdict: 'failed',
    conformance: { conformance: 'deviates' },
  })
})

test('a partly rejected change is inconclusive, and the report says why', async (t) => {
  const partly = TRACE.replaceAll(REJECTION, REJECTION.replace('}', ',"partly":true}'))
  const { verdict, conformance } = await checkedRunOf(partly)
  t.is(verdict, 'inconclusive')
  t.regex(conformance?.stop?.reason ?? '', /rejects in part/)
})

test('a rejection is inconclusive unless changes take effect when they are applied', async (t) => {
  const undeclared = TRACE.replace(
    '"membership":"on-apply"',
    '"options":["LeaderNoOp","SingleServerChanges","ConfigurationAppliedLate"]',
  )
  const { verdict, conformance } = await checkedRunOf(undeclared)
  t.is(verdict, 'inconclusive')
  t.regex(conformance?.stop?.remedy ?? '', /on-apply/)
})
