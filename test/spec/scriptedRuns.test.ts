/** The long counterexamples in MCScripted.tla, each of which needs one condition of the rules. */
import test from 'ava'
import { explore } from '../../src/tla/Tla.ts'
import { readRun } from '../safety/specification/RuleState.ts'
import { reportedRules, toTrace } from '../safety/specification/toTrace.ts'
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
    const compiled = await loadRuleModel('MCScripted', config)
    const result = explore(compiled, { memo: false })
    if (result._tag === 'Left') throw new Error(result.left.message)
    return { ...result.right, compiled }
  }

  test(`${script} violates ${violates} with ${weakened}, and the monitor reports it`, async (t) => {
    const { outcome, states, compiled } = await play(weakened)
    t.like(outcome, {
      ending: { _tag: 'Violated', violation: { name: violates } },
      distinct: steps.untilViolation + 1,
    })
    const reported: readonly string[] = reportedRules(toTrace(readRun(compiled, states)))
    t.true(reported.includes(violates), reported.join(', '))
  })

  test(`the safety rules block ${script} before it does damage`, async (t) => {
    t.like((await play('')).outcome, {
      ending: { _tag: 'Complete' },
      distinct: steps.untilBlocked + 1,
    })
  })
}
