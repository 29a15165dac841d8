/** Tests that the checks of a default `npm start` detect bugs in `step` and the code around the rules. */
import test from 'ava'
import { reducerMutants } from '../../mutants/reducerMutants.ts'
import { killByTest } from '../../mutants/SourceMutant.ts'

for (const mutant of reducerMutants)
  test.serial(`the default run detects ${mutant.name}`, async (t) => {
    t.like(await killByTest(mutant), { _tag: 'Killed' })
  })
