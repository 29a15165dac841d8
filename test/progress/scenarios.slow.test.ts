/** Runs a sample of `npm run verify -- stalls`. */
import test from 'ava'
import { isWrong, outcomesOf } from '../long/stalls/Outcomes.ts'

test("with the guide's first four rows in a file per server, exactly the stuck runs fail", async (t) => {
  const stuck = []
  for await (const outcome of outcomesOf(0, ['first four rows, per server'])) {
    t.false(isWrong(outcome), `${outcome.name}\n${outcome.report}`)
    if (outcome.isStuck) stuck.push(outcome.code)
  }
  t.deepEqual(
    stuck,
    Array.from({ length: 9 }, () => 1),
  )
})
