/** Checks the default report of every trace in traces/. */
import { readdirSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

const MAX_LINES = 24

const paths = readdirSync('traces', { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ndjson'))
  .map((path) => `traces/${path}`)

/** In traces/monitor, a subdirectory is one run with a file per server. */
const runOf = (path: string): string =>
  /^traces\/monitor\/\w+\/.*\//.test(path) ? dirname(path) : path

test('the default report of every trace fits on one screen and uses the current verdicts', async (t) => {
  const runs = new Set(paths.map(runOf))
  t.true(runs.size > 300)
  for (const run of runs) {
    const files = paths.filter((path) => runOf(path) === run)
    const { verdict, explanation } = await checkTrace(
      Object.fromEntries(files.map((path, k) => [`file${k}`, readFileSync(path, 'utf8')])),
    )
    const context = `${run}\n${explanation}`
    t.not(verdict, 'unusable', context)
    t.true(explanation.trimEnd().split('\n').length <= MAX_LINES, context)
    t.notRegex(explanation, /\b(diverges|undecided|breaks|differs|promise|undefined)\b/, context)
  }
})
