import test from 'ava'
import { simulateFailover } from '../../../docs/site/timing/FailoverRun.ts'

const simulate = (least: number, most: number) =>
  simulateFailover({
    electionTimeout: { least, most },
    delay: { least: 3, most: 3 },
    disk: { least: 6, most: 6 },
  })

test('commits stop when the leader crashes and resume after the next election', (t) => {
  const { elections, commits, crash } = simulate(150, 300)
  const [from, to] = [crash ?? 0, elections.at(-1) ?? 0]
  t.true(to - from > 75)
  t.false(commits.some((time) => time > from && time < to))
  t.true(commits.filter((time) => time < from).length > 20)
  t.true(commits.filter((time) => time > to).length > 20)
})

test('an election timeout shorter than a vote round trip causes endless elections and no commits', (t) => {
  const { elections, ...rest } = simulate(5, 10)
  t.true(elections.length > 100)
  t.deepEqual(rest, { commits: [], crash: null })
})
