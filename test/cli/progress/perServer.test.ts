/** Tests that `progress` gives the same answer however a run is divided into files. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import type { Leadership } from '../../../src/progress/Leadership.ts'
import { runProgress } from '../../long/stalls/Outcomes.ts'
import { sweep } from '../../Sweep.ts'

const ORDERS = [
  ['s1', 's2', 's3'],
  ['s3', 's2', 's1'],
]

/** Splits a trace into files whose names sort in the given order of the servers. */
const split = (trace: string, order: readonly string[]) => {
  const [header = '', ...lines] = trace.trimEnd().split('\n')
  const textOf = (id: string): string =>
    [header, ...lines.filter((line) => line.startsWith(`{"server":"${id}"`)), ''].join('\n')
  return Object.fromEntries(order.map((id, k) => [`${k}.ndjson`, textOf(id)]))
}

/** Returns one file that has the lines of each server in turn. */
const grouped = (trace: string, order: readonly string[]) => {
  const files = Object.values(split(trace, order))
  const texts = files.map((text, k) => (k === 0 ? text : text.slice(text.indexOf('\n') + 1)))
  return { 'run.ndjson': texts.join('') }
}

const read = (name: string): string => readFileSync(`test/progress/${name}.ndjson`, 'utf8')

const CASES = [
  ['followers-dead', 1, /none can be elected because a majority is down/],
  ['idle', 0, /no stall found/],
  ['separate-heartbeats', 1, /s3 is not catching up/],
  ['last-chunk-refused', 1, /s3 is not catching up/],
  ['follower-abandoned', 1, /stopped replicating to s3\n.* its 17 vote or pre-vote requests/],
] as const

for (const [name, exit, expected] of sweep(CASES, 2))
  test(`${name} has exit code ${exit} as one file, as a file per server and grouped by server`, async (t) => {
    const trace = read(name)
    const divided = ORDERS.flatMap((order) => [split(trace, order), grouped(trace, order)])
    for (const files of [{ 'run.ndjson': trace }, ...divided]) {
      const { code, report } = await runProgress(files)
      t.is(code, exit, report)
      t.regex(report, expected)
    }
  })

test('a receive that precedes its send neither fails the trace nor hides the leader', async (t) => {
  const lines = read('idle').split('\n')
  const k = lines.findIndex((line) => line.includes('"message"'))
  const early = lines.toSpliced(k, 1).toSpliced(1, 0, lines[k] ?? '')
  const { code, report } = await runProgress({ 'run.ndjson': early.join('\n') })
  t.is(code, 0, report)
  t.notRegex(report, /fails/)
})

test('a line number is refused for a file that is grouped by server', async (t) => {
  await t.throwsAsync(runProgress(grouped(read('idle'), ['s3', 's2', 's1']), '--line=9'), {
    message: /out of order, .* omit --line/,
  })
})

test('followers that have stopped are down, and cannot win an election', async (t) => {
  const { report } = await runProgress(split(read('followers-dead'), ['s2', 's1', 's3']), '--json')
  const [{ servers }] = JSON.parse(report) as [Leadership]
  const down = { isDown: true, couldWin: 'no' }
  t.like(servers, [{ isDown: false }, down, down])
})

test("a line number comes with its server's file", async (t) => {
  const reportOn = async (name: string) =>
    (await runProgress(split(read(name), ['s3', 's1', 's2']))).report
  t.regex(await reportOn('followers-dead'), /s3 is down .* since 0\.ndjson:\d+/)
  t.regex(await reportOn('idle'), /s2 is a follower .* at 2\.ndjson:\d+/)
})
