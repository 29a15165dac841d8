/** Tests the cost of the other readings of a trace. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { isRight } from 'fp-ts/lib/Either.js'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { textSource } from '../../../src/check/runs/TraceSources.ts'
import { checkedRunOf } from '../TestTraces.ts'
import { readLines } from './Removals.ts'

const CASES = 'test/check/runs/cases'

/** Returns the number of times that a check opens a file which is too long to be kept in memory. */
const countOpens = async (file: string): Promise<number> => {
  const [header = '', ...lines] = readFileSync(file, 'utf8').trim().split('\n')
  const padded = lines.map((line) => line.padEnd((3 << 20) / lines.length))
  const source = textSource(file, [header, ...padded].join('\n'))
  let opens = 0
  const open = () => {
    opens++
    return source.open()
  }
  const runs = await checkRuns([{ file, open }])
  const checked = isRight(runs) ? await runs.right[0]?.check() : undefined
  return checked && isRight(checked) ? opens : Infinity
}

for (const name of [
  'evidence/control-late-lines',
  'evidence/order-commit-alone',
  'evidence/unpersisted-append',
  'omissions/voters-changed',
])
  test(`${name} is opened at most eight times`, async (t) => {
    const opens = await countOpens(`${CASES}/${name}.ndjson`)
    t.true(opens <= 8, `${opens} times`)
  })

test('a file with many messages that no line sends is checked to its end', async (t) => {
  const [header, timeout] = readLines(`${CASES}/evidence/unpersisted-append.ndjson`)
  const unsent = Array.from({ length: 60 }, (_, k) => ({
    server: k % 2 === 0 ? 's2' : 's3',
    message: { type: 'RequestVoteRequest', source: 's1', term: k + 2 },
  }))
  const run = await checkedRunOf([header, { ...timeout }, ...unsent])
  t.like(run, { verdict: 'failed', reorderedAt: undefined })
  t.is(run.conformance?.deviations[0]?.lines, unsent.length)
})
