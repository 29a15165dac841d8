import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { conform, type ConformResult } from '../../src/conform/conform.ts'
import { directSpecRunner } from '../../src/conform/directSpecRunner.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { quorumMutants } from '../../scripts/mutants/Quorum.ts'
import { configText, loadModel } from '../spec/loadModel.ts'
import { slowTest } from '../Sweep.ts'

const random = { runs: 2, steps: 400 }
const { machine } = await loadModel(configText('RandomBasic'))

const compared = (rules: Rules = {}): ConformResult => {
  const model = { name: 'random', spec: directSpecRunner(machine), leavesOut: [], random }
  const result = conform(model, { rules })
  if (isLeft(result)) throw new Error(result.left)
  return result.right
}

slowTest(
  'random runs compare every step, take every action of basic Raft, and are reproducible',
  (t) => {
    const result = compared()
    t.like(result, { complete: true, difference: undefined, random })
    t.is(result.transitions.rules + result.transitions.network, random.runs * random.steps)
    t.true(result.steps.labels > 0)
    t.deepEqual(
      result.actions.filter(({ occurred, possible }) => possible && occurred === 0),
      [],
    )
    t.deepEqual(compared(), result)
  },
)

test('a random run detects a quorum that is correct for three servers', (t) => {
  const { complete, difference } = compared(
    quorumMutants.find(({ name }) => name === 'TwoVotesElect')?.replaces,
  )
  t.false(complete)
  t.like(difference, {
    seed: 1,
    what: 'the action is enabled in the core but not in the specification',
  })
  t.is(difference?.action?.action, 'BecomeLeader')
})
