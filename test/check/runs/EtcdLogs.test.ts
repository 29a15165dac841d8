import { readFileSync } from 'node:fs'
import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { checkRuns, type CheckRunsOptions } from '../../../src/check/runs/checkRuns.ts'
import { replay, type TraceSource } from '../../../src/check/runs/TraceSources.ts'

const LOG = readFileSync('traces/libraries/etcd-3.7.0-trace-log.ndjson', 'utf8')
const LINES = LOG.trimEnd().split('\n')

const serverOf = (line: string): string =>
  (JSON.parse(line) as { event: { nid: string } }).event.nid

const PER_SERVER = [...new Set(LINES.map(serverOf))].map((id) =>
  LINES.filter((line) => serverOf(line) === id).join('\n'),
)

/** Checks logs. Returns each run's verdict and number of events, and how often each log was read to its end. */
const check = async (logs: readonly string[], options: CheckRunsOptions = {}) => {
  const reads = logs.map(() => 0)
  const sources = logs.map((log, k): TraceSource => {
    async function* chunks() {
      yield* replay([new TextEncoder().encode(`${log}\n`)])
      reads[k] = (reads[k] ?? 0) + 1
    }
    return { file: `${k}.ndjson`, open: () => Promise.resolve(E.right(chunks())) }
  })
  const found = await checkRuns(sources, { ...options, safetyOnly: true })
  const runs = E.isRight(found) ? found.right : []
  const results = []
  for (const run of runs) {
    const checked = await run.check()
    results.push(E.isRight(checked) ? [checked.right.verdict, checked.right.safety.events] : [])
  }
  const isKept = runs.some(({ run }) => run?.files.some(({ source }) => source.decoded))
  return { results, reads, isKept }
}

for (const [name, logs, options] of [
  ['a shared log', [LOG], {}],
  ['one log per server', PER_SERVER, {}],
  ['one log per server, with oneRun', PER_SERVER, { oneRun: true }],
] as const)
  test(`a run with ${name} is translated once`, async (t) => {
    t.like(await check(logs, options), { results: [['passed', 99]], reads: logs.map(() => 1) })
  })

test('a suite does not keep the translations of its previews in memory', async (t) => {
  const results = [0, 1].map(() => ['passed', 99])
  t.deepEqual(await check([LOG, LOG]), { results, reads: [2, 2], isKept: false })
})

test('a Raft group does not get the translation of the whole log', async (t) => {
  const inGroup = (group: string) => LINES.map((line) => `{"group":"${group}",${line.slice(1)}`)
  const { results } = await check([[...inGroup('a'), ...inGroup('b')].join('\n')])
  t.deepEqual(results, [
    ['passed', 99],
    ['passed', 99],
  ])
})
