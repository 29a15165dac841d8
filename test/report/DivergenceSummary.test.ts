import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

const reportOf = async (trace: string): Promise<readonly string[]> =>
  (await checkTrace(readFileSync(`traces/${trace}.ndjson`, 'utf8'))).explanation.split('\n')

test('a mismatched variable is explained by its Figure 2 rule before any TLA+', async (t) => {
  const report = await reportOf('peers/lab-vote-forgotten')
  t.regex(report[1] ?? '', /^ {2}Figure 2: a server votes at most once per term/)
  t.true(report.includes(`        the server has votedFor = null, expected "s1"`))
})

test('a mismatched message is explained by its Figure 2 rule, a summary, and a link to the docs', async (t) => {
  const report = await reportOf('differences/lower-leader-commit')
  t.regex(report[1] ?? '', /^ {2}Figure 2: an AppendEntries request carries the leader's term/)
  t.true(report.includes('        the AppendEntriesRequest has leaderCommit = 1, expected 2'))
  t.true(report.some((line) => line.includes('docs/Deviations.md')))
})

test('a safety violation is not explained by a Figure 2 rule', async (t) => {
  t.notRegex((await reportOf('examples/old-term-committed')).join(), /Figure 2/)
})
