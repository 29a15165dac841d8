/** The mutants in test/mutants/reducerMutants.ts show that this test can fail. */
import test from 'ava'
import { checkReducer } from '../../../scripts/start/Reducer.ts'
import { published } from '../../../scripts/vectors/Published.ts'
import { sweep } from '../../Sweep.ts'

test('live servers follow the vectors without a fault', (t) => {
  const { evidence, mismatches } = checkReducer(sweep(published(), 60), 1)
  t.deepEqual(mismatches, [])
  t.regex(evidence, /pass along [\d,]{3,} actions/)
})
