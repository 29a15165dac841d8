import test from 'ava'
import { courseOf } from '../../../docs/site/timing/Course.ts'

const under = (least: number, most: number) =>
  courseOf({
    electionTimeout: { least, most },
    ...{ delay: { least: 3, most: 3 }, disk: { least: 6, most: 6 } },
  })

test('nothing is committed between the crash of a leader and the next election, and much around it', (t) => {
  const { elections, commits, crash } = under(150, 300)
  const [from, to] = [crash ?? 0, elections.at(-1) ?? 0]
  t.true(to - from > 75)
  t.false(commits.some((time) => time > from && time < to))
  t.true(commits.filter((time) => time < from).length > 20)
  t.true(commits.filter((time) => time > to).length > 20)
})

test('servers that do not wait for their votes have elections, and nothing else', (t) => {
  const { elections, ...rest } = under(5, 10)
  t.true(elections.length > 100)
  t.deepEqual(rest, { commits: [], crash: null })
})
