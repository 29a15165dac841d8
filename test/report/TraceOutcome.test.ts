import test from 'ava'
import { annotationsOf, summaryOf } from '../../src/report/GitHub.ts'
import { junitOf } from '../../src/report/Junit.ts'
import { outcomeOf, unusable, type TraceOutcome } from '../../src/report/TraceOutcome.ts'
import { RUNS, traceOf } from '../cli/check/RunCheck.ts'
import { checkedRun } from './checkedRun.ts'

const outcomeFor = async (...args: Parameters<typeof checkedRun>) =>
  outcomeOf({ ...(await checkedRun(...args)), seconds: 0.5 })

const passed = await outcomeFor(traceOf(RUNS.conforming))
const failed = await outcomeFor(traceOf(RUNS.twoLeaders), { safetyOnly: true })
const inconclusive = await outcomeFor(traceOf([{ server: 's1', state: { currentTerm: 1 } }]), {
  perLine: 1,
})
const broken = unusable('no.ndjson', undefined, 'no such file or directory; check the path')

test('an outcome has the location, the headline, and the full report', (t) => {
  const { text, ...rest } = failed
  t.deepEqual(rest, {
    name: 'run.ndjson',
    file: 'run.ndjson',
    line: 5,
    verdict: 'failed',
    rank: 0,
    headline: 'safety: violates ElectionSafety',
    events: 4,
    seconds: 0.5,
  })
  t.true(text[0] === 'run.ndjson:5: safety: violates ElectionSafety')
  t.is(passed.headline, 'safety: no violation found in 3 events; conformance: conforms')
  t.is(inconclusive.headline, 'conformance: inconclusive; safety: no violation found in 1 event')
})

test('in JUnit XML, a failed trace is a failure and an inconclusive or unusable trace is an error', (t) => {
  const xml = junitOf('raft-conformance', [passed, failed, inconclusive, broken])
  const shape = xml.replace(/>[^<\n][^<]*<\//g, '>...</').split('\n')
  t.deepEqual(shape, [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites tests="4" failures="1" errors="2">',
    '  <testsuite name="raft-conformance" tests="4" failures="1" errors="2" skipped="0">',
    '    <testcase classname="check" name="run.ndjson" time="0.500"><system-out>...</system-out></testcase>',
    '    <testcase classname="check" name="run.ndjson" time="0.500"><failure message="safety: violates ElectionSafety" type="failed">...</failure></testcase>',
    '    <testcase classname="check" name="run.ndjson" time="0.500"><error message="conformance: inconclusive; safety: no violation found in 1 event" type="inconclusive">...</error></testcase>',
    '    <testcase classname="check" name="no.ndjson" time="0.000"><error message="unusable: no such file or directory; check the path" type="unusable">...</error></testcase>',
    '  </testsuite>',
    '</testsuites>',
    '',
  ])
})

const annotationOf = (outcome: TraceOutcome, path: string | undefined) =>
  annotationsOf([outcome], () => path)

test('an annotation includes the location and escapes special characters', (t) => {
  const outcome: TraceOutcome = { ...failed, text: ['a%b\r', 'c::d,e'] }
  t.is(
    annotationOf(outcome, 'a,b:c%.ndjson'),
    '::error file=a%2Cb%3Ac%25.ndjson,line=5,title=raft-conformance%3A failed::a%25b\\u000d%0Ac::d,e\n',
  )
  t.is(annotationOf(passed, 'run.ndjson'), '')
})

test('an inconclusive trace is annotated as a warning, and standard input has no location', (t) => {
  t.true(
    annotationOf(inconclusive, 'run.ndjson').startsWith('::warning file=run.ndjson,line=2,title='),
  )
  t.is(
    annotationOf(broken, undefined),
    '::error title=raft-conformance%3A unusable::no such file or directory; check the path\n',
  )
})

test('an annotation truncates a long explanation', (t) => {
  const text = Array.from({ length: 20 }, () => 'x'.repeat(1_000_000))
  t.true(annotationOf({ ...failed, text }, undefined).length < 5_000)
})

test('only the ten most serious errors and warnings are annotated, and the rest are counted', (t) => {
  const empty: TraceOutcome = { ...inconclusive, verdict: 'empty' }
  const many = (outcome: TraceOutcome) => Array.from({ length: 9 }, () => outcome)
  const outcomes = [empty, broken, passed, inconclusive, failed].flatMap(many)
  const lines = annotationsOf(outcomes, () => undefined).split('\n')
  t.deepEqual(
    lines.slice(0, 20).map((line) => /^::(\w+) .*?%3A (\w+)::/.exec(line)?.slice(1).join(' ')),
    [
      ...many(failed).map(() => 'error failed'),
      'error unusable',
      ...many(inconclusive).map(() => 'warning inconclusive'),
      'warning empty',
    ],
  )
  t.deepEqual(lines.slice(20), [
    '16 more results not annotated, because GitHub shows only 10 errors and 10 warnings',
    '',
  ])
})

test('the job summary counts the verdicts and lists failures first', (t) => {
  t.is(
    summaryOf([passed, { ...failed, text: ['why'] }]),
    `### Raft traces: 1 failed, 1 passed

| trace | verdict | events |
|---|---|---:|
| run.ndjson:5 | safety: violates ElectionSafety | 4 |
| run.ndjson | safety: no violation found in 3 events; conformance: conforms | 3 |

#### run.ndjson:5

\`\`\`text
why
\`\`\`

`,
  )
})

test('trace content cannot inject Markdown, HTML, or new lines into the job summary', (t) => {
  const evil = '```\n<img src=x onerror=alert(1)> | `` [a](b)'
  const lines = summaryOf([{ ...failed, file: evil, headline: evil, text: [evil] }]).split('\n')
  const place = String.raw`\`\`\`\\u000a\<img src=x onerror=alert\(1\)\> \| \`\` \[a\]\(b\)`
  t.is(lines[4], `| ${place}:5 | ${place} | 4 |`)
  t.deepEqual(lines.slice(6), [
    `#### ${place}:5`,
    '',
    '````text',
    '```\\u000a<img src=x onerror=alert(1)> | `` [a](b)',
    '````',
    '',
    '',
  ])
})

test('the job summary for many traces stays under the 1 MiB limit', (t) => {
  const text = Array.from({ length: 1_000 }, () => 'x'.repeat(10_000))
  const summary = summaryOf(Array.from({ length: 5_000 }, () => ({ ...failed, text })))
  t.true(summary.length < 1 << 20)
  t.true(summary.includes('\nand 4,900 more traces\n'))
})
