import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

const sample = readFileSync('integrations/starter/raft-traces/sample.ndjson', 'utf8')

test('checkTrace returns conforms and a coverage report for a valid trace', async (t) => {
  const { explanation, ...checked } = await checkTrace(sample)
  t.deepEqual(checked, { verdict: 'conforms' })
  t.regex(explanation, /^trace: conforms, \d+ events\n {2}actions/)
  t.notRegex(explanation, /lines\/s/)
})

test('checkTrace returns the line and the reason for a divergence', async (t) => {
  const bug = readFileSync('traces/examples/old-term-committed.ndjson', 'utf8')
  const { explanation, ...checked } = await checkTrace(bug)
  t.deepEqual(checked, { verdict: 'diverges', line: 25 })
  t.regex(explanation, /spec\/Commitment\.tla:\d+:\d+: TermAt\(i, N\) = currentTerm\[i\] is false/)
})

test('checkTrace ignores an incomplete last line and says so', async (t) => {
  const { verdict, explanation } = await checkTrace(sample.trimEnd().slice(0, -5))
  t.is(verdict, 'conforms')
  t.regex(explanation, /line \d+ is incomplete and was ignored/)
})

test('checkTrace returns unusable for input that is not a valid trace', async (t) => {
  const [header = '', second = ''] = sample.split('\n')
  for (const [text, checked] of [
    ['', { verdict: 'unusable' }],
    ['{"format":"other"}', { verdict: 'unusable', line: 1 }],
    [`${header}\n`, { verdict: 'unusable' }],
    [`${header}\n${second.slice(0, 9)}`, { verdict: 'unusable' }],
    [`${header}\n${second}\nno \u001b[31mJSON\n`, { verdict: 'unusable', line: 3 }],
  ] as const) {
    const { explanation, ...rest } = await checkTrace(text)
    t.deepEqual(rest, checked, explanation)
    t.notRegex(explanation, /\u001b/)
  }
})
