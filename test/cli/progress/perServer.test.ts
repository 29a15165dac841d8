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

const read = (name: string): string => readFileSync(`test/progress/${name}.ndjson`, 'utf8')

const CASES = [
  ['followers-dead', 1, /none can be elected because a majority is down/],
  ['idle', 0, /no stall found/],
  ['separate-heartbeats', 1, /s3 is not catching up/],
  ['last-chunk-refused', 1, /s3 is not catching up/],
  ['follower-abandoned', 1, /stopped replicating to s3\n.* its 17 vote or pre-vote requests/],
] as const

for (const [name, exit, expected] of sweep(CASES, 2))
  test(`${name} has exit code ${exit} as one file and as a file per server`, async (t) => {
    const trace = read(name)
    for (const files of [{ 'run.ndjson': trace }, ...ORDERS.map((order) => split(trace, order))]) {
      const { code, report } = await runProgress(files)
      t.is(code, exit, report)
      t.regex(report, expected)
    }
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
