import test from 'ava'
import { Timeout } from '../../src/raft/LeaderElection.ts'
import { SEEDS, killByCheck } from './killByCheck.ts'
import { noRequirements } from '../../scripts/mutants/Mutant.ts'
import { mutants } from '../../scripts/mutants/mutants.ts'

test('every simulated trace of the correct rules conforms', async (t) => {
  t.deepEqual(await killByCheck(noRequirements, {}), {
    _tag: 'Survived',
    detail: `in ${String(SEEDS)} traces`,
  })
})

test('a faulty rule is detected, and the result names the seed and the trace line', async (t) => {
  const Wrong: typeof Timeout = (c, s, a) => Timeout(c, { ...s, currentTerm: 7 }, a)
  t.deepEqual(await killByCheck(noRequirements, { Timeout: Wrong }), {
    _tag: 'Killed',
    model: 'seed 1',
    depth: 2,
    detail: 'violates SingleVote, deviates (terms-skipped)',
  })
})

/** Mutants from several sections of the paper whose bugs take more than one step to appear. */
const multiStep = [
  'TwoVotesInOneTerm',
  'VoteWithoutLogCheck',
  'ConflictingEntriesNotTruncated',
  'OldTermCommittedByCounting',
  'VoteForgottenAtRestart',
  'VoteNotOnDisk',
  'EntriesNotOnDisk',
]

for (const name of multiStep) {
  test(`${name} is detected in a simulated trace`, async (t) => {
    const mutant = mutants.find((each) => each.name === name)
    if (mutant === undefined) throw new Error(`unknown mutant ${name}`)
    t.like(await killByCheck(mutant, mutant.replaces), { _tag: 'Killed' })
  })
}

test('MatchIndexDecreases passes with a benign deviation', async (t) => {
  const mutant = mutants.find(({ name }) => name === 'MatchIndexDecreases') ?? t.fail('no mutant')
  const { _tag, detail } = await killByCheck(mutant, mutant.replaces, 3)
  t.is(_tag, 'Survived')
  t.regex(detail, /benign: .*match-index-lowered/)
})

test('of the mutants that only apply entries or respond incorrectly, traces reveal four', async (t) => {
  const applying = mutants.filter((mutant) => mutant.affectsOnlyApplication === true)
  t.is(applying.length, 9)
  const killed: Record<string, string> = {}
  for (const mutant of applying) {
    const { _tag, detail } = await killByCheck(mutant, mutant.replaces, 3)
    if (_tag === 'Killed') killed[mutant.name] = detail
  }
  t.deepEqual(killed, {
    AlwaysAppliesFirstEntry: 'violates StateMachineDigest',
    AppliesWithPreviousIndex: 'violates StateMachineDigest',
    AppliesTwice: 'violates SucceededCommandCommitted',
    ServesReadsAtRoundStart: 'deviates (ServeRead.unconfirmed)',
  })
})
