/**
 * Checks that each option with no actions of its own has an effect in the models that are counted
 * as covering it.
 */
import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import type { OptionName } from '../../src/raft/Constants.ts'
import { conform } from '../../src/conform/conform.ts'
import { memoSpecRunner } from '../../src/conform/memoSpecRunner.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { AdvanceCommitIndex } from '../../src/raft/Commitment.ts'
import { ChangeConfiguration } from '../../src/raft/JointConsensus.ts'
import { BecomeLeader } from '../../src/raft/LeaderElection.ts'
import { AppendEntries, HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { AddLearner } from '../../src/raft/Membership.ts'
import { withOptions } from '../../scripts/mutants/Patch.ts'
import { configText, loadModel } from './loadModel.ts'
import { modifierOptions, enabledOptions, witnesses } from './pairs.ts'

/** For each option with no actions of its own, a faulty rule that ignores the option. */
const rulesIgnoring: Partial<Record<OptionName, Rules>> = {
  ConflictHint: {
    HandleAppendEntriesRequest: withOptions(HandleAppendEntriesRequest, { ConflictHint: false }),
  },
  LeaderNoOp: { BecomeLeader: withOptions(BecomeLeader, { LeaderNoOp: false }) },
  ProgressReset: {
    AddLearner: withOptions(AddLearner, { ProgressReset: false }),
    ChangeConfiguration: withOptions(ChangeConfiguration, { ProgressReset: false }),
  },
  ConfigurationAppliedLate: {
    AdvanceCommitIndex: withOptions(AdvanceCommitIndex, { ConfigurationAppliedLate: false }),
  },
  Pipelining: { AppendEntries: withOptions(AppendEntries, { Pipelining: false }) },
}

test('every option with no actions of its own has a rule that ignores it', (t) => {
  t.deepEqual(Object.keys(rulesIgnoring), modifierOptions)
})

for (const name of witnesses)
  test(`the ${name} model detects a rule that ignores one of its options`, async (t) => {
    const { machine, leavesOut } = await loadModel(configText(name))
    const model = { name, spec: memoSpecRunner(machine), leavesOut }
    const undetected = enabledOptions(name).filter((option) => {
      const rules = rulesIgnoring[option]
      if (rules === undefined) return false
      const result = conform(model, { rules })
      return isLeft(result) || result.right.difference === undefined
    })
    t.deepEqual(undetected, [])
  })
