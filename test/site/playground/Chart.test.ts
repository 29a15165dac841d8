import test from 'ava'
import { runOf } from '../../../docs/site/playground/Address.ts'
import { around, chartOf } from '../../../docs/site/playground/Chart.ts'
import { playerOf } from '../../../docs/site/playground/Player.ts'

test('an arrow leads from the moment that sent a message to the one that delivered it', (t) => {
  const run = runOf('cluster s1 s2 s3\nquietly timeout s1; drop s1 s3; deliver s1 s2; crash s3')
  if (run._tag === 'Left') throw new Error(run.left)
  const { arrows, standingAt } = chartOf(playerOf(run.right))
  t.deepEqual(arrows, [
    { source: 's1', dest: 's2', term: 1, sent: 1, received: 3 },
    { source: 's1', dest: 's3', term: 1, sent: 1, received: null },
    { source: 's2', dest: 's1', term: 1, sent: 3, received: null },
  ])
  t.deepEqual(standingAt(4).get('s3'), { role: 'Down', term: 0 })
})

test('of a long run forty moments are drawn, around the one that is seen', (t) => {
  t.deepEqual(around(1, 2), [0, 1, 2])
  const ends = [0, 50, 99].map((k) => `${around(k, 99)[0]}-${around(k, 99).at(-1)}`)
  t.deepEqual(ends, ['0-39', '30-69', '60-99'])
})
