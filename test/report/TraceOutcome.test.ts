import test from 'ava'
import type { CheckedTrace } from '../../src/report/Check.ts'
import { annotationOf, summaryOf } from '../../src/report/GitHub.ts'
import { junitOf } from '../../src/report/Junit.ts'
import {
  junitCaseOf,
  outcomeOf,
  unusable,
  type TraceOutcome,
} from '../../src/report/TraceOutcome.ts'

const checked = (verdict: CheckedTrace['verdict']): CheckedTrace => ({
  file: 'run.ndjson',
  options: [],
  verdict,
  report: {
    events: 6,
    coverage: { actions: {}, actionsNeverTaken: [], fields: {}, fieldsNeverObserved: [] },
    properties: {},
    unchecked: 0,
    mostStates: 1,
    messages: { count: 0, bytes: 0 },
  },
  seconds: 0.5,
})

const conforming = outcomeOf(checked({ verdict: 'conforms' }))
const diverging = outcomeOf(
  checked({
    verdict: 'diverges',
    divergence: {
      line: 7,
      event: 6,
      server: 's1',
      before: [],
      fitting: 1,
      asAtStart: [],
      reasons: [],
    },
  }),
)
const undecided = outcomeOf(
  checked({ verdict: 'undecided', server: 's1', line: 3, limit: 'reached the limit of 10 states' }),
)
const broken = unusable('no.ndjson', undefined, 'no such file or directory; check the path')

test('an outcome has the location, the headline, and the full report', (t) => {
  const { text, ...rest } = diverging
  t.deepEqual(rest, {
    file: 'run.ndjson',
    line: 7,
    verdict: 'diverges',
    headline: 'differs from the paper at event 6, on server s1',
    events: 6,
    seconds: 0.5,
  })
  t.true(text[0] === 'run.ndjson:7: differs from the paper at event 6, on server s1')
  t.is(conforming.headline, 'conforms, 6 events')
  t.is(undecided.headline, 'undecided: reached the limit of 10 states')
})

test('in JUnit XML, a divergence is a failure and an inconclusive or unusable trace is an error', (t) => {
  const xml = junitOf(
    'raft-conformance',
    [conforming, diverging, undecided, broken].map(junitCaseOf),
  )
  const shape = xml.replace(/>[^<\n][^<]*<\//g, '>...</').split('\n')
  t.deepEqual(shape, [
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<testsuites tests="4" failures="1" errors="2" skipped="0">',
    '  <testsuite name="raft-conformance" tests="4" failures="1" errors="2" skipped="0">',
    '    <testcase classname="check" name="run.ndjson" time="0.500"><system-out>...</system-out></testcase>',
    '    <testcase classname="check" name="run.ndjson" time="0.500"><failure message="differs from the paper at event 6, on server s1" type="diverges">...</failure></testcase>',
    '    <testcase classname="check" name="run.ndjson" time="0.500"><error message="undecided: reached the limit of 10 states" type="undecided">...</error></testcase>',
    '    <testcase classname="check" name="no.ndjson" time="0.000"><error message="unusable: no such file or directory; check the path" type="unusable">...</error></testcase>',
    '  </testsuite>',
    '</testsuites>',
    '',
  ])
})

test('an annotation includes the location and escapes special characters', (t) => {
  const outcome: TraceOutcome = { ...diverging, text: ['a%b\r', 'c::d,e'] }
  t.is(
    annotationOf(outcome, 'a,b:c%.ndjson'),
    '::error file=a%2Cb%3Ac%25.ndjson,line=7,title=raft-conformance%3A diverges::a%25b\\u000d%0Ac::d,e\n',
  )
  t.is(annotationOf(conforming, 'run.ndjson'), '')
})

test('an inconclusive trace is annotated as a warning, and standard input has no location', (t) => {
  t.true(
    annotationOf(undecided, 'run.ndjson').startsWith('::warning file=run.ndjson,line=3,title='),
  )
  t.is(
    annotationOf(broken, undefined),
    '::error title=raft-conformance%3A unusable::no such file or directory; check the path\n',
  )
})

test('an annotation truncates a long explanation', (t) => {
  const text = Array.from({ length: 20 }, () => 'x'.repeat(1_000_000))
  t.true(annotationOf({ ...diverging, text }, undefined).length < 5_000)
})

test('the job summary counts the verdicts and lists failures first', (t) => {
  t.is(
    summaryOf([conforming, { ...diverging, text: ['why'] }]),
    `### Raft traces: 1 diverges, 1 conforms

| trace | verdict | events |
|---|---|---:|
| run.ndjson:7 | differs from the paper at event 6, on server s1 | 6 |
| run.ndjson | conforms, 6 events | 6 |

#### run.ndjson:7

\`\`\`text
why
\`\`\`

`,
  )
})

test('trace content cannot inject Markdown, HTML, or new lines into the job summary', (t) => {
  const evil = '```\n<img src=x onerror=alert(1)> | `` [a](b)'
  const lines = summaryOf([{ ...diverging, file: evil, headline: evil, text: [evil] }]).split('\n')
  const place = String.raw`\`\`\`\\u000a\<img src=x onerror=alert\(1\)\> \| \`\` \[a\]\(b\)`
  t.is(lines[4], `| ${place}:7 | ${place} | 6 |`)
  t.deepEqual(lines.slice(6), [
    `#### ${place}:7`,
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
  const summary = summaryOf(Array.from({ length: 5_000 }, () => ({ ...diverging, text })))
  t.true(summary.length < 1 << 20)
  t.true(summary.includes('\nand 4,900 more traces\n'))
})
