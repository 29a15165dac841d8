/** Tests that the checks of a default `npm start` detect bugs in `step` and the code around the rules. */
import test from 'ava'
import { reducerMutants } from '../../mutants/reducerMutants.ts'
import { killByTest } from '../../mutants/SourceMutant.ts'

for (const mutant of reducerMutants)
  test.serial(`the default run detects ${mutant.name}`, async (t) => {
    t.like(await killByTest(mutant), { _tag: 'Killed' })
  })

const onePerTest = new Map(reducerMutants.map((mutant) => [mutant.test[0], mutant]))

for (const [file, mutant] of onePerTest)
  test.serial(`control: ${file} passes in an unchanged copy of the build`, async (t) => {
    const { _tag, detail } = await killByTest({ ...mutant, replacement: mutant.passage })
    t.is(_tag, 'Survived')
    t.regex(detail, /^# pass 1$/m)
  })
