import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

const reportOf = async (trace: string): Promise<readonly string[]> =>
  (await checkTrace(readFileSync(`traces/${trace}.ndjson`, 'utf8'))).explanation.split('\n')

test('a variable that differs is told by its rule of Figure 2, before any TLA+', async (t) => {
  const report = await reportOf('peers/lab-vote-forgotten')
  t.regex(report[1] ?? '', /^ {2}Figure 2: a server has one vote in a term/)
  t.true(report.includes(`        a server has votedFor null where the paper's has "s1"`))
})

test('so is a message, and its kind has a sentence and a page', async (t) => {
  const report = await reportOf('differences/lower-leader-commit')
  t.regex(report[1] ?? '', /^ {2}Figure 2: a leader sends its term, its commitIndex/)
  t.true(
    report.includes("        the AppendEntriesRequest has leaderCommit 1 where the paper's has 2"),
  )
  t.true(report.some((line) => line.includes('docs/Differences.md')))
})

test('a broken promise has words of its own', async (t) => {
  t.notRegex((await reportOf('examples/old-term-committed')).join(), /Figure 2/)
})
