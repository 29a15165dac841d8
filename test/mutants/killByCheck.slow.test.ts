import test from 'ava'
import { Timeout } from '../../src/raft/LeaderElection.ts'
import { makeSpecCache, SEEDS, killByCheck } from './killByCheck.ts'
import { noRequirements } from './Mutant.ts'
import { mutants } from './mutants.ts'

const specs = await makeSpecCache()

test('every simulated trace of the correct rules conforms', (t) => {
  t.deepEqual(killByCheck(specs, noRequirements, {}), {
    _tag: 'Survived',
    detail: `in ${String(SEEDS)} traces`,
  })
})

test('a faulty rule is detected, and the result names the seed and the trace line', (t) => {
  const Wrong: typeof Timeout = (c, s, a) => Timeout(c, { ...s, currentTerm: 7 }, a)
  t.deepEqual(killByCheck(specs, noRequirements, { Timeout: Wrong }), {
    _tag: 'Killed',
    model: 'seed 1',
    depth: 2,
    detail: 'no action of the specification matches',
  })
})

/** Mutants from several sections of the paper whose bugs take more than one step to appear. */
const multiStep = [
  'TwoVotesInOneTerm',
  'VoteWithoutLogCheck',
  'ConflictStays',
  'MatchIndexGoesBack',
  'OldTermCommittedByCounting',
  'VoteForgottenAtRestart',
  'VoteNotOnDisk',
  'EntriesNotOnDisk',
]

for (const name of multiStep) {
  test(`${name} is detected in a simulated trace`, (t) => {
    const mutant = mutants.find((each) => each.name === name)
    if (mutant === undefined) throw new Error(`unknown mutant ${name}`)
    t.is(killByCheck(specs, mutant, mutant.replaces)._tag, 'Killed')
  })
}

test('traces do not reveal mutants that only apply entries or respond to clients incorrectly', (t) => {
  const applying = mutants.filter(({ breaks }) => breaks === 'application')
  t.is(applying.length, 8)
  for (const mutant of applying)
    t.is(killByCheck(specs, mutant, mutant.replaces, 3)._tag, 'Survived')
})
