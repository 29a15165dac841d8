/** Removing information from a trace with benign deviations may make it inconclusive, but should not fail it. */
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import test from 'ava'
import deepEqual from 'deep-eql'
import { checkedRunOf } from '../TestTraces.ts'
import { readLines, REMOVALS } from './Removals.ts'

const FILES = ['traces/deviations', 'traces/monitor/safe', 'test/check/principles'].flatMap(
  (directory) =>
    readdirSync(directory)
      .filter((name) => name.endsWith('.ndjson'))
      .map((name) => join(directory, name)),
)

const MAX_LINES = 30

/** These look just like common bugs, such as a commit without a quorum. */
const EXCEPTIONS = ['digest-never-compared without sent', 'response-after-write without sent']

test('a passing trace does not fail when a field is removed', async (t) => {
  const failed: string[] = []
  for (const file of FILES) {
    const trace = readLines(file, MAX_LINES)
    if (trace[0].accept ?? trace[0].waive) continue
    const { verdict, conformance } = await checkedRunOf(trace)
    if (verdict !== 'passed' || conformance?.conformance !== 'deviates') continue
    for (const [field, remove] of Object.entries(REMOVALS)) {
      const sparse = remove(trace)
      if (!deepEqual(sparse, trace) && (await checkedRunOf(sparse)).verdict === 'failed')
        failed.push(`${basename(file, '.ndjson')} without ${field}`)
    }
  }
  t.deepEqual(failed.toSorted(), EXCEPTIONS)
})
