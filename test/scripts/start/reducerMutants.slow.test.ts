/** Tests that the checks of a default `npm start` detect bugs in `step` and the code around the rules. */
import test from 'ava'
import { reducerMutants } from '../../mutants/reducerMutants.ts'
import { killByTest } from '../../mutants/SourceMutant.ts'

for (const mutant of reducerMutants)
  test.serial(`the default run detects ${mutant.name}`, async (t) => {
    t.like(await killByTest(mutant), { _tag: 'Killed' })
  })

test.serial('control: the test passes in a copy of the build without a change', async (t) => {
  const [mutant] = reducerMutants
  if (mutant === undefined) return t.fail('there is no mutant')
  const { _tag, detail } = await killByTest({ ...mutant, replacement: mutant.passage })
  t.is(_tag, 'Survived')
  t.regex(detail, /^# pass 1$/m)
})
