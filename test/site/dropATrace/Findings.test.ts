import { readFileSync } from 'node:fs'
import test from 'ava'
import { findingsOf } from '../../../docs/site/dropATrace/Findings.ts'
import { drawnRunOf } from './checkOnSite.ts'

test('a violation is shown with its witness lines, and the deviation with only its headline', async (t) => {
  const run = await drawnRunOf(readFileSync('traces/examples/old-term-committed.ndjson', 'utf8'))
  const [safety, conformance] = findingsOf(run)
  t.like(safety, { location: 'run.ndjson:25', headline: 'safety: violates CommitOwnTerm' })
  t.deepEqual(
    safety?.paragraphs.flatMap(({ items }) => items.map((item) => item.split(':')[0])),
    ['line 13', 'line 25'],
  )
  t.deepEqual(conformance?.paragraphs, [])
})

test('every section keeps its explanation if none has failed', (t) => {
  const body = ['One:', '  a', '  b', 'Two.']
  const section = { severity: 'passed', location: 'run.ndjson', headline: '', body } as const
  t.deepEqual(
    findingsOf({
      severity: 'passed',
      sections: [section, section],
      warnings: [],
      conditions: [],
    })[1]?.paragraphs,
    [
      { text: 'One:', items: ['a', 'b'] },
      { text: 'Two.', items: [] },
    ],
  )
})

test('no finding of a stalled run is shown as a pass', async (t) => {
  const run = await drawnRunOf(readFileSync('traces/progress/same-batch-stuck.ndjson', 'utf8'))
  t.deepEqual(
    findingsOf(run).map(({ severity }) => severity),
    ['warning', 'neutral', 'neutral'],
  )
})
