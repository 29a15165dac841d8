/** The long counterexamples in MCScripted.tla, each of which needs one condition of the rules. */
import test from 'ava'
import { explore } from '../../src/tla/Tla.ts'
import { loadRuleModel } from './loadModel.ts'

const FIXED = `Server = {"s1", "s2", "s3"} InitialConfiguration <- AllServers`
const CHANGING = `Server = {"s1", "s2", "s3", "s4", "s5"} InitialConfiguration <- OldVoters
  Configurations <- Figure10`

const runs = [
  {
    script: 'LeadsEarlierTerm',
    constants: `${FIXED} ConfigurationAppliedLate = FALSE`,
    weakened: 'EndsBeforeTerm <- EndsInAnyTerm',
    violates: 'StateMachineSafety',
    steps: { untilViolation: 21, untilBlocked: 11 },
  },
  {
    script: 'DeposedLeaderLeavesJoint',
    constants: `${CHANGING} ConfigurationAppliedLate = FALSE`,
    weakened: 'CommittedThroughTerm <- CommittedInAnyTerm',
    violates: 'StateMachineSafety',
    steps: { untilViolation: 26, untilBlocked: 24 },
  },
  {
    script: 'CandidateUsesLaterCommit',
    constants: `${CHANGING} ConfigurationAppliedLate = TRUE`,
    weakened: 'CommittedThroughTerm <- CommittedInAnyTerm',
    violates: 'ElectionSafety',
    steps: { untilViolation: 27, untilBlocked: 26 },
  },
]

for (const { script, constants, weakened, violates, steps } of runs) {
  const play = async (override: string) => {
    const config = `SPECIFICATION ScriptSpec CHECK_DEADLOCK FALSE
      INVARIANT ${violates} PROPERTY StepsAreWellFormed
      CONSTANTS Script <- ${script} Nil = Nil Term = {1, 2, 3} MaxLog = 3 ${constants} ${override}`
    const result = explore(await loadRuleModel('MCScripted', config), { memo: false })
    if (result._tag === 'Left') throw new Error(result.left.message)
    return result.right.outcome
  }

  test(`${script} violates ${violates} with ${weakened}`, async (t) => {
    t.like(await play(weakened), {
      ending: { _tag: 'Violated', violation: { name: violates } },
      distinct: steps.untilViolation + 1,
    })
  })

  test(`the safety rules block ${script} before it does damage`, async (t) => {
    t.like(await play(''), { ending: { _tag: 'Complete' }, distinct: steps.untilBlocked + 1 })
  })
}
