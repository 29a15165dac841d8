/** The mutants in test/mutants/reducerMutants.ts show that this test can fail. */
import test from 'ava'
import { checkReducer } from '../../../scripts/start/Reducer.ts'
import { published } from '../../../scripts/vectors/Published.ts'
import { sweep } from '../../Sweep.ts'

test('live servers follow the vectors without a fault', (t) => {
  const vectors = sweep(published(), 60)
  const { steps, mismatches } = checkReducer(vectors)
  t.deepEqual(mismatches.slice(0, 1), [])
  t.true(steps > vectors.length)
})
