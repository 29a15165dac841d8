import test from 'ava'
import { slowTest, sweepSize } from '../../../Sweep.ts'
import { livenessMutants } from './livenessMutants.ts'
import { detectMutant, searchSeed } from './Search.ts'

const seedsUpTo = (length: number): readonly number[] => Array.from({ length }, (_, k) => k + 1)

test('a quorum makes progress while the other servers stay down', (t) => {
  for (const seed of seedsUpTo(sweepSize(150, 6)))
    t.is(searchSeed(seed).stuck, null, `seed ${seed}`)
})

slowTest('the search reports the goal that a mutant fails to meet', (t) => {
  for (const [name, goal] of [
    ['ReadsNeverServed', /the read is not answered/],
    ['IgnoresLeaderCommit', /does not apply the command/],
    ['NeverLeavesJointConfiguration', /the membership change does not end/],
  ] as const) {
    const mutant = livenessMutants.find((each) => each.name === name) ?? t.fail(name)
    t.regex(detectMutant(mutant, seedsUpTo(50))?.goal ?? 'not detected', goal)
  }
})
