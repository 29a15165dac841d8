/** An option that allows no action by itself must change something where it is said to meet others. */
import test from 'ava'
import { isLeft } from 'fp-ts/lib/Either.js'
import { conform } from '../../src/conform/transitions/conform.ts'
import { memoSpecRunner } from '../../src/conform/transitions/memoSpecRunner.ts'
import type { Rules } from '../../src/raft/Actions.ts'
import { AdvanceCommitIndex } from '../../src/raft/Commitment.ts'
import { BecomeLeader } from '../../src/raft/LeaderElection.ts'
import { HandleAppendEntriesRequest } from '../../src/raft/LogReplication.ts'
import { believing } from '../mutants/patch.ts'
import { configText, loadModel } from './loadModel.ts'
import type { OptionName } from '../../src/trace/RaftTrace.ts'
import { quiet, switchedOn, witnesses } from './pairs.ts'

/** A rule that does not know of each. */
const unaware: Partial<Record<OptionName, Rules>> = {
  ConflictHint: {
    HandleAppendEntriesRequest: believing(HandleAppendEntriesRequest, { ConflictHint: false }),
  },
  LeaderNoOp: { BecomeLeader: believing(BecomeLeader, { LeaderNoOp: false }) },
  ConfigurationAppliedLate: {
    AdvanceCommitIndex: believing(AdvanceCommitIndex, { ConfigurationAppliedLate: false }),
  },
}

test('there is a rule for each option that allows no action', (t) => {
  t.deepEqual(Object.keys(unaware), quiet)
})

for (const name of witnesses)
  test(`each option of ${name} changes something in it`, async (t) => {
    const { machine, leavesOut } = await loadModel(configText(name))
    const model = { name, spec: memoSpecRunner(machine), leavesOut }
    const unnoticed = switchedOn(name).filter((one) => {
      const rules = unaware[one]
      if (rules === undefined) return false
      const result = conform(model, { rules })
      return isLeft(result) || result.right.difference === undefined
    })
    t.deepEqual(unnoticed, [])
  })
