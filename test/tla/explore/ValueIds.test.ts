import test from 'ava'
import { createIds, idOf } from '../../../src/tla/explore/ValueIds.ts'

test('value ids stay stable when the values are split across several Maps', (t) => {
  const ids = createIds()
  const values = [5, 3, 8, 1, 9, 2, 7]
  const give = () => values.map((value) => idOf(ids, value, 3))
  t.deepEqual(give(), [0, 1, 2, 3, 4, 5, 6])
  t.deepEqual(give(), [0, 1, 2, 3, 4, 5, 6])
  t.is(Math.max(...ids.of.map(({ size }) => size)), 3)
  t.deepEqual(ids.values, values)
})
