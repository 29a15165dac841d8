/** Checks the default report of every trace in traces/. */
import { readdirSync } from 'node:fs'
import { dirname } from 'node:path'
import test from 'ava'
import { sweep } from '../Sweep.ts'
import { assertOneScreen } from './assertOneScreen.ts'

const paths = readdirSync('traces', { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ndjson'))
  .map((path) => `traces/${path}`)

/** In traces/monitor, a subdirectory is one run with a file per server. */
const runOf = (path: string): string =>
  /^traces\/monitor\/\w+\/.*\//.test(path) ? dirname(path) : path

test('the default report of every trace fits on one screen and uses the current verdicts', async (t) => {
  const runs = new Set(paths.map(runOf))
  t.true(runs.size > 100)
  for (const run of sweep(runs, 12)) {
    const files = paths.filter((path) => runOf(path) === run)
    await assertOneScreen(t, files)
  }
})
